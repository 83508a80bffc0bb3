// Turns a file, a workbook or a paste into rows of cells. It knows nothing of titles, comments, variants or genes.
//
// Text is cut as RFC 4180 says, and as pkg/util/textfile does. A quote opens a cell only at its start, and is text
// unless another ends that cell.
import {tidy} from '../shared/list.js';
import {lineGroups, pacer, sheetCells} from './file.js';

/**
 * @typedef {object} Row
 * @property {number} number as a spreadsheet shows it: empty rows count, and a row with line breaks counts once
 * @property {string[]} cells as they were written, but without enclosing quotes
 * @property {string} [text] all of it as it was written, unless it has the cells of a sheet
 * @property {boolean} [isQuoted] a cell had such quotes
 * @property {boolean} [startsQuoted] the first cell had them
 */

/**
 * @typedef {object} Layout
 * @property {string} separator one of separators, or '' if each line is one cell
 * @property {number} [titleRow] the number of the row of titles, or 0
 * @property {boolean} [hasRowNames] the first column has no title, as R writes a table
 * @property {boolean} [quotesAreText] undefined until the visitor has said it
 * @property {number} [width] the cells of the titles, or else of a usual row
 * @property {number} [leastWidth] the cells of a usual row, if that lacks its last ones
 * @property {number} [mostCells] the reader needs no more, so a row without quotes is cut only so far
 */

/** @import {Sample, Source} from './file.js' */

export const separators = '\t;,| ';

/** separatorNote matches the line in which Excel names the separator. */
export const separatorNote = /^"?sep=([\t;,| ]?)"?[\t;,]*$/;

