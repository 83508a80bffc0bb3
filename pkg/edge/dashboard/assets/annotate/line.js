// Finds the part of a line that states a variant, because the others may name a patient. outgoing.js decides whether
// it is sent, and the server interprets it.
import {cutLine, trim} from '../files/rows.js';

/**
 * @typedef {object} Variant
 * @property {string} sent the text that is sent, or that is shown if it is withheld
 * @property {number} [line] the number of its line or row
 * @property {number} [number] that of an allele in its record, if it is sent alone
 * @property {string} [site] a record's columns CHROM to ALT
 * @property {boolean} [isUnordered] either allele may be REF
 * @property {boolean} [isWithheld]
 * @property {boolean} [needsConsent] it has words that may be no part of a variant
 * @property {string} [fault] why it is withheld
 * @property {number} [laterTitles] the number of the row of further titles below which it stands
 * @property {string} [id] a label. Like the remaining fields, it is not sent.
 * @property {string} [filter] a record's FILTER
 * @property {string} [alleles] those beside an ID
 * @property {string} [assembly] the one that its row names
 * @property {string} [assemblyTitle] the title of that column
 * @property {string} [hint] is added to an error
 */

export const fixedColumns = ['#CHROM', 'POS', 'ID', 'REF', 'ALT', 'QUAL', 'FILTER', 'INFO'];

const position = /^\d[\d,.' ]*$/;
const bases = /^[ACGTN.-]+$/i;
const alternatives = /^(?:[ACGTN*.,-]+$|.*[<[\]])/i;
const allelesOrType = /^(?:[ACGTN-]+[/>][ACGTN/-]+|<?(?:DEL|INS|T?DUP|INV|CNV?|BND).*)$/i;
const strand = /^[-+]1?$|^1$/;

export const knownID = /^(?:rs|COS[MNV]|C[ADGIMNPRSX]|[en]sv|[RV]CV)\d+$/i;
const notation = /:\s*[cgmnp]\.|\d[-_: ][ACGTN]*[-_:>][ACGTN]+$|\d\/[A-Z-]+$/i;
const genotypes = /[\s,;]["']?(?:GT:[A-Z]|GT["']?[\s,;]+["']?[\d.]+[/|]|[\d.]+[/|][\d.]).*/;

/**
 * hasFailed reports whether a variant's call has failed a filter of the program that made it.
 * @param {Variant} variant
 */
export const hasFailed = ({filter = ''}) => !/^(?:PASS|\.|NA|)$/i.test(filter);

