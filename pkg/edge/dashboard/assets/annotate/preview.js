// Tells a table from VCF and from a list, by the first lines of a file.
import {firstLines} from '../files/file.js';
import {hasDividedTitles, isDivided, proposeLayout} from '../files/layout.js';
import {cellOf, cutLine, rowsIn, separators, trim, widthOf} from '../files/rows.js';
import {quoted} from '../files/spreadsheet.js';
import {firstRows, isMarked, tableOf, titleCells} from '../files/table.js';
import {areMost} from '../files/values.js';
import {Choice} from './choice.js';
import {eachLine, ListInput} from './input.js';
import {
  findCells,
  findSeparator,
  fixedColumns,
  isTableRow,
  locusAfterName,
  recordCells,
  rolesByValues,
} from './line.js';
import {wholeVariant} from './outgoing.js';
import {proposeRoles} from './roles.js';
import {countParts, nameSite, roleOf, variantWords} from './titles.js';

/** @import {Sample} from '../files/file.js' */
/** @import {Layout, Row} from '../files/rows.js' */
/** @import {Table} from '../files/table.js' */

/**
 * @typedef {object} Preview
 * @property {Table} [table] unless the file is VCF or a list
 * @property {Row[]} [rows] those of a table's first lines, below the titles
 * @property {boolean} [isWhole] the table has no further rows
 * @property {Layout} [layout] that of VCF or of a list
 * @property {string} [titleLine] the titles above a list
 */

const judgedLines = 100;
const mostRowsAbove = 10;

/**
 * hasVCFHeader is false for a table that only begins with VCF's titles. Its cells may be quoted, and the user's own.
 * @param {ListInput} list
 */
function hasVCFHeader({header: {columns, titles, comments}}) {
  if (!columns) return false;
  if (comments.some((comment) => comment.startsWith('##'))) return true;

  const further = columns.slice(fixedColumns.length);
  const hasOwnColumns = further.some(Boolean) && further[0].toUpperCase() !== 'FORMAT';
  return !hasOwnColumns && !/^[^\t]*[,;]/.test(titles);
}

/** @param {Sample} sample */
const separatorsOf = ({sheet}) => (sheet?.width > 1 ? '\t' : separators);

/** @param {Row} row */
const hasVariant = (row) => !isMarked(row) && rolesByValues(row.cells.map(trim)).length > 0;

/**
 * trialOf reads the first rows with the proposed roles. It counts those that have a variant, and the others.
 * @param {Table} table
 */
function trialOf(table) {
  const choice = new Choice(table, proposeRoles(table));
  const read = choice.lacking() ? [] : table.rows.filter((row) => !choice.variantOf(row)?.isWithheld);

  // Below a row of the same width, what seems the title of genes may be a value: upstream_gene_variant
  const above = table.above.at(-1);
  const mayBeValues = above && widthOf(above) > 1 && above.cells.length === table.header?.cells.length;
  const isProof = (role, title) => roleOf(title) || (role === 'gene' && !mayBeValues);

  const usesTitle = choice.roles.some((role, column) => role && isProof(role, table.titles[column]));
  return {table, usesTitle, read: read.length, unread: table.rows.length - read.length};
}

/** @param {Table} table */
const holdsVariants = (table) => trialOf(table).read > 0;

/**
 * otherLayouts yields each reading in which one of the first rows has some usual title.
 * @type {(sample: Sample) => Generator<Partial<Layout>>}
 */
const otherLayouts = function* (sample) {
  for (const separator of separatorsOf(sample)) {
    const rows = firstRows(sample, {separator}).filter((row) => !row.cells[0].startsWith('##'));

    for (const [i, row] of rows.slice(0, -1).slice(0, mostRowsAbove).entries()) {
      if (hasVariant(row)) break;
      if (!isDivided(row) || !titleCells(row, separator).some(variantWords.isTitle)) continue;

      yield {separator, titleRow: row.number, hasRowNames: false};
      if (rows[i + 1].cells.length > widthOf(row)) yield {separator, titleRow: row.number, hasRowNames: true};
    }
  }
};

