// Suggests what to do after an error response.
import {el} from './base.js';
import {lacksData, plainly} from './causes.js';
import {validate} from './request.js';

// advise returns hints for an error response to the request r. say shows an error at a field.
export function advise(data, r, got, message, say) {
  if (got.status < 500 && lacksData(message)) return []; // the values may well be right

  const {endpoint} = data;
  const list = [];
  for (const f of endpoint.fields) {
    const given = r.values[f.key] ?? [];
    const wrong = validate(endpoint, f, given, r.accept);
    const mentions = (s) =>
      new RegExp(`(^|[^\\w])${s.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')}($|[^\\w])`, 'i').test(message);
    const told = got.status < 500 && given.find((v) => v.length > 1 && f.in !== 'body' && mentions(v));
    if (wrong) list.unshift(el('li', {}, el('code', {}, f.name), `: ${wrong}`));
    else if (told || (got.status < 500 && f.name.length > 2 && mentions(f.name))) {
      const such = f.examples?.length && !f.examples.includes(told) ? ` Examples: ${f.examples.join(', ')}.` : '';
      list.push(
        el(
          'li',
          {},
          'Check ',
          el('code', {}, f.name),
          told ? `: the error mentions “${told}”.` : ': the error mentions this parameter.',
          such,
        ),
      );
      if (f.in !== 'body') say(f.key, 'The API rejected this value.');
    }
  }
  const narrowed = endpoint.fields.filter(
    (f) =>
      f.in === 'query' &&
      !f.required &&
      f.type !== 'boolean' &&
      r.values[f.key]?.length &&
      !list.some((li) => li.querySelector('code')?.textContent === f.name),
  );
  if (got.status < 500 && got.status !== 429 && narrowed.length && /not found|no .*found/i.test(message)) {
    list.push(
      el(
        'li',
        {},
        'Or try without ',
        ...narrowed.flatMap((f, i) => [i ? ', ' : '', el('code', {}, f.name)]),
        ', which may narrow the search.',
      ),
    );
  }
  if (plainly(message) !== message) list.unshift(el('li', {}, plainly(message)));

  const wait = Number(got.headers.get('Retry-After'));
  if (got.status === 429)
    list.push(
      el(
        'li',
        {},
        `Your network has exceeded the API’s rate limit.` +
          `${wait > 0 ? ` Wait ${wait} s, then send again.` : ' Wait a minute, then send again.'}` +
          ` A list of IDs in one POST counts as one request.`,
      ),
    );
  else if (got.status === 503 || got.status === 502 || got.status === 504)
    list.push(
      el(
        'li',
        {},
        `The service is temporarily unavailable. Try again ${wait > 0 ? `in ${wait} s` : 'later'}.`,
        ...otherRegions(data, r),
      ),
    );
  else if (got.status === 404)
    list.push(el('li', {}, 'Nothing was found. The ID may belong to another species, release or database type.'));
  else if (got.status === 415) list.push(el('li', {}, 'Choose another format.'));
  else if (got.status >= 500)
    list.push(
      el('li', {}, 'The API had an internal error. Other regions use the same API, so switching will not help.'),
    );
  else if (list.length === 0) list.push(el('li', {}, 'Compare your values with one of the examples.'));
  return [el('ul', {}, ...list)];
}

// otherRegions returns a sentence with links to this request's page in the other serving regions.
export function otherRegions(data, r) {
  const links = data.regions
    .filter((region) => region.name !== data.here && region.state === 'serving' && region.url)
    .map((region) => el('a', {href: region.url + r.page, title: region.title}, region.name));
  return links.length === 0 ? [] : [...links.flatMap((a, i) => [i ? ', ' : ' Or use another region: ', a]), '.'];
}
