// Tells a table from VCF and from a list by the first lines of a file, and proposes the roles of its columns.
import {Choice, cutTyped} from './choice.js';
import {firstLines} from '../files/file.js';
import {commentOf, Input} from './input.js';
import {isTableRow, locusAfterName, rolesByValues} from './line.js';
import {isBlank, isRemark, rowAt, rowCutter, rowReader, withoutCommentMark} from './rows.js';
import {findTitles, numberSign, titlesAbove} from './titles.js';
import {findTable as findLayout} from '../tables/layout.js';
import {cutRow} from '../tables/rows.js';

const sampleRows = 100;
const mostLinesAbove = 10;

// vcfTitles matches titles that VCF has, followed by any samples.
const vcfTitles = /^\W*CHROM\W+POS\W+ID\W+REF\W+ALT(?:\W+(?:QUAL|FILTER|INFO))*(?:\W+FORMAT\b.*|\W*)$/i;

// hasVCFHeader is false for a table that only begins with VCF's titles. Its cells may be quoted, and the user's own.
function hasVCFHeader({header: {columns, titles, comments}}) {
  if (!columns) return false;
  if (comments.some((comment) => comment.startsWith('##'))) return true;
  return vcfTitles.test(titles) && !/^[^\t]*[,;]/.test(titles);
}

// findKnownTable returns {table, rows} for the known titles above the first row. list has read the lines as a list.
function findKnownTable(lines, list) {
  let table, commented; // the titles in a comment may be a mere remark

  for (let at = 0, listed = 0; at < lines.length && listed <= mostLinesAbove; at++) {
    const [text, line] = [lines[at], at + 1];
    if (hasVCFHeader(list) && /^"?#CHROM/i.test(text)) break;
    if (isBlank(text) || (!table && /^"?##/.test(text))) continue;
    if (isRemark(table ? rowAt(lines, at, table).text : text, table ?? commented, table?.width)) {
      commented = findTitles(withoutCommentMark(text), line) ?? commented;
      continue;
    }

    const isFirst = !table && line <= list.variants[0]?.line;
    const found = (isFirst && titlesAbove(text, line, lines[at + 1] ?? '')) || findTitles(text, line);

    if (found && (!table || found.replace(table, lines.slice(line, line + sampleRows)))) {
      table = (found.titles.open && findTitles(rowAt(lines, at, found).text, line)) || found;
      at += table.titles.text.split('\n').length - 1;
      continue;
    }

    if (commented && !commented.areRemark(rowAt(lines, at, commented).text)) table ??= commented;
    if (table) return {table, rows: rowCutter(table, line)(lines).slice(0, sampleRows)};
    commented = null;
    listed++;
  }
  return {table, rows: []};
}

// withKnownTitles returns the table that findKnownTable has found, unless that is VCF or a list below a heading.
function withKnownTitles({table, rows}, list) {
  const roles = table.propose(rows) ?? rolesByValues(rows[0].cells);
  const {separator, titles: header, shift} = table;

  // A record keeps its QUAL, FILTER and samples.
  const hasQual = /^QUAL(?:$|,FILTER$)/i.test(header.cells.slice(5, 7).join()) && !('end' in table.at);
  const hasOthers = table.roles.get('info')?.[0] === 7 || (hasQual && !rows[0].cells.slice(3, 5).includes('TRUE'));
  const isVCF = hasVCFHeader(list) && hasOthers;

  const hasOneTitle = header.width === 1 || (separator === ' ' && roles[0] === 'variant');
  const isList = hasOneTitle && 2 * rows.filter((row) => isTableRow(row.text)).length <= rows.length;
  return (isVCF || isList) && shift === 0 ? null : {separator, header, shift, rows, roles};
}

// withOtherTitles returns a table with unknown titles or with none, or null.
function withOtherTitles(lines, list) {
  const texts = list.variants.slice(0, sampleRows).map(({line}) => lines[line - 1]);
  const layout = texts.length > 0 && !list.header.columns && findLayout(lines.join('\n'), 2);
  if (!layout) return null;

  const {separator, body} = layout;
  const hasTitles = layout.titles && rolesByValues(layout.header.cells).length === 0;
  const isProse = separator === ' ' && !/\d/.test(texts[0]);
  const hasRows = 2 * texts.filter(isTableRow).length > texts.length || locusAfterName.test(texts[0]);
  if (isProse || !(hasRows || (hasTitles && separator !== ' '))) return null;

  const first = hasTitles ? body[0] : cutTyped(texts[0], separator, list.variants[0].line);
  const heading = hasTitles ? layout.header : body.findLast((row) => row.line < first.line && row.width > 1);
  const rows = [first, ...body.filter((row) => row.line > first.line)];

  // The layout has skipped titles that begin with # as a comment.
  const above = cutTyped(lines[first.line - 2] ?? '', separator, first.line - 1);
  const fitsRow = above.cells.length === first.cells.length;
  const numbered = fitsRow && numberSign.test(above.text) ? above : undefined;

  const header = heading ? cutTyped(heading.text, separator, heading.line) : numbered;
  const shift = hasTitles ? layout.titles.length - heading.width : 0;
  const roles = rows.map(({cells}) => rolesByValues(cells.slice(shift))).find(({length}) => length > 0) ?? [];
  return {separator, header, shift, rows, roles: shift ? ['', ...roles] : roles};
}

/**
 * previewOf reads the start of a Blob. titleLine is the text of its titles. Only a table has the other fields:
 *
 *   separator, titles   shift is 1 if the first title is an empty one that was added for row names
 *   header, above       the Row of the titles, if there is one, and those above it that are no comments
 *   rows, total         the first rows, and the number of all if that is known
 *   roles               the proposed role of each column, or ''
 *   comments, headings  the lines above the rows
 */
export async function previewOf(blob, signal) {
  const {lines, isWhole} = await firstLines(blob, signal);
  const list = new Input();
  lines.forEach((line, i) => list.readLine(line, i + 1));

  const known = findKnownTable(lines, list);
  const found = known.rows.length > 0 ? withKnownTitles(known, list) : withOtherTitles(lines, list);
  if (!found) return {titleLine: known.table?.titles.text};

  const {separator, header, shift, rows} = found;
  const titles = header ? [...Array(shift).fill(''), ...header.cells] : rows[0].cells.map(() => '');
  const width = Math.max(titles.length, ...rows.map((row) => row.width));
  const roles = Array.from({length: width}, (_, column) => found.roles[column] ?? '');

  const before = lines.slice(0, rows[0].line - 1);
  const above = before
    .slice(0, (header ?? rows[0]).line - 1)
    .flatMap((text, i) => (isBlank(text) || commentOf(text) ? [] : cutRow(text, separator, i + 1, Infinity)));
  const headings = above.map(({text}) => text.replace(/^"|"?[\s,;]*$/g, ''));
  const table = {separator, header, above, titleLine: header?.text, titles, shift, rows, roles, headings};

  // Titles in a comment are saved with its mark.
  const written = header && lines[header.line - 1];
  if (written?.endsWith(header.text)) header.untrimmed[0] = written.slice(0, -header.text.length) + header.untrimmed[0];

  const total = isWhole && rowReader(new Choice(table, roles))(lines).length;
  return {...table, total, comments: before.map(commentOf).filter(Boolean)};
}
