// Calls the API, and builds links to pages.
//
// A call is {endpoint, params, accept, body, contentType}. endpoint is an ID of the catalogue. params fill the path,
// and the rest of them form the query. body is a string, or an object to send as JSON. A call without params may give
// rawQuery instead, which can hold an empty value. A call may have read(response), which replaces the usual parsing,
// and more request headers. Its instead(error) may return another call to send after a failure.
import {kindsRefused, plainly} from './causes.js';
import {kindsNamed} from './kinds.js';
import {responseLink, target} from './request.js';

const JSON_TYPE = 'application/json';
const TIME_LIMIT_MS = 60_000;
const MAX_RETRIES = 3;
const MAX_RETRY_WAIT_S = 10;

// See ScriptData in package research.
const data = JSON.parse(globalThis.document?.getElementById('page-data')?.textContent ?? '{}');
const origin = globalThis.location?.origin ?? '';

/** prefix selects the dataset on this host. */
export const prefix = data.prefix ?? '';

/** base is the URL of the API in this region. */
export const base = data.base || origin + prefix;

/** canonical is the URL of the API on the canonical name, or '' if that is base. */
export const canonical = data.canonical ?? '';

/** languages lists the templates of the code examples. */
export const languages = data.languages ?? [];

/** query holds the parameters that the page was opened with. */
export const query = new URLSearchParams(globalThis.location?.search);

const numbered = (name) => (name && name !== 'none' ? name : '');

/** release is the dataset's main release, or '' if it has no number. */
export const release = numbered(data.release);

/** releaseOf returns the release of a species, or '' if it has no number. */
export const releaseOf = (name) => numbered(data.species_releases?.[name] ?? data.release);

/** releaseIn returns the release that a response names, '' if it has no number, or undefined. */
export function releaseIn(response) {
  const name = response.headers.get('Ensembl-Release');
  return name === null ? undefined : numbered(name);
}

/** pageSpecies lists the species that the page is most likely about, or nothing. See species.js. */
export const pageSpecies = data.species ?? [];

/** localSpecies lists the species that a mirror has in its own data. */
export const localSpecies = data.local_species ?? [];

/** has reports whether the API has an endpoint. */
export const has = (id) => Object.hasOwn(data.routes ?? {}, id);

/** withholds reports whether a page or an endpoint cannot work on this server, so that nothing should lead to it. */
export const withholds = (name) => data.withheld?.includes(name) ?? false;

/** isMirror tells that the server may ask another one. An offline mirror does not. */
export const isMirror = Boolean(data.upstream);

/** offline tells that the server is a mirror that contacts no other server. */
export const offline = data.offline ?? false;

/** endpoint returns an entry of the catalogue, if the page embeds it. */
export const endpoint = (id) => data.endpoints?.[id];

/** isUnloaded reports whether the server's own data is known to lack a kind of data for a species' name. */
export const isUnloaded = (name, kind) =>
  (data.unloaded ?? []).some(({kinds, species}) => kinds.includes(kind) && species.includes(name));

function mayBeForwarded({endpoint, params, headers}) {
  const group = data.routes[endpoint]?.split('/')[1];
  const isKept = group === 'table' || data.no_forward?.includes(group) || headers?.['Ensembl-Forward'] === 'never';
  const hasOtherRelease = Object.hasOwn(data.species_releases ?? {}, params.species);

  return localSpecies.length > 0 && !isKept && !hasOtherRelease;
}

/** refuses reports whether the server is known to refuse a call if that names a kind of data. */
export const refuses = (call, kind) => isUnloaded(call.params?.species, kind) && !mayBeForwarded(call);

/** withMANE returns a call that also asks for the marks of MANE transcripts, and does without them if it must. */
export function withMANE(call) {
  if (refuses(call, 'mane')) return call;

  // The catalogue does not tell what a mirrored server lacks. In an outage, the local data answers.
  function instead(error) {
    const isRefused = error.kinds?.includes('mane') ?? error.notLoaded;
    const needsUpstream = error.status >= 502 && isUnloaded(call.params.species, 'mane');
    return (isRefused || needsUpstream) && call;
  }
  return {...call, params: {...call.params, mane: 1}, instead};
}

/** ApiError is a failed call. Its message is a sentence for the visitor. */
export class ApiError extends Error {
  constructor(message, {status = 0, notLoaded = false, notStored = false, retryAfter = 0, kinds} = {}) {
    super(message);
    this.name = 'ApiError';
    this.status = status; // 0 if no response arrived
    this.notLoaded = notLoaded; // the server lacks the database or the endpoint
    this.kinds = kinds; // the kinds of data that it lacks, if it tells them
    this.notStored = notStored; // a mirror lacks the response, and cannot get it from its upstream server
    this.retryAfter = retryAfter; // seconds
    this.target = ''; // of a GET that got a response, with its format
  }
}

