// Draws a gene with short introns: a lane for each class of variants, and the transcripts below them.
import {Axis} from './gene-axis.js';
import {allelesText, classes, frequencyText, significanceText} from './gene-variants-data.js';
import {clamp, count, facts, groupBy, grouped, largest, range, strandName, words} from '../shared/values.js';
import {margin, measure, shorten} from '../pictures/picture-sheet.js';
import {navigation} from '../pictures/picture-tracks.js';
import {mapInSlices} from './slices.js';

const leastWide = 700; // pixels; a narrower picture has its labels above the rows, and only bars
const pitch = 7; // pixels from one dot to the next
const mostStacked = 8; // a lane that needs more rows of dots has bars
const lengthsWidth = 80; // pixels for the lengths of the proteins

const isNMD = (t) => t.biotype === 'nonsense mediated decay';
const isFull = (t) => Boolean(t.protein) && !isNMD(t);
const lengthText = (t) => (t.protein ? `${grouped(t.protein.length)} aa` : `${grouped(t.length)} nt`);

const byInterest = (a, b) =>
  Boolean(b.canonical || b.mane) - Boolean(a.canonical || a.mane) ||
  isFull(b) - isFull(a) ||
  (b.protein?.length ?? 0) - (a.protein?.length ?? 0) ||
  b.length - a.length;

/** ShortIntrons is a subject for a Figure. Its exons are numbered along the first of the transcripts. */
export class ShortIntrons {
  lanes = []; // {name, colour, variants}; variants is undefined while they load
  showsAll = false;
  #heights = new Map(); // a lane with variants never shrinks, so that the picture keeps still while it moves

  /**
   * linkOf returns a variant's page. onDraw gets the number of transcripts that only showsAll draws, and onPick the ID
   * of one that the reader has clicked.
   */
  constructor(gene, [main, ...others], {linkOf, onDraw, onPick}) {
    this.title = `${gene.name} from 5′ to 3′, with short introns`;
    this.main = main;
    this.transcripts = [main, ...others.sort(byInterest)];
    this.isCoding = this.transcripts.some((t) => t.protein);
    this.axis = new Axis(gene, main, this.transcripts);
    this.linkOf = linkOf;
    this.onDraw = onDraw;
    this.onPick = onPick;
  }

  /** expectVariants makes room for the lanes. */
  expectVariants() {
    this.lanes = this.isCoding ? classes : classes.slice(-1);
  }

  async setVariants(variants) {
    await mapInSlices(variants, (variant) => Object.assign(variant, this.axis.place(variant)));

    const byClass = groupBy(variants, (v) => v.class);
    const hasLane = (c) => byClass.has(c) || (this.isCoding && variants.length > 0);
    this.lanes = classes.filter(hasLane).map((c) => ({...c, variants: byClass.get(c) ?? []}));
  }

  open(redraw) {
    const bounds = {start: 0, end: Math.ceil(this.axis.length)};
    this.moves = navigation(bounds, bounds, () => redraw());

    const {zoomButtons, panButtons, gestures} = this.moves;
    const action = 'opens a variant, chooses a transcript, or zooms to another item';
    const draw = (sheet) => this.#draw(sheet);
    return {...gestures, controls: [panButtons, zoomButtons], isPlain: true, action, draw};
  }

  #draw(sheet) {
    const isNarrow = sheet.width < leastWide;
    const usual = isNarrow ? 3 : 7;
    const atFirst = this.transcripts.length === usual + 1 ? usual + 1 : usual; // a button would save no room
    const shown = this.showsAll ? this.transcripts : this.transcripts.slice(0, atFirst);
    const view = this.#viewOf(sheet, shown, isNarrow);

    const exons = this.main.exons.map((exon) => this.axis.span(exon)).sort((a, b) => a.start - b.start);
    if (!isNarrow) drawExonNumbers(sheet, view, exons);

    const top = sheet.y;
    sheet.box('shade', 0, 0, 0, 0); // the first colour used is the lowest layer
    for (const lane of this.lanes) this.#drawLane(sheet, view, lane);

    const hasBands = !isNarrow && this.lanes.length > 0;
    for (const exon of hasBands ? exons.filter(view.has) : []) {
      sheet.box('shade', view.x(exon.start), top, view.x(exon.end) - view.x(exon.start), sheet.y - top + 26);
    }
    sheet.y += isNarrow ? 6 : 8;
    for (const transcript of shown) this.#drawTranscript(sheet, view, transcript);