// Excel's longest cell bounds the search for a closing quote on later lines.
const longestCell = 32_767;
const rowsPerGroup = 2000;
const blank = /^[\s\p{Cc}\p{Cf},;"]*$/u;

/** trim removes the white space and the invisible characters around a cell. */
export const trim = (text) =>
  /^[!-~](?:.*[!-~])?$/.test(text)
    ? text
    : text.replace(/^[\s\p{Cc}\p{Cf}]+/u, '').replace(/(?<![\s\p{Cc}\p{Cf}])[\s\p{Cc}\p{Cf}]+$/u, '');

/** onOneLine lets a cell stand in a line with tabs. @param {string} cell */
export const onOneLine = (cell) => (/[\t\n\r]/.test(cell) ? cell.replace(/[\t\n\r]+/g, ' ') : cell);

/** clean removes typographic characters, quotes, the apostrophe that keeps a cell text, and the .0 of pandas. */
export function clean(item) {
  let text = trim(tidy(item));
  for (const wrapping of [/^"([^"]*)"$/, /^'([^']*)'?$/, /^(\d+)\.0$/]) text = trim(text.replace(wrapping, '$1'));
  return text;
}

/** @type {(row: Row, column: number) => string} */
export const cellOf = ({cells}, column) => trim(cells[column] ?? '');

/**
 * widthOf counts a row's cells, without empty ones at the end.
 * @type {(row: Row) => number}
 */
export const widthOf = ({cells}) => cells.findLastIndex((cell) => trim(cell) !== '') + 1;

/** StrayQuotes means that only the visitor can tell whether the quotes of a row enclose a cell. */
export class StrayQuotes extends Error {
  /** @param {Row} row */
  constructor(row) {
    super(`Row ${row.number} has two quotes that may hold other cells between them.`);
    this.row = row;
  }
}

function split(line, separator, mostCells) {
  if (separator === ' ') return line.split(' ').filter(Boolean);
  return separator ? line.split(separator, mostCells) : [line];
}

// opensQuote reports whether some cell of a line begins with a quote.
function opensQuote(line, separator) {
  for (let at = line.indexOf('"'); at >= 0; at = line.indexOf('"', at + 1)) {
    let start = at;
    while (separator !== ' ' && line[start - 1] === ' ') start--;
    if (start === 0 || line[start - 1] === separator) return true;
  }
  return false;
}

// closingQuote returns the place of the next quote that is not escaped, or Infinity.
function closingQuote(text, opening, escaped) {
  for (let at = text.indexOf('"', opening + 1); at >= 0; at = text.indexOf('"', at + 1)) {
    if (escaped === '""' && text[at + 1] === '"') at++;
    else if (escaped === '""' || text[at - 1] !== '\\') return at;
  }
  return Infinity;
}

// quotedCell returns {cell, end}, or false if the quote is text, or null if only more text can tell.
function quotedCell(text, opening, separator, limit, moreFollows) {
  // R's write.table puts a backslash before a quote, and all others double it.
  for (const escaped of ['\\"', '""']) {
    const closing = closingQuote(text, opening, escaped);
    if (closing === Infinity && moreFollows && text.length < limit) return null;
    if (closing >= limit) continue;

    let end = closing + 1;
    while (text[end] === ' ' && separator !== ' ') end++;
    if (text[end] !== separator && text[end] !== '\n') continue;

    return {cell: text.slice(opening + 1, closing).replaceAll(escaped, '"'), end};
  }
  return false;
}

// quotedRow returns the row that begins at a place, and its end, or null if only more text can tell. Text ends with LF.
function quotedRow(text, at, separator, moreFollows) {
  const row = {number: 0, cells: [], text: '', isQuoted: false, startsQuoted: false};

  for (let lineEnd = -1; ; at++) {
    if (at > lineEnd) lineEnd = text.indexOf('\n', at);
    let start = at;
    while (text[start] === ' ') start++;

    const limit = Math.max(lineEnd, start + longestCell);
    const quoted = text[start] === '"' && quotedCell(text, start, separator, limit, moreFollows);
    if (quoted === null) return null;

    if (quoted) {
      row.isQuoted = true;
      row.startsQuoted ||= row.cells.length === 0;
      row.cells.push(quoted.cell);
      at = quoted.end;
    } else {
      const from = separator === ' ' ? start : at;
      for (at = start; at < lineEnd && text[at] !== separator;) at++;
      if (separator !== ' ' || at > from) row.cells.push(text.slice(from, at));
    }
    if (text[at] === '\n') return {row, end: at};
  }
}

/**
 * cutLine returns the cells of one line.
 * @type {(line: string, separator: string) => string[]}
 */
export const cutLine = (line, separator) =>
  line.includes('"') ? quotedRow(`${line}\n`, 0, separator, false).row.cells : split(line, separator);

/**
 * rowCutter returns a function that takes a text's next lines, and returns the rows that end in them and have a value.
 * @type {(layout: Layout) => (lines: string[], moreFollow: boolean) => Row[]}
 */
function rowCutter({separator, quotesAreText, mostCells}) {
  let [waiting, number] = [[], 0];

  return (next, moreFollow) => {
    const lines = waiting.length > 0 ? waiting.concat(next) : next;
    const rows = [];

    // Lines are joined only if a quote may span them, because those of a cohort are too long to copy.
    let joined;
    let [index, at] = [0, 0];

    while (index < lines.length) {
      const line = lines[index];
      let row;

      if (quotesAreText || !opensQuote(line, separator)) {
        row = {number: 0, cells: split(line, separator, mostCells), text: line};
      } else {
        joined ??= `${lines.join('\n')}\n`;
        const found = quotedRow(joined, at, separator, moreFollow);
        if (!found) break;

        row = found.row;
        row.text = joined.slice(at, found.end);
      }

      row.number = ++number;
      const isEmpty = row.text.length === line.length && (blank.test(line) || separatorNote.test(line));
      if (!isEmpty) rows.push(row);

      for (const end = at + row.text.length; at <= end; index++) at += lines[index].length + 1;
    }

    waiting = lines.slice(index);
    return rows;
  };
}

/**
 * mayJoinCells reports whether the visitor must say if a row's quotes are stray ones, such as two signs for inches.
 * Such a text is valid RFC 4180, but the cells between the quotes would be lost, or be sent as part of another.
 * @type {(row: Row, layout: Layout) => boolean}
 */
export function mayJoinCells({number, cells, isQuoted}, layout) {
  const {separator, quotesAreText, titleRow, width, leastWidth = width} = layout;
  if (!isQuoted || quotesAreText !== undefined) return false;

  // The row lacks just the cells that all its quotes enclose, or one pair. In a sentence, a space follows a comma.
  if (cells.length < width && number > titleRow && (separator !== ' ' || cells.length > 1)) {
    const parts = cells.map((cell) => split(cell.replace(/[,;] /g, ' '), separator));
    if (parts.flat().length === width || parts.some(({length}) => cells.length - 1 + length === width)) return true;
  }

  const tall = cells.filter((cell) => cell.includes('\n'));
  if (tall.length === 0) return false;

  // One column may be a table whose separators are all between the quotes.
  if (!separator) return /[\t;,|]/.test(tall[0]);

  // Nobody types tabs into a note.
  if (separator === '\t' && tall.some((cell) => cell.includes('\t'))) return true;

  // Otherwise two of its lines would each pass for a row. In a short table, only their equal width shows it.
  const lines = cells.join(separator).split(/\n+/);
  const widths = lines.map((line) => split(line, separator).length);
  const areAlike = (lines.length > 2 || cells.length !== width) && widths.every((one) => one === widths[0] && one > 1);
  return areAlike || widths.filter((one) => one >= Math.max(leastWidth, 2)).length > 1;
}

// A sheet has cells already. Only its single column may be text that the spreadsheet has failed to divide.
const hasOwnCells = (source, {separator}) => Boolean(source.sheet) && separator === '\t';

function sheetRows(source, from, to) {
  const rows = [];
  for (let at = from; at < Math.min(to, source.sheet.rows.length); at++) {
    const cells = sheetCells(source, at);
    if (!cells.every((cell) => blank.test(cell))) rows.push({number: at + 1, cells});
  }
  return rows;
}

/**
 * eachRow yields the rows of some lines that are in memory. It does not ask about quotes.
 * @type {(sample: Sample, layout: Layout) => Generator<Row>}
 */
export const eachRow = function* (sample, layout) {
  const {lines} = sample;
  const cut = rowCutter(layout);
  const step = 100;

  for (let at = 0; at < lines.length; at += step) {
    const end = Math.min(at + step, lines.length);
    yield* hasOwnCells(sample, layout) ? sheetRows(sample, at, end) : cut(lines.slice(at, end), end < lines.length);
  }
};

/** @type {(sample: Sample, layout: Layout) => Row[]} */
export const rowsIn = (sample, layout) => [...eachRow(sample, layout)];

/**
 * rowGroups yields all rows that have a value, some at a time. It throws StrayQuotes unless the layout answers that.
 * @param {Source} source
 * @param {Layout} layout
 * @param {AbortSignal} [signal]
 * @returns {AsyncGenerator<Row[]>}
 */
export async function* rowGroups(source, layout, signal) {
  if (hasOwnCells(source, layout)) {
    const pace = pacer(signal);
    for (let at = 0; at < source.sheet.rows.length; at += rowsPerGroup) {
      yield sheetRows(source, at, at + rowsPerGroup);
      await pace();
    }
    return;
  }

  function checked(rows) {
    const doubtful = rows.find((row) => mayJoinCells(row, layout));
    if (doubtful) throw new StrayQuotes(doubtful);
    return rows;
  }

  const cut = rowCutter(layout);
  for await (const lines of lineGroups(source, signal)) yield checked(cut(lines, true));
  yield checked(cut([], false));
}
