// Fetches the network page again and merges it into the document. Also sorts the tables.
import {$, button} from '../shared/base.js';

const sorted = new Map(); // table's id → {column, down}
let shown = location.href; // URL of the displayed content
let turn = 0; // request counter; responses to older requests are dropped

/** regionRows returns the name, title and url of each region on the page. */
export const regionRows = () => [...document.querySelectorAll('#regions [data-url]')].map((row) => ({...row.dataset}));

const seenBy = $('seen').dataset.name;

/** own names the region that the visitor opened. Another one has rendered the page if that region is drained. */
export const own =
  regionRows().find(({url}) => url.startsWith(location.origin + '/') || url === location.origin)?.region ?? seenBy;

let standIn = ''; // base URL of the region that supplies the page while this host does not respond

/** readFrom makes the page come from another region's base URL, or with '' from its own host again. */
export function readFrom(base) {
  standIn = base;
  pointLinks();
}

// pointLinks makes the links to this host's pages lead to the region that supplies the page.
function pointLinks() {
  for (const link of document.querySelectorAll('a[href^="/"], a[data-path]')) {
    if (link.matches('[data-select], [data-show]')) continue; // they leave the visitor on this page

    const path = (link.dataset.path ??= link.getAttribute('href'));
    link.setAttribute('href', standIn ? standIn + path.replace(/^\/datasets\/[^/]+/, '') : path);
  }
}

/** refresh brings the page up to date. It resolves to whether that worked. */
export function refresh() {
  return load(shown);
}

/** show navigates to another query of this page without a reload. */
export async function show(url, {push = false, focus} = {}) {
  const target = new URL(url, location.href);
  const before = shown;
  shown = target.href;
  if (!(await load(target.href))) {
    shown = before;
    say('This server is not responding, so your selection cannot be shown.', true);
    return false;
  }
  if (push) history.pushState(null, '', target.href);
  const heading = focus && reveal(focus);
  if (heading && !visible(heading)) heading.focus();
  else if (heading) say(heading.textContent);
  return true;
}

/** reveal opens the fold of the element with an ID, and returns that element. */
export function reveal(id) {
  const target = $(id);
  target?.closest('details')?.setAttribute('open', '');
  return target;
}

/** say announces text to screen readers. If seen is true, it also displays the text briefly. */
export function say(text, seen = false) {
  const news = $('news');
  news.textContent = text;
  news.classList.toggle('shown', seen);
  if (seen) setTimeout(() => news.classList.remove('shown'), 8000);
}

function visible(e) {
  const box = e.getBoundingClientRect();
  return box.top >= 0 && box.bottom <= innerHeight;
}

async function load(url) {
  const mine = ++turn;
  const {pathname, search} = new URL(url);
  const part = new URL((standIn ? `${standIn}/-/network` : pathname) + search, url);
  part.searchParams.set('part', 'live');

  // On the network's shared hostname, a script's request could go to another region than the page did.
  part.searchParams.set(standIn ? 'silent' : 'mirror-prefer', standIn ? own : seenBy);
  try {
    const response = await fetch(part, {
      headers: {Accept: 'text/html'},
      cache: 'no-store',
      signal: AbortSignal.timeout(5000),
    });
    if (!response.ok) return false;
    const page = new DOMParser().parseFromString(await response.text(), 'text/html');
    if (mine === turn) merge(page);
    return true;
  } catch {
    return false;
  }
}

function merge(page) {
  // The page of a single region has other parts.
  const isOther = ['map', 'region-menu'].some((id) => !page.getElementById(id) !== !$(id));
  if (isOther && !standIn) return location.reload();

  for (const to of page.querySelectorAll('[data-live]')) {
    const from = $(to.id);
    if (!from) continue;
    const order = sorted.get(to.closest('table')?.id);
    if (order && to.localName === 'tbody') sort(to, order);
    morph(from, to);
  }
  pointLinks();
  dispatchEvent(new Event('refreshed'));
}

// morph updates from to match to. It reuses elements, so focus, selection and scroll position survive.
function morph(from, to) {
  if (from.localName === 'details') to.toggleAttribute('open', from.open); // the visitor decides that
  if (from.isEqualNode(to)) return;
  for (const {name, value} of to.attributes) {
    if (from.getAttribute(name) !== value) from.setAttribute(name, value);
  }
  for (const {name} of [...from.attributes]) {
    // Keep the country outlines, which part=live omits.
    if (!to.hasAttribute(name) && !(name === 'd' && from.localName === 'path')) from.removeAttribute(name);
  }
  const keyed = new Map();
  for (const child of from.children) {
    if (child.dataset.key !== undefined) keyed.set(child.dataset.key, child);
  }
  let at = from.firstChild;
  for (const next of to.childNodes) {
    const key = next.dataset?.key;
    let match = at;
    if (key !== undefined) match = keyed.get(key);
    else if (match && (match.nodeName !== next.nodeName || match.dataset?.key !== undefined)) match = null;
    if (!match || match.nodeName !== next.nodeName) {
      from.insertBefore(document.importNode(next, true), at);
      continue;
    }
    if (match === at) at = at.nextSibling;
    else from.insertBefore(match, at);
    if (next.nodeType === Node.ELEMENT_NODE) morph(match, next);
    else if (match.data !== next.data) match.data = next.data;
  }
  while (at) {
    const gone = at;
    at = at.nextSibling;
    gone.remove();
  }
}

function sort(body, {column, down, numbers}) {
  const value = (row) => row.children[column]?.dataset.value ?? '';
  const rows = [...body.children].filter((row) => row.dataset.key !== undefined);
  rows.sort((a, b) => {
    const x = value(a),
      y = value(b);
    if (!x || !y) return (x ? 0 : 1) - (y ? 0 : 1); // unknown values sort last
    const order = numbers ? x - y : x.localeCompare(y, 'en', {numeric: true});
    return down ? -order : order;
  });
  body.append(...rows);
}

for (const table of document.querySelectorAll('table.sortable')) {
  const heads = [...table.tHead.rows[0].cells];
  heads.forEach((head, column) => {
    if (!head.dataset.sort) return;
    const sorter = button('', () => {
      const down = head.getAttribute('aria-sort') === 'ascending';
      for (const other of heads) other.removeAttribute('aria-sort');
      head.setAttribute('aria-sort', down ? 'descending' : 'ascending');
      const order = {column, down, numbers: head.dataset.sort === 'number'};
      sorted.set(table.id, order);
      sort(table.tBodies[0], order);
    });
    sorter.replaceChildren(...head.childNodes);
    head.append(sorter);
  });
}
