// The controls above a picture. Each control calls redraw after a change.
import {button, el} from './base.js';
import {clamp, grouped, range} from './picture-data.js';

/** enable switches a button on or off. Unlike the disabled attribute, it keeps the keyboard focus. */
export const enable = (b, on) => b.setAttribute('aria-disabled', String(!on));

/** steps joins buttons that belong together. */
export const steps = (...buttons) => el('span', {class: 'steps'}, ...buttons);

/** choice returns a labelled list. Its control property is the select element. */
export function choice(label, options, redraw, chosen = 0) {
  const select = el('select', {}, ...options.map((name, i) => el('option', {selected: i === chosen}, name)));
  select.addEventListener('change', () => redraw());
  return el('label', {}, label, select);
}

/** field returns a labelled input that calls change with its value on Enter. */
export function field(label, change, attributes) {
  const input = el('input', {autocomplete: 'off', spellcheck: 'false', ...attributes});
  input.addEventListener('keydown', (event) => event.key === 'Enter' && change(input.value.trim()));
  // The numeric keyboard of a phone may have no Enter key.
  if (matchMedia('(pointer: coarse)').matches) input.addEventListener('change', () => change(input.value.trim()));
  return el('label', {}, label, input);
}

/**
 * pager shows size of total items at a time, and moves by step. If first is set, the reader can type a position:
 * item i has position first + i * direction.
 */
export function pager(total, size, redraw, {step = size, first, direction = 1} = {}) {
  const page = {
    controls: [],
    note: (noun) => (total > size ? ` Showing ${noun} ${range(page.from + 1, page.to)} of ${grouped(total)}.` : ''),
  };
  const previous = button('Previous', () => move(page.from - step));
  const next = button('Next', () => move(page.from + step));
  function place(from) {
    page.from = clamp(from, 0, total - 1);
    page.to = Math.min(total, page.from + size);
    enable(previous, page.from > 0);
    enable(next, page.to < total);
  }
  function move(from) {
    place(from);
    redraw({top: true});
  }
  const position = field('Go to', jump, {inputmode: 'numeric', placeholder: 'position'});
  function jump(typed) {
    const i = (Number(typed.replace(/[,\s]/g, '')) - first) * direction;
    const valid = Number.isInteger(i) && i >= 0 && i < total;
    const advice = `Enter a position in ${range(first, first + (total - 1) * direction)}.`;
    position.control.setCustomValidity(valid || typed === '' ? '' : advice);
    if (valid) move(i - (i % 30));
    else position.control.reportValidity();
  }
  place(0);
  if (total > size) page.controls.push(steps(previous, next), ...(first === undefined ? [] : [position]));
  return page;
}
