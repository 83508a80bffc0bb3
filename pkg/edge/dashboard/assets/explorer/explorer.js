// Entry point of the explorer.
import {absent, absentVariants} from './absent.js';
import {keepInHistory, keptValues, updateMenus} from './address.js';
import {advise, otherRegions} from './advice.js';
import {$, bytes, count, el} from '../shared/base.js';
import {compare} from './compare.js';
import {cutHeading, rowsIn, skippedNote} from '../shared/heading.js';
import {entries, lines, pasted} from '../shared/list.js';
import {bodyOf, limitOf, permalink, program, responseLink, target, validate} from '../shared/request.js';
import {failed, pictureOf, send, setBusy, show} from './response.js';
import {copyOnClick, setUpLanguages} from '../shared/tabs.js';
import './search.js';

const form = $('request');
const phone = matchMedia('(max-width: 37.5rem)');
const urlBreak = /(?<=:\/\/\S{1,500}[/?&])/;

const data = JSON.parse($('data').textContent);
data.base ||= location.origin + data.prefix; // an edge without region files has no URL of its own
const endpoint = data.endpoint;
const region = data.regions.length > 1 ? data.here : ''; // the only region needs no name
const fields = new Map(endpoint.fields.map((f) => [f.key, f]));
const batch = endpoint.fields.find((f) => f.in === 'body' && f.name === endpoint.list_of);
// Look elements up by ID, because a field named "elements" would shadow the form's property.
const format = $('f-content-type');
const row = (key) => document.querySelector(`[data-field="${CSS.escape(key)}"]`);
const inputs = (key) => [...row(key).querySelectorAll('input, select, textarea')];
let lastSent; // the request whose response is displayed
form.noValidate = true;

function values() {
  const held = Object.create(null);
  for (const f of endpoint.fields) {
    held[f.key] = inputs(f.key)
      .map((i) => (i.matches('textarea') ? lines(i.value).join('\n') : i.value.replace(/\p{Cc}/gu, '').trim()))
      .filter((v) => v !== '');
  }
  return held;
}

function current() {
  const v = values();
  return {
    values: v,
    method: endpoint.method,
    ...target(endpoint, v),
    accept: format.value,
    ...bodyOf(endpoint, v, format.value),
    page: permalink(endpoint, v, format.value),
  };
}

// follow updates the links, code and counters from the form.
function follow() {
  const r = current();
  const link = $('open');
  link.hidden = r.missing.length > 0 || r.method === 'POST' || r.target.startsWith('//');
  if (!link.hidden) link.href = data.prefix + responseLink(r.target, r.accept);
  $('permalink').href = $('permalink').dataset.anywhere + r.page;
  updateMenus(r.page);
  $('outdated').hidden = !lastSent || lastSent.page === r.page;
  const request = {...r, url: data.base + r.target, again: data.canonical && data.canonical + r.target};
  for (const l of data.languages) {
    const parts = program(l, request).split(urlBreak);
    $(`code-${l.id}`).lastChild.replaceChildren(...parts.flatMap((part) => [part, el('wbr')]));
  }
  for (const f of endpoint.fields) {
    if (f.in !== 'body' || !f.repeated) continue;

    const n = entries(inputs(f.key)[0].value).length.toLocaleString('en');
    const max = limitOf(endpoint, f, r.accept);
    row(f.key).querySelector('[data-count]').textContent = max ? `${n} of at most ${max.toLocaleString('en')}` : n;
  }
  return r;
}

function check(key) {
  const given = inputs(key).map((i) => i.value);
  const message = validate(endpoint, fields.get(key), given, format.value);
  say(key, message);
  return message === '';
}

function say(key, message) {
  const p = row(key).querySelector('.fault');
  p.textContent = message;
  p.hidden = message === '';
  const more = p.closest('details');
  if (message !== '' && more) more.open = true;
  for (const i of inputs(key)) i.ariaInvalid = message !== '' || null;
}

// ready validates the fields and reports whether the request can be sent. Only a missing required value blocks it,
// because the API may accept other values that look invalid.
function ready(r) {
  for (const f of endpoint.fields) check(f.key);
  const bad = endpoint.fields.find((f) => f.required && r.values[f.key].length === 0);
  if (bad) inputs(bad.key)[0].focus();
  return !bad;
}

// The address bar follows the form. Running an example adds a history entry.
let typing;
for (const part of [form, format]) part.addEventListener('input', edited);

function edited(event) {
  follow();
  const key = event.target.closest('[data-field]')?.dataset.field;
  if (key && event.target.getAttribute('aria-invalid')) check(key);
  if (event.target === format && batch && inputs(batch.key)[0].value !== '') check(batch.key);
  clearTimeout(typing);
  typing = setTimeout(() => keep('replaceState', current()), 300);
}

