// Keeps the network page up to date from this node's event stream. If the stream fails, the page polls this node's
// status. If that fails too, it polls the other regions.
import {$, el, setText} from './base.js';
import {say} from './network-page.js';

const every = 2000; // polling interval; all times are in milliseconds
const quiet = 10000; // silence after which the connection is checked
const figures = 5000; // minimum refresh interval if only figures changed
const soon = 500; // minimum refresh interval if a state changed

const words = {unreachable: 'Down', draining: 'Paused', retired: 'Retired'};
const wordOf = (state) => words[state] ?? 'Working';
const titleOf = (name) => document.querySelector(`#regions [data-region="${CSS.escape(name)}"]`)?.dataset.title ?? name;

let source; // the event stream; open only while the page is visible
let refresh; // brings the page up to date
let report; // the latest report
let seen = ''; // the report's fields that trigger an immediate refresh
let refreshed = 0;
let pending;
let refreshing = false;
let live = false;
let heard = 0;
let gone = false; // this node was unreachable and is not live again yet
let polling = false;

/** follow starts the updates. It calls bring whenever the page is out of date. */
export function follow(bring) {
  refresh = bring;
  attend();
  setInterval(watch, 5000);
  document.addEventListener('visibilitychange', () => {
    attend();
    scheduleRefresh(true);
  });
}

// attend keeps the stream open only while the page is visible. Over HTTP/1.1 all tabs share six connections per host,
// so hidden tabs must not hold one.
function attend() {
  if (document.hidden) {
    source?.close();
    source = undefined;
    live = false;
    return;
  }
  stream();
  setTimeout(() => live || poll(), 3000);
}

function stream() {
  if (source || document.hidden) return;
  const mine = new EventSource('/-/events');
  source = mine;
  mine.addEventListener('report', (event) => {
    live = true;
    heard = Date.now();
    onReport('live', 'Live', JSON.parse(event.data));
  });
  mine.addEventListener('error', () => {
    live = false;
    if (mine.readyState === EventSource.CLOSED) {
      // rejected; the browser retries only other errors
      source = undefined;
      setTimeout(stream, 10000);
    }
    poll();
  });
}

// watch checks the node if the stream is silent, because a connection can break without an error.
async function watch() {
  if (!live || Date.now() - heard <= quiet) return;
  try {
    onReport('live', 'Live', await status('', 3000));
    heard = Date.now();
  } catch {
    live = false;
    poll();
  }
}

async function poll() {
  if (polling) return;
  polling = true;
  while (!live && !document.hidden) {
    try {
      const found = await status('', every);
      if (!live) onReport('polling', 'Refreshing every 2 seconds', found);
    } catch {
      if (!live) await pollOtherRegions();
    }
    await new Promise((done) => setTimeout(done, every));
  }
  polling = false;
}

async function status(base, timeout) {
  const response = await fetch(`${base}/-/status.json`, {cache: 'no-store', signal: AbortSignal.timeout(timeout)});
  if (!response.ok) throw new Error(response.status);
  return response.json();
}

async function pollOtherRegions() {
  const rows = [...document.querySelectorAll('#regions [data-url]')];
  const bases = rows
    .map((row) => row.dataset.url.replace(/\/+$/, ''))
    .filter((url) => /^https?:/.test(url) && new URL(url).origin !== location.origin);
  const here = document.querySelector('#seen').dataset.region || 'This server';
  try {
    const found = await Promise.any(bases.map((base) => status(base, 3000)));
    if (live) return;
    gone = true;
    connection('other', `${here} is not responding. Showing the status from ${titleOf(found.region)}`, found.time);
    outline(found);
  } catch {
    if (live) return;
    gone = true;
    const cause = bases.length ? 'No region responds' : 'This server does not respond';
    connection('lost', `${cause}. Showing the last known status`);
  }
}

