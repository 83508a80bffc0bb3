// Keeps the network page up to date from this node's event stream. If the stream fails, the page polls this node's
// status. If that fails too, it shows the page of the visitor's next region.
import {$, setText} from '../shared/base.js';
import {own, readFrom, regionRows, say} from './page.js';

const every = 2000; // polling interval; all times are in milliseconds
const quiet = 10000; // silence after which the connection is checked
const figures = 5000; // minimum refresh interval if only figures changed
const soon = 500; // minimum refresh interval if a state changed

const words = {unreachable: 'Down', draining: 'Paused', retired: 'Retired'};
const wordOf = (region) => (region.held_until ? 'Held back' : (words[region.state] ?? 'Working'));
const titleOf = (name) => regionRows().find((row) => row.region === name)?.title ?? name;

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
let standIn; // name of the region that last responded in this node's place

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

async function get(url, timeout) {
  const response = await fetch(url, {cache: 'no-store', signal: AbortSignal.timeout(timeout)});
  if (!response.ok) throw new Error(response.status);
  return response.json();
}

const status = (base, timeout) => get(`${base}/-/status.json`, timeout);

async function pollOtherRegions() {
  const others = regionRows().filter(({region, url}) => region !== own && /^https?:/.test(url));
  const bases = new Map(others.map(({region, url}) => [region, url.replace(/\/+$/, '')]));
  const other = await askStandIn(bases);
  if (live) return;

  gone = true;
  standIn = other?.name;
  if (other) {
    const text = `${titleOf(own) || 'This server'} is not responding. Showing the status from ${titleOf(standIn)}`;
    onReport('other', text, other.found, bases.get(standIn));
  } else {
    const cause = bases.size ? 'No region responds' : 'This server does not respond';
    connection('lost', `${cause}. Showing the last known status`);
  }
}

// askStandIn returns the name and the status of the visitor's best region that responds. It stays with one while that
// works, because each region tells its own history.
async function askStandIn(bases) {
  const ask = async (name) => bases.has(name) && {name, found: await status(bases.get(name), 3000)};
  const works = (region) => wordOf(region) === 'Working';

  const last = await ask(standIn).catch(() => null);
  if (last?.found?.regions.some((r) => r.name === standIn && works(r))) return last;

  const lists = [...bases.values()].map((base) => get(`${base}/.well-known/mirrors.json`, 3000));
  const {regions} = await Promise.any(lists).catch(() => ({regions: []}));
  for (const {name} of regions.sort((a, b) => works(b) - works(a))) {
    const answer = await ask(name).catch(() => null);
    if (answer) return answer;
  }
  return null;
}

// base is the URL of the other region that has sent the report, if any.
function onReport(kind, text, found, base = '') {
  const was = $('connection').dataset.connection;
  if (kind !== was || base) connection(kind, gone && kind === 'live' ? 'Live again' : text, found.time);
  else connection(kind, $('connection-text').textContent, found.time);
  if (kind !== was || base) readFrom(base);
  if (kind === 'live') gone = false;
  changes(report, found);
  report = found;
  const now = JSON.stringify([
    base,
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
  scheduleRefresh(now !== seen || was === 'lost');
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
  const was = new Map(before.regions.map((r) => [r.name, wordOf(r)]));
  const now = after.regions
    .filter((r) => was.has(r.name) && was.get(r.name) !== wordOf(r))
    .map((r) => `${titleOf(r.name)} is now ${wordOf(r).toLowerCase()}.`);
  const latest = after.events?.[0];
  const isNews = latest?.kind === 'upstream' && after.node === before.node && latest.seq !== before.events?.[0]?.seq;
  if (isNews) now.push(`${latest.text}.`);
  if (now.length) say(now.join(' '));
}