form.addEventListener('change', (event) => {
  const key = event.target.closest('[data-field]')?.dataset.field;
  if (!key || event.target.value === '') return;
  // An error message shifts the layout, so wait until a click in progress has finished.
  if (pressing) addEventListener('pointerup', () => setTimeout(check, 0, key), {once: true});
  else check(key);
});
let pressing = false;
for (const type of ['pointerdown', 'pointerup', 'pointercancel']) {
  addEventListener(type, () => (pressing = type === 'pointerdown'), true);
}

function keep(how, r) {
  keepInHistory(how, data.prefix, r.page, endpoint);
}
addEventListener('popstate', () => {
  const kept = keptValues();
  if (!kept) return; // a link within the page

  read(kept);
  keep('replaceState', follow());
});

// read fills in fields from the values of a permalink.
function read(query, wanted = endpoint.fields) {
  for (const f of wanted) {
    const given = query.getAll(f.key);
    const list = inputs(f.key);
    while (f.repeated && f.in !== 'body' && list.length <= given.length) list.push(another(f.key));
    list.forEach((i, n) => (i.value = given[n] ?? ''));
    say(f.key, '');
  }
  if (query.has('content-type')) format.value = query.get('content-type');
  if (format.selectedIndex < 0) format.selectedIndex = 0;
  arrange();
}

// arrange shows the optional fields that have a value and collapses the others, as the server does.
function arrange() {
  const more = document.querySelector('#request .more');
  if (!more) return;
  const rest = [];
  for (const f of endpoint.fields) {
    if (f.required) continue;
    const empty = inputs(f.key).every((i) => i.value === '');
    (empty ? more : $('filled')).append(row(f.key));
    if (empty) rest.push(f.name);
  }
  more.hidden = rest.length === 0;
  more.classList.toggle('few', rest.length <= 4);
  more.open = false;
  foldFew();
  const [label, names] = more.querySelectorAll('summary > span');
  label.textContent = count(rest.length, 'more parameter');
  names.textContent = rest.join(', ');
}

function foldFew() {
  document.querySelector('.few')?.toggleAttribute('open', !phone.matches);
}
phone.addEventListener('change', foldFew);
foldFew();

function another(key) {
  const list = inputs(key);
  const next = list.at(-1).cloneNode();
  next.removeAttribute('id');
  next.value = '';
  next.setAttribute('aria-label', `${fields.get(key).name}, additional value`);
  list.at(-1).after(next);
  return next;
}
for (const button of form.querySelectorAll('[data-add]')) {
  button.addEventListener('click', () => another(button.closest('[data-field]').dataset.field).focus());
}

// ofVariant returns the explorer's URL for a variant, if the API has the variation endpoint.
const variation = document.querySelector('#list [data-endpoint="variation_id"]');
const ofVariant = (species, id) =>
  variation &&
  species &&
  `${variation.getAttribute('href')}&${new URLSearchParams({species})}#${new URLSearchParams({id})}`;

// missingNote returns a note that lists the batch entries without a result, or null.
async function missingNote(got, r) {
  if (!batch || got.status !== 200 || r.accept !== 'application/json' || !got.whole || got.size > 5e6) return null;

  const list = entries(r.values[batch.key]?.[0] ?? '');
  const {asked, missing} = (endpoint.variants ? absentVariants : absent)(list, await got.body.text());
  if (missing.length === 0) return null;

  const names = missing.slice(0, 10).map((entry) => (entry.length > 60 ? `${entry.slice(0, 60)}…` : entry));
  const rest = missing.length > names.length ? ` and ${missing.length - names.length} more` : '';
  return el(
    'p',
    {class: 'soft', 'data-missing': missing.length},
    `No results for ${missing.length} of ${asked}: ${names.join(', ')}${rest}.`,
  );
}

/** renewBar asks the server whether the outage in the page's bar lasts. Without an answer, the bar stays. */
async function renewBar() {
  const query = new URLSearchParams({endpoint: endpoint.id, 'mirror-prefer': data.here});
  const html = await fetch(`${location.pathname}?${query}`, {headers: {Accept: 'text/html'}, cache: 'no-store'})
    .then((response) => response.text())
    .catch(() => '');

  const page = new DOMParser().parseFromString(html, 'text/html');
  for (const id of ['bar', 'network-sign']) {
    const renewed = page.getElementById(id);
    if (renewed) $(id).replaceWith(renewed);
  }
}

let inFlight; // AbortController of the request in progress
async function submit() {
  clearTimeout(typing);
  const r = follow();
  if (!ready(r)) return;
  keep('replaceState', r);
  reveal($('answer'));
  await run(r);
  reveal($('answer'));
}

