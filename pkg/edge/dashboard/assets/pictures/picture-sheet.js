// The drawing surface of the pictures. It uses only SVG attributes, so a saved file needs no style sheet.
import {printable} from '../shared/values.js';

// Each colour has a light and a dark value. All but the last two are tokens of base.css.
const palette = {
  paper: ['#ffffff', '#11161e'],
  shade: ['#f5f6f8', '#19202b'],
  ink: ['#17202e', '#e4e8ef'],
  soft: ['#566173', '#9fabbd'],
  grey: ['#838d9d', '#6c788c'],
  grid: ['#e1e4ea', '#2a3340'],
  accent: ['#0b5c63', '#6cc9c9'],
  blue: ['#2a6fbb', '#72aae6'],
  red: ['#b3261e', '#ff9c92'],
  green: ['#2b8a66', '#5fc49a'],
  yellow: ['#e6ae00', '#e6cf42'],
  purple: ['#b45a98', '#dc96c4'],
};
const sans = 'system-ui, Helvetica, Arial, sans-serif';
const mono = 'Menlo, Consolas, DejaVu Sans Mono, monospace';
const ruler = document.createElement('canvas').getContext('2d');
ruler.font = `12px ${sans}`;

export const margin = 10;

/** measure returns the width of a label in pixels. */
export const measure = (label) => ruler.measureText(label).width;

/** shorten cuts a label to a width in pixels. */
export function shorten(label, width) {
  if (measure(label) <= width + 0.5) return label;
  let n = Math.floor((label.length * width) / measure(label));
  while (n > 1 && measure(`${label.slice(0, n)}…`) > width) n--;
  return `${label.slice(0, n)}…`;
}

/** textOn returns black or white, whichever contrasts more with a result of Sheet.tint. */
export function textOn(tint) {
  const [r, g, b] = tint.match(/\d+/g).map((channel) => (channel / 255) ** 2.2);
  return 0.2126 * r + 0.7152 * g + 0.0722 * b > 0.18 ? '#000000' : '#ffffff';
}

const round = (v) => (typeof v === 'number' ? Math.round(v * 100) / 100 : v);

/** svg creates an SVG element. */
export function svg(name, attributes, ...children) {
  const e = document.createElementNS('http://www.w3.org/2000/svg', name);
  for (const [key, value] of Object.entries(attributes)) if (value !== undefined) e.setAttribute(key, round(value));
  e.append(...children);
  return e;
}

/** Sheet collects lines, shapes above them, and text on top. Shapes of one colour share one element. */
export class Sheet {
  y = margin; // top of the unused space
  isFile = false; // the sheet is saved, not shown
  marks = []; // the areas that a reader can select
  #lines = new Map();
  #shapes = new Map();
  #texts = svg('g', {});
  #theme;

  /** A picture that needs more room may increase width. */
  constructor(width, dark) {
    this.width = width;
    this.#theme = dark ? 1 : 0;
  }

  #colour(name) {
    return palette[name]?.[this.#theme] ?? name;
  }

