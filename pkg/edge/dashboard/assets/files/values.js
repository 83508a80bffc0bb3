// Tells what the values of a column look like.
import words from '../shared/id-titles.js';
import {cellOf, clean} from './rows.js';

/** @import {Row} from './rows.js' */

/** judgedColumns limits the columns by which a wide table is judged. */
export const judgedColumns = 50;

const longestValue = 1000;
const missingValues = new Set(['NA', 'N/A', 'n/a', '#N/A', '<NA>', 'NaN', 'nan', 'None', 'NULL', 'null', '-', '.', '']);
const integer = /^\d+$/;
const decimal = /^[-+]?(?:(?:\d+(?:[.,]\d+)*|\.\d+)(?:e[-+]?\d+)?%?|inf)$/i;

/** @type {(length: number) => number[]} */
export const range = (length) => [...Array(length).keys()];

/** @type {<T>(list: T[], test: (item: T) => unknown) => boolean} */
export const areMost = (list, test) => 2 * list.filter(test).length > list.length;

export const isInteger = (value) => integer.test(value);
export const isNumber = (value) => value.length <= longestValue && decimal.test(value);

/** isWords reports whether a value is a word in lower case, or a phrase. */
export const isWords = (value) => /^[a-z_]+$| /.test(value);

/** isWord reports whether a cell begins like a title, and is no note in place of a measurement. */
export const isWord = (cell) =>
  /^[^<>≤≥]*\p{L}/u.test(cell) && !missingValues.has(cell) && !/^(?:n\.?[ads]\.?$|not? |undete)/i.test(cell);

/** isCode reports whether a value is in capitals or has a digit, as the names of things are. */
export const isCode = (value) => /^[^\s\p{Ll}]+$|^\S*\d\S*$/u.test(value);

/** isNumberTitle reports whether a cell is a usual title of numbers, such as Rank or adj.P.Val. */
export const isNumberTitle = (cell) => words.numberTitles.includes(cell.toLowerCase().replace(/[ ._()-]/g, ''));

/**
 * valuesOf returns the cells of a column that are not missing.
 * @type {(rows: Row[], column: number) => string[]}
 */
export const valuesOf = (rows, column) =>
  rows.map((row) => clean(cellOf(row, column))).filter((cell) => !missingValues.has(cell));

/**
 * numbersIn returns the kind of numbers that a column holds, or ''. A footnote or a second header does not change it.
 * @type {(values: string[]) => '' | 'integer' | 'decimal'}
 */
export function numbersIn(values) {
  // In a short table, the footnotes may be as many as the numbers.
  const aboveFootnotes = values.slice(0, values.findLastIndex((value) => !value.includes(' ')) + 1);
  if (!areMost(aboveFootnotes, isNumber)) return '';

  return aboveFootnotes.filter(isNumber).every(isInteger) ? 'integer' : 'decimal';
}

/**
 * countsUp reports whether values are the numbers of rows, from 0 or 1.
 * @type {(values: string[]) => boolean}
 */
export function countsUp(values) {
  const first = values[0] === '0' ? 0 : 1;
  return values.length > 0 && values.every((value, i) => value === String(first + i));
}
