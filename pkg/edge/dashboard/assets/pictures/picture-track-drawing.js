// Draws the ruler, the tracks and the legend of picture-tracks.js.
import {capital, clamp, count, facts, groupBy, grouped, range, roundStep, strandName} from '../shared/values.js';
import {margin, measure, residuePainter, shorten} from './picture-sheet.js';
import {drawFeature, isGenic, letterWidth, nounOf, styleOf} from './picture-track-shapes.js';

const mostFeatures = 500; // a track with more features in view shows their density
const mostNamedRows = 12; // a taller track omits the names, except those of genes and transcripts
const mostRows = 30; // a taller track shows its other rows on request
const namedRow = 31; // pixels
const numbersRow = 13; // pixels above a transcript, for the numbers of its residues

/** drawTracks draws the ruler, the tracks and their legend. It returns the sentences for the caption. */
export function drawTracks(sheet, place, tracks) {
  const view = {...place, legend: new Legend(), fitsCodons: (3 * place.width) / place.span >= letterWidth};
  const ticks = drawRuler(sheet, view);
  const top = sheet.y;

  const notes = tracks.map((track) => {
    const id = track.id ?? track.type;
    sheet.y += 8;

    // During a drag, each track keeps its height. A track that is loading does not shrink.
    const before = sheet.y + (view.heights.get(id) ?? 0);
    const floor = view.isHeld ? before : Infinity;
    const from = sheet.y;

    const note = (track.type === 'bases' ? drawBases : drawTrack)(sheet, {...view, floor}, {...track, id});

    if (view.isHeld) sheet.y = before;
    else if (track.isLoading) sheet.y = Math.max(sheet.y, before);
    view.heights.set(id, sheet.y - from);
    return note;
  });

  for (const tick of ticks) sheet.line('grid', 'M', tick, top, 'V', sheet.y);
  if (view.highlight && view.has(view.highlight)) {
    const left = view.x(view.highlight.start);
    const right = view.x(view.highlight.end + 1);
    const colour = view.legend.use({colour: 'red'}, view.highlight.label, 'posts');
    sheet.line(colour, 'M', left, top, 'V', sheet.y, 'M', right, top, 'V', sheet.y);
  }

  if (!view.hidesLegend) view.legend.draw(sheet);
  return [...new Set(notes.flat().filter(Boolean))];
}

// drawAbsent names a track that has nothing to show yet, so that it does not look empty.
function drawAbsent(sheet, title, remark) {
  sheet.paragraph(`${title} (${remark})`, {colour: 'soft'});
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
    drawAbsent(sheet, title, remark);
    return '';
  }

  const step = view.width / view.span;
  if (step < letterWidth) return 'Zoom in to see the bases.';

  const onPaint = (name, colour) => view.legend.use({group: 'Bases', colour}, name);
  const paint = residuePainter(sheet, false, step, {onPaint});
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
  return view.isHeld ? Array.from(rows, (row) => row ?? []) : rows.filter(Boolean);
}

// countOf returns the number of features for a track's title. A transcript across the origin has two parts.
function countOf(features, {type, total}) {
  const n = type === 'transcript' ? new Set(features.map((f) => f.id)).size : features.length;
  return total > n ? `${grouped(n)} of ${grouped(total)}` : grouped(n);
}

// drawTrack returns notes for the caption.
function drawTrack(sheet, view, track) {
  const {type, title = capital(type), remark, namedRows = mostNamedRows} = track;
  const features = track.features.filter(view.has);

  if (remark && features.length === 0) {
    drawAbsent(sheet, title, remark);
    return [];
  }
  sheet.paragraph(`${title} (${remark ?? countOf(features, track)})`, {bold: true});

  if (features.length === 0) {
    sheet.text('None in this view', margin, sheet.y + 10, {colour: 'soft', size: 11});
    sheet.y += namedRow; // a drag may bring a feature into view
    return [];
  }
  if (features.length > mostFeatures) {
    drawDensity(sheet, view, features);
    return [`The track “${title}” shows density; zoom in to ${mostFeatures} features or fewer to see each.`];
  }

  features.sort((a, b) => Number(b.canonical) - Number(a.canonical) || a.start - b.start);
  const named = pack(view, features, true);
  const withNames = named.length <= namedRows || isGenic(features[0]);
  drawRows(sheet, view, track, withNames ? named : pack(view, features, false), withNames ? namedRow : 13);

  const hasProteins = features.some((f) => f.protein && f.coding.some(view.has));
  return [
    !withNames && `Zoom in to see names in the track “${title}”.`,
    hasProteins && (view.fitsCodons ? 'Numbers count the amino acids.' : 'Zoom in to see the amino acids.'),
    track.note,
  ];
}

