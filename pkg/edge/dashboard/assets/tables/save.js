// Joins the rows of /table to the visitor's own table. This module does not use the DOM.
import {addedTitles, fileOf, ownFileOf, titleRowsAbove} from '../files/saved-table.js';
import {mayBeID} from './column.js';
import {commentedTitles, joinDate, linesOf, oneLine, splitItem} from './ids.js';
import {cutRow, isCommentedOut, textRows} from './rows.js';

const withoutValues = ['not_found', 'heading', 'no_rows', 'too_many'];

// matcher reads the rows of a response. It returns their columns, and a function that gives the values for a cell.
async function matcher(response) {
  const byInput = new Map(); // an ID has its rows again for each cell that names it
  let names;

  for await (const row of response) {
    names ??= Object.keys(row);
    if (!byInput.has(row.input)) byInput.set(row.input, new Map());
    byInput.get(row.input).set(JSON.stringify(row), row);
  }

  function resultOf(cell) {
    const ids = byInput.has(cell) ? [cell] : splitItem(cell, (part) => byInput.has(part));
    const rows = [...new Set(ids)].flatMap((id) => [...(byInput.get(id)?.values() ?? [])]);
    const found = rows.filter(({match}) => !withoutValues.includes(match));
    if (found.length === 0) return {match: rows.find(({match}) => match !== 'not_found')?.match ?? 'not_found'};
    if (found.length === 1) return found[0];

    return {...Object.fromEntries(names.map((name) => [name, found.flatMap((row) => row[name])])), match: 'several'};
  }
  return {names, resultOf};
}

const cellText = (value) => [value].flat().join('|').replace(/^\|+$/, '');

const cellPatterns = {tsv: /(?:"[^"]*")+|[^\t]+/g, csv: /(?:"[^"]*")+|[^,]+/g};

/** plainFile returns a response as the server wrote it, and tells guard of the server's apostrophes. */
export async function plainFile(response, {format, guard}) {
  const file = await response.blob();
  if (guard.isRaw || !cellPatterns[format]) return file;

  for await (const lines of linesOf(file.stream())) {
    const cells = lines.filter((line) => line.includes("'")).flatMap((line) => line.match(cellPatterns[format]));
    guard.apostrophes += cells.filter((cell) => /^"?'/.test(cell)).length;
  }
  return file;
}

/** plainWorkbook returns the rows of a response as a workbook. */
export function plainWorkbook(response, options) {
  async function* rows() {
    let names;
    for await (const row of response) {
      if (!names) yield (names = Object.keys(row));
      yield names.map((name) => cellText(row[name]));
    }
  }
  return fileOf(rows(), options);
}

// titleRowsOf returns {line, own} for each row of a table's header.
function titleRowsOf(text, table) {
  const {above, titles, separator} = table;
  const header = commentedTitles({table, text}) ?? table.header;
  const whole = ({text, line}) => ({line, own: cutRow(text, separator, 0, Infinity).untrimmed});

  // R's header is a cell too short. A spreadsheet's is as long as the rows, and stays as the visitor has seen it.
  const isShort = titles?.length > header.cells.length;
  if (isShort) return [{...whole(header), shift: 1}];

  return [...titleRowsAbove(above, header, separator), header].map(whole);
}

/** appendedFile returns each row of a table from readIDs, with the rows of a response at its right. */
export async function appendedFile({text, table, column, width, readsMarked}, response, options) {
  const {names, resultOf} = await matcher(response);

  // A doubtful title was sent too. If it was found, it is none.
  const title = oneLine(table.title(column - 1));
  const isRow = mayBeID(table, column - 1) && !withoutValues.includes(resultOf(title).match);
  const firstLine = isRow ? table.header.line : table.body[0].line;
  const titleRows = isRow ? [{line: 0, own: []}] : titleRowsOf(text, table);
  const titles = addedTitles('ensembl', names, titleRows.at(-1).own);

  function* rows() {
    for (const row of titleRows) yield {...row, added: titles};

    for (const row of textRows(text, table.separator, undefined, Infinity)) {
      if (row.line < firstLine) continue;

      const isWithheld = !readsMarked && isCommentedOut(row, column - 1);
      const result = isWithheld ? {} : resultOf(joinDate(oneLine(row.cell(column - 1))));
      yield {line: row.line, own: row.untrimmed, added: names.map((name) => cellText(result[name]))};
    }
  }
  return ownFileOf(rows(), Math.max(width, ...titleRows.map(({own, shift = 0}) => own.length + shift)), options);
}