// valuesOf returns each parameter that has a value, with its values as strings. The order is fixed, so that equal calls
// have equal URLs.
function valuesOf(params = {}) {
  const isSet = (value) => ![undefined, null, '', false].includes(value);
  const asText = (value) => (value === true ? '1' : String(value));

  return Object.keys(params)
    .sort()
    .map((name) => [name, [params[name]].flat().filter(isSet).map(asText)])
    .filter(([, values]) => values.length > 0);
}

/** resolve returns the HTTP request of a call: {method, target, accept, body, contentType}. */
export function resolve(call) {
  if (!has(call.endpoint)) {
    throw new ApiError(`This server does not offer the endpoint ${call.endpoint}.`, {status: 404, notLoaded: true});
  }

  const [method, path] = data.routes[call.endpoint].split(' ');
  const values = valuesOf(call.params);
  const fields = values.map(([name]) => ({key: name, name, in: path.includes(`{${name}}`) ? 'path' : 'query'}));
  const written = target({paths: [path], fields, suffixes: data.suffixes}, Object.fromEntries(values)).target;
  const isObject = call.body?.constructor === Object;

  return {
    method,
    target: call.rawQuery ? `${written}?${call.rawQuery}` : written,
    accept: call.accept ?? JSON_TYPE,
    body: isObject ? JSON.stringify(call.body) : call.body,
    contentType: call.contentType ?? JSON_TYPE,
  };
}

/** url returns the URL of a call on this host. */
export const url = (call) => prefix + resolve(call).target;

/** link is like url, and also names the format, as a link must. */
export const link = (call) => responseLink(url(call), call.accept ?? JSON_TYPE);

// pageQuery encodes parameters. It keeps the punctuation of a locus readable.
function pageQuery(pairs) {
  return String(new URLSearchParams(pairs)).replace(/%(3A|2C|2F)/g, decodeURIComponent);
}

/** pageLink returns the link to a page, as in pageLink({gene: 'BRAF', species: 'human'}). */
export function pageLink(params) {
  const pairs = Object.entries(params).filter(([, value]) => ![undefined, null, ''].includes(value));
  return `${prefix}/?${pageQuery(pairs)}`;
}

/** shareLink returns a link that opens the current page in each reader's nearest region. */
export function shareLink() {
  const routing = ['redirect', 'mirror-prefer', 'mirror-avoid'];
  const pairs = [...new URLSearchParams(location.search)].filter(([name]) => !routing.includes(name));
  return `${data.anywhere || origin + prefix}/?${pageQuery(pairs)}${location.hash}`;
}

/** explorerLink returns the link to a call in the API explorer. It leaves out the body. */
export function explorerLink(call) {
  const pairs = valuesOf(call.params).flatMap(([name, values]) => values.map((value) => [name, value]));
  return `${prefix}/?${pageQuery([['endpoint', call.endpoint], ...pairs, ['content-type', call.accept ?? JSON_TYPE]])}`;
}

// A mirror may wait minutes for a slow or hung server. Once a response was late, the page expects no better of others.
let patience = 5000;

/** promptly is like the promise of a call, but fails as if nothing were stored if a mirror is late. The call goes on. */
export function promptly(call) {
  if (!data.upstream) return call;

  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => {
      patience = 1000;
      reject(new ApiError(`${data.upstream} is slow.`, {notStored: true}));
    }, patience);

    call.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

/** orStored resolves to the result of a call. If that fails or is late, findStored(error) may supply a lesser one. */
export const orStored = (call, findStored) =>
  promptly(call).catch((error) => Promise.any([call, findStored(error)]).catch(() => call));

/**
 * firstStored resolves to the first response that a mirror has stored for some calls, after error has told that it
 * lacks a better one. It throws error if that has another cause, or if no response is stored.
 */
export async function firstStored(error, calls, ask = request) {
  if (!error.notStored) throw error;

  for (const call of calls) {
    try {
      return await promptly(ask(call));
    } catch (failure) {
      if (!failure.notStored && failure.status !== 400) throw failure;
    }
  }
  throw error;
}

// textsIn returns {whole, sentence} of an error response. sentence is '' unless the rest is advice for the operator.
async function textsIn(response) {
  const text = await response.text().catch(() => '');
  const asText = (value) => (typeof value === 'string' ? value : '');

  try {
    const {error, message} = JSON.parse(text);
    return {whole: asText(error), sentence: asText(message)};
  } catch {
    const isPlain = response.headers.get('Content-Type')?.startsWith('text/plain');
    return {whole: isPlain && text.length < 500 ? text.trim() : '', sentence: ''};
  }
}

