// Builds requests, links and programs from form values, as the packages explorer and snippet do on the server. This
// module does not use the DOM.
import {entries, lines} from './list.js';

const ends = {
  get: (r) => r.method !== 'POST',
  post: (r) => r.method === 'POST',
  json: (r) => r.accept === 'application/json',
  text: (r) => r.accept !== 'application/json',
  again: (r) => Boolean(r.again),
  once: (r) => !r.again,
};

const escapes = {'"': '\\"', '\\': '\\\\', '\n': '\\n', '\r': '\\r', '\t': '\\t'};

const quotes = {
  shell: (s) => `'${s.replaceAll("'", "'\\''")}'`,
  single: (s) => `'${s.replace(/[\\']/g, '\\$&')}'`,
  double: (s) =>
    `"${s.replace(/["\\\u0000-\u001f\u007f-\u009f]/g, (c) => escapes[c] ?? `\\u${c.charCodeAt(0).toString(16).padStart(4, '0')}`)}"`,
};

/** program renders a request {method, url, again, accept, body, contentType} in a language of package snippet. */
export function program(language, request) {
  const contentType = request.contentType || 'application/json';
  const values = {
    ...request,
    field: `Accept: ${request.accept}`,
    contentType,
    contentField: `Content-Type: ${contentType}`,
  };
  return language.text
    .replace(/‹(\w+)\|([^›]*)›/g, (_, when, text) => (ends[when](request) ? text : ''))
    .replace(/«(\w+)»/g, (_, name) => quotes[language.quoting](values[name]));
}

const well = (s) => s.replace(/\p{Surrogate}/gu, '\uFFFD');