async function run(r) {
  inFlight?.abort();
  const stop = new AbortController();
  inFlight = stop;
  lastSent = r;
  $('outdated').hidden = true;
  $('comparison').hidden = true;
  setBusy(true, 'Sending…');
  try {
    const got = await send(data.prefix, data.here, r, stop.signal, (n) => {
      $('answer').querySelector('[data-size]').textContent = bytes(n);
    });
    if ($('outage')) renewBar();
    const missing = await missingNote(got, r);
    const picture = await pictureOf(got, r, stop.signal);
    if (inFlight !== stop) return;
    await show(got, region, {
      name: nameOf(r),
      advise: (response, message) => advise(data, r, response, message, say),
      note: missing,
      picture,
      page: (id) => ofVariant(r.values.species?.[0], id),
    });
  } catch (error) {
    if (inFlight !== stop) return; // superseded by a newer request
    if (error.name === 'AbortError') failed('Request cancelled.');
    else if (!(error instanceof TypeError)) {
      failed('The response arrived, but this page could not display it.');
      throw error;
    } else {
      const advice = el('p', {}, 'Check your connection, and send again.', ...otherRegions(data, r));
      failed(`${region || 'This server'} is not responding.`, advice);
    }
  }
}
form.addEventListener('submit', (event) => {
  event.preventDefault();
  submit();
});
addEventListener('keydown', (event) => {
  if (event.key === 'Enter' && (event.ctrlKey || event.metaKey) && !event.target.closest('a, header')) {
    event.preventDefault();
    submit();
  }
});
// Stop takes the place of Send, so it gets the second click of a double click.
$('stop').addEventListener('click', (event) => event.detail > 1 || inFlight?.abort());

// A download ends like the last word of its media type, with these exceptions.
const endings = {values: 'tsv', fasta: 'fa', plain: 'txt'};
const nameOf = (r) => `${endpoint.id}.${r.accept.replace(/.*\W(\w+)$/, (_, word) => endings[word] ?? word)}`;

// reveal scrolls without animation, so that buttons do not move under the pointer.
function reveal(section) {
  const box = section.getBoundingClientRect();
  if (box.top > innerHeight * 0.75 || box.top < 0) section.scrollIntoView({block: 'start', behavior: 'instant'});
}

for (const example of document.querySelectorAll('[data-example]')) {
  example.addEventListener('click', (event) => {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    $('examples').open = false;
    $('examples').firstChild.focus();

    const before = current().page;
    read(new URL(example.href).searchParams);
    const r = current();
    if (r.page !== before) keep('pushState', r);
    submit();
  });
}

$('compare').addEventListener('click', () => {
  const r = follow();
  if (!ready(r)) return;
  $('comparison').hidden = false;
  compare(data, r);
  reveal($('comparison'));
});

setUpLanguages($('language'), $('code'));
copyOnClick($('copy-code'), () => $('code').querySelector('.shown pre').textContent, $('said'));
copyOnClick($('copy-link'), () => $('permalink').href, $('said'));

// Convert pasted text to the API's syntax: one entry per line in a list, one interval or ID in an input.
form.addEventListener('paste', (event) => {
  const box = event.target;
  const field = fields.get(box.closest?.('[data-field]')?.dataset.field);
  if (!field || !box.matches('textarea, input')) return;
  const text = event.clipboardData.getData('text');
  const {rows, skipped, separator} = field === batch ? cutHeading(rowsIn(text)) : {skipped: []};
  const below = skipped.length > 0 && rows.map((line) => (separator ? line.split(separator)[0] : line)).join('\n');
  const list = pasted(below || text, endpoint.versions);

  // Spaces and commas are a part of some entries, such as VCF lines.
  const isWhole = (entry) => /^[a-z]+[0-9]+$|^[^:]+:[cgmnpr]\..+/i.test(entry);
  const hasNotations = endpoint.variants && (text.includes('.[') || !list.every(isWhole));
  const maySplit = !hasNotations && !field.examples?.some((e) => /[\s,]/.test(e));
  const isOneValue = list.length === 1 && field.type === 'string';
  if (box.matches('textarea') ? !maySplit : !isOneValue) return;

  const written = list.join('\n');
  if (written === text || written === '') return;
  event.preventDefault();
  box.setRangeText(written, box.selectionStart, box.selectionEnd, 'end');
  box.dispatchEvent(new Event('input', {bubbles: true}));
  if (below) tellUntilInput(box, skippedNote(skipped));
});

function tellUntilInput(box, sentence) {
  const note = el('p', {class: 'help skipped'}, sentence);
  box.after(note);
  $('said').textContent = sentence;
  box.addEventListener('input', () => note.remove(), {once: true});
}

// The server has filled in the form, except for the private fields. The browser may have restored values too.
const privateFields = endpoint.fields.filter((f) => f.private);
const kept = privateFields.length > 0 && keptValues();
if (kept) read(kept, privateFields);

const opened = follow();
if (opened.page === data.opening && !location.hash.includes('=')) run(opened);

const inAddress = new URLSearchParams(`${location.search}&${location.hash.slice(1)}`);
if (privateFields.some((f) => inAddress.has(f.key))) keep('replaceState', opened);
else if (!history.state?.page) history.replaceState({page: opened.page}, '');

addEventListener('pageshow', follow);