function drawRows(sheet, view, track, rows, height) {
  const shown = view.unfolded.has(track.id) ? rows : rows.slice(0, mostRows);

  for (const [i, row] of shown.entries()) {
    const isNumbered = view.fitsCodons && row.some(({f}) => f.protein);
    const top = sheet.y + (isNumbered ? numbersRow : 0);
    if (i > 0 && top + height > view.floor + 0.5) return; // the row appears when the drag ends

    for (const {f, label, left, right} of row.sort((a, b) => a.left - b.left)) {
      view.rows.set(f.key, i);
      const hasCodons = drawFeature(sheet, view, f, top + 6);
      if (label) sheet.text(label, left, top + (hasCodons ? 22 : 20), {size: 11});

      // Codons have marks of their own, so their transcript is selected by its name.
      const covered = hasCodons ? 16 : 0;
      const options = {key: f.key, act: () => view.zoomTo(f), link: () => view.link?.(f)};
      sheet.mark(left - 2, top - 2 + covered, right - left + 4, height - covered, () => describe(f), options);
    }
    sheet.y = top + height;
  }

  const hidden = rows.slice(shown.length).flat().length;
  if (hidden === 0 || sheet.y + 20 > view.floor + 0.5) return;

  const label = `Show ${grouped(hidden)} more`;
  sheet.text(label, margin, sheet.y + 8, {colour: 'accent', bold: true});
  const options = {key: `more ${track.id}`, act: () => view.unfold(track.id), isButton: true};
  sheet.mark(margin - 2, sheet.y, 1.15 * measure(label) + 4, 18, () => `${label}: press Enter`, options);
  sheet.y += 20;
}

function describe(f) {
  const place = `${f.region}:${range(f.start, f.end)}`;
  const exons = f.exons && !f.tiled && `${count(f.exons.length, 'exon')} in the response`;
  return facts(...new Set([f.name, f.id]), f.type, f.kind, place, strandName(f.strand), exons);
}

// drawDensity draws the number of features that overlap each bin.
function drawDensity(sheet, view, features) {
  const size = roundStep(Math.max(1, (view.span * 4) / view.width));
  const bins = new Array(Math.ceil(view.span / size)).fill(0);
  const binOf = (position) => clamp(Math.floor((position - view.start) / size), 0, bins.length - 1);
  for (const f of features) for (let i = binOf(f.start), last = binOf(f.end); i <= last; i++) bins[i]++;
  const peak = Math.max(...bins);

  const style = isGenic(features[0]) ? {colour: 'soft'} : styleOf(features[0]);
  const label = `${nounOf(features[0])}s in ${count(size, 'base')}, up to ${grouped(peak)}`;
  const colour = view.legend.use(style, label);
  const room = clamp(view.floor - sheet.y - 4, 4, 48);

  bins.forEach((n, i) => {
    const bin = {start: view.start + i * size, end: Math.min(view.end, view.start + (i + 1) * size - 1)};
    const x = view.x(bin.start);
    const [width, height] = [view.x(bin.end + 1) - x, n && Math.max(1, (room * n) / peak)];
    sheet.box(colour, x, sheet.y + room - height, width * 0.85, height);

    const describe = () => `${count(n, 'feature')} in ${range(bin.start, bin.end)}`;
    sheet.mark(x, sheet.y, width, room, describe, {act: () => view.zoomTo(bin)});
  });
  sheet.y += room + 4;
}

const byName = new Intl.Collator('en').compare;

/** Legend gives each shape its colour, so it names what is drawn and nothing else. */
class Legend {
  #entries = new Map();

  /** use lists a symbol below the name of its group, and returns its colour. See Sheet.symbol for the forms. */
  use({group = '', colour}, label, form = 'swatch') {
    this.#entries.set(`${group}\n${label}`, {group, colour, label, form});
    return colour;
  }

  /** draw writes the legend in the unused space. Its order does not depend on the order of the drawing. */
  draw(sheet) {
    if (this.#entries.size === 0) return;

    const entries = [...this.#entries.values()].sort((a, b) => byName(b.group, a.group) || byName(a.label, b.label));
    const widthOf = (entry) => measure(entry.label) + 28;
    let x = margin;

    function makeRoom(width) {
      if (x === margin || x + width <= sheet.width) return;
      x = margin;
      sheet.y += 18;
    }

    sheet.y += 8;
    sheet.line('grid', 'M', margin, sheet.y - 0.5, 'H', sheet.width - margin);
    sheet.y += 6;

    for (const [group, members] of groupBy(entries, (entry) => entry.group)) {
      const heading = group ? measure(`${group}:`) + 8 : 0;
      makeRoom(members.reduce((sum, entry) => sum + widthOf(entry), heading));
      if (group) sheet.text(`${group}:`, x, sheet.y + 8);
      x += heading;

      for (const entry of members) {
        makeRoom(widthOf(entry));
        sheet.symbol(entry.colour, entry.form, x + 6, sheet.y + 8);
        sheet.text(entry.label, x + 16, sheet.y + 8, {colour: 'soft'});
        x += widthOf(entry);
      }
      x += 16;
    }
    sheet.y += 14;
  }
}