export const unquote = (cell) => (cell[0] === '"' && /."$/.test(cell) ? cell.slice(1, -1).replaceAll('""', '"') : cell);

// split returns up to limit cells. Quotes protect any separator but a tab.
function split(line, separator, limit) {
  if (separator === '\t') return line.split('\t', limit).map((cell) => unquote(cell.trim()));
  if (separator !== ' ' && !line.includes(separator)) return [line];

  const cells = cutLine(separator === ' ' ? line.replace(/\s/g, ' ') : line, separator);
  return cells.slice(0, limit).map(trim);
}

/**
 * areOwnCells is false if a separator has cut a line at the wrong places.
 * @type {(cells: string[], separator: string) => boolean}
 */
function areOwnCells(cells, separator) {
  // The true separator comes first. In "7 43,810 . C A", the comma is within the position.
  if (/[\s,;]/.test(cells[0])) return false;

  // In "7,100,.,A,C,G", a comma is within ALT, and the last allele would be lost.
  return separator !== ',' || !/^[ACGT]+$/i.test(cells[5] ?? '');
}

/**
 * findSeparator returns the first one that gives at least four cells, of which the second fits a pattern.
 * @type {(line: string, second?: RegExp) => string | undefined}
 */
export const findSeparator = (line, second = position) => findCut(line, second, 6)?.separator;

/** @type {(line: string, second: RegExp, limit?: number) => string[] | undefined} */
export const findCells = (line, second, limit) => findCut(line, second, limit)?.cells;

function findCut(line, second, limit) {
  for (const separator of '\t;, ') {
    const cells = split(line, separator, limit);
    if (cells.length >= 4 && second.test(cells[1]) && areOwnCells(cells, separator)) return {separator, cells};
  }
  return undefined;
}

/**
 * hasEnd tells the columns Chr, Start, End, Ref and Alt from VCF with a numeric ID, as the server does.
 * @param {string[]} cells
 */
function hasEnd([, start, end = '', ref, alt = '', qual = '', filter, info]) {
  if (!position.test(end) || ![ref, alt].every((cell) => /^(?:[ACGTN,-]+|0)$/i.test(cell))) return false;

  // VCF has no such REF.
  if (ref === '-' || ref === '0') return true;

  // A number far from the start is an ID.
  const [first, last] = [start, end].map((cell) => Number(cell.replace(/\.0$|\D/g, '')));
  const isNear = last >= first && last - first < ref.length + 100;
  if (!isNear) return false;

  // An ID may be near by chance, but then the other columns of VCF follow, and ALT is no dash.
  if (alt === '-' || info === undefined) return true;
  const hasQualAndFilter = /^[\d.]+$/.test(qual) && Number.isNaN(Number(filter));
  return !hasQualAndFilter;
}

/**
 * looksLikeRecord tells the cells of a VCF record from those of another format, if no titles do.
 * @param {string[]} cells
 */
function looksLikeRecord(cells) {
  if (cells.length < 5 || !position.test(cells[1])) return false;
  if (!bases.test(cells[3]) || !alternatives.test(cells[4])) return false;

  // "rs699 1 100 A G" and ANNOVAR's "7 100 100 A G" have their alleles in the same columns.
  return !knownID.test(cells[0]) && !hasEnd(cells);
}

/**
 * recordCells is like recordIn for up to limit columns of a line, whose separator it finds. Titles vouch only for
 * a line with tabs, because any sentence has spaces and commas.
 * @type {(line: string, limit?: number, hasTitles?: boolean) => string[] | null}
 */
export function recordCells(line, limit, hasTitles = false) {
  const cut = findCut(line, position, limit);
  return cut ? recordIn(cut.cells, cut.separator, hasTitles && cut.separator === '\t') : null;
}

/**
 * recordIn returns the trimmed cells of a row if it is a record. Below VCF's titles, each wide row is one.
 * @type {(cells: string[], separator: string, hasTitles: boolean) => string[] | null}
 */
export function recordIn(cells, separator, hasTitles) {
  if (cells.length < 5) return null;

  const trimmed = cells.map((cell) => cell.trim());
  if (!areOwnCells(trimmed, separator)) return null;
  return hasTitles || looksLikeRecord(trimmed) ? trimmed : null;
}

const severalAlleles = /^[^\s,;]+[-_:]\d+[-_:][ACGTN]+[-_:>][ACGTN]+(?:,(?:[ACGT]+|\*))+$/;
const lacksSequence = /^[\d,]+\W+[ACGTN]/i;

const isWholeVariant = (cell) => knownID.test(cell) || notation.test(cell) || severalAlleles.test(cell);
const isStandalone = (cell) => isWholeVariant(cell) && !lacksSequence.test(cell);

// variantOf returns the part of a line that states a variant, if the line is no VCF record.
export function variantOf(line) {
  const trimmed = line.trim();
  const hasQuotedCells = trimmed.slice(1, -1).replaceAll('""', '').includes('"');
  const text = (hasQuotedCells ? trimmed : unquote(trimmed)).replace(genotypes, '');

  const [cell] = text.split(/[\t;]/, 1);
  if (severalAlleles.test(cell)) return cell;

  // A second variant is sent too, so that the server warns of it.
  const separator = /^"?rs\d/i.test(text) ? /[\s,;]+/ : /[\t;]|,(?!\d{3})/;
  const [first, ...later] = text.split(separator, 20).map((cell) => unquote(cell.trim()));
  if (isWholeVariant(first)) return isWholeVariant(later[0] ?? '') ? `${first} ${later[0]}` : first;

  const cells = findCells(text, position, 6);
  if (!cells) return text.trim();

  // A sixth cell of bases may be a second ALT, of which the server warns.
  if (hasEnd(cells)) return cells.slice(0, bases.test(cells[5] ?? '') ? 6 : 5).join('\t');

  const hasStrand = position.test(cells[2]) && strand.test(cells[4] ?? '');
  return cells.slice(0, hasStrand ? 5 : 4).join('\t');
}

export const proteinChange = /^[\w.-]+[\s:]+[A-Z](?:[a-z]{2})?\d+[A-Za-z*=]+$/; // BRAF V600E

// These patterns are loose, because the server knows more spellings, and explains a faulty one.
const variantPatterns = [
  /[ACGT]\s*>\s*[ACGT]/i, // a substitution
  /\d[\s:_][ACGTN-]+\/[ACGTN-]/i, // alleles after a position
  /(?:\b|\d)[cgmnp]\.\s*[\d(*A-Z-]/, // HGVS
  proteinChange,
  /:\d+:\w*:\w*$/, // SPDI
  /^[A-Za-z]\w*_\w+$/, // the name of a known variant
];

export const withPlainSigns = (text) =>
  text
    .normalize('NFKC')
    .replace(/[\p{Pd}−]/gu, '-')
    .replaceAll('→', '>');

/** @param {string[]} words */
export function hasPositionAndAlleles([, second = '', , fourth = '']) {
  return position.test(second) && (bases.test(fourth.replaceAll(',', '')) || allelesOrType.test(fourth));
}

// resemblesVariant tells a variant from other text, which must not be sent.
export function resemblesVariant(sent) {
  const text = withPlainSigns(sent);
  const words = text.split(/\s+/);

  if (hasPositionAndAlleles(words)) return true;
  return isWholeVariant(words[0]) || isWholeVariant(text) || variantPatterns.some((pattern) => pattern.test(text));
}

// One of laterWords matches each word of a variant but the first.
const laterWords = [
  /^\W*(?:[cgmnpr]\.|\d|[NX][CGMPRTW]_|ENS|LRG|rs\d|hg\d|GRC|chr[\dXYM])/i, // a change, a position or a sequence
  /^\W*(?:del|ins|delins|t?dup|inv|cnv?|bnd|exon|fs)?(?:[ACGT\W\d]*|N+)$/i, // alleles or their type
  /^[(<]|[[\]/>]|:[cgmnpr]\.|^[A-Z](?:[a-z]{2})?\d+[A-Za-z*=_?]/, // a label, a symbolic allele or a name
];
const isLaterWord = (word) => laterWords.some((pattern) => pattern.test(word));
const wordsOf = (text) => text.normalize('NFKC').match(/[^\s,;"]+/g) ?? [];
const cellsOf = (text) => text.split(/[\t;]|,(?!\d{3}|[ACGT*]+\b|\*)/);

/** hasOtherCells reports whether a text has more than a variant. The rest may name a patient. @param {string} text */
export function hasOtherCells(text) {
  const [first, ...later] = wordsOf(text.replace(/^((?:[NX][MRP]_|ENS)\S+) [\w-]+ /, '$1 ')); // a gene may follow
  const [, second, ...others] = cellsOf(text);
  if (isWholeVariant(first) && later.every(isWholeVariant)) return false;

  // In "Smith,rs699", the variant needs nothing before it.
  if (second && isStandalone(second)) return true;

  // So it is in "Smith rs699". But a report may write a gene before a name: "APP NM_000484.4:c.2149G>A".
  const isHGVS = /:[cgmnp]\./.test(text);
  const followsWord = !second && isStandalone(later[0] ?? '');
  if (followsWord && !isHGVS) return true;

  // Only a position with its alleles fills more than two cells.
  if (others.length > 0 && !position.test(second)) return true;
  return !later.every(isLaterWord);
}

/** isTableRow reports whether a line has several cells, and is in none of the formats of a list. */
export function isTableRow(line) {
  if (recordCells(line, fixedColumns.length)) return false;

  const sent = variantOf(line);
  const words = wordsOf(line).length;

  // The cell before a change may be a gene or a patient, so the visitor must look at it.
  if (cellsOf(sent).length === 2) return true;
  if (!resemblesVariant(sent) || hasOtherCells(sent)) return words > 1;

  // VEP's format may have a label after the strand.
  const labels = /\t[-+]?1?$/.test(sent) ? 1 : 0;
  return words > wordsOf(sent).length + labels;
}

/** rolesByValues proposes the columns of a row that a list's formats would read. */
export function rolesByValues(cells) {
  const text = cells.join('\t');
  if (locusAfterName.test(text)) return [];
  if (isWholeVariant(cells[0])) return ['variant'];
  if (recordCells(text, fixedColumns.length)) return ['chr', 'pos', 'id', 'ref', 'alt', '', '', 'info'];

  if (position.test(cells[1])) {
    const [, , third = '', fourth = '', fifth] = cells;
    if (hasEnd(cells)) return ['chr', 'pos', 'end', 'ref', 'alt'];
    if (bases.test(third) && alternatives.test(fourth)) return ['chr', 'pos', 'ref', 'alt'];
    if (allelesOrType.test(third)) return ['chr', 'pos', 'alleles'];
    if (allelesOrType.test(fourth)) return ['chr', 'pos', 'end', 'alleles', strand.test(fifth) ? 'strand' : ''];
  }

  if (cells.some(isStandalone)) return cells.map((cell) => (isStandalone(cell) ? 'variant' : ''));
  return cells.length === 2 && resemblesVariant(text) ? ['gene', 'variant'] : [];
}

// locusAfterName matches "NA12878 22 43810 C A", which is also VCF with a numeric ID at position 22.
export const locusAfterName =
  /^(?!\s*"?(?:chr|rs\d))\s*"?[A-Z](?:\d|[^\s,;]{2,})[\s,;"]+(?:chr)?(?:\d\d?|[XY]|MT?)[\s,;"]+\d+[\s,;"]+[ACGTN]+[\s,;"]+[ACGTN]/i;
