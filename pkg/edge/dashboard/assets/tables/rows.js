// Cuts a pasted text into rows and cells, as rows.go of pkg/protocol/idlist does.
import {isColumnName} from '../shared/heading.js';
import {isComment, tidy} from '../shared/list.js';

export const SEPARATORS = '\t;,| ';
export const WHOLE_LINES = '\n';
const MOST_COLUMNS = 1000;

/** trim removes the white space and the invisible characters around a cell. */
export const trim = (text) =>
  text.replace(/^[\s\p{Cc}\p{Cf}]+/u, '').replace(/(?<![\s\p{Cc}\p{Cf}])[\s\p{Cc}\p{Cf}]+$/u, '');

/** clean removes typographic characters, quotes, the apostrophe that keeps a cell text, and the .0 of pandas. */
export function clean(item) {
  let text = trim(tidy(item));
  for (const wrapping of [/^"([^"]*)"$/, /^'([^']*)'?$/, /^(\d+)\.0$/]) text = trim(text.replace(wrapping, '$1'));
  return text;
}

/** Row is a line that is neither blank nor a comment. A quoted cell may continue it on later lines. */
export class Row {
  text = '';
  cells = [];
  untrimmed = []; // the cells with the spaces around them
  quoted = false;
  open = false; // a cell begins with a quote that the text does not close

  constructor(line) {
    this.line = line;
  }

  cell(column) {
    return this.cells[column] ?? '';
  }

  /** width is the number of cells, without empty ones at the end. */
  get width() {
    return this.cells.findLastIndex((cell) => cell !== '') + 1;
  }
}

/** separatorNote matches the line in which Excel names the separator. */
export const separatorNote = /^"?sep=([\t;,| ]?)"?[\t;,]*(?:\n|$)/;

/** prose matches "# withdrawn", but no name such as "# 3a" or "#control". */
export const prose = /\s\p{L}[\p{Ll}\p{Lo}]/u;

/** isCommentedOut reports whether a row's cell may be the text of a comment, which is not sent unasked. */
export function isCommentedOut(row, column) {
  const label = row.cell(0);
  if (!isComment(label)) return false;

  // Rows are numbered as in #3a. Beside a word, only the visitor can tell #clone2,Braf from #rev2,Smith.
  const isNumber = /\d/.test(label) && !/\p{L}{2}/u.test(label);
  return column === 0 || !isNumber || prose.test(row.untrimmed[column] ?? '');
}

function isRemark(line) {
  if (!isComment(line)) return false;

  // The numbers of a table's rows may have the title #: #,Gene
  const [first, ...others] = line.split(/[\t,;]/);
  if (first === '#' && others.some(isColumnName)) return false;

  // A single word after # may be a name.
  return /^#$|^##|[ \t,;]/.test(line.trim());
}

/**
 * textRows yields the rows of a text, and counts its comments in counts.comments. A line that begins with # is a row if
 * it has as many cells as a row above it, because samples and clones have such names.
 */
export function* textRows(text, separator, counts = {comments: 0}, mostColumns = MOST_COLUMNS) {
  const lengths = new Set(); // of the rows that have several cells
  const standsByItself = (line) => isRemark(line) || lengths.has(cutRow(line, separator).cells.length);

  for (let line = 1, rest = text; rest !== ''; line++) {
    const end = rest.indexOf('\n');
    const firstLine = end < 0 ? rest : rest.slice(0, end);
    const isBlank = /^[\s\p{Cc}\p{Cf},;"]*$/u.test(firstLine) || separatorNote.test(firstLine);
    let row = !isBlank && cutRow(rest, separator, line, mostColumns);

    // A quotation may run from one comment to another, with rows between them.
    if (isRemark(firstLine) && row.text.split('\n').slice(1).some(standsByItself)) {
      row = cutRow(firstLine, separator, line, mostColumns);
    }

    const isSkipped = isRemark(firstLine) && !lengths.has(row.cells.length);
    if (isSkipped) counts.comments++;
    if (isBlank || isSkipped) {
      rest = rest.slice(firstLine.length + 1);
      continue;
    }

    if (row.cells.length > 1) lengths.add(row.cells.length);
    rest = rest.slice(row.text.length + 1);
    line += row.text.split('\n').length - 1;
    yield row;
  }
}

/** cutRow returns the row with which a text begins. */
export function cutRow(text, separator, line, mostColumns = MOST_COLUMNS) {
  const row = new Row(line);

  for (let at = 0; ; at++) {
    const start = at;
    while (text[at] === ' ') at++;
    const {cell, length, quoted} = firstCell(text.slice(at), separator);
    row.open ||= !quoted && text[at] === '"' && isUnclosed(text.slice(at));
    at += length;

    const isPadding = separator === ' ' && length === 0;
    if (row.cells.length < mostColumns && !isPadding) {
      row.cells.push(trim(cell));
      row.untrimmed.push(quoted || separator === ' ' ? cell : text.slice(start, at));
    }
    row.quoted ||= quoted;

    if (at === text.length || text[at] === '\n') {
      row.text = text.slice(0, at);
      return row;
    }
  }
}

// A quoted cell may contain separators and line breaks. Quotes that do not enclose a whole cell are text.
function firstCell(text, separator) {
  const isEnd = (i) => i === text.length || text[i] === separator || text[i] === '\n';

  // write.table puts a backslash before a quote, and all others double it.
  for (const escaped of ['\\"', '""']) {
    const end = quotedLength(text, escaped);
    let length = end;
    while (!isEnd(length) && text[length] === ' ') length++;

    if (end > 0 && isEnd(length)) return {cell: text.slice(1, end - 1).replaceAll(escaped, '"'), length, quoted: true};
  }

  let length = 0;
  while (!isEnd(length)) length++;
  return {cell: text.slice(0, length), length, quoted: false};
}

const isUnclosed = (text) => quotedLength(text, '""') === 0 || quotedLength(text, '\\"') === 0;

function quotedLength(text, escapedQuote) {
  if (text[0] !== '"') return 0;

  for (let i = 1; i < text.length; i++) {
    if (text.startsWith(escapedQuote, i)) i++;
    else if (text[i] === '"') return i + 1;
  }
  return 0;
}

/** quotedCells returns the cells of a line such as "BRAF", "TP53". Any other line is one cell. */
export function quotedCells(line) {
  const cells = [];

  for (let rest = line; rest !== '';) {
    const end = quotedLength(rest, '""');
    const after = rest.slice(end).replace(/^[ \t,;]+/, '');

    const isCell = end > 0 && (after === '' || after.length < rest.length - end);
    if (!isCell) return [line];

    cells.push(trim(rest.slice(1, end - 1).replaceAll('""', '"')));
    rest = after;
  }
  return cells;
}
