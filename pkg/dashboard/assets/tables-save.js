// Joins the rows of /table to the visitor's own table. This module does not use the DOM.
import {pacer} from './annotate-file.js';
import {padded, quoted} from './spreadsheet.js';
import {mayBeID} from './tables-column.js';
import {joinDate, linesOf, oneLine, splitItem} from './tables-ids.js';
import {range} from './tables-kinds.js';
import {cutRow, textRows} from './tables-rows.js';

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
  if (guard.isForPrograms || !cellPatterns[format]) return file;

  for await (const lines of linesOf(file.stream())) {
    const cells = lines.filter((line) => line.includes("'")).flatMap((line) => line.match(cellPatterns[format]));
    guard.apostrophes += cells.filter((cell) => /^"?'/.test(cell)).length;
  }
  return file;
}

// titleRowsOf returns the cells of each row of a table's header.
function titleRowsOf({above, header, titles, separator}, guard) {
  const cellsOf = (row) => guard.cellsOf(cutRow(row.text, separator, 0, Infinity));

  // R's header is a cell too short. A spreadsheet's is as long as the rows, and stays as the visitor has seen it.
  const isShort = titles?.length > header.cells.length;
  if (isShort) return [['', ...cellsOf(header)]];

  // Unlike a caption, a row above has several titles, and one of them is a column's own: Gene,Treated, / ,lfc,padj
  function hasTitles(row) {
    const filled = range(header.width).filter((column) => row.cell(column) !== '');
    return filled.length > 1 && filled.some((column) => ['', row.cell(column)].includes(header.cell(column)));
  }
  return [...above.filter(hasTitles), header].map(cellsOf);
}

/** appendedFile returns each row of a table from readIDs, with the rows of a response at its right. */
export async function appendedFile({text, table, column, width}, response, {format, guard, signal}) {
  const {names, resultOf} = await matcher(response);
  const pace = pacer(signal);

  // A doubtful title was sent too. If it was found, it is none.
  const title = oneLine(table.title(column - 1));
  const isRow = mayBeID(table, column - 1) && !withoutValues.includes(resultOf(title).match);
  const firstLine = isRow ? table.header.line : table.body[0].line;
  const titleRows = isRow ? [[]] : titleRowsOf(table, guard);
  const ownWidth = Math.max(width, ...titleRows.map((titles) => titles.length));

  const separator = format === 'csv' ? ',' : '\t';
  const write = (cell) => quoted(guard.ownCell(cell), separator);
  const line = (own, added) => [...padded(own, ownWidth), ...added].map(write).join(separator);

  const prefixed = names.map((name) => `ensembl_${name}`);
  const lines = titleRows.map((titles) => line(titles, prefixed));
  for (const row of textRows(text, table.separator, undefined, Infinity)) {
    if (row.line < firstLine) continue;

    const result = resultOf(joinDate(oneLine(row.cell(column - 1))));
    const added = names.map((name) => cellText(result[name]));
    lines.push(line(guard.cellsOf(row), added));
    await pace();
  }
  return new Blob([lines.join('\n'), '\n']);
}
