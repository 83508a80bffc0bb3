// Reads the rows of a table from the lines of an input.
import {lineGroups} from '../files/file.js';
import {findTitles, fallbackRoleOf, numberSign} from './titles.js';
import {isComment} from '../shared/list.js';
import {cutRow} from '../tables/rows.js';

const mostLinesOfRow = 100;

export const isBlank = (line) => /^[\s,;"]*$|^sep=.$/.test(line);

/** isRemark tells a comment from a table's row that begins with #. width is the table's number of cells, if known. */
export function isRemark(line, table, width) {
  if (!isComment(line.replace(/^\s*"?/, ''))) return false;

  // A spreadsheet fills a line such as ##counts-from=1 up with empty cells.
  if (!table || /^"?##\S+=/.test(line)) return true;

  const row = table.cut(line);
  const isNumberedRow = /^"?#\d+\b/.test(line) && table.at.chr !== 0 && table.fits(row);
  const hasAllCells = width > 1 && row.cells.length >= width && row.width <= width + 1;
  return !isNumberedRow && !hasAllCells;
}

/** withoutCommentMark returns the titles that a comment may hold. */
export const withoutCommentMark = (text) => (numberSign.test(text) ? text : text.replace(/^[# ]+/, ''));

/** rowAt returns the row that begins in lines[at]. A quote that is still open at the next row is text. */
export function rowAt(lines, at, table, line) {
  const first = table.cut(lines[at], line);
  const mayBeComment = first.open && isRemark(lines[at]);
  const standsByItself = (text) => isRemark(text) || cutRow(text, table.separator).cells.length >= table.width;
  let text = lines[at];

  for (const next of first.open ? lines.slice(at + 1, at + 1 + mostLinesOfRow) : []) {
    if ((mayBeComment || table.fits(first)) && table.fits(table.cut(next))) break;

    // A quotation may run from one comment to another, with rows between them.
    if (mayBeComment && standsByItself(next)) break;

    text += `\n${next}`;
    const row = table.cut(text, line);
    if (!row.open) return row.text === text && !isRemark(text, table, table.width) ? row : first;
  }
  return first;
}

/**
 * rowCutter returns a function that takes an input's next lines, and returns their rows from a given line on. It keeps
 * the last lines back if more follow, because a quoted cell may go on there.
 */
export function rowCutter(table, line) {
  let [lines, received] = [[], 0];

  return (next, moreFollow = false) => {
    lines = lines.slice(-mostLinesOfRow).concat(next);
    received += next.length;

    const [firstLine, rows] = [received - lines.length + 1, []];
    while (line <= received - (moreFollow ? mostLinesOfRow : 0)) {
      const row = rowAt(lines, line - firstLine, table, line);
      if (!isBlank(row.text) && !isRemark(row.text, table, table.width)) rows.push(row);
      line += row.text.split('\n').length;
    }
    return rows;
  };
}

/** rowReader is like rowCutter for a Choice. It drops further titles, and gives the rows below them the first order. */
export function rowReader(choice) {
  const {titles, titleLine, shift, rows} = choice.table;
  const cut = rowCutter(choice, rows[0].line);
  let order = null; // where the rows below further titles have each column of the first table

  function reordered(cells) {
    const extra = cells.filter((_, column) => !order.includes(column));
    return [...order.map((column) => cells[column] ?? ''), ...extra];
  }

  function read(row) {
    if (order) [row.cells, row.untrimmed] = [row.cells, row.untrimmed].map(reordered);
    if (choice.fits(row)) return [row];

    const later = row.cells.some(fallbackRoleOf) && findTitles(withoutCommentMark(row.text));
    if ([row.text, withoutCommentMark(row.text)].includes(titleLine)) order = null;
    else if (later?.siteRoles >= 3) order = orderIn([...Array(shift).fill(''), ...later.titles.cells]);
    else return [row];
    return [];
  }

  function orderIn(later) {
    const withRole = (role) => later.findIndex((title) => role && fallbackRoleOf(title) === role);
    return titles.map((title, i) => (later.includes(title) ? later.indexOf(title) : withRole(choice.roles[i])));
  }
  return (lines, moreFollow) => cut(lines, moreFollow).flatMap(read);
}

/** rowGroups yields the rows of an input that has a choice of columns, some at a time. */
export async function* rowGroups(input, signal) {
  const read = rowReader(input.choice);
  for await (const lines of lineGroups(input, signal)) yield read(lines, true);
  yield read([]);
}

/** listLines is like lineGroups for a list. A sheet's row with a line break in a cell becomes one line, its last. */
export async function* listLines(input, signal) {
  let start = '';

  // A sheet has quotes only around cells, and doubled within them.
  function join(line) {
    const text = start + line;
    const isOpen = text.split('"').length % 2 === 0;
    start = isOpen ? `${text} ` : '';
    return isOpen ? '' : text;
  }

  for await (const lines of lineGroups(input, signal)) yield input.isSheet ? lines.map(join) : lines;
}