    if (!sheet.isFile) this.onDraw(Math.max(0, this.transcripts.length - atFirst));
    return `Exons are numbered along ${facts(this.main.id, strandName(this.main.strand))}.`;
  }

  #viewOf(sheet, transcripts, isNarrow) {
    const labels = [
      ...this.lanes.map((lane) => labelWidth(lane.name, '00,000')),
      ...transcripts.map((t) => labelWidth(t.name, this.#markOf(t), t === this.main)),
    ];
    const edge = sheet.isFile ? margin : 0;
    const left = isNarrow ? edge : edge + clamp(largest(labels, Math.ceil) + 12, 120, 280);
    const width = sheet.width - edge - left - (isNarrow ? 0 : lengthsWidth);

    const {start, span, longest} = this.moves.fit(left, width);
    this.moves.panButtons.hidden = span === longest;

    const x = (at) => left + width * clamp((at - start) / span, 0, 1);
    const has = (part) => part.end > start && part.start < start + span;
    return {isNarrow, edge, left, width, start, span, x, has, step: isNarrow ? 4 : pitch};
  }

  #markOf(t) {
    if (t.canonical || t.mane) return t.canonical ? 'canonical' : t.mane;
    if (isNMD(t)) return 'NMD';
    return this.isCoding && !t.protein ? 'non-coding' : '';
  }

  #drawLane(sheet, view, lane) {
    const columns = columnsOf(view, lane.variants ?? []);
    const dots = dotsOf(view, columns);
    const tallest = largest(dots, ({row}) => row + 1);
    const hasDots = !view.isNarrow && tallest <= mostStacked;

    const key = `${sheet.width} ${lane.id}`;
    const needed = view.isNarrow ? 48 : 16 + pitch * clamp(tallest, 3.5, mostStacked);
    this.#heights.set(key, Math.max(Math.floor(needed), this.#heights.get(key) ?? 0));

    const top = sheet.y;
    sheet.y += view.isNarrow && lane.variants?.length === 0 ? 32 : this.#heights.get(key);
    sheet.box('grid', view.edge, sheet.y - 1, sheet.width - 2 * view.edge, 1);

    const total = lane.variants ? grouped(lane.variants.length) : '…';
    drawLabel(sheet, view, lane.name, total, view.isNarrow ? top + 20 : sheet.y - 15);

    if (hasDots) this.#drawDots(sheet, lane, dots);
    else this.#drawBars(sheet, view, lane, columns, view.isNarrow ? 19 : sheet.y - top - 16);
  }

  #drawDots(sheet, lane, dots) {
    for (const {variant, x, row} of dots) {
      const y = sheet.y - 8 - pitch * row;
      sheet.pill(lane.colour, x - 3, y - 3, 6, 6, 3);
      sheet.mark(x - 3.5, y - 3.5, pitch, pitch, () => describe(variant), {...this.#optionsOf(variant), isDot: true});
    }
  }

  // The variants of a shortened stretch pile up. They do not set the scale, so their bar may be cut off.
  #drawBars(sheet, {step, isNarrow, edge}, lane, columns, room) {
    const most = Math.max(mostStacked, ...columns.map((column) => column.uncrowded));
    const isCut = columns.some((column) => column.variants.length > most);
    const scale = isCut ? `${grouped(most)}+` : `up to ${grouped(most)}`;
    if (!isNarrow) sheet.text(scale, sheet.width - edge, sheet.y - room, {colour: 'soft', anchor: 'end'});

    for (const {x, at, variants} of columns) {
      const height = clamp((room * variants.length) / most, isNarrow ? 5 : 2, room);
      sheet.box(lane.colour, x - step / 2, sheet.y - 1 - height, step - 1, height);

      const place = () => range(variants[0].start, variants.at(-1).start);
      const label = () => [count(variants.length, 'variant'), `at ${place()}`];
      const many = {key: `${lane.id} ${at}`, label, act: () => this.moves.zoomOn(at), action: 'zooms in'};

      const isOne = variants.length === 1;
      const about = () => (isOne ? describe(variants[0]) : `${label().join(' ')}: ${termsOf(variants)}`);
      sheet.mark(x - step / 2, sheet.y - 1 - room, step - 1, room, about, isOne ? this.#optionsOf(variants[0]) : many);
    }
  }

  #optionsOf(v) {
    const term = () => words(v.consequence).replace(/ variant$/, '');
    const label = () => [v.hgvsp || v.hgvsc || v.id, term() + (v.otherTranscript && ` in ${v.otherTranscript}`)];

    const act = (event) => window.open(this.linkOf(v), event.ctrlKey || event.metaKey ? '_blank' : '_self');
    return {key: v, label, act, action: 'opens its page'};
  }

  #drawTranscript(sheet, view, t) {
    const isMain = t === this.main;
    const colour = isMain ? 'accent' : isFull(t) || !this.isCoding ? 'soft' : 'grey';
    const tall = isMain ? 18 : 12;

    const rowHeight = (view.isNarrow ? 44 : 32) + (isMain ? 6 : 0);
    const y = sheet.y + (view.isNarrow ? 24 + tall / 2 : rowHeight / 2);
    const labelY = view.isNarrow ? sheet.y + 13 : y;
    sheet.y += rowHeight;

    drawLabel(sheet, view, t.name, this.#markOf(t), labelY, isMain);
    const size = view.isNarrow ? 12 : 14;
    sheet.text(lengthText(t), sheet.width - view.edge, labelY, {colour: 'soft', anchor: 'end', size});

    // draw returns the left edge and the width of a part, or null if it is out of view.
    const draw = (part, height, radius) => {
      const span = this.axis.span(part);
      if (!view.has(span)) return null;

      const left = view.x(span.start);
      const width = Math.max(1.5, view.x(span.end) - left);
      sheet.pill(colour, left, y - Math.floor(height / 2), width, height, radius);
      return {span, left, width};
    };

    const markExon = (drawn, name, about) => {
      const options = {key: name, label: () => [name, about], act: () => this.moves.zoomTo(drawn.span)};
      sheet.mark(drawn.left, y - tall / 2, drawn.width, tall, () => `${name}, ${about}`, options);
    };

    draw(t, 1, 0);
    const exons = [...t.exons].sort((a, b) => (a.start - b.start) * (t.strand || 1));
    exons.forEach((exon, i) => {
      const drawn = draw(exon, this.isCoding ? 6 : 10, 1);
      if (drawn && isMain) markExon(drawn, `Exon ${i + 1} of ${exons.length}`, range(exon.start, exon.end));
    });

    for (const part of t.coding) draw(part, tall, 1);
    if (isMain) return;

    // The name and the length choose the transcript too.
    const about = facts(t.biotype, count(exons.length, 'exon'));
    const options = {key: t.name, label: () => [t.name, about], act: () => this.onPick(t.id), action: 'chooses it'};
    const [top, width] = [sheet.y - rowHeight, sheet.width - 2 * view.edge];
    sheet.mark(view.edge, top, width, rowHeight, () => `${t.name}, ${about}`, options);
  }
}

