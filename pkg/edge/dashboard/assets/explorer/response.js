// Sends a request and displays the response.
import {$, bytes, el, ms} from '../shared/base.js';
import {consequences, isConsequences} from '../shared/consequences.js';
import {parse, tree} from './json.js';
import {message, sentence} from './sentence.js';
import {copyOnClick} from '../shared/tabs.js';

const most = 64e6; // most bytes read from one response
const shown = 1e6; // most bytes displayed as text
const tabled = 20e6; // largest response displayed as a table

let sent = 0;

/** send sends a request to base. It resolves to {status, statusText, headers, ttfb, body, size, whole}. */
export async function send(base, region, request, signal, progress) {
  // A unique mirror-prefer value bypasses the browser's cache. The edge does not treat it as part of the request.
  const mark = `mirror-prefer=${encodeURIComponent(region)},again-${Date.now().toString(36)}${sent++}`;
  const url = `${base}${request.target}${request.target.includes('?') ? '&' : '?'}${mark}`;
  const options = {method: request.method, signal, credentials: 'omit', headers: {Accept: request.accept}};
  if (request.method === 'POST') {
    options.body = request.body;
    options.headers['Content-Type'] = request.contentType;
  }
  if (performance.getEntriesByType('resource').length > 200) performance.clearResourceTimings();
  const start = performance.now();
  const response = await fetch(url, options);
  let ttfb = performance.now() - start;
  const parts = [];
  let size = 0;
  let whole = true;
  const reader = response.body?.getReader();
  while (reader) {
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
  // If the browser has timings, exclude the DNS lookup and the connection setup.
  await new Promise((resolve) => setTimeout(resolve));
  const timing = performance.getEntriesByName(new URL(url, location).href).at(-1);
  if (timing?.responseStart > 0 && timing.requestStart > 0) ttfb = timing.responseStart - timing.requestStart;

  const {status, statusText, headers} = response;
  return {status, statusText, headers, ttfb, body: new Blob(parts), size, whole};
}

const answer = $('answer');
const fact = (name) => answer.querySelector(`[data-${name}]`);

function say(name, value, text) {
  fact(name).setAttribute(`data-${name}`, value);
  fact(name).textContent = text;
}

function sayOnly(status, text, tone) {
  for (const name of ['sentence', 'ttfb', 'size']) say(name, '', '');
  say('status', status, text);
  fact('status').className = tone;
}

/** setBusy shows whether a request is in progress, and announces news. Stop takes the place and the focus of Send. */
export function setBusy(isBusy, news) {
  const [from, to] = (isBusy ? ['send', 'stop'] : ['stop', 'send']).map($);
  to.hidden = false;
  if (document.activeElement === from) to.focus({preventScroll: true});
  from.hidden = true;

  answer.ariaBusy = isBusy || null;
  if (isBusy) sayOnly('', news, '');
  $('said').textContent = news;
}

let displayed; // the body that the Copy button copies
let chosenView; // the reader's choice lasts for later responses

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
    const text = large ? await got.body.text() : beginning;
    if (type === 'application/json') return parse(text);

    const lines = text.split('\n').filter((line) => line.trim());
    if (type === 'application/x-ndjson') return lines.map(parse);
  } catch {
    /* invalid JSON is shown as text */
  }
  return undefined;
}

// showViews offers the views that have a function to build them, and displays the first one of preferred.
function showViews(views, preferred) {
  const built = {};
  const place = $('answer-body').appendChild(el('div'));
  const names = Object.keys(views).filter((name) => views[name]);
  const buttons = names.map((name) => el('button', {id: name.toLowerCase()}, name));

  function turn(name) {
    built[name] ??= views[name]();
    place.replaceChildren(built[name]);
    $('pane').scrollTo(0, 0);
    for (const button of buttons) button.ariaPressed = button.textContent === name;
  }

  for (const button of buttons) button.onclick = () => turn((chosenView = button.textContent));
  $('views').replaceChildren(...buttons);
  $('views').hidden = names.length < 2;
  turn(preferred.find((name) => views[name]));
}

