// Divides the rows of a file into captions, titles, remarks and the table's own rows, as a layout says.
import {isComment} from '../shared/list.js';
import {cellOf, eachRow, mayJoinCells, trim, widthOf} from './rows.js';
import {range} from './values.js';

/** @import {Sample} from './file.js' */
/** @import {Layout, Row} from './rows.js' */

/**
 * @typedef {object} Table
 * @property {Layout} layout
 * @property {Row[]} above the captions and comments above the titles, or else above the first row
 * @property {Row} [header]
 * @property {string[]} titles one for each column, or ''
 * @property {Row[]} rows the first rows below the titles, without remarks
 * @property {number} width of the widest of these
 * @property {Row} [doubt] the first row whose quotes may be stray ones
 * @property {boolean} isSheet the cells are those of a workbook, so separators and quotes have no part
 */

const sampleRows = 100;

/** @type {(row: Row) => boolean} */
export const isMarked = (row) => isComment(cellOf(row, 0));

/**
 * isRemark reports whether a row begins with #, and lacks the table's cells. Samples and clones have names such as #3.
 * @type {(row: Row, layout: Layout) => boolean}
 */
export function isRemark(row, {separator, width, leastWidth = width}) {
  if (!row.cells[0].includes('#') || !isMarked(row)) return false;
  if (cellOf(row, 0).startsWith('##')) return true;

  // The numbers of the rows may have the title #. Before a space, it begins a sentence.
  if (cellOf(row, 0) === '#') return separator === ' ' || widthOf(row) === 1;

  // A single word after # may be a name.
  if (width < 2) return /^#$|[ \t,;]/.test(trim(row.cells.join(separator)));

  // A row may have a note beside it, but spaces divide a sentence into any number of cells.
  return row.cells.length < leastWidth || widthOf(row) > width + (separator === ' ' ? 0 : 1);
}

/**
 * firstRows returns the rows by which a file is judged.
 * @type {(sample: Sample, layout: Layout) => Row[]}
 */
export function firstRows(sample, layout) {
  const rows = [];
  let counted = 0;

  for (const row of eachRow(sample, layout)) {
    rows.push(row);
    if (row.number > (layout.titleRow ?? 0) && !isMarked(row)) counted++;
    if (counted === sampleRows) break;
  }
  return rows;
}

/**
 * titleCells returns a row's cells as titles: without the mark of a comment, and without empty ones at the end.
 * @type {(row: Row, separator: string) => string[]}
 */
export function titleCells(row, separator) {
  const [first = '', ...others] = row.cells.slice(0, widthOf(row)).map(trim);

  // A cell that has only # is the title above the numbers of the rows.
  if (first === '#') return separator === ' ' ? others : [first, ...others];
  return [first.replace(/^#[# ]*/, ''), ...others];
}

/**
 * tableOf describes the start of a file. all are its firstRows, if the caller has them.
 * @type {(sample: Sample, layout: Layout, all?: Row[]) => Table}
 */
export function tableOf(sample, layout, all = firstRows(sample, layout)) {
  const {separator, titleRow, hasRowNames} = layout;
  const header = all.find(({number}) => number === titleRow);
  const rows = all.filter((row) => row.number > titleRow && !isRemark(row, layout));
  const above = all.filter(({number}) => number < (titleRow || (rows[0]?.number ?? Infinity)));

  const named = header ? [...(hasRowNames ? [''] : []), ...titleCells(header, separator)] : [];
  const width = Math.max(named.length, ...rows.map(widthOf));
  const titles = range(width).map((column) => named[column] ?? '');

  const doubt = all.find((row) => mayJoinCells(row, layout));
  return {layout, above, header, titles, rows, width, doubt, isSheet: sample.sheet?.width > 1};
}