// escape percent-encodes s but keeps ":", "," and "@", which are safe in paths and queries.
const escape = (s) =>
  encodeURIComponent(well(s))
    .replace(/[!*'()]/g, (c) => `%${c.charCodeAt(0).toString(16).toUpperCase()}`)
    .replace(/%(3A|2C|40)/g, decodeURIComponent);

// The API decodes paths twice.
const twice = {__proto__: null, '%': '%2525', '/': '%252F', '\0': '%2500'};
const escapePath = (s) => s.replace(/[%/\0]|[^%/\0]+/g, (part) => twice[part] ?? escape(part));

// Slashes also stay readable in a page's query.
const escapeQuery = (s) => escape(s).replaceAll('%2F', '/');

const namesIn = (pattern) => [...pattern.matchAll(/\{([^{}/]+)\}/g)].map((m) => m[1].replace(/\.\.\.$/, ''));
const first = (values, key) => values[key]?.[0] ?? '';

/** target returns {target, missing}: the path with its query, and the names of missing path parameters. */
export function target(endpoint, values) {
  const path = Object.create(null);
  let query = '';
  for (const f of endpoint.fields) {
    if (f.in === 'path' && (f.required || first(values, f.key) !== '')) path[f.name] = first(values, f.key);
    if (f.in === 'query') {
      for (const v of values[f.key] ?? []) if (v !== '') query += `&${escape(f.name)}=${escape(v)}`;
    }
  }
  const given = Object.keys(path);
  const pattern =
    endpoint.paths.find((p) => {
      const names = namesIn(p);
      return names.length === given.length && names.every((n) => n in path);
    }) ?? endpoint.paths[0];
  const missing = namesIn(pattern).filter((n) => !path[n]);
  function fill(segment) {
    const [name] = namesIn(segment);
    if (!name) return escape(segment);
    return path[name] ? escapePath(path[name]) : `{${name}}`;
  }
  let written = pattern.split('/').map(fill).join('/');
  // Escape the dot of an ID that ends like a format suffix, such as ".json".
  const dot = written.lastIndexOf('.');
  if (dot > written.lastIndexOf('/') && endpoint.suffixes.includes(written.slice(dot + 1)))
    written = `${written.slice(0, dot)}%2E${written.slice(dot + 1)}`;
  return {target: written + query.replace('&', '?'), missing};
}

const numbers = {
  __proto__: null,
  integer: /^-?(0|[1-9][0-9]*)$/,
  boolean: /^[01]$/,
  float: /^-?(0|[1-9][0-9]*)(\.[0-9]+)?([eE][-+]?[0-9]+)?$/,
};

// sendsLines reports whether the batch is sent as lines for a response in this format. It may then have any length.
const sendsLines = (endpoint, format) => endpoint.streams?.includes(format) ?? false;

/** limitOf returns the most entries that a field may have with this format, or 0 if there is no limit. */
export function limitOf(endpoint, field, format) {
  const isLimited = field.name === endpoint.list_of && !sendsLines(endpoint, format);
  return isLimited ? (endpoint.max_items ?? 0) : 0;
}

/** bodyOf returns {body, contentType}. Both are '' for a GET. */
export function bodyOf(endpoint, values, format) {
  if (endpoint.method !== 'POST') return {body: '', contentType: ''};
  if (!sendsLines(endpoint, format)) return {body: jsonBody(endpoint, values), contentType: 'application/json'};

  return {body: linesBody(first(values, `body.${endpoint.list_of}`)), contentType: 'text/plain'};
}

// linesBody returns a list field as the body of a stream. A line with a control character becomes a JSON string,
// because a terminal would obey that character in a pasted command.
function linesBody(text) {
  return lines(well(text))
    .map((line) => (/(?!\t)\p{Cc}/u.test(line) ? quotes.double(line) : line))
    .join('\n');
}

function jsonBody(endpoint, values) {
  const members = [];
  for (const f of endpoint.fields) {
    if (f.in !== 'body') continue;
    const given = first(values, f.key);
    let text;
    if (f.repeated) {
      const items = entries(given);
      if (items.length === 0 && !f.required) continue;
      text = `[${items.map((i) => quotes.double(well(i))).join(', ')}]`;
    } else if (given === '') {
      continue;
    } else {
      text = numbers[f.type]?.test(given) ? given : quotes.double(well(given));
    }
    members.push(`${quotes.double(f.name)}: ${text}`);
  }
  return `{${members.join(', ')}}`;
}

/** permalink returns the link to the page of this request. Private fields stand in its fragment. */
export function permalink(endpoint, values, format) {
  const query = [`endpoint=${escapeQuery(endpoint.id)}`];
  const body = [];

  for (const f of endpoint.fields) {
    const pairs = f.private ? body : query;
    for (const v of values[f.key] ?? []) if (v !== '') pairs.push(`${escapeQuery(f.key)}=${escapeQuery(v)}`);
  }

  const link = `/?${query.join('&')}&content-type=${escapeQuery(format)}`;
  return body.length === 0 ? link : `${link}#${body.join('&')}`;
}

/** responseLink returns a link that requests target in the given format. */
export const responseLink = (target, format) =>
  `${target}${target.includes('?') ? '&' : '?'}content-type=${escapeQuery(format)}`;

/** validate returns a message about the field's first invalid value, or ''. */
export function validate(endpoint, field, values, format) {
  if (field.in === 'body' && field.repeated) return validateList(endpoint, field, values[0] ?? '', format);

  const held = values.map((v) => v.trim()).filter((v) => v !== '');
  for (const given of held.length ? held : ['']) {
    const text = validateValue(field, given);
    if (text !== '') return text;
  }
  return '';
}

function validateList(endpoint, field, text, format) {
  const n = entries(text).length;
  if (n === 0) return field.required ? 'Enter at least one value, one per line.' : '';

  const max = limitOf(endpoint, field, format);
  if (max === 0 || n <= max) return '';

  const advice = endpoint.streams ? ' To send any number, choose the format JSON lines.' : '';
  const limit = `The limit per request is ${max.toLocaleString('en')}.`;
  return `${n.toLocaleString('en')} entries are too many. ${limit}${advice}`;
}

function validateValue(field, given) {
  const such = field.examples?.length ? `, such as ${field.examples[0]}` : '';
  if (given === '') return field.required ? `Enter a value${such}.` : '';
  if (field.lenient)
    return field.type === 'integer' && !numbers.integer.test(given)
      ? `The API would misread this value. Enter a whole number${such}.`
      : '';
  if (field.type === 'integer' && !numbers.integer.test(given)) return `Enter a whole number${such}.`;
  if (field.type === 'float' && !numbers.float.test(given)) return `Enter a number${such}.`;
  const allowed = (a) => a === given || (field.case_blind && a.toLowerCase() === given.toLowerCase());
  if (field.type === 'enum' && !(field.allowed ?? []).some(allowed))
    return `Choose one of ${(field.allowed ?? []).join(', ')}.`;
  return '';
}
