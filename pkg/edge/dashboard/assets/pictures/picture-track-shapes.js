// Draws one feature of a track: a block, or a transcript with its exons and amino acids.
import {codonsIn} from './codons.js';
import {facts, range, roundStep} from '../shared/values.js';
import {measure} from './picture-sheet.js';

/** letterWidth is the number of pixels that a letter needs. */
export const letterWidth = 8;

const residueNames = Object.fromEntries(
  'AAla RArg NAsn DAsp CCys QGln EGlu GGly HHis IIle LLeu KLys MMet FPhe PPro SSer TThr WTrp YTyr VVal USec OPyl *Ter'
    .split(' ')
    .map((pair) => [pair[0], pair.slice(1)]),
);

export const isGenic = (f) => f.type === 'gene' || f.type === 'transcript';

/** styleOf returns a feature's colour, and its group in the legend. */
export function styleOf(f) {
  if (!isGenic(f)) return {colour: f.type === 'regulatory' ? 'yellow' : 'green'};
  if (f.isNeighbour) return {group: 'Other genes', colour: 'grey'};
  if (!f.kind) return {group: 'Unknown biotype', colour: 'soft'};
  if (f.kind === 'protein coding') return {group: 'Protein coding', colour: 'accent'};
  return {group: 'Other biotype', colour: 'grey'};
}

/** nounOf returns what the legend calls a feature. */
export const nounOf = (f) => ({variation: 'known variant', regulatory: 'regulatory feature'})[f.type] ?? f.type;

/** drawFeature draws a feature that is centred on y. It reports whether it drew amino acids. */
export function drawFeature(sheet, view, f, y) {
  const style = styleOf(f);
  const basesIn = (parts) =>
    parts.reduce((sum, part) => sum + Math.min(part.end, view.end) - Math.max(part.start, view.start) + 1, 0);

  function blocks(parts, height, label, form) {
    if (parts.length === 0) return;
    const colour = view.legend.use(style, label, form);

    for (const part of parts) {
      const x = view.x(part.start);
      sheet.box(colour, x, y - height / 2, Math.max(1.5, view.x(part.end + 1) - x), height);
    }
  }

  if (!f.exons && !f.coding) {
    blocks([f], 8, nounOf(f), 'square');
    return false;
  }

  const exons = (f.exons ?? []).filter(view.has);
  const coding = (f.coding ?? []).filter(view.has);

  const hasGaps = basesIn([f]) > Math.max(basesIn(exons), basesIn(coding));
  if (hasGaps) drawLine(sheet, view, f, y, view.legend.use(style, f.exons ? 'intron' : 'not coding', 'rule'));

  const untranslated = exons.flatMap((exon) => outside(exon, coding)).filter(view.has);
  blocks(untranslated, 6, f.coding?.length ? 'UTR' : 'exon', 'bar');

  const showsCodons = view.fitsCodons && coding.length > 0 && Boolean(f.protein);
  if (showsCodons) drawCodons(sheet, view, f, y);
  else blocks(coding, 12, 'coding sequence', 'swatch');
  return showsCodons;
}

// outside returns the ends of an exon that are not coding.
function outside(exon, coding) {
  const part = coding.find((c) => c.end >= exon.start && c.start <= exon.end);
  if (!part) return [exon];

  const ends = [
    {start: exon.start, end: part.start - 1},
    {start: part.end + 1, end: exon.end},
  ];
  return ends.filter(({start, end}) => start <= end);
}

// drawLine draws a line with arrows for the strand.
function drawLine(sheet, view, f, y, colour) {
  const [left, right] = [view.x(f.start), view.x(f.end + 1)];
  const point = 3 * Math.sign(f.strand);
  sheet.line(colour, 'M', left, y, 'H', right);

  for (let x = left + 16; point && x < right - 8; x += 32) {
    sheet.line(colour, 'M', x, y - 2.5, 'l', point, 2.5, -point, 2.5);
  }
}

// drawCodons draws each codon with its amino acid, and as many residue numbers above them as fit.
function drawCodons(sheet, view, f, y) {
  const style = styleOf(f);
  const codons = codonsIn(view, f.coding, f.protein);

  const numberWidth = measure(String(f.protein.length));
  const step = roundStep(Math.max(1, (numberWidth * view.span) / (3 * view.width)));
  const hasRoundNumber = codons.some((codon) => codon.number % step === 0);

  for (const codon of codons) {
    const {number, letter} = codon;
    const left = view.x(codon.start);
    const width = view.x(codon.end + 1) - left;

    let [hue, strength, label] = number % 2 ? [style.colour, 0.5, 'codon, odd'] : [style.colour, 0.25, 'codon, even'];
    if (letter === '*') [hue, strength, label] = ['red', 0.5, 'codon, stop'];
    sheet.box(view.legend.use({...style, colour: sheet.tint(hue, strength)}, label), left, y - 8, width, 16);

    const isNumbered = hasRoundNumber ? number % step === 0 : codon === codons[0];
    const hasRoom = width >= Math.min(numberWidth, (2 * view.width) / view.span) - 0.5;
    if (width >= letterWidth - 1) sheet.letters(letter, left, y, width);
    if (isNumbered && hasRoom) sheet.text(String(number), left + width / 2, y - 14, {anchor: 'middle', size: 10});

    const residue = letter ? `${residueNames[letter] ?? letter}${number}` : 'incomplete codon';
    const describe = () => facts(`${residue} of ${f.name}`, `${f.region}:${range(codon.start, codon.end)}`);
    const options = {key: `${f.key} ${codon.start}`, act: () => view.zoomTo(codon), link: () => view.link?.(f)};
    sheet.mark(left, y - 8, width, 16, describe, options);
  }
}
