// Search and keyboard navigation for the endpoint list.
import {$, count} from '../shared/base.js';

// The header's search box runs its script only when it is used, because that may ask the API for the species.
$('find')?.addEventListener('focus', () => import('../shared/find-box.js'));

const input = $('search');
const list = $('list');
const home = input?.form.getAttribute('action'); // of this dataset

const keywordsIn = (page) =>
  new Map(
    Array.from(page.querySelectorAll('[data-words]'), (e) => [e.querySelector('a').dataset.endpoint, e.dataset.words]),
  );
let keywords = keywordsIn(document);
let loading;

// To keep endpoint pages small, their sidebar has no keywords. The first search loads them from the full list.
async function loadKeywords() {
  try {
    const response = await fetch(`${home}-/?page=api`, {signal: AbortSignal.timeout(10_000)});
    keywords = keywordsIn(new DOMParser().parseFromString(await response.text(), 'text/html'));
    filter();
  } catch {
    loading = undefined; // paths and summaries still match, and the next search retries
  }
}

const typedWords = () => input.value.toLowerCase().match(/\S+/g) ?? [];

function filter() {
  if (keywords.size === 0) loading ??= loadKeywords();
  const words = typedWords();
  let found = 0;
  let total = 0;
  for (const section of list.children) {
    const before = found;
    for (const link of section.querySelectorAll('a[data-endpoint]')) {
      const entry = link.closest('tr, li');
      const text = `${entry.textContent} ${link.title} ${keywords.get(link.dataset.endpoint) ?? ''}`.toLowerCase();
      entry.hidden = !words.every((w) => text.includes(w));
      total++;
      if (!entry.hidden) found++;
    }
    section.hidden = found === before;

    if (section.matches('details')) {
      section.open = words.length > 0 || section.querySelector('[aria-current]') !== null;
      section.querySelector('small').textContent = found - before;
    } else {
      document.querySelector(`.topics a[href="#${CSS.escape(section.firstChild.id)}"]`).hidden = section.hidden;
    }
  }
  $('found').textContent = `${found} of ${count(total, 'endpoint')}`;
  const nothing = $('nothing');
  nothing.hidden = found > 0;
  nothing.querySelector('span').textContent = input.value.trim();
}

// top scrolls the results to just below the search field.
function top() {
  const side = list.closest('.side');
  list.scrollTop = 0;
  const start = input.form.parentElement.getBoundingClientRect().top;
  if (!side && start < 0) scrollBy({top: start, behavior: 'instant'});
}

const links = () => [...list.querySelectorAll('a[data-endpoint]')].filter((a) => a.checkVisibility());

if (input && list) {
  if (input.value !== '') filter(); // the browser restored a value
  input.addEventListener('input', () => {
    filter();
    top();
  });
  input.form.addEventListener('submit', async (event) => {
    event.preventDefault();
    await loading;
    const words = typedWords();
    if (words.length === 0) return;
    const all = links(); // prefer a match in the path to a match in the description
    const inPath = (a) => words.every((w) => `/${a.textContent} ${a.dataset.endpoint}`.toLowerCase().includes(w));
    (all.find(inPath) ?? all[0])?.click();
  });
  document.addEventListener('keydown', (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey || event.isComposing) return;
    const at = event.target;
    const ownsSlash = input.hasAttribute('aria-keyshortcuts'); // unless the header has a search box
    if (event.key === '/' && ownsSlash && !at.closest('input, textarea, select, [contenteditable]')) {
      event.preventDefault();
      if (!input.checkVisibility()) {
        // endpoint pages hide the list on narrow screens
        location.href = `${home}#search`;
        return;
      }
      input.focus();
      input.select();
    } else if (event.key === 'Escape' && (at === input || list.contains(at))) {
      event.preventDefault();
      input.value = '';
      filter();
      top();
      input.focus();
    } else if (event.key === 'ArrowDown' || event.key === 'ArrowUp') {
      if (at !== input && !at.matches('a[data-endpoint]')) return;
      const all = links();
      const next =
        at === input ? (event.key === 'ArrowDown' ? 0 : -2) : all.indexOf(at) + (event.key === 'ArrowDown' ? 1 : -1);
      event.preventDefault();
      if (next === -1) input.focus();
      else all[next]?.focus();
    }
  });
  if (location.hash === '#search') input.focus();
  // Scroll the sidebar to the current endpoint.
  const current = list.querySelector('[aria-current]');
  if (current?.offsetTop > list.clientHeight - 64) list.scrollTop = current.offsetTop - list.clientHeight / 2;
}
