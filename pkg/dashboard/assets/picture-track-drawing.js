// Draws the ruler and the tracks of picture-tracks.js.
import {capital, clamp, count, facts, grouped, range, roundStep, strandName} from './picture-data.js';
import {residuePainter} from './picture-residues.js';
import {margin, measure, shorten} from './picture-sheet.js';

const mostFeatures = 500; // a track with more features in view shows their density
const mostNamedRows = 12; // a taller track omits the names, except those of genes and transcripts

/** letterWidth is the number of pixels that a base needs for its letter. */
export const letterWidth = 8;

const isGenic = (f) => f.type === 'gene' || f.type === 'transcript';

function colourOf(f) {
  if (!isGenic(f)) return 'green';
  if (!f.kind) return 'soft';
  return f.kind === 'protein coding' ? 'blue' : 'purple';
}

/** fullLegend explains all symbols of genes and transcripts. */
export const fullLegend = [
  ['protein coding', 'blue'],
  ['other biotype', 'purple'],
  ['coding sequence', 'soft'],
  ['UTR or non-coding exon', 'soft', 'bar'],
  ['intron', 'soft', 'rule'],
];

/** legendOf explains the symbols that some features need. */
export function legendOf(features) {
  const [proteinCoding, otherBiotype, codingSequence, untranslated, intron] = fullLegend;
  const genic = features.filter(isGenic);
  const hasExons = genic.some((f) => f.exons);
  const hasCoding = genic.some((f) => f.coding);

  return [
    genic.some((f) => colourOf(f) === 'blue') && proteinCoding,
    genic.some((f) => colourOf(f) === 'purple') && otherBiotype,
    hasCoding && codingSequence,
    hasExons && (hasCoding ? untranslated : ['exon', 'soft', 'bar']),
    hasExons && intron,
  ].filter(Boolean);
}

/** drawTracks draws the ruler and the tracks. It returns a sentence for each thing that it omits. */
export function drawTracks(sheet, view, tracks) {
  const ticks = drawRuler(sheet, view);
  const top = sheet.y;

  const omissions = tracks.map((track) => {
    sheet.y += 8;
    return track.type === 'bases' ? drawBases(sheet, view, track) : drawTrack(sheet, view, track);
  });

  for (const tick of ticks) sheet.line('grid', 'M', tick, top, 'V', sheet.y);
  if (view.highlight && view.has(view.highlight)) {
    const left = view.x(view.highlight.start);
    const right = view.x(view.highlight.end + 1);
    sheet.line('red', 'M', left, top, 'V', sheet.y, 'M', right, top, 'V', sheet.y);
  }
  return omissions.filter(Boolean);
}

// drawRuler returns the x of each tick.
function drawRuler(sheet, view) {
  const step = roundStep(Math.max(1, (view.span * 80) / view.width));
  const ticks = [];
  sheet.y += 20;
  sheet.line('grid', 'M', margin, sheet.y); // the first colour used is the lowest layer
  sheet.line('soft', 'M', margin, sheet.y - 0.5, 'h', view.width);
  for (let at = Math.ceil(view.start / step) * step; at <= view.end; at += step) {
    const x = Math.floor(view.x(at + 0.5)) + 0.5;
    const half = measure(grouped(at)) / 2;
    ticks.push(x);
    sheet.line('soft', 'M', x, sheet.y, 'v-5');
    if (x > half && x + half < sheet.width)
      sheet.text(grouped(at), x, sheet.y - 13, {anchor: 'middle', size: 11, colour: 'soft'});
  }
  return ticks;
}

// drawBases draws the letters of the forward strand. Each feature is {start, end, letters}.
function drawBases(sheet, view, {features, title, remark}) {
  if (remark) {
    sheet.paragraph(`${title} (${remark})`, {bold: true});
    return '';
  }

  const step = view.width / view.span;
  if (step < letterWidth) return 'Zoom in to see the bases.';

  const paint = residuePainter(sheet, false, step, {legend: false});
  for (const {start, letters} of features.filter(view.has)) {
    const from = Math.max(start, view.start);
    paint(letters.slice(from - start, view.end - start + 1), view.x(from), sheet.y);
  }
  sheet.y += 16;
  return 'The bases are those of the forward strand.';
}

// labelOf returns a feature's name with an arrow for its strand.
function labelOf(f) {
  const name = f.canonical ? `${f.name} (canonical)` : f.name;
  if (f.type === 'variation') return name; // a variant changes both strands
  if (f.strand < 0) return `← ${name}`;
  return f.strand > 0 ? `${name} →` : name;
}