  /** tint mixes a colour with the background. A strength of 1 gives the full colour. */
  tint(name, strength) {
    const channel = (colour, i) => parseInt(this.#colour(colour).slice(i, i + 2), 16);
    const mixed = [1, 3, 5].map((i) => Math.round(channel(name, i) * strength + channel('paper', i) * (1 - strength)));
    return `rgb(${mixed})`;
  }

  /** line draws a path, given as SVG commands and numbers. */
  line(colour, ...path) {
    this.#lines.set(colour, (this.#lines.get(colour) ?? '') + path.map(round).join(' '));
  }

  /** shape fills a clockwise path. */
  shape(colour, ...path) {
    this.#shapes.set(colour, `${this.#shapes.get(colour) ?? ''}${path.map(round).join(' ')}z`);
  }

  box(colour, x, y, width, height) {
    this.shape(colour, 'M', x, y, 'h', width, 'v', height, 'h', -width);
  }

  /** pill is a box with round corners. */
  pill(colour, x, y, width, height, radius) {
    const r = round(Math.min(radius, width / 2));
    const [w, h] = [round(width - 2 * r), round(height - 2 * r)];
    const arc = (dx, dy) => `a${r} ${r} 0 0 1 ${dx} ${dy}`;
    this.shape(colour, 'M', x + r, y, `h${w}${arc(r, r)}v${h}${arc(-r, r)}h${-w}${arc(-r, -r)}v${-h}${arc(r, -r)}`);
  }

  /** symbol draws a small shape centred on x, y. */
  symbol(colour, form, x, y) {
    const paths = {
      square: [x - 4, y - 4, 'h8v8h-8'],
      swatch: [x - 6, y - 6, 'h12v12h-12'],
      bar: [x - 6, y - 3, 'h12v6h-12'],
      rule: [x - 6, y - 0.5, 'h12v1h-12'],
      posts: [x - 4, y - 6, 'h1v12h-1zm7 0h1v12h-1'],
      dot: [x - 2.5, y, 'a2.5 2.5 0 0 1 5 0a2.5 2.5 0 0 1-5 0'],
      diamond: [x, y - 5, 'l5 5-5 5-5-5'],
      up: [x, y - 5, 'l5 9h-10'],
      down: [x - 5, y - 4, 'h10l-5 9'],
    };
    this.shape(colour, 'M', ...paths[form]);
  }

  /** text writes a label that is vertically centred on y. A note follows it in small grey letters. */
  text(label, x, y, {colour, anchor, size, italic, bold, upright, note} = {}) {
    const attributes = {
      x,
      y: y + (size ?? 12) / 3,
      fill: this.#colour(colour),
      'text-anchor': anchor,
      'font-size': size,
      'font-style': italic ? 'italic' : undefined,
      'font-weight': bold ? 600 : undefined,
      transform: upright ? `rotate(-90 ${round(x)} ${round(y)})` : undefined,
    };
    const small = {dx: 4, fill: this.#colour('soft'), 'font-size': 12, 'font-weight': 400};
    this.#texts.append(svg('text', attributes, printable(label), note ? svg('tspan', small, ` ${note}`) : ''));
  }

  /** letters centres each letter in a column. The columns start at x and are step wide. */
  letters(letters, x, y, step) {
    const plain = letters.replace(/[^!-~]/g, '?');
    const places = Array.from(plain, (_, i) => round(x + (i + 0.5) * step - 3.6));
    if (plain) this.#texts.append(svg('text', {x: places.join(' '), y: y + 4, 'font-family': mono}, plain));
  }

  /** paragraph writes wrapped text in the unused space. */
  paragraph(sentences, style) {
    const room = (this.width - 2 * margin) / (style.bold ? 1.15 : 1);
    const lines = [];
    for (const word of sentences.split(' ')) {
      if (lines.length > 0 && measure(`${lines.at(-1)} ${word}`) <= room) lines.push(`${lines.pop()} ${word}`);
      else lines.push(shorten(word, room));
    }
    lines.forEach((line, i) => this.text(line, margin, this.y + 8 + 16 * i, style));
    this.y += 16 * lines.length + 4;
  }

  /** legend explains symbols in the unused space. An entry is [label, colour, form]. */
  legend(entries) {
    if (entries.length === 0) return;
    let x = margin;
    for (const [label, colour, form = 'swatch'] of entries) {
      if (x > margin && x + 16 + measure(label) > this.width - margin) [x, this.y] = [margin, this.y + 18];
      this.symbol(colour, form, x + 6, this.y + 8);
      this.text(label, x + 16, this.y + 8, {colour: 'soft'});
      x += measure(label) + 30;
    }
    this.y += 26;
  }

  /**
   * mark makes an area selectable. Options: act runs on Enter; key identifies the area after a redraw; sides has the
   * keys that Left and Right lead to; reveal scrolls to the area; link returns the {href, label} of its page;
   * isButton makes the first click act; label returns the [name, remark] to show beside it; isDot rounds its cursor;
   * action describes Enter, if the view does not.
   */
  mark(x, y, width, height, describe, options) {
    this.marks.push({x, y, width, height, describe, ...options});
  }

  /** finish returns the svg element. */
  finish(title) {
    const [width, height] = [Math.ceil(this.width), Math.ceil(this.y + margin)];
    const style = {'font-family': sans, 'font-size': 12, fill: this.#colour('ink')};
    return svg(
      'svg',
      {width, height, viewBox: `0 0 ${width} ${height}`, role: 'img', 'aria-label': title, ...style},
      svg('rect', {width, height, fill: this.#colour('paper')}),
      ...Array.from(this.#lines, ([colour, d]) => svg('path', {d, fill: 'none', stroke: this.#colour(colour)})),
      ...Array.from(this.#shapes, ([colour, d]) => svg('path', {d, fill: this.#colour(colour)})),
      this.#texts,
    );
  }
}

// The colours of bases and amino acids.
const bases = [
  ['A', 'green'],
  ['C', 'blue'],
  ['G', 'yellow'],
  ['TU', 'red', 'T'],
];
const aminoAcids = [
  ['AVILMFWC', 'blue', 'hydrophobic'],
  ['KRH', 'red', 'basic'],
  ['DE', 'purple', 'acidic'],
  ['STNQY', 'green', 'polar'],
  ['GP', 'yellow', 'Gly, Pro'],
];

/** isProtein guesses the type of a sequence: over a tenth of its first letters are not bases. */
export function isProtein(sequence) {
  const letters = sequence.slice(0, 100_000).replace(/[^a-z]/gi, '');
  return letters.replace(/[acgtun]/gi, '').length > letters.length / 10;
}

/**
 * residuePainter draws the legend, and returns a function that draws a row of letters, 16 pixels high. That function
 * does not colour the letters that equal those of except. With onPaint(name, colour), the caller keeps the legend.
 */
export function residuePainter(sheet, protein, step, {onPaint} = {}) {
  const groups = (protein ? aminoAcids : bases).map(([letters, hue, name]) => [letters, sheet.tint(hue, 0.38), name]);
  const entries = groups.map(([letters, colour, name]) => [name ?? letters, colour]);
  const entryOf = new Map(groups.flatMap(([letters], i) => Array.from(letters, (letter) => [letter, entries[i]])));
  if (!onPaint) sheet.legend(entries);

  return (letters, x, y, except = '') => {
    for (let i = 0; i < letters.length; i++) {
      const letter = letters[i].toUpperCase();
      if (!entryOf.has(letter) || letter === except[i]?.toUpperCase()) continue;

      const [name, colour] = entryOf.get(letter);
      sheet.box(colour, x + i * step, y, step, 15);
      onPaint?.(name, colour);
    }
    sheet.letters(letters, x, y + 8, step);
  };
}
