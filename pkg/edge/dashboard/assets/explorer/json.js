// Displays JSON as a collapsible tree. Collapsed branches and the tails of long lists are rendered on demand, so large
// responses stay fast.
import {button, count, el} from '../shared/base.js';

const piece = 100; // members rendered at a time
const open = 300; // lines rendered initially
const long = 2000; // characters of a string shown initially

// Exact holds a number whose text would change if it were converted to a double.
class Exact {
  constructor(source) {
    this.source = source;
  }
}

/** parse is like JSON.parse, but preserves the text of numbers if the browser supports that. */
export function parse(text) {
  return JSON.parse(text, (key, value, context) =>
    typeof value === 'number' && context?.source !== undefined && String(value) !== context.source
      ? new Exact(context.source)
      : value,
  );
}

/** tree returns an element that displays value. */
export function tree(value) {
  return el('div', {class: 'json'}, node(null, value, true, {lines: open}, true));
}

const span = (kind, text) => el('span', {class: kind}, text);

const isBranch = (value) =>
  value !== null && typeof value === 'object' && !(value instanceof Exact) && Object.keys(value).length > 0;

// node renders one member. A list starts closed, unless it is alone and so hides nothing else.
function node(key, value, last, budget, isAlone) {
  const label = key === null ? [] : [span('k', JSON.stringify(key)), ': '];
  const comma = last ? '' : ',';
  budget.lines--;
  if (!isBranch(value)) return el('div', {class: 'leaf'}, ...label, ...leaf(value), comma);
  const list = Array.isArray(value);
  const size = list ? value.length : Object.keys(value).length;
  const [from, to] = list ? '[]' : '{}';
  const kids = el('div', {class: 'kids'});
  const folded = span('folded', ` ${count(size, 'entry', 'entries')} ${to}${comma}`);
  const summary = el('summary', {}, ...label, from, folded);
  const branch = el('details', {}, summary, kids, el('div', {class: 'end'}, to + comma));
  // Siblings reserve their lines first, so one deep branch cannot use up the budget.
  if ((isAlone || !list) && budget.lines - Math.min(size, piece) >= 0) {
    branch.open = true;
    more(kids, value, 0, budget);
  } else {
    branch.addEventListener('toggle', () => more(kids, value, 0, {lines: piece}), {once: true});
  }
  return branch;
}

// more renders the next members of a branch.
function more(kids, value, from, budget) {
  const keys = Array.isArray(value) ? null : Object.keys(value);
  const size = keys ? keys.length : value.length;
  const end = Math.min(size, from + piece);
  budget.lines -= end - from;
  for (let i = from; i < end; i++) {
    budget.lines++;
    kids.append(node(keys ? keys[i] : null, value[keys ? keys[i] : i], i === size - 1, budget, size === 1));
  }
  if (end === size) return;

  const left = size - end;
  const rest = restButton(`Show ${Math.min(piece, left)} more of ${left.toLocaleString('en')}`, () => {
    more(kids, value, end, {lines: piece});
    return rest.nextElementSibling.querySelector('summary') ?? rest.nextElementSibling;
  });
  kids.append(rest);
}

// restButton returns a button that gives its place and its focus to the element that reveal returns.
function restButton(label, reveal) {
  const rest = button(label, replace, {class: 'rest'});

  function replace() {
    const target = reveal();
    rest.remove();
    if (!target.matches('summary')) target.tabIndex = -1;
    target.focus({preventScroll: true});
  }
  return rest;
}

function leaf(value) {
  if (value instanceof Exact) return [span('n', value.source)];
  if (typeof value === 'number') return [span('n', String(value))];
  if (typeof value !== 'string') return [span('w', JSON.stringify(value))];
  const text = JSON.stringify(value);
  if (text.length <= long) return [span('s', text)];
  const shown = span('s', `${text.slice(0, long)}…`);
  const rest = restButton(`Show all ${count(value.length, 'character')}`, () => {
    shown.textContent = text;
    return shown;
  });
  return [shown, ' ', rest];
}
