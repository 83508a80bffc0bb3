// Reads a list of IDs or its file, and sums up what /table found for them. This module does not use the DOM.
import {cutLines, firstLines} from '../files/file.js';
import {headingLines} from '../shared/heading.js';
import {looksLikeDate} from '../files/spreadsheet.js';
import {guess, mayBeID, Unreadable} from './column.js';
import {findTable, numberedName} from './layout.js';
import {clean, cutRow, isCommentedOut, quotedCells, textRows, WHOLE_LINES} from './rows.js';

const rowsPerStep = 2000;

// These stand in for the separator of a list, which may be a table whose rows a stray quote has joined.
const likelySeparators = ['\t', ';', ',', '|'];

const programList = /^\s*(?:\[([^[\]]*)\]|c\((\s*["'\d][^]*)\))\s*$/; // of Python or R

/**
 * readIDs reads a text as pkg/protocol/idlist does, and passes that package's testdata/cases.json. wanted is
 * '', 'all' or the number of a column. readsMarked includes the cells that would be withheld. The result has that
 * argument, and these fields:
 *
 *   ids       the lines of a list, or the cells of one column; the server splits those that name nothing
 *   headings  the titles above that column
 *   column    its number from 1, or 0 for a list; title is its title
 *   empty     the number of its empty cells
 *   withheld  the number of its cells that may be the text of a comment
 *   captions  the number of lines above the header that were left out
 *   comments  the number of lines that were left out because they begin with #
 *   table     the layout of a table, or null; text has its lines, and width the cells of its widest row
 *   problem   why the text cannot be read, or ''
 */
export const readIDs = (pasted, wanted, readsMarked) => [...readInSteps(pasted, wanted, readsMarked)].at(-1);

/** readInSteps yields the result of readIDs. Within a long table, it also yields what it has so far, with isPartial. */
export function* readInSteps(pasted, wanted = '', readsMarked = false) {
  const text = cutLines(pasted.replace(/^\uFEFF|\x1a/g, '')).join('\n');
  const leftOut = {empty: 0, withheld: 0, captions: 0, comments: 0};
  const reading = {ids: [], headings: [], column: 0, title: '', ...leftOut, text, width: 0, problem: '', readsMarked};

  const inBrackets = programList.exec(text);
  const column = Number(wanted) || 0;
  const table = inBrackets ? null : findTable(text, column);
  reading.table = table;

  try {
    if (column > Math.max(table?.width ?? 0, 1)) throw new Unreadable(`The text has no column ${column}.`);

    if (table && wanted !== 'all') yield* readColumn(reading, text, table, column > 0 ? column - 1 : guess(table));
    else readList(reading, inBrackets ? (inBrackets[1] ?? inBrackets[2]) : text);
  } catch (error) {
    if (!(error instanceof Unreadable)) throw error;
    Object.assign(reading, {ids: [], problem: error.message});
  }
  yield reading;
}

/** possibleTable returns a layout if a text that readIDs takes for a list can also be read as rows of cells. */
export function possibleTable(text) {
  const table = findTable(text, 2);
  if (!table || programList.test(text)) return null;

  const rows = table.titles ? [table.header, ...table.body] : table.body;
  return rows.length > 1 && table.body.some((row) => likelyIDs(row.text).length > 1) ? table : null;
}

/** commentedTitles returns the comment just above a table without titles, if that has a cell for each column. */
export function commentedTitles({table, text}) {
  if (!table || table.titles) return null;

  const [first] = table.body;
  const row = cutRow(text.split('\n', first.line).at(-2) ?? '', table.separator, first.line - 1, Infinity);
  return row.text.startsWith('#') && row.cells.length === first.cells.length ? row : null;
}

function readList(reading, text) {
  for (const row of textRows(text, WHOLE_LINES, reading)) {
    for (const item of quotedCells(row.cell(0))) add(reading, item, row.line, likelySeparators);
  }
}

function* readColumn(reading, text, table, column) {
  const first = mayBeID(table, column) ? table.header : table.body[0];
  reading.column = column + 1;
  reading.title = first === table.header ? '' : table.title(column);

  const areKnown = (titles) => headingLines(titles) === titles.length;
  const all = [...table.above.map((row) => row.cell(0)), reading.title];
  reading.headings = [all, [reading.title]].find(areKnown) ?? [];
  if (!areKnown(all)) reading.captions += table.above.length;

  let rowCount = 0;
  for (const row of textRows(text, table.separator, reading, Infinity)) {
    rowCount++;
    if (rowCount % rowsPerStep === 0) yield {...reading, isPartial: true};
    if (row.line < first.line) continue;

    if (table.separator === ' ' && column > 0 && row.cells.length !== table.width) {
      const amount = `Line ${row.line} has ${row.cells.length} cells between its spaces, and not ${table.width}`;
      throw new Unreadable(`${amount}, so its ID cannot be told. Save the table with tabs or commas.`);
    }

    reading.width = Math.max(reading.width, row.width);
    if (row.cell(column) === '') reading.empty++;
    else if (!reading.readsMarked && isCommentedOut(row, column)) reading.withheld++;
    else add(reading, row.cell(column), row.line, [table.separator]);
  }
}

function add({ids}, cell, line, separators) {
  // Such a cell may be several rows between stray quotes, whose other columns must stay in the browser.
  const mayJoinRows = cell.includes('\n') && separators.some((separator) => cell.includes(separator));
  if (mayJoinRows) {
    throw new Unreadable(
      `Line ${line} of the list opens a quote that a later line closes, so its cell may hold other columns. ` +
        'Remove both quotes, or the line break in that cell.',
    );
  }

  if (cell !== '') ids.push(oneLine(cell));
}

/** oneLine returns a cell as it is sent. A line break separates IDs, as a space does. */
export const oneLine = (cell) => cell.replaceAll('\n', ' ');

/** likelyIDs splits an item without the data. It serves to count IDs, and for a server that splits nothing. */
export const likelyIDs = (item) => splitItem(item, (text) => numberedName.test(text));

/** splitItem splits an item at ever weaker separators, as the server does, until isID accepts a part. */
export function splitItem(item, isID) {
  const split = (text, [separator, ...weaker]) => {
    if (!separator || isID(text)) return [text];
    return text.split(separator).flatMap((part) => split(clean(part), weaker));
  };

  const isOneWord = /^[\w.:-]+$/.test(item);
  return isOneWord ? [item] : split(clean(item), [/\t|[,;](?: |$)/, ' ', ',', ';']).filter(Boolean);
}

/** mayBeEntrezID reports whether an item is a whole number, also as pandas writes it. */
export const mayBeEntrezID = (item) => /^\d+(?:\.0)?$/.test(item);

/** joinDate writes a date as one word. The server would split "2 Sep", and find the gene with the NCBI ID 2. */
export const joinDate = (item) => (looksLikeDate(item) ? item.replace(/[, ]+/g, '-') : item);

/** linesOf yields the lines of a stream while they arrive, some at a time. */
export async function* linesOf(stream) {
  const reader = stream.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';

  for (let read = await reader.read(); !read.done; read = await reader.read()) {
    const lines = (rest + read.value).split('\n');
    rest = lines.pop();
    yield lines;
  }

  if (rest !== '') throw new Error('The response ends within a row.');
}

/** rowsOf yields the rows of a response in NDJSON. */
export async function* rowsOf(response) {
  for await (const lines of linesOf(response.body)) {
    for (const line of lines) yield JSON.parse(line);
  }
}

/**
 * sumUp reads rows with the columns input, match, gene_id and gene_name. It returns the number of rows and of distinct
 * inputs, the inputs for each value of match, those of several genes, and those that are a symbol in another case.
 */
export async function sumUp(rows) {
  const firstGene = new Map();
  const byMatch = new Map();
  const ambiguous = new Set();
  const inOtherCase = [];
  let rowCount = 0;

  for await (const {input, match, gene_id: gene, gene_name: symbol} of rows) {
    rowCount++;
    if (firstGene.has(input)) {
      if (firstGene.get(input) !== gene) ambiguous.add(input);
      continue;
    }

    firstGene.set(input, gene);
    if (!byMatch.has(match)) byMatch.set(match, []);
    byMatch.get(match).push(input);

    const isSymbol = match === 'symbol' && input.toLowerCase() === symbol?.toLowerCase();
    if (isSymbol && input !== symbol) inOtherCase.push({input, symbol});
  }
  return {rowCount, inputCount: firstGene.size, byMatch, ambiguous: [...ambiguous], inOtherCase};
}

const advice = 'Save the IDs as CSV or plain text, or paste them.';

/** textsOf yields {text, isWhole} for the start of a large file, and then for all. Its errors are for the visitor. */
export async function* textsOf(file) {
  try {
    const {lines, isWhole} = await firstLines(file);
    if (lines.join('').trim() === '') throw new Error('This file is empty.');

    yield {text: lines.join('\n'), isWhole};
    if (!isWhole) yield {text: (await firstLines(file, null, Infinity, file.size)).lines.join('\n'), isWhole: true};
  } catch (error) {
    // The reader's advice on other types of files is about variants.
    error.message = error.message.replace(/^(This file is .+?\.) .*/, `$1 ${advice}`);
    throw error;
  }
}