/**
 * isTable reports whether the visitor must choose columns. lines are those that a list would take for variants.
 * @type {(table: Table, lines: string[]) => boolean}
 */
function isTable(table, lines) {
  const {layout, above, header, titles, rows} = table;
  const hasSpaces = layout.separator === ' ';

  // A variant above the supposed titles would be lost.
  if (rows.length === 0 || above.some(hasVariant)) return false;

  // The separator may occur only in a caption. But rows may lack their notes: Variant,Note / rs699
  const dividesRows = 2 * rows.filter(isDivided).length >= rows.length;
  if (!dividesRows && (layout.hasRowNames || !variantWords.isTitle(titles[0]))) return false;

  // A comment has the width of the rows by chance: # format: chr pos ref alt
  const isComment = header && isMarked(header) && (hasSpaces ? !holdsVariants(table) : !titles.some(roleOf));

  // Spaces also divide the one title of a list, and its variants: Variant ID / APP V717I
  const headsNames = (title, column) => column > 0 && roleOf(title) && wholeVariant.test(cellOf(rows[0], column));
  const mayBeOneTitle = hasSpaces && !header?.isQuoted && countParts(titles) < 2 && !titles.some(headsNames);
  const hasOneTitle = !hasDividedTitles(table) || mayBeOneTitle;
  if (!hasOneTitle && (layout.hasRowNames || !isComment)) return true;

  // Below one title, the first cell may be the name of a row, or a chromosome: Mutation / 22 50524353 . C G
  if (layout.hasRowNames) return lines.length === 0 || areMost(lines, isTableRow);

  const isProse = hasSpaces && !/\d/.test(lines[0]);
  return !isProse && (areMost(lines, isTableRow) || locusAfterName.test(lines[0]));
}

/**
 * siteTitlesIn finds titles that name most parts of a variant. They need no further proof, whatever stands above them.
 * @type {(sample: Sample) => Partial<Layout>}
 */
function siteTitlesIn(sample) {
  for (const separator of separatorsOf(sample)) {
    const rows = firstRows(sample, {separator}).filter((row) => !isMarked(row) || row.startsQuoted); // R's "#CHROM"
    const top = rows.slice(0, -1).slice(0, mostRowsAbove + 1);
    const header = top.find((row) => hasVariant(row) || nameSite(row.cells.map(trim)));
    if (!header || hasVariant(header)) continue;

    // Typed titles may stand above pasted rows, which have another separator.
    const [line] = rows[rows.indexOf(header) + 1].cells;
    const other = [...separators].find((mark) => cutLine(line, mark).length === header.cells.length);
    const isMixed = other && !rows.slice(rows.indexOf(header) + 1).some(isDivided) && !sample.sheet;
    if (isMixed) sample.lines[header.number - 1] = header.cells.map((cell) => quoted(cell, other)).join(other);

    return {separator: isMixed ? other : separator, titleRow: header.number};
  }
  return {};
}

/**
 * proposeTable corrects the layout that fits any table by what the page knows of variants.
 * @type {(sample: Sample, list: ListInput, chosen?: Partial<Layout>) => Table}
 */
