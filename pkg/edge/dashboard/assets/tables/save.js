// Joins the rows of /table to the visitor's own table. This module does not use the DOM.
import {cellOf, eachRow} from '../files/rows.js';
import {addedTitles, fileOf, ownFileOf, titleRowsOf} from '../files/saved-table.js';
import {isRemark} from '../files/table.js';
import {linesOf} from './response.js';

/** @typedef {{input?: string, match?: string, item?: number} & Record<string, unknown>} Result a row of /table */

/** joiningColumns must be among those of a response for appendedFile. */
export const joiningColumns = ['item', 'gene_id'];

const withoutValues = ['not_found', 'heading', 'no_rows', 'too_many'];

/**
 * resultOfCell joins the rows that answer one cell. It lists a gene once, however many of the cell's names it has.
 * @type {(rows: Result[], names: string[]) => Result}
 */
function resultOfCell(rows, names) {
  const found = rows.filter(({match}) => !withoutValues.includes(match));
  if (found.length === 0) return {match: rows.find(({match}) => match !== 'not_found')?.match ?? 'not_found'};
  if (rows.length === 1) return rows[0];

  const groups = Map.groupBy(found, (row) => JSON.stringify({...row, input: '', match: ''}));
  const distinct = [...groups.values()].map(([first]) => first);
  const values = Object.fromEntries(names.map((name) => [name, distinct.flatMap((row) => row[name])]));

  if (rows.some(({match}) => match === 'not_found')) return {...values, match: 'partly_found'};
  return {...values, match: distinct.length > 1 ? 'several' : distinct[0].match};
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

/**
 * appendedFile returns each row of the visitor's table, with its results at the right.
 * @param {import('./ids.js').Reading} reading
 * @param {object} answer
 * @param {string[]} answer.ids those of the request, which may lack the repeated ones
 * @param {string[]} answer.columns those that the visitor wants
 * @param {AsyncIterable<Result> | Result[]} answer.rows
 * @param {object} options those of saved-table.js
 */
export async function appendedFile(reading, {ids, columns, rows}, options) {
  const {sample, table, column, ids: sent, numbers, withheld, width} = reading;
  const names = ['input', 'match', ...columns];

  // A repeated cell has the same rows again.
  const byCell = new Map();
  for await (const row of rows) {
    const answer = byCell.get(ids[row.item - 1]);
    if (!answer) byCell.set(ids[row.item - 1], [row]);
    else if (answer[0].item === row.item) answer.push(row);
  }

  const titleRows = titleRowsOf(table);
  const titles = addedTitles('ensembl', names, titleRows.at(-1).own);

  function* ownRows() {
    for (const row of titleRows) yield {...row, added: titles};

    let next = 0;
    for (const row of eachRow(sample, table.layout)) {
      const {number, cells} = row;
      if (number <= table.layout.titleRow || isRemark(row, table.layout)) continue;

      // An empty cell is not found, and repeated titles have no result.
      const answer = number === numbers[next] ? (byCell.get(sent[next++]) ?? []) : null;
      let result = answer || !cellOf(row, column - 1) ? resultOfCell(answer ?? [], names) : {};
      if (withheld.has(number)) result = {match: 'not_sent'};

      yield {number, own: cells, added: names.map((name) => cellText(result[name]))};
    }
  }

  const widest = Math.max(width, ...titleRows.map(({own, shift = 0}) => own.length + shift));
  return ownFileOf(ownRows(), widest, {...options, titleRows});
}
