// The controls of a picture: those above it, and gestures. Each control calls redraw after a change.
import {button, el} from '../shared/base.js';
import {clamp, grouped, range} from '../shared/values.js';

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

const leastDrag = 5; // pixels; a shorter movement is a click

/**
 * followGestures connects a Figure's frame to its current view, if that view can move. See browse
 * in picture-tracks.js for grab and zoomAt. hold(true) runs when a drag begins, and hold(false) when it ends.
 */
export function followGestures(figure) {
  const {frame} = figure;
  let drag = null;
  let dragged = false;

  frame.addEventListener('pointerdown', (event) => {
    dragged = false;
    const onScrollBar = event.target === frame;
    if (!figure.view.grab || !event.isPrimary || event.button !== 0 || onScrollBar) return;

    drag = {pointer: event.pointerId, from: event.clientX, moveBy: figure.view.grab()};
    frame.setPointerCapture(event.pointerId);
  });

  // Browsers send at most one pointermove for each frame.
  frame.addEventListener('pointermove', (event) => {
    if (drag?.pointer !== event.pointerId) return;

    const distance = event.clientX - drag.from;
    const begins = !dragged && Math.abs(distance) >= leastDrag;
    if (begins) figure.hold(true);

    dragged ||= begins;
    if (dragged) drag.moveBy(distance);
  });

  frame.addEventListener('lostpointercapture', (event) => {
    if (event.target !== frame) return;

    drag = null;
    if (dragged) figure.hold(false);
  });

  // The click at the end of a drag selects nothing.
  frame.addEventListener('click', (event) => dragged && event.stopImmediatePropagation());

  // A touchpad reports a pinch as the wheel with Ctrl. The wheel alone scrolls as usual.
  const zoom = (event) => {
    if (!event.ctrlKey || !figure.view.zoomAt) return;

    event.preventDefault();
    const factor = event.deltaY > 0 ? 1.15 : 1 / 1.15;
    figure.view.zoomAt(event.clientX - frame.getBoundingClientRect().x, factor);
  };
  frame.addEventListener('wheel', zoom, {passive: false});
}