function onReport(kind, text, found) {
  const was = $('connection').dataset.connection;
  if (kind !== was) connection(kind, gone && kind === 'live' ? 'Live again' : text, found.time);
  else connection(kind, $('connection-text').textContent, found.time);
  if (kind === 'live') gone = false;
  changes(report, found);
  report = found;
  const now = JSON.stringify([
    found.state,
    found.isolated,
    found.revision,
    found.catalogue,
    found.events?.[0]?.seq,
    found.operators,
    found.regions.map((r) => [r.name, r.state, r.why, r.nodes, r.announced, r.drained]),
    found.nodes.map((n) => [
      n.name,
      n.state,
      n.membership,
      n.revision,
      n.drained,
      n.votes,
      n.figures?.failures?.ongoing,
    ]),
    found.origins.map((o) => [o.state, o.slow, o.release, o.published?.serial, !!o.pull, o.upstream?.state]),
    found.datasets?.map((d) => [d.name, d.release, d.regions, d.origins?.map((o) => o.state)]),
  ]);
  if (refreshing) return; // the next report picks up this change
  scheduleRefresh(now !== seen || was === 'other' || was === 'lost');
  seen = now;
}

// scheduleRefresh refreshes the page soon if now is true, otherwise when the figures are due. Only one refresh runs at
// a time.
function scheduleRefresh(now) {
  if (document.hidden || refreshing) return;
  if (pending && now) clearTimeout(pending);
  else if (pending) return;
  pending = setTimeout(
    async () => {
      pending = undefined;
      refreshing = true;
      refreshed = Date.now();
      if (!(await refresh())) seen = ''; // retry with the next report
      refreshing = false;
    },
    Math.max(0, refreshed + (now ? soon : figures) - Date.now()),
  );
}

function connection(kind, text, time) {
  $('connection').dataset.connection = kind;
  $('main').dataset.view = kind;
  setText($('connection-text'), text);
  if (time) {
    const clock = $('connection-time');
    clock.dateTime = time;
    clock.textContent = `, ${time.slice(11, 19)} UTC`;
  }
}

// changes announces changed states of regions and mirrored servers to screen readers.
function changes(before, after) {
  if (!before) return;
  const was = new Map(before.regions.map((r) => [r.name, r.state]));
  const now = after.regions
    .filter((r) => was.has(r.name) && was.get(r.name) !== r.state)
    .map((r) => `${titleOf(r.name)} is now ${wordOf(r.state).toLowerCase()}.`);
  const latest = after.events?.[0];
  const isNews = latest?.kind === 'upstream' && after.node === before.node && latest.seq !== before.events?.[0]?.seq;
  if (isNews) now.push(`${latest.text}.`);
  if (now.length) say(now.join(' '));
}

// outline displays the states from another region's report. Other data stays and is styled as outdated.
function outline(found) {
  changes(report, found);
  report = found;
  const put = (selector, state, text = state) => {
    for (const span of document.querySelectorAll(selector)) {
      span.textContent = text;
      span.className = `state ${state}`;
    }
  };

  for (const {name, state, why} of found.regions) {
    const of = `[data-region="${CSS.escape(name)}"]`;
    for (const part of document.querySelectorAll(`main ${of}[data-state]`)) part.dataset.state = state;
    put(`#cards ${of} .state`, state, wordOf(state));
    put(`#regions ${of} .state, #region-detail${of} h3 .state`, state);

    const reason = document.querySelector(`#regions ${of} .why`);
    if (reason) reason.textContent = state === 'serving' ? '' : why;
  }
  for (const node of found.nodes) {
    const name = CSS.escape(node.name);
    const state = ['dead', 'left'].includes(node.membership) ? node.membership : node.state;
    put(`#nodes [data-node="${name}"] .state, [data-state-of="${name}"]`, state);
  }

  const all = found.regions.filter((r) => r.state !== 'retired');
  const out = all.filter((r) => r.state in words);
  const causes = out.map((r) => `${titleOf(r.name)} is ${wordOf(r.state).toLowerCase()}.`).join(' ');
  const heading = `Working, with ${all.length - out.length} of ${all.length} regions`;
  put('#summary h1', 'draining', out.length ? heading : 'This region does not respond');

  const line = el('p', {class: 'lead'}, el('strong', {}, causes), ` This is the status from ${titleOf(found.region)}.`);
  $('summary').replaceChildren(document.querySelector('#summary h1'), line);
}