async function errorOf(response) {
  const {status} = response;
  const retryAfter = Number(response.headers.get('Retry-After')) || 0;
  const {whole, sentence} = await textsIn(response);
  const told = sentence || whole;
  const when = retryAfter > 0 ? `in ${Math.ceil(retryAfter)} s` : 'later';

  if (status === 503 && whole.includes('--no-forward')) return new ApiError(told, {status, notLoaded: true});

  if (status >= 502 && response.headers.get('Ensembl-Source') === 'upstream') {
    const cause = offline ? 'it is offline' : `${data.upstream ?? 'its upstream server'} does not answer`;
    return new ApiError(`This mirror has not stored this, and ${cause}.`, {status, notStored: true, retryAfter});
  }

  let message = plainly(told) || `The server refused the request with status ${status}.`;
  if (status === 429) {
    message = `Your network has exceeded the API’s rate limit. Try again ${when}.`;
  } else if (status >= 502) {
    const advice = told ? `The server says: ${told}` : `Try again ${when}.`;
    message = `The API is unavailable (status ${status}). ${advice}`;
  } else if (status >= 500) {
    message = `The API had an internal error (status ${status}). ${told}`.trim();
  }

  const kinds = kindsRefused(response);
  const notLoaded = status < 500 && (kinds !== undefined || sentence !== '');
  return new ApiError(message, {status, notLoaded, retryAfter, kinds});
}

// explained turns a network failure into an ApiError. A cancellation stays as it is.
function explained(error) {
  if (error.name === 'TimeoutError') return new ApiError(`The server did not answer in ${TIME_LIMIT_MS / 1000} s.`);
  if (error.name === 'TypeError') return new ApiError('The connection to the server failed. Check your network.');
  if (error.name === 'SyntaxError') return new ApiError('The server’s response is not valid JSON.');
  return error;
}

function pause(seconds, signal) {
  return new Promise((resume, reject) => {
    setTimeout(resume, seconds * 1000);
    signal?.addEventListener('abort', () => reject(signal.reason), {once: true});
  });
}

const preloaded = new Map(); // promises of responses, by keyOf
const keyOf = (call) => JSON.stringify(resolve(call));

/** preload starts a call that the page will probably need. The next equal call takes its response. */
export function preload(call) {
  if (!has(call.endpoint) || preloaded.has(keyOf(call))) return;

  const signal = AbortSignal.timeout(TIME_LIMIT_MS);
  signal.addEventListener('abort', () => takePreloaded(call)); // its body can no longer be read

  const response = send(call, {signal});
  response.catch(() => {}); // the call that takes it reports the failure
  preloaded.set(keyOf(call), response);
}

function takePreloaded(call) {
  const key = preloaded.size > 0 && keyOf(call);
  const response = preloaded.get(key);

  preloaded.delete(key);
  return response;
}

/**
 * fetchCurrent is like fetch, but the edge must confirm the browser's copy. That copy would otherwise last for a day,
 * also after a rollback or a purge. The header lets the edge answer from its own cache.
 * @param {string} url
 * @param {RequestInit & {headers?: Record<string, string>}} [options]
 * @returns {Promise<Response>}
 */
export function fetchCurrent(url, options = {}) {
  return fetch(url, {...options, cache: 'no-cache', headers: {...options.headers, 'Mirror-Page': '1'}});
}

/** send resolves to the successful Response of a call, or throws an ApiError. It waits out a short rate limit. */
export async function send(call, {signal} = {}) {
  const lacking = kindsNamed(call).find(({kind}) => refuses(call, kind));
  if (lacking) {
    const message = `${lacking.title} of this species are not loaded on this server.`;
    throw new ApiError(message, {status: 400, notLoaded: true});
  }

  const {method, target, accept, body, contentType} = resolve(call);
  const headers = {Accept: accept, ...call.headers};
  if (method === 'POST') headers['Content-Type'] = contentType;

  try {
    for (let retries = 0; ; retries++) {
      const response = await fetchCurrent(prefix + target, {method, headers, body, signal});
      if (response.ok) return response;

      const error = await errorOf(response);
      if (method === 'GET') error.target = accept === JSON_TYPE ? target : responseLink(target, accept);

      const other = call.instead?.(error);
      if (other) return send(other, {signal});

      const isBrief = error.status === 429 && error.retryAfter <= MAX_RETRY_WAIT_S;
      if (!isBrief || retries === MAX_RETRIES) throw error;

      await pause(error.retryAfter || 1, signal);
    }
  } catch (error) {
    throw explained(error);
  }
}

/** request resolves to the parsed JSON of a call, or to its text in another format. onResponse sees the headers. */
export async function request(call, {signal, onResponse} = {}) {
  const limit = AbortSignal.timeout(TIME_LIMIT_MS);
  const either = signal ? AbortSignal.any([signal, limit]) : limit;
  const response = await (takePreloaded(call) ?? send(call, {signal: either}));
  onResponse?.(response);

  try {
    if (call.read) return await call.read(response);

    const isJSON = (call.accept ?? JSON_TYPE) === JSON_TYPE;
    return await (isJSON ? response.json() : response.text());
  } catch (error) {
    throw explained(limit.aborted ? limit.reason : error);
  }
}
