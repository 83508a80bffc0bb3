// Runs in the home page. It reads the page of each endpoint, and sends the requests that it offers.
// Each call of followSome() does a part of that, and resolves to {left, sent, faults}.
(async () => {
  const moduleOf = (name) => import(document.querySelector(`link[rel=modulepreload][href*="/${name}."]`).href);
  const {bodyOf, target} = await moduleOf('request');
  const {endpointMatches} = await moduleOf('matches');

  const faults = [];
  const sent = new Set();
  const all = (root, selector) => [...root.querySelectorAll(selector)];
  const hrefs = (root, selector) => all(root, selector).map((link) => link.getAttribute('href'));
  const menuOf = (root) =>
    all(root, 'nav[aria-label=Pages] a')
      .map((link) => link.textContent + link.pathname)
      .join();

  async function send(offer, url, options) {
    const key = JSON.stringify([url, options]);
    if (sent.has(key)) return;
    sent.add(key);

    const response = await fetch(url, options);
    const text = await response.text();
    if (!response.ok) faults.push(`${offer}: ${url} gives ${response.status}: ${text.slice(0, 200)}`);
  }

  async function read(url) {
    const response = await fetch(url, {headers: {Accept: 'text/html'}});
    if (!response.ok) faults.push(`the page ${url} gives ${response.status}`);

    const page = new DOMParser().parseFromString(await response.text(), 'text/html');
    for (const problem of all(page, '.problem')) faults.push(`the page ${url} says: ${problem.textContent}`);
    return page;
  }

  // submit sends what the explorer's form sends when it holds the values of a link.
  function submit(offer, endpoint, query) {
    const values = Object.fromEntries(endpoint.fields.map(({key}) => [key, query.getAll(key)]));
    const format = query.get('content-type');
    const {body, contentType} = bodyOf(endpoint, values, format);

    const headers = {Accept: format, ...(body && {'Content-Type': contentType})};
    return send(offer, target(endpoint, values).target, {method: endpoint.method, headers, body: body || undefined});
  }

  // Each endpoint has one of these words in its name.
  const suggested = [...(await endpointMatches('get')), ...(await endpointMatches('post'))].map((match) => match.href);
  if (suggested.length === 0) faults.push('the search box suggests no endpoint');

  async function followEndpoint(url) {
    const page = await read(url);
    const {endpoint} = JSON.parse(page.getElementById('data').textContent);
    if (menuOf(page) !== menuOf(document)) faults.push(`${url} has the menu ${menuOf(page)}`);

    const examples = hrefs(page, 'a[data-example]').map((href) => new URL(href, location).searchParams);
    for (const query of examples) await submit(`an example of ${url}`, endpoint, query);

    const isMarked = page.getElementById('not-loaded') !== null;
    if (isMarked === examples.length > 0) faults.push(`${url} must have either examples or a note on their absence`);
    if (isMarked && suggested.includes(url)) faults.push(`the search box suggests ${url}, which has no data`);

    for (const href of isMarked ? [] : hrefs(page, '#open[href]')) await send(`the response's link of ${url}`, href);

    for (const option of all(page, 'datalist option')) {
      const {field} = option.closest('[data-field]').dataset;
      if (examples.some((query) => query.getAll(field).includes(option.value))) continue;

      const query = new URLSearchParams(examples[0]);
      query.set(field, option.value);
      await submit(`the suggestion ${option.value} of ${url}`, endpoint, query);
    }

    // Another path takes its values from the first example that has them.
    const others = all(page, 'dt').find((term) => term.textContent === 'Other paths')?.nextElementSibling;
    for (const {textContent: shown} of others && !isMarked ? all(others, 'code') : []) {
      const path = `/${shown.replace(/:(\w+)/g, '{$1}')}`;
      const fields = endpoint.fields.filter((f) => f.in !== 'path' || path.includes(`{${f.name}}`));
      const fills = (query) => fields.every((f) => f.in !== 'path' || query.has(f.key));
      await submit(
        `the other path ${shown}`,
        {...endpoint, fields, paths: [path]},
        examples.find(fills) ?? examples[0],
      );
    }
  }

  const list = await read('/documentation');
  const jobs = hrefs(list, '#list a[data-endpoint]').map((url) => () => followEndpoint(url));

  window.followSome = async () => {
    await Promise.all(jobs.splice(0, 6).map((job) => job()));
    return {left: jobs.length, sent: sent.size, faults};
  };
  return jobs.length;
})();
