// Sends a request and displays the response.
import {bytes, copy, el, flash, ms} from './base.js';
import {consequences, isConsequences} from './consequences.js';
import {parse, tree} from './json.js';
import {message, sentence} from './sentence.js';

const most = 64e6; // most bytes read from one response
const shown = 1e6; // most bytes displayed as text
const tabled = 20e6; // largest response displayed as a table

let sent = 0;

/** send sends a request to base. It resolves to {status, statusText, headers, ttfb, body, size, whole}. */
export async function send(base, region, request, signal, progress) {
  // A unique mirror-prefer value bypasses the browser's cache. The edge does not treat it as part of the request.
  const mark = `mirror-prefer=${encodeURIComponent(region)},again-${Date.now().toString(36)}${sent++}`;
  const url = `${base}${request.target}${request.target.includes('?') ? '&' : '?'}${mark}`;
  const options = {signal, credentials: 'omit', headers: {Accept: request.accept}};
  if (request.method === 'POST')
    Object.assign(options, {
      method: 'POST',
      body: request.body,
      headers: {...options.headers, 'Content-Type': request.contentType},
    });
  if (performance.getEntriesByType('resource').length > 200) performance.clearResourceTimings();
  const start = performance.now();
  const response = await fetch(url, options);
  let ttfb = performance.now() - start;
  const parts = [];
  let size = 0;
  let whole = true;
  if (response.body) {
    const reader = response.body.getReader();
    for (;;) {
      const {done, value} = await reader.read();
      if (done) break;
      parts.push(value);
      size += value.length;
      progress?.(size);
      if (size > most) {
        whole = false;
        await reader.cancel();
        break;
      }
    }
  }
  // If the browser has timings, exclude the DNS lookup and the connection setup.
  await new Promise((resolve) => {
    setTimeout(resolve);
  });
  const timing = performance.getEntriesByName(new URL(url, location.href).href, 'resource').at(-1);
  if (timing?.responseStart > 0 && timing.requestStart > 0) ttfb = timing.responseStart - timing.requestStart;
  return {
    status: response.status,
    statusText: response.statusText,
    headers: response.headers,
    ttfb,
    body: new Blob(parts),
    size,
    whole,
  };
}

const $ = (id) => document.getElementById(id);
const answer = $('answer');
const fact = (name) => answer.querySelector(`[data-${name}]`);

/** same compares two bodies byte by byte. */
export async function same(a, b) {
  if (a.size !== b.size) return false;
  const [x, y] = await Promise.all([a.arrayBuffer(), b.arrayBuffer()]);
  const [p, q] = [new Uint8Array(x), new Uint8Array(y)];
  return p.every((byte, i) => byte === q[i]);
}

function say(name, value, text) {
  fact(name).setAttribute(`data-${name}`, value);
  fact(name).textContent = text;
}

/** waiting shows that a request is in progress. */
export function waiting() {
  answer.setAttribute('aria-busy', 'true');
  answer.classList.add('busy');
  $('stop').hidden = false;
  answer.querySelector('.tools').hidden = false;
  $('said').textContent = 'Sending…';
}

export function done() {
  answer.removeAttribute('aria-busy');
  answer.classList.remove('busy');
  $('stop').hidden = true;
}

let text = null; // response text for the Copy button
let link = null; // object URL for the Download button

const words = {
  200: 'OK',
  400: 'Bad Request',
  403: 'Forbidden',
  404: 'Not Found',
  413: 'Too Large',
  415: 'Unsupported Media Type',
  429: 'Too Many Requests',
  500: 'Internal Server Error',
  502: 'Bad Gateway',
  503: 'Service Unavailable',
  504: 'Gateway Timeout',
};

// read parses a JSON or NDJSON response. It returns undefined for other types and for very large bodies.
async function read(got, type, beginning) {
  const large = got.size > shown;
  if (large && !(got.whole && got.size <= tabled && beginning.includes('"most_severe_consequence"'))) return undefined;
  try {
    if (type === 'application/json') return parse(large ? await got.body.text() : beginning);
    if (type === 'application/x-ndjson')
      return (large ? await got.body.text() : beginning)
        .split('\n')
        .filter((line) => line.trim())
        .map(parse);
  } catch {
    /* invalid JSON is shown as text */
  }
  return undefined;
}

/** showViews displays the first of several views of a response and connects the buttons that toggle the others. */
function showViews(body, made) {
  const names = Object.keys(made);
  const built = {};
  const turn = (way) => {
    built[way] ??= made[way]();
    for (const name of names) built[name]?.remove();
    body.append(built[way]);
    for (const name of ['tree', 'text'])
      $(name === 'text' ? 'raw' : name).setAttribute('aria-pressed', String(name === way));
    now = way;
  };
  let now;
  $('tree').hidden = names[0] === 'tree';
  $('tree').onclick = () => turn(now === 'tree' ? names[0] : 'tree');
  $('raw').onclick = () => turn(now === 'text' ? names[0] : 'text');
  turn(names[0]);
}

