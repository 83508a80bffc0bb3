// Tells what the values and the title of a column look like, as kinds.go of pkg/protocol/idlist does.
import {isColumnName, LONGEST_ID} from '../shared/heading.js';
import words from '../shared/id-titles.js';
import {clean} from './rows.js';

export const SAMPLE_COLUMNS = 50;

const missingValues = new Set(['NA', 'N/A', 'n/a', '#N/A', '<NA>', 'NaN', 'nan', 'None', 'NULL', 'null', '-', '.']);
const idWord = new RegExp(`${words.idParts.join('|')}|^\\W*(?:${words.idTitles.join('|')})s?$`, 'i');

// A value is of the first kind that matches it, or else a name.
const kinds = {
  integer: /^\d+$/,
  decimal: /^[-+]?(?:(?:\d+(?:[.,]\d+)*|\.\d+)(?:e[-+]?\d+)?%?|inf)$/i,
  stableID: /^[A-Za-z_]+\d{6,}(?:\.\d+)?$/,
  words: /^[a-z_]+$| /,
};

export const count = (list, test) => list.filter(test).length;
export const range = (length) => Array.from({length}, (_, i) => i);
export const widest = (rows) => Math.max(0, ...rows.map((row) => row.width));

export const isMissing = (value) => missingValues.has(value);
export const isNumeric = (kind) => kind === 'integer' || kind === 'decimal';
export const isNumber = (value) => isNumeric(kindOfValue(value));

/** isIDTitle reports whether a cell is a usual title of IDs. */
export const isIDTitle = (cell) => isColumnName(cell) && idWord.test(cell);

/** isNumberTitle reports whether a cell is a usual title of numbers, such as Rank or adj.P.Val. */
export const isNumberTitle = (cell) => words.numberTitles.includes(cell.toLowerCase().replace(/[ ._()-]/g, ''));

export function kindOfValue(value) {
  if (value.length > LONGEST_ID) return 'words';
  return Object.keys(kinds).find((kind) => kinds[kind].test(value)) ?? 'name';
}

/** shapeOf is like kindOfValue, but also tells the IDs of genes from those of transcripts. */
export function shapeOf(value) {
  const kind = kindOfValue(value);
  return kind === 'stableID' ? value.replace(/[\d.]+$/, '') : kind;
}

/** kindOf returns the kind that all values have. */
export function kindOf(values) {
  const all = [...new Set(values.map(kindOfValue))];
  if (all.length <= 1) return all[0] ?? 'none';
  return all.every(isNumeric) ? 'decimal' : 'name';
}

/** kindOfColumn is like kindOf, but a footnote or a second header does not make names of numbers. */
export function kindOfColumn(values) {
  // In a short table, the footnotes may be as many as the numbers: 1 / * adjusted for age
  const end = values.findLastIndex((value) => !value.includes(' ')) + 1;
  const aboveFootnotes = kindOf(values.slice(0, end));
  if (isNumeric(aboveFootnotes)) return aboveFootnotes;

  const all = kindOf(values);
  if (all !== 'name') return all;

  if (2 * count(values, (value) => kinds.integer.test(value)) > values.length) return 'integer';
  if (2 * count(values, isNumber) > values.length) return 'decimal';
  return 'name';
}

/** valuesOf returns the cells of a column that are not missing. */
export const valuesOf = (rows, column) =>
  rows.map((row) => clean(row.cell(column))).filter((cell) => cell !== '' && !isMissing(cell));

export function countsUp(values) {
  const first = values.includes('0') ? 0 : 1;
  return values.length > 0 && values.every((value, i) => value === String(first + i));
}

/** countsRows reports whether several values count up from 0 or 1. */
export const countsRows = (values) => values.length > 1 && countsUp(values);
