// Suggests what to do after an error response.
import {el} from '../shared/base.js';
import {kindsRefused, plainly} from '../shared/causes.js';
import {validate} from '../shared/request.js';

const hint = (...content) => el('p', {}, ...content);
const names = (list) => list.flatMap((name, i) => [i ? ', ' : '', el('code', {}, name)]);

// advise returns sentences for an error response to the request r. say shows an error at a field.
export function advise(data, r, got, message, say) {
  if (kindsRefused(got)) return []; // the values may well be right

  const mentions = (s) => new RegExp(`(^|\\W)${s.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')}($|\\W)`, 'i').test(message);
  const isRejected = got.status < 500 && got.status !== 429;
  const suspects = [];
  const filters = [];
  for (const f of data.endpoint.fields) {
    const given = r.values[f.key] ?? [];
    const isQuoted = f.in !== 'body' && given.some((v) => v.length > 1 && mentions(v));
    const isNamed = f.name.length > 2 && mentions(f.name);
    const wrong = validate(data.endpoint, f, given, r.accept);
    const cause = wrong || (isRejected && (isQuoted || isNamed) && plainly(message));
    if (cause) {
      say(f.key, cause);
      suspects.push(f.name);
    } else if (f.in === 'query' && !f.required && f.type !== 'boolean' && given.length > 0) filters.push(f.name);
  }

  const list = [];
  if (suspects.length > 0) list.push(hint('Check ', ...names(suspects), ', and send again.'));
  else if (plainly(message) !== message) list.push(hint(plainly(message)));
  if (isRejected && filters.length > 0 && /not found|no .*found/i.test(message)) {
    list.push(hint('Try without ', ...names(filters), ', which may narrow the search.'));
  }

  const general = statusHint(data, r, got);
  if (general) list.push(general);
  return list.length > 0 ? list : [hint('Compare your values with an example.')];
}

function statusHint(data, r, {status, headers}) {
  const wait = Number(headers.get('Retry-After'));
  const retry = `Try again in ${wait > 0 ? `${wait} s` : 'a minute'}.`;
  if (status === 429) return hint(`Your network has exceeded the rate limit. ${retry} A POST of many IDs counts once.`);
  if ([502, 503, 504].includes(status)) {
    return hint(`The service is temporarily unavailable. ${retry}`, ...otherRegions(data, r));
  }

  if (status === 404) return hint('The ID may belong to another species, release or database type.');
  if (status === 415) return hint('Choose another format.');
  return status >= 500 && hint('The API had an internal error. Another region will not help.');
}

// otherRegions returns a sentence with links to this request's page in the other serving regions.
export function otherRegions(data, r) {
  const links = data.regions
    .filter((region) => region.name !== data.here && region.state === 'serving' && region.url)
    .map((region) => el('a', {href: region.url + r.page, title: region.title}, region.name));
  return links.length === 0 ? [] : [...links.flatMap((a, i) => [i ? ', ' : ' Or use another region: ', a]), '.'];
}
