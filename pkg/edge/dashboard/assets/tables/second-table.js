// Finds further rows of titles below a table of IDs. A second table may list patients.
import {cellOf, widthOf} from '../files/rows.js';
import {titleCells} from '../files/table.js';
import {areMost, isCode, isNumber, isWord, judgedColumns, numbersIn, range, valuesOf} from '../files/values.js';
import {isColumnName} from '../shared/heading.js';

/** @import {Row} from '../files/rows.js' */

const personalTitle = /^(?:patient|proband|sample|(?:sur|last|first).?name|mrn|dob|born|age|sex|diagnosis)(?:.?id)?$/i;
const isTitle = (cell) => isColumnName(cell) || personalTitle.test(cell);
const isCapitals = (value) => !/[\s\p{Ll}]/u.test(value);

/**
 * titleFinder returns a function that takes each row below the titles in turn. That tells whether the row has the same
 * titles again, or other ones.
 * @type {(table: import('../files/table.js').Table) => (row: Row) => '' | 'same' | 'other'}
 */
export function titleFinder({layout, header, rows, width}) {
  const own = header ? titleCells(header, layout.separator) : [];

  // A long second table would hide what the columns of a short first one hold, so each is judged by its first values.
  const columns = range(Math.min(width, judgedColumns)).map((column) => {
    const values = valuesOf(rows, column);
    const first = values.slice(0, 3);
    const hasNumbers = isNumber(values[0] ?? '') || Boolean(numbersIn(first));
    return {values, hasNumbers, hasCapitals: areMost(first, isCapitals)};
  });

  // weightOf tells how much a cell speaks for a row of titles, or against it.
  function weightOf(cell, column) {
    const {values = [], hasNumbers, hasCapitals} = columns[column] ?? {};

    // A column may hold types, such as "protein".
    const isRepeated = values.indexOf(cell) !== values.lastIndexOf(cell);
    if (isRepeated || !isWord(cell)) return 0;

    if (isTitle(cell)) return hasNumbers || hasCapitals ? 2 : 1;

    // The row has a name like the others. X and MT may stand among the numbers of chromosomes.
    const isName = isCode(cell) || !/\p{Ll}{2}/u.test(cell);
    if (isName) return hasCapitals && !hasNumbers ? -1 : 0;

    // A note in place of a number is mostly in lower case.
    if (hasNumbers) return /^\p{Lu}/u.test(cell) ? 2 : 1;
    return hasCapitals ? 1 : 0;
  }

  let lastFull = rows[0]?.number - 1;

  return (row) => {
    const isFull = widthOf(row) > 1;
    const followsGap = row.number > lastFull + 1;
    if (isFull) lastFull = row.number;

    const mayBeSame = own.length > 1 && cellOf(row, 1) === own[1];
    if (mayBeSame && titleCells(row, layout.separator).join('\t') === own.join('\t')) return 'same';

    // The first row begins the first table, even if its titles were not recognised.
    if (!header && row.number === rows[0]?.number) return '';
    if (!isFull || row.cells.some((cell) => isNumber(cell.trim()))) return '';

    const weights = titleCells(row, layout.separator).slice(0, judgedColumns).map(weightOf);
    return weights.reduce((sum, weight) => sum + weight, Number(followsGap)) >= 2 ? 'other' : '';
  };
}
