// Draws a gene's variants along one transcript with short introns. Each class of consequences has a lane.
import {allelesText, classes, frequencyText, significanceText} from './gene-variants-data.js';
import {button, enable} from './picture-controls.js';
import {clamp, count, facts, groupBy, grouped, largest, range, strandName, words} from './picture-data.js';
import {margin, measure, shorten} from './picture-sheet.js';
import {Figure} from './picture.js';
import {isSample} from './result.js';
import {mapInSlices} from './slices.js';

const gapLength = 40; // bases that the middle of an intron shrinks to
const leastSpan = 60; // bases in view
const zoomStep = 6;
const pitch = 11; // pixels from one symbol to the next
const mostStacked = 4; // a lane that needs more rows of symbols shows density
const barWidth = 6;
const inset = margin + 16; // leaves room for the names of the transcript's ends

// Each class has a second lane for variants far from the drawn exons. They pile up in the short introns, and would
// dwarf the bars of the first lane.
const elsewhere = new Map(
  classes.map((c) => [c, {id: `${c.id}-elsewhere`, name: `${c.name}, at other exons`, colour: c.colour}]),
);

/** Axis maps positions to a line on which exons and their flanks keep their length, and all else is short. */
class Axis {
  #parts = []; // {start, end, from, length, isGap}, by position
  length = 0;

  constructor({gene, transcript, flank}) {
    let next = Math.min(gene.start, transcript.exons[0].start) - flank;

    const extendTo = (end, isGap) => {
      if (end < next) return;

      const length = isGap ? Math.min(gapLength, end - next + 1) : end - next + 1;
      this.#parts.push({start: next, end, from: this.length, length, isGap});
      this.length += length;
      next = end + 1;
    };

    for (const exon of transcript.exons) {
      extendTo(exon.start - flank - 1, true);
      extendTo(exon.end + flank, false);
    }
    extendTo(gene.end + flank, true);
  }

