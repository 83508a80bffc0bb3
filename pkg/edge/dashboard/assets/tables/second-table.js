// Tells which row below a table of IDs may hold the titles of a second table. That may list patients.
import {cellOf, widthOf} from '../files/rows.js';
import {titleCells} from '../files/table.js';
import {isNumber} from '../files/values.js';
import {isColumnName} from '../shared/heading.js';

/**
 * @import {Row} from '../files/rows.js'
 * @import {Table} from '../files/table.js'
 */

const person = 'patient|proband|sample|subject|participant|individual|donor|family';
const detail = '(?:(?:sur|last|first).?)?name|mrn|dob|born|age|sex|diagnosis';
const personalTitle = RegExp(`^(?:${person}|${detail})(?:.?id)?$`, 'i');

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
 * that no row of several cells stands between this one and an empty row above. values are the rows that the visitor has
 * called data, so a word such as "proband" in the same column is no title.
 * @type {(row: Row, column: number, followsGap: boolean, values: Row[]) => boolean}
 */
export function mayBeTitles(row, column, followsGap, values) {
  if (widthOf(row) < 2 || row.cells.some((cell) => isNumber(cell.trim()))) return false;

  const cells = row.cells.map((_, i) => cellOf(row, i));
  const hasTitle = cells.some((cell, i) => {
    const isUsualTitle = personalTitle.test(cell) || (i === column - 1 && isColumnName(cell));
    return isUsualTitle && !values.some((value) => cellOf(value, i) === cell);
  });

  if (hasTitle) return true;
  return followsGap && !cells.some(mayBeSymbol);
}