function proposeTable(sample, list, chosen = {}) {
  const lines = list.variants.slice(0, judgedLines).map(({line}) => sample.lines[line - 1]);
  const vocabulary = {...variantWords, accepts: (table) => isTable(table, lines)};
  const tableBy = (parts) => tableOf(sample, proposeLayout(sample, vocabulary, {...parts, ...chosen}));

  const known = siteTitlesIn(sample);
  let table = tableBy((chosen.separator ?? known.separator) === known.separator ? known : {});
  const isList = !table.layout.separator && chosen.separator === undefined;

  // The variants show which row has their titles, and under which of these they stand.
  let best = isList ? {table, read: 0, unread: Infinity} : trialOf(table);
  for (const parts of best.unread > 0 ? otherLayouts(sample) : []) {
    const trial = trialOf(tableBy(parts));
    const readsMore = trial.read > best.read || (trial.read === best.read && trial.unread < best.unread);
    if (readsMore && trial.read > 0 && trial.usesTitle && isTable(trial.table, lines)) best = trial;
  }
  table = best.table;

  const {separator} = table.layout;
  if (!separator || table.rows.length === 0) return table;

  // One cell above wide rows is a caption, and no title of R's vector.
  const isCaption = table.header && !hasDividedTitles(table) && table.width > 2;
  if (isCaption && best.read === 0) table = tableBy({separator, titleRow: 0});
  if (table.header || 'titleRow' in chosen) return table;

  // Words above the first variant are titles in any language, or else captions.
  const headings = table.rows.filter(({number}) => number <= list.header.lines);
  if (headings.length > 0 && widthOf(headings.at(-1)) > 1)
    return tableBy({separator, titleRow: headings.at(-1).number});
  return {...table, above: [...table.above, ...headings], rows: table.rows.slice(headings.length)};
}

/**
 * isVCF reports whether the records of a file are read whole, so that they keep their QUAL, FILTER and samples.
 * @type {(list: ListInput, sample: Sample) => boolean}
 */
function isVCF(list, sample) {
  if (!hasVCFHeader(list)) return false;
  if (/^\W*#/.test(list.header.titles)) return true;

  // R drops the #. It may also add the names of rows, and write TRUE for T.
  const cells = recordCells(sample.lines[list.header.lines] ?? '');
  const isShifted = cells?.length > list.header.titles.split(/\s+/).length;
  return /\WQUAL\b/i.test(list.header.titles) && Boolean(cells) && !isShifted;
}

/**
 * layoutOfList returns how the rows of VCF or of a list are cut. Records may have notes beside them, as any table has.
 * @type {(list: ListInput, sample: Sample, quotesAreText?: boolean) => Layout}
 */
function layoutOfList({header, variants}, sample, quotesAreText) {
  const records = variants.slice(0, judgedLines).map(({line}) => sample.lines[line - 1]);
  const [record = ''] = records;
  const titles = header.columns ? header.titles : '';
  const ofTitles = findSeparator(titles, /^POS$/i);

  // Titles or a first record may be typed above pasted records. Nobody types tabs, so these are the pasted ones.
  const arePasted = ofTitles === '\t' && records.some((line) => findSeparator(line) === ofTitles);
  const separator = arePasted ? ofTitles : (findSeparator(record) ?? ofTitles);

  if (sample.sheet && (sample.sheet.width > 1 || !separator)) return {separator: '\t'};
  if (!separator) return eachLine;

  const {length: width} = header.columns ? findCells(titles, /^POS$/i) : cutLine(record, separator);
  return {separator, quotesAreText, titleRow: header.lines, width};
}

/**
 * previewOf reads the start of a Blob or a sheet. chosen has the parts of the layout that the visitor has set.
 * @type {(opened: object, signal?: AbortSignal, chosen?: Partial<Layout>) => Promise<Preview>}
 */
export async function previewOf(opened, signal, chosen) {
  const sample = await firstLines(opened, signal);
  const list = new ListInput({}, eachLine);
  for (const row of rowsIn(sample, eachLine)) list.readRow(row);

  const asList = {layout: layoutOfList(list, sample, chosen?.quotesAreText)};
  if (isVCF(list, sample)) return asList;

  const table = proposeTable(sample, list, chosen);
  const {layout, header, above} = table;
  const isList = !layout.separator || table.rows.length === 0;
  if (isList && chosen?.separator === undefined)
    return {...asList, titleLine: header && sample.lines[layout.titleRow - 1]};

  const lastAbove = (header ?? above.at(-1))?.number ?? 0;
  return {table, rows: rowsIn(sample, layout).filter(({number}) => number > lastAbove), isWhole: sample.isWhole};
}
