// Tells which row below a table of IDs may hold the titles of a second table. That may list patients.
import {cellOf, widthOf} from '../files/rows.js';
import {titleCells} from '../files/table.js';
import {isNumber} from '../files/values.js';
import {isColumnName} from '../shared/heading.js';

/**
 * @import {Row} from '../files/rows.js'
 * @import {Table} from '../files/table.js'
 */

const personalTitle = /^(?:patient|proband|sample|(?:sur|last|first).?name|mrn|dob|born|age|sex|diagnosis)(?:.?id)?$/i;

/** mayBeSymbol reports whether a cell is in capitals, or has a digit. @param {string} cell */
const mayBeSymbol = (cell) => /\d/.test(cell) || (/\p{Lu}/u.test(cell) && !/\p{Ll}/u.test(cell));

/**
 * repeatFinder returns a test of whether a row repeats the titles, as in joined files.
 * @type {(table: Table) => (row: Row) => boolean}
 */
export function repeatFinder({header, layout: {separator}}) {
  const own = header ? titleCells(header, separator) : [];
  return (row) =>
    own.length > 1 && cellOf(row, 1) === own[1] && titleCells(row, separator).join('\t') === own.join('\t');
}

/**
 * mayBeTitles reports whether the visitor must be asked about a row. column is the chosen one, from 1. followsGap tells
 * that no row of several cells stands between this one and an empty row above.
 * @type {(row: Row, column: number, followsGap: boolean) => boolean}
 */
export function mayBeTitles(row, column, followsGap) {
  if (widthOf(row) < 2 || row.cells.some((cell) => isNumber(cell.trim()))) return false;

  const cells = row.cells.map((_, i) => cellOf(row, i));
  if (isColumnName(cells[column - 1] ?? '') || cells.some((cell) => personalTitle.test(cell))) return true;
  return followsGap && !cells.some(mayBeSymbol);
}
