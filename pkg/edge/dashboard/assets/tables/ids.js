// Takes the IDs from the visitor's list or table. This module does not use the DOM.
import {cutLines, firstLines} from '../files/file.js';
import {proposeLayout} from '../files/layout.js';
import {cellOf, eachRow, mayJoinCells, trim, widthOf} from '../files/rows.js';
import {looksLikeDate} from '../files/spreadsheet.js';
import {isMarked, isRemark, tableOf} from '../files/table.js';
import {isCode, isWord} from '../files/values.js';
import {proposeColumn} from './column.js';
import {mayBeTitles, repeatFinder} from './second-table.js';
import {hasSeveralValues, mayBeTable, vocabulary} from './titles.js';

/** @import {Sample} from '../files/file.js' */
/** @import {Layout, Row} from '../files/rows.js' */
/** @import {Table} from '../files/table.js' */

/**
 * Answers has what the visitor has said about one text.
 * @typedef {object} Answers
 * @property {string} [column] 'all', or the number of a column from 1
 * @property {string} [title] that of the column which they chose before they edited the text
 * @property {Partial<Layout>} [layout]
 * @property {boolean} [readsMarked] rows that begin with # are sent too
 * @property {number[]} [sameTable] the rows that only look like the titles of a second table
 * @property {boolean} [omitsLater] the next such row does begin one
 */

/**
 * A Cell is what the chosen column holds in one row.
 * @typedef {{number: number, id: string, isMarked?: boolean}} Cell
 */

/**
 * @typedef {object} Reading
 * @property {Sample} sample
 * @property {Table} table its layout has no separator if the text can only be a list
 * @property {number} column from 1, or 0 if all cells are read
 * @property {string[]} ids all that is sent; the server splits those that name nothing
 * @property {number[]} numbers the row of each of ids
 * @property {number} rows how many were read, also empty and withheld ones
 * @property {number} empty how many have an empty cell
 * @property {number} marked how many begin with #, and may be comments
 * @property {number} later how many belong to a second table
 * @property {number} laterRow where that begins, with its caption, or Infinity
 * @property {Row} [laterTitles] the row that seems to have its titles
 * @property {Set<number>} withheld the rows that are not sent, because they may be comments or of a second table
 * @property {number} comments how many lines were left out because they begin with #
 * @property {number} width of the widest row
 * @property {string} problem why no IDs can be told, or ''
 * @property {Row} [doubt] the row about whose quotes the visitor must be asked
 * @property {boolean} [isPartial] more rows are still to be read
 */

const rowsPerStep = 2000;

