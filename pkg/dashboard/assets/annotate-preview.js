// Tells a table from VCF and from a list by the first lines of a file, and proposes the roles of its columns.
import {Choice, cutTyped} from './annotate-choice.js';
import {firstLines} from './annotate-file.js';
import {commentOf, Input, isTableRow, locusAfterName, rolesByValues} from './annotate-input.js';
import {isBlank, RowReader, TableFinder} from './annotate-rows.js';
import {findTable} from './tables-layout.js';

const sampleRows = 100;

// withKnownTitles returns the table that a finder has found, unless that is a list below a heading.
function withKnownTitles({table, rows: all, needsValues}) {
  const rows = all.slice(0, sampleRows);
  const roles = needsValues ? rolesByValues(rows[0].cells) : table.propose(rows);
  const {separator, titles: header, shift} = table;

  const hasOneTitle = header.width === 1 || (separator === ' ' && roles[0] === 'variant');
  const isList = hasOneTitle && shift === 0 && 2 * rows.filter((row) => isTableRow(row.text)).length <= rows.length;
  return isList ? null : {separator, header, shift, rows, roles};
}

// withOtherTitles returns a table with unknown titles or with none, or null. list has read the lines as a list.
function withOtherTitles(lines, list) {
  const texts = list.variants.slice(0, sampleRows).map(({line}) => lines[line - 1]);
  const layout = texts.length > 0 && !list.header.columns && findTable(lines.join('\n'), 2);
  if (!layout) return null;

  const {separator, body} = layout;
  const hasTitles = layout.titles && rolesByValues(layout.header.cells).length === 0;
  const isProse = separator === ' ' && !/\d/.test(texts[0]);
  const hasRows = 2 * texts.filter(isTableRow).length > texts.length || locusAfterName.test(texts[0]);
  if (isProse || !(hasRows || (hasTitles && separator !== ' '))) return null;

  const first = hasTitles ? body[0] : cutTyped(texts[0], separator, list.variants[0].line);
  const heading = hasTitles ? layout.header : body.findLast((row) => row.line < first.line && row.width > 1);
  const rows = [first, ...body.filter((row) => row.line > first.line)];

  const header = heading && cutTyped(heading.text, separator, heading.line);
  const shift = hasTitles ? layout.titles.length - heading.width : 0;
  const roles = rows.map(({cells}) => rolesByValues(cells.slice(shift))).find(({length}) => length > 0) ?? [];
  return {separator, header, shift, rows, roles: shift ? ['', ...roles] : roles};
}

/**
 * previewOf reads the start of a Blob. titleLine is the text of its titles. Only a table has the other fields:
 *
 *   separator, titles   shift is 1 if the first title is an empty one that was added for row names
 *   rows, total         the first rows, and the number of all if that is known
 *   roles               the proposed role of each column, or ''
 *   comments, headings  the lines above the rows
 */
export async function previewOf(blob, signal) {
  const {lines, isWhole} = await firstLines(blob, signal);
  const list = new Input();
  const finder = new TableFinder(list, lines);
  finder.end(lines);

  const found = finder.hasBegun ? withKnownTitles(finder) : withOtherTitles(lines, list);
  if (!found) return {titleLine: finder.table?.titles.text};

  const {separator, header, shift, rows} = found;
  const titles = header ? [...Array(shift).fill(''), ...header.cells] : rows[0].cells.map(() => '');
  const width = Math.max(titles.length, ...rows.map((row) => row.width));
  const roles = Array.from({length: width}, (_, column) => found.roles[column] ?? '');

  const captions = lines.slice(0, (header ?? rows[0]).line - 1).filter((line) => !isBlank(line) && !commentOf(line));
  const headings = captions.map((line) => line.replace(/^"|"?[\s,;]*$/g, ''));
  const table = {separator, titleLine: header?.text, titles, shift, rows, roles, headings};

  const total = isWhole && new RowReader(new Choice(table, roles)).end(lines).length;
  return {...table, total, comments: list.header.comments};
}