const labelWidth = (name, note, bold) => (measure(name) * (bold ? 16 : 14)) / 12 + 8 + measure(note);

function drawLabel(sheet, view, name, note, y, bold) {
  const room = view.isNarrow ? sheet.width - lengthsWidth : view.left - view.edge - 8;
  const scale = (view.isNarrow ? 1 : 14 / 12) * (bold ? 16 / 14 : 1);
  const short = shorten(name, (room - 8 - measure(note)) / scale);
  sheet.text(short, view.edge, y, {size: view.isNarrow ? 12 : 14, bold, note});
}

// drawExonNumbers writes all numbers if they fit. Otherwise it writes the round ones, and those of long exons.
function drawExonNumbers(sheet, view, exons) {
  const labels = exons.flatMap((exon, i) => {
    const width = view.x(exon.end) - view.x(exon.start);
    return view.has(exon) ? {rank: i + 1, x: view.x(exon.start) + width / 2, width} : [];
  });
  const collide = (a, b) => Math.abs(a.x - b.x) < measure(`${a.rank}${b.rank}`) / 2 + 6;
  const allFit = labels.every((label, i) => i === 0 || !collide(label, labels[i - 1]));

  const isEnd = (label) => label === labels[0] || label === labels.at(-1);
  const wanted = [isEnd, (l) => l.rank % 10 === 0, (l) => l.rank % 5 === 0, (l) => allFit || l.width >= 40];

  const written = [];
  for (const label of wanted.flatMap((isWanted) => labels.filter(isWanted))) {
    if (written.some((other) => collide(label, other))) continue;

    written.push(label);
    sheet.text(String(label.rank), label.x, sheet.y + 8, {colour: 'soft', anchor: 'middle'});
  }

  sheet.text('Exon, 5′ to 3′', view.edge, sheet.y + 8, {colour: 'soft'});
  sheet.y += 22;
}

// columnsOf groups the variants in view, from left to right. A column keeps its variants while the view pans.
function columnsOf(view, variants) {
  const length = (view.step * view.span) / view.width;
  const inView = variants.filter((v) => v.at >= view.start && v.at <= view.start + view.span);

  const byColumn = groupBy(inView, (v) => Math.floor(v.at / length));
  const columns = Array.from(byColumn, ([i, list]) => {
    const at = (i + 0.5) * length;
    return {at, x: view.x(at), variants: list, uncrowded: list.reduce((n, v) => n + !v.isCrowded, 0)};
  });
  return columns.sort((a, b) => a.at - b.at);
}

// dotsOf puts each variant at its own place, in the lowest row that has room. It stops when the lane needs bars.
function dotsOf(view, columns) {
  const lastInRow = [];
  const dots = [];

  for (const {variants} of columns) {
    for (const variant of variants.toSorted((a, b) => a.at - b.at)) {
      const x = view.x(variant.at);
      const row = [...lastInRow, -Infinity].findIndex((last) => x - last >= pitch);
      lastInRow[row] = x;
      dots.push({variant, x, row});
      if (row === mostStacked) return dots;
    }
  }
  return dots;
}

function describe(v) {
  return facts(
    v.id,
    `${allelesText(v)} at ${grouped(v.start)}`,
    v.hgvsp || v.hgvsc,
    words(v.consequence) + (v.otherTranscript && ` in ${v.otherTranscript}`),
    frequencyText(v) && `frequency ${frequencyText(v)}`,
    significanceText(v),
  );
}

function termsOf(variants) {
  const byTerm = groupBy(variants, (v) => words(v.consequence));
  return facts(...Array.from(byTerm, ([term, list]) => `${term} (${grouped(list.length)})`));
}