const programList = /^\s*(?:\[([^[\]]*)\]|c\((\s*["'\d][^]*)\))\s*$/; // of Python or R
const quotedList = /^(?:"[^"]*"(?:[ \t,;]+|$))+$/;

/** @type {(text: string) => Sample} */
export const sampleOf = (text) => ({lines: cutLines(text.replace(/^\uFEFF/, '')), isWhole: true});

/**
 * readInSteps yields a Reading last. Within a long table, it yields partial ones before that.
 * @param {Sample} sample
 * @param {Answers} [answers]
 * @returns {Generator<Reading>}
 */
export function* readInSteps(sample, answers = {}) {
  const inBrackets = /^\s*(?:\[|c\()/.test(sample.lines.find(trim)) && programList.exec(sample.lines.join('\n'));
  if (inBrackets) sample = sampleOf(inBrackets[1] ?? inBrackets[2]);

  const {table, isList} = findTable(sample, {...answers.layout, ...(inBrackets && {separator: ''})});
  const chosen = answers.column || (answers.title && table.titles.indexOf(answers.title) + 1);
  const proposal = isList || chosen ? {} : proposeColumn(table);
  const column = (table.layout.separator && Number(chosen)) || proposal.column || 0;

  const counts = {rows: 0, empty: 0, marked: 0, later: 0, laterRow: Infinity, comments: 0, width: table.width};
  const reading = {
    sample,
    table,
    column,
    ids: [],
    numbers: [],
    withheld: new Set(),
    ...counts,
    problem: proposal.problem ?? '',
  };

  // The answer about quotes may show which column holds the IDs.
  if (table.doubt || reading.problem) return yield {...reading, doubt: table.doubt};

  /** @type {Cell[]} */
  const cells = [];
  const layout = column ? table.layout : {...table.layout, separator: '', titleRow: 0, width: 1};
  const cellsIn = (column ? columnReader : listReader)(reading, suspecter(reading, answers));
  let [rowCount, last, emptyRow] = [0, 0, 0];

  for (const row of eachRow(sample, layout)) {
    if (++rowCount % rowsPerStep === 0) yield {...reading, isPartial: true};
    if (hasStrayQuotes(row, layout, column)) return yield {...reading, doubt: row};

    if (row.number > last + 1) emptyRow = row.number - 1;
    last = row.number;

    if (row.number !== layout.titleRow && isRemark(row, layout)) reading.comments++;
    else if (row.number > layout.titleRow) for (const cell of cellsIn(row, emptyRow)) cells.push(cell);

    if (reading.problem) return yield reading;
  }

  chooseSent(reading, cells, answers);
  yield reading;
}

/**
 * findTable also finds the columns of a text that is more likely a list, so that the visitor can choose one.
 * @type {(sample: Sample, chosen: Partial<Layout>) => {table: Table, isList: boolean}}
 */
function findTable(sample, chosen) {
  const layout = proposeLayout(sample, vocabulary, chosen);
  if (layout.separator) return {table: tableOf(sample, layout), isList: false};

  /** @type {(table: Table) => boolean} */
  function accepts(table) {
    // Bars join the parts of one name: sp|P15056|BRAF
    if (!table.header && (table.rows.length === 1 || table.layout.separator === '|')) return false;
    return mayBeTable(table) && table.rows.some(hasSeveralValues);
  }
  return {table: tableOf(sample, proposeLayout(sample, {...vocabulary, accepts}, chosen)), isList: true};
}

// hasStrayQuotes is stricter for the cell that is sent, because the other columns must stay in the browser.
function hasStrayQuotes(row, layout, column) {
  const cell = row.cells[column - 1] ?? '';
  const mayHoldRows = row.isQuoted && cell.includes('\n') && cell.includes(layout.separator);
  return (mayHoldRows && layout.quotesAreText === undefined) || mayJoinCells(row, layout);
}

/**
 * idOf returns a cell as it is sent. A line break separates IDs, as a space does. A date becomes one word, because the
 * server would split "2 Sep", and find the gene with the NCBI ID 2.
 */
function idOf(cell) {
  const id = cell.replace(/[\r\n]+/g, ' ');
  return looksLikeDate(id) ? id.replace(/[, ]+/g, '-') : id;
}

/**
 * @typedef {(titles: Row, firstRow: number) => boolean} Suspect notes that a second table may begin, unless the visitor
 * has called the row data, which it reports
 */

/**
 * Each answer holds for one row. Whoever agrees to a further group of genes has not agreed to the patients below.
 * @type {(reading: Reading, answers: Answers) => Suspect}
 */
function suspecter(reading, {sameTable = []}) {
  return (titles, firstRow) => {
    if (sameTable.includes(titles.number)) return true;

    if (!reading.laterTitles) Object.assign(reading, {laterTitles: titles, laterRow: firstRow});
    return false;
  };
}

/** @typedef {(row: Row, emptyRow: number) => Cell[]} Reader takes each row, and the number of the last empty one */

/** @type {(reading: Reading, suspect: Suspect) => Reader} */
function listReader(reading, suspect) {
  let [last, isOneColumn] = [0, true];

  return (row) => {
    const line = cellOf(row, 0);
    const parts = /[\t,;]/.test(line) ? line.split(/ *[\t,;] */, 20).filter(Boolean) : [];

    // Below a single column and a gap, several words are the titles of a table.
    const followsColumn = isOneColumn && last > 0 && row.number > last + 1;
    const areTitles = followsColumn && parts.length > 1 && parts.every((part) => isWord(part) && !isCode(part));
    if (areTitles) suspect(row, row.number);
    isOneColumn &&= parts.length < 2;
    last = row.number;

    const cell = (item) => ({number: row.number, id: idOf(item)});
    return quotedList.test(line) ? line.match(/"[^"]*"/g).map((item) => cell(trim(item.slice(1, -1)))) : [cell(line)];
  };
}

/** @type {(reading: Reading, suspect: Suspect) => Reader} */
function columnReader(reading, suspect) {
  const {table, column} = reading;
  const repeatsTitles = repeatFinder(table);
  let captionRow = Infinity; // of the single cells above the next row
  let lastWide = table.rows[0]?.number; // the last row of several cells
  /** @type {Row[]} */
  const values = [];

  return (row, emptyRow) => {
    const {number, cells} = row;
    const width = widthOf(row);
    reading.width = Math.max(reading.width, width);

    // The first row begins the first table, even if its titles were not recognised.
    const isFirst = !table.header && number === table.rows[0]?.number;
    const isRepeat = repeatsTitles(row);
    if (!isFirst && !isRepeat && mayBeTitles(row, column, emptyRow > lastWide, values)) {
      const isData = suspect(row, Math.min(captionRow, number));
      if (isData) values.push(row);
    }

    if (width > 1) lastWide = number;
    captionRow = width === 1 && !isCode(cellOf(row, 0)) ? Math.min(captionRow, number) : Infinity;
    if (isRepeat) return [];

    if (table.layout.separator === ' ' && column > 1 && cells.length !== table.width) {
      const amount = `Row ${number} has ${cells.length} cells between its spaces, and not ${table.width}`;
      reading.problem = `${amount}, so its ID cannot be told. Save the table with tabs or commas.`;
    }
    return [{number, id: idOf(cellOf(row, column - 1)), isMarked: mayBeComment(row, column)}];
  };
}

// mayBeComment reports whether a row's cell may be the text of a comment, which is not sent unasked.
function mayBeComment(row, column) {
  if (!isMarked(row)) return false;

  // Rows are numbered as in #3a. Beside a word, only the visitor can tell #clone2,Braf from #rev2,Smith.
  const label = cellOf(row, 0);
  const isNumbered = /\d/.test(label) && !/\p{L}{2}/u.test(label);
  const isProse = /\s\p{L}[\p{Ll}\p{Lo}]/u.test(row.cells[column - 1] ?? '');
  return column === 1 || !isNumbered || isProse;
}

/**
 * chooseSent is the only source of what leaves the page.
 * @type {(reading: Reading, cells: Cell[], answers: Answers) => void}
 */
function chooseSent(reading, cells, {readsMarked}) {
  reading.rows = cells.length;

  for (const {number, id, isMarked} of cells) {
    if (number >= reading.laterRow) {
      reading.later++;
      reading.withheld.add(number);
      continue;
    }
    if (id === '') {
      reading.empty++;
      continue;
    }

    if (isMarked) reading.marked++;
    if (isMarked && !readsMarked) {
      reading.withheld.add(number);
      continue;
    }

    reading.ids.push(id);
    reading.numbers.push(number);
  }
}

/**
 * asksAboutLater reports whether the visitor has yet to say if a second table begins. Nothing is sent until then.
 * @type {(reading: Reading, answers: Answers) => boolean}
 */
export const asksAboutLater = ({laterTitles}, {omitsLater}) => Boolean(laterTitles) && !omitsLater;

/** samplesOf yields the start of a large file, and then all of it. Its errors are for the visitor. */
export async function* samplesOf(file) {
  try {
    const start = await firstLines(file);
    if (start.isWhole && !start.lines.some(trim)) throw new Error('This file is empty.');

    yield start;
    if (!start.isWhole) yield await firstLines(file, null, Infinity, file.size);
  } catch (error) {
    // The reader's advice on other types of files is about variants.
    const advice = 'Save the IDs as CSV or plain text, or paste them.';
    error.message = error.message.replace(/^(This file is .+?\.) .*/, `$1 ${advice}`);
    throw error;
  }
}
