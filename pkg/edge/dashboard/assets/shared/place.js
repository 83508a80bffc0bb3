// Reads a place on the genome as people type it. This module does not use the DOM.
//
// locus.go of pkg/origin/ensembl/search reads the same spellings. TestPagesReadTheSamePlaces compares the two.
import {pasted, tidy} from './list.js';

/**
 * @typedef {object} Place
 * @property {string} sequence as it was typed, so "chr7" keeps its prefix
 * @property {number} start
 * @property {number} end equals start if one position was typed
 * @property {number} strand 1, -1, or 0 if none was typed
 * @property {string} ref in capitals, or '' if no allele follows the position
 * @property {string} alt likewise
 */

const position = String.raw`\d+(?:\.\d+)? ?[km]b?|\d{1,3}(?:[,.']\d{3})+|\d+`;

// The end may be missing, because it is yet to be typed.
const range = String.raw`(${position})(?:(?: ?(?:-|\.\.|[:_]) ?| )(${position})?)?(?::([-+]?1|[-+]))?$`;
const withColon = new RegExp(String.raw`^([^ :]+) ?: ?(?:g\.)?${range}`, 'i');
const withoutColon = new RegExp(`^([^ :]+?)[- ]${range}`, 'i');

const withAlleles = /^(\S+?)[-_: ]([\d,]+)[-_: ]([ACGTN]+)(?:[-_:>/ ]([ACGTN]*))?$/i;

/** @type {(position: string) => string} */
const unitOf = (position) => position.replace(/^[\d,.' ]+/, '');

/** @type {(position: string) => number} */
function valueOf(position) {
  const unit = unitOf(position);
  if (!unit) return Number(position.replace(/\D/g, ''));

  return Math.round(Number(position.slice(0, -unit.length)) * (/m/i.test(unit) ? 1e6 : 1e3));
}

/** @type {(text: string) => Place | null} */
function intervalIn(text) {
  // The groups of 7:1 000-2 000 are joined. Without a dash, a space may separate the two positions.
  const hasColon = text.includes(':');
  const joined = hasColon && text.includes('-') ? text.replace(/(?<=\d) (?=\d{3}\b)/g, '') : text;

  const [, sequence, first, second, typedStrand] = (hasColon ? withColon : withoutColon).exec(joined) ?? [];
  if (!sequence) return null;

  const endIsStrand = second === '1' && joined.endsWith(`${first}:1`);
  const last = second && !endIsStrand ? second : first;
  const [start, end] = [valueOf(first), valueOf(last)];

  // In 140-141Mb, the unit belongs to both. In 1-2Mb, the reading from base 1 contains the other one.
  const scaled = valueOf(first + unitOf(last));
  const sharesUnit = !unitOf(first) && start > 1 && scaled <= end;

  const strand = endIsStrand ? '+' : typedStrand;
  const sign = strand?.startsWith('-') ? -1 : 1;
  return {sequence, start: sharesUnit ? scaled : start, end, strand: strand ? sign : 0, ref: '', alt: ''};
}

/**
 * readPlace reads a whole text, such as "chr7:1,000-2,000", "7:1.5M-2M", "7 1000 2000", "7:1000" or "7-1000-C-G".
 * It returns null for any other text, also for a sequence's name alone. It does not know which names exist, so it takes
 * the gene NKX2-1 for a place.
 * @type {(typed: string) => Place | null}
 */
export function readPlace(typed) {
  const text = tidy(typed).replace(/\s+/g, ' ').trim();

  const [, sequence, digits, ref, alt = ''] = withAlleles.exec(text) ?? [];
  if (sequence) {
    const start = valueOf(digits);
    return {sequence, start, end: start, strand: 0, ref: ref.toUpperCase(), alt: alt.toUpperCase()};
  }

  // pasted knows the words around an interval, as in "Chromosome 7: 1,000-2,000 reverse strand".
  const [entry, ...others] = pasted(text);
  return intervalIn(text) ?? (entry && others.length === 0 ? intervalIn(entry) : null);
}

/**
 * certainPlace is readPlace for a text that may also hold names. "1 2 3" lists chromosomes, and NKX2-1 is a gene.
 * @type {(text: string) => Place | null}
 */
export function certainPlace(text) {
  const place = readPlace(text);
  if (!place || place.ref || text.includes(':')) return place;

  return place.end >= 1000 && place.end !== place.start ? place : null;
}

/**
 * writePlace writes an interval as the API reads it.
 * @type {(place: Place) => string}
 */
export const writePlace = ({sequence, start, end, strand}) =>
  `${sequence}:${start}-${end}${strand ? `:${strand}` : ''}`;

/**
 * listedPlaces returns the entries of a list of places and whole sequences, as the API reads them. An entry that is no
 * place stays as it is, so that the server can name it in its error.
 * @type {(list: string) => string[]}
 */
export function listedPlaces(list) {
  // A comma between digits may group thousands, and a sequence's name may hold ";key=value".
  const parts = tidy(list).split(/[\n\r]|;(?![a-z]+=)|,(?!\d{3}(?!\d|[^\s,]*:\d))/i);

  return parts.flatMap((part) => {
    const entries = certainPlace(part) ? [part] : pasted(part);
    return entries.map((entry) => (certainPlace(entry) ? writePlace(certainPlace(entry)) : entry));
  });
}
