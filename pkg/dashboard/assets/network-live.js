// Keeps the network page up to date from this node's event stream. If the stream fails, the page polls this node's
// status. If that fails too, it polls the other regions.
import {say} from './network-page.js';

const every = 2000; // polling interval; all times are in milliseconds
const quiet = 10000; // silence after which the connection is checked
const figures = 5000; // minimum refresh interval if only figures changed
const soon = 500; // minimum refresh interval if a state changed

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
    onReport('live', 'Live.', JSON.parse(event.data));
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
  if (!live) {
    ages();
  } else if (Date.now() - heard > quiet) {
    try {
      onReport('live', 'Live.', await status('', 3000));
      heard = Date.now();
    } catch {
      live = false;
      poll();
    }
  }
}

async function poll() {
  if (polling) return;
  polling = true;
  while (!live && !document.hidden) {
    try {
      const found = await status('', every);
      if (!live) onReport('polling', 'Live updates are unavailable. Refreshing every 2 seconds.', found);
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
    connection('other', `${here} is not responding. Showing the status from ${found.region}.`, found.time);
    outline(found);
  } catch {
    if (live) return;
    gone = true;
    connection('lost', `${here} and all other regions are unreachable. Showing the last known status.`);
  }
}

function onReport(kind, text, found) {
  const was = document.getElementById('connection').dataset.connection;
  if (kind !== was) connection(kind, gone && kind === 'live' ? 'Live again.' : text, found.time);
  else connection(kind, document.getElementById('connection-text').textContent, found.time);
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
  const line = document.getElementById('connection');
  line.dataset.connection = kind;
  document.getElementById('main').dataset.view = kind;
  const said = document.getElementById('connection-text');
  if (said.textContent !== text) said.textContent = text; // screen readers announce every write
  if (time) {
    const clock = document.getElementById('connection-time');
    clock.dateTime = time;
    clock.textContent = `Last update ${time.slice(11, 19)} UTC.`;
  }
}

// changes announces changed states of regions and mirrored servers to screen readers.
function changes(before, after) {
  if (!before) return;
  const was = new Map(before.regions.map((r) => [r.name, r.state]));
  const now = after.regions
    .filter((r) => was.has(r.name) && was.get(r.name) !== r.state)
    .map((r) => `${r.name} is now ${r.state}.`);
  const latest = after.events?.[0];
  const isNews = latest?.kind === 'upstream' && after.node === before.node && latest.seq !== before.events?.[0]?.seq;
  if (isNews) now.push(`${latest.text}.`);
  if (now.length) say(now.join(' '));
}

// outline displays the states from another region's report. Other data stays and is styled as outdated.
function outline(found) {
  changes(report, found);
  report = found;
  const sign = (state) => (document.getElementById(`sign-${state}`) ? state : 'unknown');
  const put = (span, state) => {
    if (!span) return;
    span.textContent = state;
    span.className = `state ${sign(state)}`;
  };
  for (const region of found.regions) {
    const name = CSS.escape(region.name);
    const row = document.querySelector(`#regions tr[data-region="${name}"]`);
    put(row?.querySelector('.state'), region.state);
    if (row) {
      const cell = row.cells[1];
      const why =
        cell.querySelector('.why') ??
        cell.insertBefore(
          Object.assign(document.createElement('small'), {className: 'why'}),
          cell.querySelector('.brief'),
        );
      why.textContent = region.state === 'serving' ? '' : region.why;
    }
    const mark = document.querySelector(`#map [data-region="${name}"]`);
    if (mark) {
      mark.dataset.state = sign(region.state);
      mark.querySelector('.sign').setAttribute('href', `#sign-${sign(region.state)}`);
      for (const word of mark.querySelectorAll('.word')) word.textContent = region.state;
      for (const pip of mark.querySelectorAll('.pip')) pip.textContent = '';
    }
    if (document.getElementById('region-detail').dataset.region === region.name)
      put(document.querySelector('#detail-title .state'), region.state);
  }
  for (const node of found.nodes) {
    const state = ['dead', 'left'].includes(node.membership) ? node.membership : node.state;
    const name = CSS.escape(node.name);
    put(document.querySelector(`#nodes tr[data-node="${name}"] .state`), state);
    put(document.querySelector(`[data-state-of="${name}"]`), state);
  }
  const list = found.regions.filter((r) => !['retired', 'canary'].includes(r.state));
  const well = list.filter((r) => r.state === 'serving');
  const bad = list.filter((r) => r.state !== 'serving').map((r) => ` ${r.name} is ${r.state}.`);
  const all = list.length === 1 ? '1 region' : `${list.length} regions`;
  const summary = document.getElementById('summary');
  summary.className = `summary ${bad.length ? 'bad' : 'warn'}`; // this page's own node does not respond
  summary.replaceChildren(
    Object.assign(document.createElement('p'), {
      textContent: `${well.length} of ${all} serving, as seen from ${found.region}.${bad.join('')}`,
    }),
  );
}

// ages updates the relative times of events while no refresh does.
function ages() {
  for (const time of document.querySelectorAll('#events time')) {
    const s = (Date.now() - Date.parse(time.dateTime)) / 1000;
    const steps = [
      [120, 1, 's'],
      [7200, 60, 'min'],
      [172800, 3600, 'h'],
      [Infinity, 86400, 'days'],
    ];
    const [, unit, word] = steps.find(([below]) => s < below);
    time.textContent = s < 2 ? 'just now' : `${Math.floor(s / unit)} ${word} ago`;
  }
}
