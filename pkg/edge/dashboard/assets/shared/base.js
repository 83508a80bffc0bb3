// Behaviour and helpers that all pages share.

/**
 * @typedef {Pick<HTMLInputElement, 'value' | 'checked' | 'disabled' | 'files' | 'placeholder' | 'select'>} Field
 * @typedef {Pick<HTMLSelectElement, 'options' | 'selectedOptions'> & Pick<HTMLDetailsElement, 'open'>} Menu
 * @type {(id: string) => HTMLElement & Partial<Field & Menu>}
 */
export const $ = (id) => document.getElementById(id);

// A menu closes on Escape, and when a click or the focus goes elsewhere.
function closeMenus(event) {
  const isEscape = event.key === 'Escape';

  for (const menu of document.querySelectorAll('details.menu[open]')) {
    const isInside = menu.contains(event.target);
    if (isInside && !isEscape) continue;

    menu.open = false;
    if (isInside) menu.querySelector('summary').focus();
  }
}
for (const type of ['click', 'keyup']) document.addEventListener(type, closeMenus);

// The key / goes to the search box.
document.addEventListener('keydown', (event) => {
  const box = $('find');
  const isTyping = event.target.closest?.('textarea, select, input:not([type=checkbox], [type=radio], [type=file])');
  const isText = isTyping && !(event.target === box && box.selectionStart === 0); // no name begins with /
  if (event.key !== '/' || !box || isText || event.ctrlKey || event.metaKey || event.altKey) return;

  event.preventDefault();
  box.focus();
  box.select();
});

// A link to another region or dataset keeps the current query and fragment, which scripts may have changed.
function keepPage(event) {
  const link = event.target.closest?.('[data-keeps-page] a');
  if (!link) return;

  link.dataset.query ??= link.search;

  const kept = new URLSearchParams(location.search);
  for (const name of ['redirect', 'mirror-chosen']) kept.delete(name);
  for (const [name, value] of new URLSearchParams(link.dataset.query)) kept.set(name, value);

  link.search = kept;

  // The explorer gives the menus a request's body that the address bar may lack.
  const carriesBody = link.closest('.explorer .picker') && link.hash.includes('=');
  if (!carriesBody) link.hash = location.hash;
}
for (const type of ['click', 'auxclick', 'contextmenu']) document.addEventListener(type, keepPage);

/** remember stores a choice in the browser. */
export function remember(name, value) {
  try {
    localStorage.setItem(name, value);
  } catch {
    // storage is disabled, so the choice lasts only for this page
  }
}

/** recall returns a remembered choice, or null. */
export function recall(name) {
  try {
    return localStorage.getItem(name);
  } catch {
    return null; // storage is disabled
  }
}

/** copy puts text on the clipboard; it resolves to whether that worked. */
export async function copy(text) {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    // the Clipboard API needs a secure context and permission
    const box = el('textarea', {class: 'visually-hidden'}, text);
    document.body.append(box);
    box.select();
    const done = document.execCommand('copy');
    box.remove();
    return done;
  }
}

/** flash briefly shows on a Copy button whether copying worked. */
export function flash(control, done) {
  control.dataset.label ??= control.textContent;
  control.textContent = done ? 'Copied' : 'Not allowed';
  clearTimeout(control.timer);
  control.timer = setTimeout(() => setText(control, control.dataset.label), 2000);
}

/** save offers a Blob or a text as a download. */
export function save(content, fileName) {
  const href = URL.createObjectURL(content instanceof Blob ? content : new Blob([content]));
  el('a', {href, download: fileName}).click();

  // The browser reads the content after the click has returned.
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

/** count formats a number of things, as in "1,234 variants". */
export function count(n, singular, plural = `${singular}s`) {
  return `${n.toLocaleString('en')} ${n === 1 ? singular : plural}`;
}

/**
 * el creates an element: el('p', {class: 'soft'}, 'text', other).
 * @template {keyof HTMLElementTagNameMap} Name
 * @param {Name} name
 */
export function el(name, attributes = {}, ...children) {
  const e = document.createElement(name);
  for (const [key, value] of Object.entries(attributes)) {
    if (value !== null && value !== undefined && value !== false) e.setAttribute(key, value === true ? '' : value);
  }
  e.append(...children.filter((c) => c !== null && c !== undefined));
  return e;
}

/** button returns a button that calls act, unless it is aria-disabled. */
export function button(label, act, attributes) {
  const b = el('button', {type: 'button', ...attributes}, label);
  b.addEventListener('click', () => b.ariaDisabled === 'true' || act());
  return b;
}

export function copyButton(label, text) {
  const b = button(label, async () => flash(b, await copy(text)), {'data-export': true});
  return b;
}

// setText leaves an unchanged text alone, so that a screen reader does not repeat it.
export function setText(element, content) {
  if (element.textContent !== content) element.textContent = content;
}

/** bytes formats a size. */
export function bytes(n) {
  if (n < 1000) return `${n} B`;
  const units = ['kB', 'MB', 'GB', 'TB'];
  let i = -1;
  do {
    n /= 1000;
    i++;
  } while (n >= 999.5 && i < units.length - 1);
  return `${n < 10 ? n.toFixed(1) : Math.round(n)} ${units[i]}`;
}

/** ms formats a duration given in milliseconds. */
export function ms(n) {
  if (n < 0.1) return '< 0.1 ms';
  if (n < 10) return `${n.toFixed(1)} ms`;
  if (n < 1000) return `${Math.round(n)} ms`;
  return `${(n / 1000).toFixed(1)} s`;
}

/** age formats a duration given in seconds. */
export function age(s) {
  if (s < 2) return 'just now';
  if (s < 120) return `${Math.round(s)} s`;
  if (s < 7200) return `${Math.round(s / 60)} minutes`;
  if (s < 172800) return `${Math.round(s / 3600)} hours`;
  return `${Math.round(s / 86400)} days`;
}

/** shellWord returns a name as one word of a POSIX shell, which is not taken for a flag. */
export function shellWord(text) {
  const word = text.replace(/^-/, './-');
  return /^[\w./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}
