// Finds the rows of the results that the text of the filter names: genes, transcripts, IDs and places.
import {readPlace} from '../shared/place.js';
import {splitAlts} from './records.js';
import {altOf} from './results.js';

/** @import {Place} from '../shared/place.js' */
/** @import {Results} from './results.js' */

/** @param {string} name */
const plainSequence = (name) => name.toUpperCase().replace(/^CHR/, '').replace(/^M$/, 'MT');

/**
 * wordsAndPlaces divides a text. Only the results tell a place from a name such as NKX2-1.
 * @type {(text: string, results: Results) => {words: string[], places: Place[]}}
 */
function wordsAndPlaces(text, {list}) {
  let sequences;

  function placeOf(typed) {
    const place = readPlace(typed);
    if (!place) return null;

    sequences ??= new Set([...new Set(list.map(({sequence}) => sequence))].map(plainSequence));
    const sequence = plainSequence(place.sequence);
    return sequences.has(sequence) ? {...place, sequence} : null;
  }

  // A place may have spaces, and commas between its thousands.
  const whole = placeOf(text);
  const words = whole ? [text] : text.split(/[\s;]+|,(?!\d{3}(?!\d))/).filter(Boolean);
  return {words: words.map((word) => word.toLowerCase()), places: words.map(placeOf)};
}

/**
 * hasPlace reports whether a result lies in a place, and has its alleles.
 * @type {(place: Place, result: {sequence: string, start: string}, ref: string, alt: string) => boolean}
 */
function hasPlace(place, {sequence, start}, ref, alt) {
  const first = Number(start);
  if (first > place.end || first + Math.max(ref.length - 1, 0) < place.start) return false;
  if (plainSequence(sequence) !== place.sequence) return false;

  const hasAlt = !place.alt || splitAlts(alt.toUpperCase()).includes(place.alt);
  return !place.ref || (first === place.start && ref.toUpperCase() === place.ref && hasAlt);
}

/**
 * search returns a test for the rows that any word names. A gene needs its whole name: TP53 is not TP53BP1.
 * @type {(results: Results, text: string) => (row: number) => boolean}
 */
export function search(results, text) {
  const {features, featureOf} = results;
  const names = new Set(features.flatMap((feature) => feature.names));
  const {words, places} = wordsAndPlaces(text, results);

  const unversioned = new Set(words.map((word) => (names.has(word) ? word : word.replace(/\.\d+$/, ''))));
  const isNamed = features.map((feature) => feature.names.some((name) => unversioned.has(name)));

  // A place is also found as it stands in the input, which may be of another assembly.
  const literal = (word, i) => (places[i] ? `(?<!\\w)${escaped(word)}(?!\\w)` : escaped(word));
  const parts = words.flatMap((word, i) => (names.has(word) ? [] : literal(word, i)));
  if (parts.length === 0) return (row) => isNamed[featureOf[row].index];

  const pattern = RegExp(parts.join('|'), 'i');
  const typedPlaces = places.filter(Boolean);
  const [knownAs, alleleOf] = ['Existing_variation', 'Allele'].map((name) => results.column(name));
  const found = new Uint8Array(results.rows.length);

  for (const result of results.list) {
    const {site, variant, firstRow, endRow, error} = result;
    const [, , , ref = '', alts = ''] = site.split('\t');
    const description = `${site.replace('\t', ':')} ${variant.sent} ${knownAs(firstRow)} ${knownAs(endRow - 1)}`;

    const matches = (alt) =>
      pattern.test(alt === alts ? description : description.replaceAll(alts, alt)) ||
      typedPlaces.some((place) => hasPlace(place, result, ref, alt));
    if (!matches(alts)) continue;

    // The text may name one of several alleles.
    const alleles = splitAlts(alts);
    const hasSeveral = !error && alleles.length > 1;
    for (let row = firstRow; row < endRow; row++) {
      found[row] = Number(!hasSeveral || matches(altOf(ref, alleles, alleleOf(row))));
    }
  }
  return (row) => found[row] === 1 || isNamed[featureOf[row].index];
}

/** @param {string} word */
const escaped = (word) => word.replace(/\W/g, '\\$&');