// The request paths for each kind of picture.
const pictures = {
  tree: /^\/(cafe\/)?genetree\//,
  ld: /^\/ld\//,
  alignment: /^\/(alignment|homology)\//,
  tracks: /^\/(overlap\/(region|id)|lookup)\//,
  sequence: /^\/sequence\//,
};

/** pictureOf returns {element, leads} for a picture of a response, or null. It loads the drawing code when needed. */
export async function pictureOf(got, request, signal) {
  const kind = Object.keys(pictures).find((name) => pictures[name].test(request.target));
  const expanded = ['expand', 'body.expand'].some((key) => request.values[key]?.some((v) => v !== '0'));
  if (!kind || got.status !== 200 || (request.target.startsWith('/lookup/') && !expanded)) return null;
  try {
    const {picture} = await import('../pictures/picture.js');
    const element = await picture(kind, got, request, $('answer-body'), signal);
    return element && {element, leads: element.matches('figure') && ['tree', 'ld', 'alignment'].includes(kind)};
  } catch (error) {
    return {element: el('p', {class: 'soft'}, `The picture could not be drawn: ${error.message}.`)};
  }
}

// raw returns the view of a response as text. Long lines, such as sequences, are wrapped.
function raw(got, beginning) {
  const pre = el('pre', {class: /[^\n]{200}/.test(beginning) && 'wrap'}, beginning);
  if (got.size <= shown) return pre;

  const rest = got.whole ? `${bytes(got.size)}. Press Download` : `more than ${bytes(most)}. Run the request’s code`;
  const note = `Showing the first ${bytes(shown)} of ${rest} for the full response.`;
  return el('div', {}, el('p', {class: 'soft'}, note), pre);
}

const failure = (...content) => el('div', {class: 'failure'}, ...content);

/**
 * show displays a response below an optional note. advise returns the advice for an error. page returns the
 * URL of a variant's page.
 */
export async function show(got, here, {name, advise, note, picture, page}) {
  const type = (got.headers.get('Content-Type') ?? '').split(';')[0].trim().toLowerCase();
  const readable = /^text\/|json|xml|yaml|javascript/.test(type);
  const beginning = readable ? await got.body.slice(0, shown).text() : '';
  const value = await read(got, type, beginning);

  const good = got.status >= 200 && got.status < 300;
  sayOnly(got.status, `${got.status} ${got.statusText || words[got.status] || ''}`.trim(), good ? 'good' : 'bad');
  say('ttfb', got.ttfb.toFixed(2), ms(got.ttfb));
  say('size', got.size, bytes(got.size));
  const from = sentence(got.headers, here);
  say('sentence', from, from);

  const save = $('save');
  URL.revokeObjectURL(save.href);
  save.href = URL.createObjectURL(new Blob([got.body], {type: type || 'application/octet-stream'}));
  save.download = name;
  save.hidden = got.size === 0;
  displayed = got.body;
  $('copy-answer').hidden = !readable || !got.whole;

  $('answer-body').replaceChildren(good ? (note ?? '') : failure(...advise(got, message(type, beginning))));

  const binary = `This response (${type || 'unknown type'}) cannot be shown as text. Press Download to save it.`;
  const views = {
    Tree: value !== undefined && (() => tree(value)),
    Picture: picture && (() => picture.element),
    Table: value && isConsequences(value) && (() => consequences(value, page)),
    Raw: () => (beginning ? raw(got, beginning) : el('p', {}, got.size ? binary : 'The response is empty.')),
  };
  showViews(views, [chosenView, picture?.leads && 'Picture', 'Table', 'Tree', 'Raw']);
  setBusy(false, `${fact('status').textContent}, ${bytes(got.size)} after ${ms(got.ttfb)}. ${from}`);
}

/** failed shows that no response arrived. */
export function failed(heading, ...advice) {
  sayOnly('none', 'no response', 'bad');
  for (const id of ['views', 'copy-answer', 'save']) $(id).hidden = true;
  $('answer-body').replaceChildren(failure(el('h3', {}, heading), ...advice));
  setBusy(false, heading);
}

copyOnClick($('copy-answer'), () => displayed.text(), $('said'));