// The request paths for each kind of picture.
const pictures = {
  tree: /^\/(cafe\/)?genetree\//,
  ld: /^\/ld\//,
  alignment: /^\/(alignment|homology)\//,
  tracks: /^\/(overlap\/(region|id)|lookup)\//,
  sequence: /^\/sequence\//,
};

/** pictureOf returns a picture of a response, or null. It loads the drawing code on first use. */
export async function pictureOf(got, request, signal) {
  const kind = Object.keys(pictures).find((name) => pictures[name].test(request.target));
  const expanded = ['expand', 'body.expand'].some((key) => request.values[key]?.some((v) => v !== '0'));
  if (!kind || got.status !== 200 || (request.target.startsWith('/lookup/') && !expanded)) return null;
  try {
    const {picture} = await import('./picture.js');
    return await picture(kind, got, request, $('answer-body'), signal);
  } catch (error) {
    return el('p', {class: 'soft'}, `The picture could not be drawn: ${error.message}.`);
  }
}

/**
 * show displays a response below an optional note and picture. advise returns the advice for an error. page returns the
 * URL of a variant's page.
 */
export async function show(got, here, {name, advise, note, picture, page}) {
  const type = (got.headers.get('Content-Type') ?? '').split(';')[0].trim().toLowerCase();
  const good = got.status >= 200 && got.status < 300;
  say('status', got.status, `${got.status} ${got.statusText || words[got.status] || ''}`.trim());
  fact('status').className = good ? 'good' : 'bad';
  say('ttfb', got.ttfb.toFixed(2), ms(got.ttfb));
  fact('ttfb').title = 'Time to first byte';
  say('size', got.size, bytes(got.size));
  const from = sentence(got.headers, here);
  say('sentence', from, from);
  const body = $('answer-body');
  body.replaceChildren();
  if (link) URL.revokeObjectURL(link);
  link = URL.createObjectURL(new Blob([got.body], {type: type || 'application/octet-stream'}));
  const save = $('save');
  save.href = link;
  save.download = name;
  save.hidden = got.size === 0;
  const readable = /^text\/|json|xml|yaml|javascript/.test(type);
  const beginning = readable ? await got.body.slice(0, shown).text() : '';
  text = !readable ? null : got.size <= shown ? beginning : got.body;
  $('copy-answer').hidden = text === null || !got.whole;
  const plain = () => {
    // long lines, such as sequences, are wrapped
    const pre = el(
      'pre',
      {
        class: /[^\n]{200}/.test(beginning) ? 'wrap' : '',
        tabindex: '0',
        role: 'region',
        'aria-label': 'Response as text',
      },
      beginning,
    );
    if (got.size <= shown) return pre;
    return el(
      'div',
      {},
      el(
        'p',
        {class: 'soft'},
        `Showing the first ${bytes(shown)} of ${got.whole ? bytes(got.size) : `more than ${bytes(most)}`}. `,
        got.whole ? 'Press Download for the full response.' : 'Use a code example below for the full response.',
      ),
      pre,
    );
  };
  const value = await read(got, type, beginning);
  const isJSON = value !== undefined;
  if (!good) {
    const said = readable ? message(type, beginning) : '';
    body.append(
      el(
        'div',
        {class: 'failure'},
        el('h3', {}, said || `${got.status} ${got.statusText || words[got.status] || ''}`),
        ...advise(got, said),
      ),
    );
  }
  if (got.size === 0) body.append(el('p', {class: 'soft'}, 'The response is empty.'));
  else if (!readable)
    body.append(
      el('p', {}, `This response (${type || 'unknown type'}) cannot be shown as text. Press Download to save it.`),
    );
  else if (isJSON)
    showViews(body, {
      ...(isConsequences(value) && {table: () => consequences(value, page)}),
      tree: () => tree(value),
      text: plain,
    });
  else body.append(plain());
  if (picture) body.prepend(picture);
  if (note) body.prepend(note);
  $('raw').hidden = !isJSON;
  if (!isJSON) $('tree').hidden = true;
  answer.querySelector('.tools').hidden = false;
  $('said').textContent = `${fact('status').textContent}, ${bytes(got.size)} after ${ms(got.ttfb)}. ${from}`;
  done();
}

/** failed shows that no response arrived. */
export function failed(heading, ...advice) {
  for (const name of ['status', 'ttfb', 'size']) say(name, '', '');
  say('status', 'none', 'no response');
  fact('status').className = 'bad';
  say('sentence', '', '');
  text = null;
  for (const id of ['tree', 'raw', 'copy-answer', 'save']) $(id).hidden = true;
  $('answer-body').replaceChildren(el('div', {class: 'failure'}, el('h3', {}, heading), ...advice));
  $('said').textContent = heading;
  done();
}

$('copy-answer')?.addEventListener('click', async () => {
  const done = await copy(typeof text === 'string' ? text : await text.text());
  $('said').textContent = done ? 'Copied' : 'The browser does not allow copying';
  flash($('copy-answer'), done);
});
