// Suggests what to do after an error response.
import {el} from './base.js';
import {lacksData, plainly} from './causes.js';
import {validate} from './request.js';

const hint = (...content) => el('li', {}, ...content);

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
    if (wrong) list.unshift(hint(el('code', {}, f.name), `: ${wrong}`));
    else if (told || (got.status < 500 && f.name.length > 2 && mentions(f.name))) {
      const such = f.examples?.length && !f.examples.includes(told) ? ` Examples: ${f.examples.join(', ')}.` : '';
      const mentioned = told ? `“${told}”` : 'this parameter';
      list.push(hint('Check ', el('code', {}, f.name), `: the error mentions ${mentioned}.`, such));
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
    const names = narrowed.flatMap((f, i) => [i ? ', ' : '', el('code', {}, f.name)]);
    list.push(hint('Or try without ', ...names, ', which may narrow the search.'));
  }
  if (plainly(message) !== message) list.unshift(hint(plainly(message)));

  const general = statusHint(data, r, got);
  if (general) list.push(general);
  if (list.length === 0) list.push(hint('Compare your values with one of the examples.'));
  return [el('ul', {}, ...list)];
}

function statusHint(data, r, {status, headers}) {
  const wait = Number(headers.get('Retry-After'));
  if (status === 429) {
    const advice = `Wait ${wait > 0 ? `${wait} s` : 'a minute'}, then send again.`;
    return hint(
      `Your network has exceeded the API’s rate limit. ${advice} A list of IDs in one POST counts as one request.`,
    );
  }
  if ([502, 503, 504].includes(status)) {
    const when = wait > 0 ? `in ${wait} s` : 'later';
    return hint(`The service is temporarily unavailable. Try again ${when}.`, ...otherRegions(data, r));
  }

  if (status === 404) return hint('Nothing was found. The ID may belong to another species, release or database type.');
  if (status === 415) return hint('Choose another format.');
  if (status < 500) return null;
  return hint('The API had an internal error. Other regions use the same API, so switching will not help.');
}

// otherRegions returns a sentence with links to this request's page in the other serving regions.
export function otherRegions(data, r) {
  const links = data.regions
    .filter((region) => region.name !== data.here && region.state === 'serving' && region.url)
    .map((region) => el('a', {href: region.url + r.page, title: region.title}, region.name));
  return links.length === 0 ? [] : [...links.flatMap((a, i) => [i ? ', ' : ' Or use another region: ', a]), '.'];
}
