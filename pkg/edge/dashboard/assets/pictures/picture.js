// The frame around a picture: controls, selection by keyboard or pointer, and Save as SVG.
//
// A module picture-KIND.js exports subjects(value, parameters), which returns a list of {title, open}. open(redraw,
// figure) returns {controls, draw, action}. draw(sheet) draws and returns the caption. action describes Enter.
// A view that moves also has help, press, grab and zoomAt, as in picture-tracks.js. A view with isPlain has no frame,
// title or caption on the screen, and labels the mark that the pointer or the keys have reached.
import {button, el, save, setText} from '../shared/base.js';
import {choice, enable, followGestures} from './picture-controls.js';
import {clamp, grouped, text} from '../shared/values.js';
import {Sheet, svg} from './picture-sheet.js';

const mostSubjects = 1000;
const savedWidth = 900;
const reach = 12; // pixels from a fingertip to the mark that it means
const border = 2;
const scrollBar = 16; // a view that moves has none, because its frame fits it
const dark = matchMedia('(prefers-color-scheme: dark)');
const directions = {ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1]};

/** styled resolves when the pictures' style sheet has loaded. */
export const styled = new Promise((resolve) => {
  const link = el('link', {rel: 'stylesheet', href: new URL('../picture.css', import.meta.url)});
  link.onload = link.onerror = resolve;
  document.head.append(link);
});

const figures = new WeakMap(); // by element
let made = 0; // the number of figures so far

function eachFigure(act) {
  for (const element of document.querySelectorAll('.picture')) act(figures.get(element));
}

dark.addEventListener('change', () => eachFigure((f) => f.draw()));
addEventListener('resize', () => eachFigure((f) => f.fit()));

/** figure returns an element that shows a parsed response and fits into container, or null if it is empty. */
export async function figure(kind, value, parameters, container, sample) {
  const [module] = await Promise.all([import(`./picture-${kind}.js`), styled]);
  const subjects = module.subjects(value, parameters);
  return subjects.length > 0 ? new Figure(subjects, container, sample).element : null;
}

/** picture returns an element that shows a response and fits into container, or null if there is nothing to draw. */
export async function picture(kind, response, request, container, signal) {
  if (!response.whole) return el('p', {class: 'soft'}, 'This response is too large for a picture.');

  const module = await import(`./picture-${kind}.js`);
  const parse = request.accept === 'application/json' ? JSON.parse : module.parsers?.[request.accept];
  if (!parse) return el('p', {class: 'soft'}, 'To see a picture, choose the format application/json.');

  const parameters = Object.fromEntries(
    Object.entries(request.values)
      .map(([name, list]) => [name.replace(/^body\./, ''), text(list[0])])
      .filter(([, value]) => value),
  );
  const value = parse(await response.body.text());
  if (signal.aborted) return null;

  return figure(kind, value, parameters, container, response.headers.get('Ensembl-Data') === 'sample');
}

// neighbour returns the nearest mark in a direction. Left and Right stay in the row, or follow a tree's branches.
function neighbour(marks, from, [dx, dy]) {
  if (dx && from.sides) return marks.find((m) => m.key === from.sides[dx < 0 ? 0 : 1]) ?? from;
  const [along, length, across, breadth] = dx ? ['x', 'width', 'y', 'height'] : ['y', 'height', 'x', 'width'];
  const centre = (m) => m[along] + m[length] / 2;
  let [best, least] = [from, Infinity];
  for (const m of marks) {
    const ahead = (centre(m) - centre(from)) * (dx + dy);
    const aside = Math.max(0, m[across] - from[across] - from[breadth] + 1, from[across] - m[across] - m[breadth] + 1);
    // Up and Down never skip a row, so every mark can be reached.
    const distance = ahead * 1e6 + aside;
    if (ahead > 0.001 && !(dx && aside) && distance < least) [best, least] = [m, distance];
  }
  return best;
}

