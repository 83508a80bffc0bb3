// Shows the values of the traffic graphs at one time, chosen by pointer or keyboard. The server draws the graphs.
import {el} from './base.js';

const maxRows = 10;
const moves = {
  ArrowLeft: -1,
  ArrowDown: -1,
  ArrowRight: 1,
  ArrowUp: 1,
  PageDown: -10,
  PageUp: 10,
  Home: -Infinity,
  End: Infinity,
};

const readers = [...document.querySelectorAll('.graph .reader')];
let active; // the reader that shows values
let time; // Unix time of the chosen step; it stays chosen while the graphs advance

// axis returns the time axis that all graphs share, and the index of the chosen step.
function axis() {
  const {start, step, last} = readers[0].previousElementSibling.dataset;
  const index = Math.max(0, Math.min(last, Math.floor((time - start) / step)));
  return {start: +start, step: +step, last: +last, index};
}

// rows returns the values at a step, highest first: those of the coloured regions, and the extremes of the grey ones.
function rows(graph, index) {
  const values = new Map(
    [...graph.querySelectorAll('[data-values]')].map((g) => [g.dataset.key, g.dataset.values.split(',')[index]]),
  );
  const pens = new Map([...document.querySelectorAll('#pens li:not(:has(.grey))')].map((li) => [li.dataset.key, li]));
  const byValue = (a, b) => (values.get(b) || -1) - (values.get(a) || -1);
  const others = [...values.keys()].filter((name) => !pens.has(name) && values.get(name)).sort(byValue);
  if (graph.id === 'graph-hits') others.reverse(); // a low hit ratio needs attention
  const format = (value) => Number(value).toLocaleString('en', {maximumFractionDigits: 6}) + graph.dataset.unit;
  return [...pens.keys(), ...others.slice(0, maxRows - pens.size)].sort(byValue).map((name) => ({
    name,
    swatch: (pens.get(name) ?? document.querySelector('#pens > :last-child')).querySelector('svg'),
    text: values.get(name) ? format(values.get(name)) : 'no data',
  }));
}

// draw puts a cursor on every graph and the values below the active one. It returns the values as a sentence.
function draw() {
  for (const reader of readers) reader.replaceChildren();
  if (!active) return '';
  const {start, step, last, index} = axis();
  const left = `${(100 * index) / last}%`;
  for (const reader of readers) reader.appendChild(el('div', {class: 'cursor'})).style.left = left;
  const clock = (i) => new Date(1000 * (start + i * step)).toISOString().slice(11, step < 60 ? 19 : 16);
  const period = `${clock(index)} to ${clock(index + 1)} UTC`;
  const list = rows(active.previousElementSibling, index);
  const box = el(
    'div',
    {class: 'readout'},
    el('div', {class: 'soft'}, period),
    ...list.map((row) => el('div', {}, row.swatch.cloneNode(true), row.name, el('b', {}, row.text))),
  );
  Object.assign(active.appendChild(box).style, {left, translate: `-${left}`});
  if (box.getBoundingClientRect().bottom > innerHeight) Object.assign(box.style, {top: 'auto', bottom: '104%'});
  return `${period}: ${list.map((row) => `${row.name} ${row.text}`).join(', ')}`;
}

// choose moves the cursor. Only this changes the slider's value, so live updates do not interrupt a screen reader.
function choose(reader, index) {
  const {start, step, last} = axis();
  index = Math.max(0, Math.min(last, index));
  active = reader;
  time = start + index * step;
  reader.setAttribute('aria-valuemax', last);
  reader.setAttribute('aria-valuenow', index);
  reader.setAttribute('aria-valuetext', draw());
}

function hide() {
  active = undefined;
  draw();
}

for (const reader of readers) {
  const point = (event) => {
    const box = reader.getBoundingClientRect();
    choose(reader, Math.round(((event.clientX - box.left) / box.width) * axis().last));
  };
  const position = () => (active ? axis().index : axis().last);
  reader.addEventListener('pointerdown', point);
  reader.addEventListener('pointermove', point);
  reader.addEventListener('pointercancel', hide);
  reader.addEventListener('pointerleave', (event) => event.pointerType === 'touch' || hide());
  reader.addEventListener('focus', () => choose(reader, position()));
  reader.addEventListener('blur', (event) => readers.includes(event.relatedTarget) || hide());
  reader.addEventListener('keydown', (event) => {
    if (!(event.key in moves) || event.altKey || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    choose(reader, position() + moves[event.key]);
  });
}
addEventListener('keydown', (event) => event.key === 'Escape' && hide());
addEventListener('pointerdown', (event) => readers.includes(event.target) || hide());
addEventListener('refreshed', draw);
