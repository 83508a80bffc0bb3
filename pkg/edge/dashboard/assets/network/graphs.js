// Shows the values of the traffic graph at one time, chosen by pointer or keyboard. The server draws the graph.
import {$, el} from '../shared/base.js';
import {pointAt} from './focus.js';

const reach = 8; // the pointer is on a line within this many pixels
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

const graph = $('graph');
const reader = document.querySelector('.graph .reader');
let time; // Unix time of the chosen step, if any; it stays chosen while the graph advances

// axis returns the time axis and the index of the chosen step. A step's value stands at its index plus the inset.
function axis() {
  const {start, step, last, width} = graph.dataset;
  const index = time === undefined ? +last : Math.max(0, Math.min(last, Math.floor((time - start) / step)));
  return {start: +start, step: +step, last: +last, width: +width, inset: (width - last) / 2, index};
}

// rows returns the values at a step, highest first.
function rows(index) {
  const format = (value) => Number(value).toLocaleString('en', {maximumFractionDigits: 6}) + graph.dataset.unit;
  const list = [...graph.querySelectorAll('.line')].map((line) => {
    const value = line.dataset.values.split(',')[index];
    const slowest = line.dataset.slowest?.split(',')[index];
    return {line, value, text: value ? format(value) : 'no data', more: slowest && `slowest 1%: ${format(slowest)}`};
  });
  return list.sort((a, b) => (b.value || -1) - (a.value || -1));
}

function readoutRow({line, text, more}) {
  const swatch = el('span', {class: `swatch ${line.getAttribute('class').replace(/line|faded/g, '')}`});
  return el('div', {}, swatch, line.dataset.name, el('b', {}, text), el('small', {}, more ?? ''));
}

// draw puts a cursor on the graph and the values below it. It returns the values as a sentence.
function draw() {
  reader?.replaceChildren();
  if (time === undefined) return '';

  const {start, step, width, inset, index} = axis();
  const left = `${(100 * (index + inset)) / width}%`;
  reader.appendChild(el('div', {class: 'cursor'})).style.left = left;

  const clock = (i) => new Date(1000 * (start + i * step)).toISOString().slice(11, step < 60 ? 19 : 16);
  const period = `${clock(index)} to ${clock(index + 1)} UTC`;
  const list = rows(index);
  const box = el('div', {class: 'readout'}, el('div', {class: 'soft'}, period), ...list.map(readoutRow));
  Object.assign(reader.appendChild(box).style, {left, translate: `-${left}`});
  if (box.getBoundingClientRect().bottom > innerHeight) Object.assign(box.style, {top: 'auto', bottom: '104%'});

  const texts = list.map(({line, text, more}) => `${line.dataset.name} ${text}${more ? ` (${more})` : ''}`);
  return `${period}: ${texts.join(', ')}`;
}

// choose moves the cursor. Only this changes the slider's value, so live updates do not interrupt a screen reader.
function choose(index) {
  const {start, step, last} = axis();
  index = Math.max(0, Math.min(last, index));
  time = start + index * step;
  reader.setAttribute('aria-valuemax', last);
  reader.setAttribute('aria-valuenow', index);
  reader.setAttribute('aria-valuetext', draw());
}

// point moves the cursor to the pointer, and highlights the region whose line is there.
function point(event) {
  const box = reader.getBoundingClientRect();
  const {width, inset} = axis();
  choose(Math.round(((event.clientX - box.left) / box.width) * width - inset));

  const distance = (row) => Math.abs(box.bottom - (box.height * row.value) / graph.dataset.top - event.clientY);
  const near = rows(axis().index).filter((row) => row.value && distance(row) < reach);
  pointAt(near.sort((a, b) => distance(a) - distance(b))[0]?.line.dataset.of);
}

function hide() {
  time = undefined;
  draw();
}

if (reader) {
  reader.addEventListener('pointerdown', point);
  reader.addEventListener('pointermove', point);
  reader.addEventListener('pointercancel', hide);
  reader.addEventListener('pointerleave', (event) => event.pointerType === 'touch' || hide());
  reader.addEventListener('focus', () => choose(axis().index));
  reader.addEventListener('blur', hide);
  reader.addEventListener('keydown', (event) => {
    if (!(event.key in moves) || event.altKey || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    choose(axis().index + moves[event.key]);
  });
  addEventListener('keydown', (event) => event.key === 'Escape' && hide());
  addEventListener('pointerdown', (event) => event.target === reader || hide());
  addEventListener('refreshed', draw);

  // A period is shown without a reload, which would have closed its menu.
  const periods = $('periods');
  periods.addEventListener('click', (event) => {
    if (!event.target.closest('[data-show]')) return;
    periods.open = false;
    periods.querySelector('summary').focus();
  });
}