/** Figure shows one of several subjects at a time. If sample is set, a saved file says that its data is made up. */
export class Figure {
  controls = el('span', {class: 'controls'});
  detail = el('p', {class: 'detail', id: `picture-detail-${++made}`, role: 'status'});
  frame = el('div', {class: 'sheet', tabindex: '0', role: 'application', 'aria-describedby': this.detail.id});
  label = el('p', {class: 'label', 'aria-hidden': 'true'});
  caption = el('figcaption', {'aria-live': 'polite'});
  #saveButton = button('Save as SVG', () => this.save(), {'data-save': true, 'data-export': true});

  constructor(subjects, container, sample) {
    this.sample = sample;
    this.container = container;

    const titles = subjects.slice(0, mostSubjects).map((s) => s.title);
    const label = subjects.length > mostSubjects ? `First ${grouped(mostSubjects)} of` : 'One of';
    const list = choice(`${label} ${grouped(subjects.length)}`, titles, () =>
      this.open(subjects[list.control.selectedIndex]),
    );
    const tools = el('div', {class: 'tools'}, titles.length > 1 ? list : null, this.controls, this.#saveButton);
    this.element = el('figure', {class: 'picture'}, tools, this.frame, this.detail, this.caption);
    figures.set(this.element, this);

    followGestures(this);
    new ResizeObserver(() => requestAnimationFrame(() => this.fit())).observe(this.element);
    this.frame.addEventListener('keydown', (event) => this.press(event));
    this.frame.addEventListener('click', (event) => this.click(event));
    this.frame.addEventListener('pointermove', (event) => this.hover(event));
    this.frame.addEventListener('pointerleave', (event) => this.hover(event));
    this.frame.addEventListener('blur', () => this.view.isPlain && this.select(null));
    this.open(subjects[0]);
  }

  open(subject) {
    this.title = subject.title;
    this.view = subject.open((options) => this.draw(options), this);
    this.controls.replaceChildren(...this.view.controls);
    this.frame.setAttribute('aria-label', this.title);
    this.frame.classList.toggle('movable', Boolean(this.view.grab));
    this.element.classList.toggle('plain', Boolean(this.view.isPlain));
    this.draw({top: true});
  }

  /** setBusy tells whether some data of the view is still loading. A file would lack it, so none can be saved. */
  setBusy(isBusy) {
    this.element.ariaBusy = String(isBusy);
    enable(this.#saveButton, !isBusy);
  }

  render(sheet) {
    if (sheet.isFile || !this.view.isPlain) sheet.paragraph(this.title, {bold: true});
    return this.view.draw(sheet, {isHeld: this.isHeld});
  }

  // hold keeps the figure's height during a drag, so that the page does not move under the pointer.
  hold(isHeld) {
    this.isHeld = isHeld;
    for (const part of [this.element, this.frame]) {
      part.style.height = isHeld ? `${part.getBoundingClientRect().height}px` : '';
    }
    if (!isHeld) this.draw();
  }

  fit() {
    const width = this.container.clientWidth;
    if (width > 0 && width !== this.width) this.draw();
  }

  draw({top} = {}) {
    this.width = this.container.clientWidth;
    const gutter = this.view.grab ? border : border + scrollBar;
    const sheet = new Sheet(Math.max(260, this.width - (this.view.isPlain ? 0 : gutter)), dark.matches);
    setText(this.caption, this.render(sheet));
    this.frame.replaceChildren(sheet.finish(this.title));
    this.marks = sheet.marks;
    if (top) this.frame.scrollTop = Math.max(0, (this.marks.find((m) => m.reveal)?.y ?? 0) - 150);
    const key = !top && this.selected?.key;
    this.select(key && this.marks.find((m) => m.key === key));
  }

  select(mark) {
    this.selected = mark;
    this.cursor?.remove();
    this.label.remove();
    this.frame.classList.toggle('pointing', Boolean(mark?.label));
    this.detail.classList.toggle('help', !mark);

    if (!mark) {
      const help = this.view.help ?? 'For details, click an item or use the arrow keys.';
      const action = this.view.action ? ` Enter or a second click ${this.view.action}.` : '';
      setText(this.detail, help + action);
      return;
    }

    this.describe(mark);

    const gap = mark.isDot ? 3 : 0;
    const box = {x: mark.x - gap, y: mark.y - gap, width: mark.width + 2 * gap, height: mark.height + 2 * gap};
    this.cursor = svg('rect', {class: 'cursor', ...box, rx: mark.isDot ? box.width : 2});
    this.frame.firstChild.append(this.cursor);
    if (mark.label) this.showLabel(mark);
  }

  // showLabel puts a mark's label above it, where it hides no neighbour in the row.
  showLabel(mark) {
    const [name, remark] = mark.label();
    this.label.replaceChildren(el('b', {}, name), ` ${remark}`);
    this.frame.append(this.label);

    const {offsetWidth, offsetHeight} = this.label;
    const left = clamp(mark.x + (mark.width - offsetWidth) / 2, 0, this.width - offsetWidth);
    this.label.style.translate = `${left}px ${mark.y - offsetHeight - 8}px`;
  }

  // describe leaves an unchanged description alone, so that its link keeps the focus during a redraw.
  describe(mark) {
    const link = mark.link?.();
    const description = mark.describe() + (link ? '. ' : '') + (mark.action ? `. Enter ${mark.action}.` : '');
    if (this.detail.firstChild?.textContent === description) return;

    this.detail.replaceChildren(description, link ? el('a', {href: link.href}, link.label) : '');
  }

  press(event) {
    if (event.altKey || event.ctrlKey || event.metaKey) return;

    const {marks, selected} = this;
    if (this.view.press?.(event, selected)) {
      event.preventDefault();
      return;
    }

    const direction = directions[event.key];
    if (direction && selected) this.select(neighbour(marks, selected, direction));
    else if (direction) this.select(marks.find((m) => m.reveal) ?? marks[0]);
    else if (event.key === 'Home') this.select(marks[0]);
    else if (event.key === 'End') this.select(marks.at(-1));
    else if (event.key === 'Escape') this.select(null);
    else if (event.key === 'Enter' && selected) selected.act?.(event);
    else return;
    event.preventDefault();
    this.cursor?.scrollIntoView({block: 'nearest', inline: 'nearest'});
  }

  // markAt returns the mark that is nearest to the pointer, if one is within reach.
  markAt(event) {
    const box = this.frame.firstChild.getBoundingClientRect();
    const [x, y] = [event.clientX - box.x, event.clientY - box.y];
    let [best, least] = [null, reach];
    for (const m of this.marks) {
      const distance = Math.max(m.x - x, x - m.x - m.width, m.y - y, y - m.y - m.height);
      if (distance < least) [best, least] = [m, distance];
    }
    return best;
  }

  // A mouse selects by pointing, so its first click acts. A finger needs two taps.
  hover(event) {
    if (!this.view.isPlain || event.pointerType !== 'mouse') return;

    const mark = event.type === 'pointerleave' || this.isHeld ? null : this.markAt(event);
    if (mark !== this.selected) this.select(mark);
  }

  click(event) {
    const mark = this.markAt(event);

    // The first half of a double click has acted, and may have moved another mark under the pointer.
    const actsAtOnce = mark?.isButton || (this.view.isPlain && event.pointerType === 'mouse');
    if (actsAtOnce && event.detail > 1) return;

    if (mark && (mark.isButton || mark === this.selected)) mark.act?.(event);
    else this.select(mark);
  }

  // save downloads the current view with its caption. The file is for print, so it ignores the theme.
  // What a view that moves can show depends on its width, so its file is no narrower than the screen.
  save() {
    const sheet = new Sheet(Math.max(savedWidth, this.view.grab ? this.width - border : 0), false);
    sheet.isFile = true;
    const caption = this.render(sheet);
    sheet.y += 8;
    sheet.paragraph(caption, {colour: 'soft'});
    if (this.sample) sheet.paragraph('Sample data, not for research.', {bold: true});
    const root = sheet.finish(this.title);
    root.prepend(svg('title', {}, this.title));
    const file = new Blob([new XMLSerializer().serializeToString(root)], {type: 'image/svg+xml'});
    save(file, `${this.title.replaceAll(',', '').replace(/\W+/g, '-').slice(0, 80)}.svg`);
  }
}