// pack arranges features in rows. A feature keeps its row from view.rows if there is room, and else takes the first.
function pack(view, features, withNames) {
  const gap = withNames ? 10 : 1;
  const places = features.map((f) => {
    const label = withNames ? shorten(labelOf(f), 240) : '';
    const room = (measure(label) * 11) / 12;
    const left = Math.min(view.x(f.start), margin + view.width - room);
    const right = Math.max(view.x(f.end + 1), left + room, left + 2);
    return {f, label, left, right};
  });

  const rows = [];
  const isFree = (row, place) => (row ?? []).every((p) => p.right + gap <= place.left || place.right + gap <= p.left);
  const put = (place, i) => {
    rows[i] ??= [];
    rows[i].push(place);
  };

  const waiting = [];
  for (const place of places) {
    const before = view.rows.get(place.f.key);
    if (before !== undefined && isFree(rows[before], place)) put(place, before);
    else waiting.push(place);
  }
  for (const place of waiting) {
    const free = rows.findIndex((row) => isFree(row, place));
    put(place, free < 0 ? rows.length : free);
  }
  return rows.filter(Boolean);
}

// drawTrack returns a note for the caption if it omits something.
function drawTrack(sheet, view, {type, features: all, title = capital(type), remark, namedRows = mostNamedRows}) {
  const canonicalFirst = (a, b) => Number(b.canonical) - Number(a.canonical) || a.start - b.start;
  const features = all.filter(view.has).sort(canonicalFirst);
  sheet.paragraph(`${title} (${remark ?? grouped(features.length)})`, {bold: true});

  if (features.length > mostFeatures) {
    drawDensity(sheet, view, features);
    return `The ${type} track shows density; zoom in to ${mostFeatures} features or fewer to see each.`;
  }

  const named = pack(view, features, true);
  const withNames = named.length <= namedRows || isGenic(features[0]);
  const rows = withNames ? named : pack(view, features, false);
  const height = withNames ? 31 : 13;

  rows.forEach((row, i) => {
    for (const {f, label, left, right} of row.sort((a, b) => a.left - b.left)) {
      view.rows.set(f.key, i);
      drawFeature(sheet, view, f, sheet.y + 6);
      if (label) sheet.text(label, left, sheet.y + 20, {size: 11});

      const options = {key: f.key, act: () => view.zoomTo(f), link: () => view.link?.(f)};
      sheet.mark(left - 2, sheet.y - 2, right - left + 4, height, () => describe(f), options);
    }
    sheet.y += height;
  });
  return withNames ? '' : `Zoom in to see names in the ${type} track.`;
}

function describe(f) {
  const place = `${f.region}:${range(f.start, f.end)}`;
  const exons = f.exons && !f.tiled && `${count(f.exons.length, 'exon')} in the response`;
  return facts(...new Set([f.name, f.id]), f.type, f.kind, place, strandName(f.strand), exons);
}

function drawFeature(sheet, view, f, y) {
  const colour = colourOf(f);
  const block = (part, height) => {
    const x = view.x(part.start);
    if (view.has(part)) sheet.box(colour, x, y - height / 2, Math.max(1.5, view.x(part.end + 1) - x), height);
  };
  if (!f.exons && !f.coding) {
    block(f, 8);
    return;
  }
  const [left, right] = [view.x(f.start), view.x(f.end + 1)];
  const point = 3 * Math.sign(f.strand);
  sheet.line(colour, 'M', left, y, 'H', right);
  for (let x = left + 16; point && x < right - 8; x += 32)
    sheet.line(colour, 'M', x, y - 2.5, 'l', point, 2.5, -point, 2.5);
  for (const exon of f.exons ?? []) block(exon, 6);
  for (const part of f.coding ?? []) block(part, 12);
}

// drawDensity draws the number of features that overlap each bin.
function drawDensity(sheet, view, features) {
  const size = roundStep(Math.max(1, (view.span * 4) / view.width));
  const bins = new Array(Math.ceil(view.span / size)).fill(0);
  const binOf = (position) => clamp(Math.floor((position - view.start) / size), 0, bins.length - 1);
  for (const f of features) for (let i = binOf(f.start), last = binOf(f.end); i <= last; i++) bins[i]++;
  const peak = Math.max(...bins);
  sheet.paragraph(`Highest bar: ${grouped(peak)} in ${count(size, 'base')}`, {colour: 'soft'});
  bins.forEach((n, i) => {
    const bin = {start: view.start + i * size, end: Math.min(view.end, view.start + (i + 1) * size - 1)};
    const x = view.x(bin.start);
    const [width, height] = [view.x(bin.end + 1) - x, n && Math.max(1, (48 * n) / peak)];
    sheet.box(isGenic(features[0]) ? 'soft' : 'green', x, sheet.y + 48 - height, width * 0.85, height);
    const describe = () => `${count(n, 'feature')} in ${range(bin.start, bin.end)}`;
    sheet.mark(x, sheet.y, width, 48, describe, {act: () => view.zoomTo(bin)});
  });
  sheet.y += 52;
}