  // indexOf returns the index of the part that has a position, or of the nearest part.
  #indexOf(position) {
    let [low, high] = [0, this.#parts.length - 1];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#parts[middle].end < position) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** at returns the place of a base's left edge. */
  at(position) {
    const {start, end, from, length} = this.#parts[this.#indexOf(position)];
    return from + length * clamp((position - start) / (end - start + 1), 0, 1);
  }

  /** place returns the place of a variant's first base near an exon. Without one, the variant is in a gap. */
  place(variant) {
    const first = Math.min(variant.start, variant.end); // an insertion ends before it starts
    const part = this.#parts[this.#indexOf(first)];
    const leavesGap = Math.max(variant.start, variant.end) > part.end;
    const position = part.isGap && leavesGap ? part.end + 1 : first;

    return {at: (this.at(position) + this.at(position + 1)) / 2, inGap: part.isGap && !leavesGap};
  }
}

/** variantsPicture resolves to {element, show}. show(variants) draws only those. linkOf returns a variant's page. */
export async function variantsPicture(listing, container, linkOf) {
  const {gene, transcript, variants} = listing;
  if (transcript.exons.length === 0) return {};

  const axis = new Axis(listing);
  await mapInSlices(variants, (variant) => {
    const {at, inGap} = axis.place(variant);
    variant.at = at;
    variant.lane = inGap ? elsewhere.get(variant.class) : variant.class;
  });

  const all = groupBy(variants, (v) => v.lane);
  const lanes = [...classes, ...elsewhere.values()].filter((lane) => all.has(lane));
  let shown = all;
  let [from, span] = [0, axis.length];

  function zoom(centre, factor) {
    span = Math.min(axis.length, Math.max(leastSpan, span * factor));
    from = clamp(centre - span / 2, 0, axis.length - span);
    figure.draw();
  }
  const zoomOut = button('Zoom out', () => zoom(from + span / 2, zoomStep));

  function draw(sheet) {
    enable(zoomOut, span < axis.length - 1);

    const width = sheet.width - 2 * inset;
    const view = {
      width,
      x: (at) => inset + width * clamp((at - from) / span, 0, 1),
      inView: (list = []) => list.filter((v) => v.at >= from && v.at <= from + span),
      zoomTo: (at) => zoom(at, 1 / zoomStep),
      legend: new Map(),
      linkOf,
    };

    const drawn = lanes.map((lane) => drawLane(sheet, view, lane, view.inView(shown.get(lane)), all.get(lane)));
    drawTranscript(sheet, view, axis, listing);
    sheet.legend([...view.legend].map(([label, look]) => [label, ...look]));

    const total = drawn.reduce((sum, lane) => sum + lane.count, 0);
    const part = total < variants.length ? `${grouped(total)} of ` : '';
    return [
      `${part}${count(variants.length, 'variant')} along ${facts(transcript.id, strandName(listing.strand))}.`,
      listing.inAnyGene && 'The consequence is the most severe in any gene.',
      transcript.exons.length > 1 && 'Introns are shortened.',
      lanes.some((lane) => !classes.includes(lane)) && `Other exons are those of other transcripts of ${gene.name}.`,
      drawn.some((lane) => lane.isDense) && 'Bars show density, and each lane has its own scale.',
    ]
      .filter(Boolean)
      .join(' ');
  }

  const title = `Variants of ${gene.name} along ${transcript.name}${transcript.flag && ` (${transcript.flag})`}`;
  const open = () => ({controls: [zoomOut], action: 'zooms to it', draw});
  const figure = new Figure([{title, open}], container, isSample());

  function show(list) {
    shown = groupBy(list, (v) => v.lane);
    figure.draw();
  }
  return {element: figure.element, show};
}

// stack returns the row of each variant's symbol, or null if they need too many rows.
function stack(view, variants) {
  const ends = []; // where the last symbol of each row is
  const rows = [];

  for (const variant of variants) {
    const x = view.x(variant.at);
    const free = ends.findIndex((end) => x - end >= pitch);
    const row = free < 0 ? ends.length : free;
    if (row === mostStacked) return null;

    ends[row] = x;
    rows.push(row);
  }
  return rows;
}

// drawLane takes its height from the unfiltered variants, so that the filters below the picture stay in place.
function drawLane(sheet, view, lane, variants, unfiltered) {
  const allRows = stack(view, view.inView(unfiltered));
  const height = pitch * (allRows ? Math.max(0, ...allRows) + 1 : mostStacked);
  const top = sheet.y + 18;
  const bottom = top + height;

  const rows = stack(view, variants);
  let title = `${lane.name} (${grouped(variants.length)})`;

  if (rows) variants.forEach((variant, i) => drawSymbol(sheet, view, variant, bottom - pitch * (rows[i] + 0.5)));
  else title += `, up to ${grouped(drawDensity(sheet, view, lane, variants, top, height))} a bar`;

  sheet.text(shorten(title, sheet.width - 2 * margin), margin, sheet.y + 8);
  sheet.line('grid', 'M', inset, bottom + 0.5, 'h', view.width);
  sheet.y = bottom + 6;
  return {count: variants.length, isDense: !rows};
}

function drawSymbol(sheet, view, variant, y) {
  const {name, colour, form} = variant.class;
  const x = view.x(variant.at);
  sheet.symbol(colour, form, x, y);
  view.legend.set(name, [colour, form]);

  sheet.mark(x - pitch / 2, y - pitch / 2, pitch, pitch, () => describe(variant), {
    key: `${variant.id} ${variant.start} ${variant.alt}`,
    act: () => view.zoomTo(variant.at),
    link: () => ({href: view.linkOf(variant), label: `Open ${variant.id}`}),
  });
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

// drawDensity returns the number of variants in the tallest bar.
function drawDensity(sheet, view, lane, variants, top, height) {
  const last = Math.ceil(view.width / barWidth) - 1;
  const bars = groupBy(variants, (v) => Math.min(last, Math.floor((view.x(v.at) - inset) / barWidth)));
  const most = largest([...bars.values()], (list) => list.length);
  view.legend.set(`${lane.name}: density`, [lane.colour, 'swatch']);

  for (const [i, list] of bars) {
    const x = inset + i * barWidth;
    const tall = Math.max(2, (height * list.length) / most);
    sheet.box(lane.colour, x, top + height - tall, barWidth - 1, tall);

    sheet.mark(x, top, barWidth - 1, height, () => describeBar(list), {
      key: `${lane.id} ${list[0].start}`,
      act: () => view.zoomTo(list[list.length >> 1].at),
    });
  }
  return most;
}

function describeBar(variants) {
  const byTerm = groupBy(variants, (v) => words(v.consequence));
  const terms = Array.from(byTerm, ([term, list]) => `${term} (${grouped(list.length)})`);
  const place = range(variants[0].start, variants.at(-1).start);
  return `${count(variants.length, 'variant')} at ${place}: ${facts(...terms)}`;
}

function drawTranscript(sheet, view, axis, {transcript, strand}) {
  const {exons, cds} = transcript;
  const y = sheet.y + 12;
  const edges = ({start, end}) => [view.x(axis.at(start)), view.x(axis.at(end + 1))];

  function drawPart(label, colour, form, part, height) {
    const [left, right] = edges(part);
    if (right <= left) return;

    sheet.box(colour, left, y - height / 2, Math.max(1, right - left), height);
    view.legend.set(label, [colour, form]);
  }

  const plain = [cds ? 'UTR' : 'Exon', 'soft', 'bar'];
  let labelled = -Infinity; // where the last exon's number ends

  exons.forEach((exon, i) => {
    if (i > 0) drawPart('Intron', 'soft', 'rule', {start: exons[i - 1].end + 1, end: exon.start - 1}, 1);

    const coding = cds && {start: Math.max(exon.start, cds.start), end: Math.min(exon.end, cds.end)};
    if (coding && coding.start <= coding.end) {
      drawPart('Coding sequence', 'ink', 'swatch', coding, 14);
      drawPart(...plain, {start: exon.start, end: coding.start - 1}, 6);
      drawPart(...plain, {start: coding.end + 1, end: exon.end}, 6);
    } else {
      drawPart(...plain, exon, 6);
    }

    const [left, right] = edges(exon);
    if (right <= left) return;

    const rank = String(strand < 0 ? exons.length - i : i + 1);
    const about = `Exon ${rank} of ${exons.length}, ${range(exon.start, exon.end)}`;
    const act = () => view.zoomTo((axis.at(exon.start) + axis.at(exon.end)) / 2);
    sheet.mark(left, y - 7, Math.max(1, right - left), 14, () => about, {key: about, act});

    const centre = (left + right) / 2;
    if (centre - measure(rank) / 2 < labelled + 6) return;

    sheet.text(rank, centre, y + 17, {colour: 'soft', anchor: 'middle', size: 11});
    labelled = centre + measure(rank) / 2;
  });

  const ends = strand < 0 ? ['3′', '5′'] : ['5′', '3′'];
  sheet.text(ends[0], margin, y, {colour: 'soft'});
  sheet.text(ends[1], sheet.width - margin, y, {colour: 'soft', anchor: 'end'});
  sheet.y = y + 30;
}
