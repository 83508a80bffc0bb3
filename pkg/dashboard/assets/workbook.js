// Reads the sheets of an .xlsx workbook as text with tabs. This module does not use the DOM.
import {mostBytes, pacer} from './annotate-file.js';
import {quoted} from './spreadsheet.js';
import {builtInFormat, dateWriter, daysOf} from './workbook-dates.js';
import {check, entriesOf, readXML} from './workbook-zip.js';

// These are the limits of Excel.
const mostRows = 2 ** 20;
const mostColumns = 2 ** 14;

// A header and the captions above it have at most this many rows.
const mostHeaderRows = 6;

const isTrue = (value) => value === '1' || value === 'true';

// A Refusal has a message for the user.
class Refusal extends Error {}

function checkSize(bytes) {
  if (bytes <= mostBytes) return;
  throw new Refusal(`This workbook unpacks to more than ${mostBytes / 1e6} MB. Save the columns you need as CSV.`);
}

function explain(error) {
  if (error instanceof Refusal || error.name === 'AbortError') throw error;
  throw new Error('This workbook is damaged or incomplete. Save or download it again.', {cause: error});
}

// linksOf returns {id, type, path, entry} for each file that one file of the archive refers to.
async function linksOf(entries, source, signal) {
  const list = entries.get(source.replace(/[^/]*$/, '_rels/$&.rels'));
  const links = [];
  if (!list) return links;

  await readXML(list, signal, {
    Relationship({Id: id, Type: type, Target: target, TargetMode: mode}) {
      if (mode === 'External') return;

      const path = decodeURI(new URL(target, `file:///${source}`).pathname)
        .slice(1)
        .toLowerCase();
      links.push({id, type: type.split('/').at(-1), path, entry: entries.get(path)});
    },
  });
  return links;
}

// Excel writes a control character as in _x000D_.
const withControls = (text) => text.replace(/_x([\dA-Fa-f]{4})_/g, (_, hex) => String.fromCharCode(`0x${hex}`));

// textHandlers returns handlers that join the differently styled runs in an element, and pass its text to accept.
function textHandlers(element, accept) {
  let text = '';
  let isPronunciation = false; // Japanese text has one, which the cell does not show

  return {
    [element]: () => (text = ''),
    t: (_, run) => (text += isPronunciation ? '' : run),
    rPh: () => (isPronunciation = true),
    '/rPh': () => (isPronunciation = false),
    [`/${element}`]: () => accept(withControls(text)),
  };
}

async function readStrings(entry, signal) {
  const strings = [];
  const handlers = textHandlers('si', (text) => strings.push(text));
  if (entry) await readXML(entry, signal, handlers);
  return strings;
}

// readStyles returns the result of dateWriter for each style of cells.
async function readStyles(entry, from1904, signal) {
  const formats = new Map();
  const writers = [];
  let isOfCells = false; // named styles have elements xf too
  if (!entry) return writers;

  await readXML(entry, signal, {
    numFmt: ({numFmtId, formatCode}) => formats.set(numFmtId, formatCode),
    cellXfs: () => (isOfCells = true),
    '/cellXfs': () => (isOfCells = false),
    xf({numFmtId}) {
      if (isOfCells) writers.push(dateWriter(formats.get(numFmtId) ?? builtInFormat(numFmtId), from1904));
    },
  });
  return writers;
}

function cellText({type, style, value, hasResult, formula}, {strings, dateWriters, from1904}) {
  if (type === 'str' && hasResult) return withControls(value);

  // A script may write a formula without its result. An empty cell would hide that.
  if (value === '') return formula;

  const writeDate = dateWriters[style];
  if (type === 's') return strings[Number(value)];
  if (type === 'b') return isTrue(value) ? 'TRUE' : 'FALSE';
  if (type !== 'n' && type !== 'd') return value;

  const number = type === 'd' ? daysOf(value, from1904) : Number(value);
  if (Number.isNaN(number)) return value;
  if (writeDate) return writeDate(number);

  // Excel stores 0.07 as 7.0000000000000007E-2. A whole number stays, because it may have more digits than a Number.
  return type === 'd' || /^\d+$/.test(value) ? value : String(number);
}

// columnOf returns the column of a reference such as AB12, from 0.
function columnOf(reference) {
  let column = 0;
  for (let i = 0; reference[i] >= 'A'; i++) column = 26 * column + parseInt(reference[i], 36) - 9;
  return column - 1;
}

// repeatTitles writes a title that is merged over the rows of a header into each of them. The lowest row then has
// the title of every column. top has {index, cells} of the sheet's first rows, and merges the ranges that begin there.
function repeatTitles(top, merges) {
  const upper = top.find(({index}) => merges.some(({first}) => first === index));
  if (!upper) return;

  // Unlike merged rows of values, the lower rows of a header have titles where the upper one has a group.
  const hasSubtitles = (cells) => cells.some((_, column) => !upper.cells[column]);
  const lower = top.filter(({index, cells}) => index > upper.index && hasSubtitles(cells));

  for (const {column, first, last} of merges) {
    if (first !== upper.index || !upper.cells[column]) continue;

    for (const {index, cells} of lower) {
      if (index <= last) cells[column] ??= upper.cells[column];
    }
  }
}

// mergedColumn returns the column and the first and last row of a range such as B1:B2, or null for another shape.
function mergedColumn(range) {
  const [, letters, first, last] = /^([A-Z]{1,3})(\d+):\1(\d+)$/.exec(range) ?? [];
  return letters ? {column: columnOf(letters), first: first - 1, last: last - 1} : null;
}

const rowOf = (cells) => ({text: cells.join('\t'), width: cells.length});

// readRows returns rows, with {text, width} at the index of each that has a value, and the number of the hidden ones.
async function readRows(entry, workbook, signal) {
  const rows = [];
  let row = -1;
  let size = 0; // many cells can refer to one long string
  let hiddenRows = 0;
  let cells, column, cell, isHidden;

  const top = [];
  const merges = [];

  await readXML(entry, signal, {
    row({r: number, hidden}) {
      row = number ? number - 1 : row + 1;
      [cells, column] = [[], -1];
      isHidden = isTrue(hidden);
    },
    c({r: reference, t: type = 'n', s: style = 0}) {
      column = reference ? columnOf(reference) : column + 1;
      cell = {type, style, value: '', formula: ''};
    },
    v: (_, text) => Object.assign(cell, {value: text, hasResult: true}),
    f: (_, text) => cell && (cell.formula = `=${text}`), // a rule of validation has a formula too
    ...textHandlers('is', (text) => (cell.value = text)),

    '/c'() {
      const text = cellText(cell, workbook);
      check(column >= 0 && column < mostColumns);

      size += text.length;
      checkSize(size);
      if (text === '') return;

      check(!cells[column]);
      cells[column] = quoted(text);
    },
    '/row'() {
      if (cells.length === 0) return;
      check(Number.isInteger(row) && row >= 0 && row < mostRows);
      check(!rows[row]);

      size += cells.length;
      rows[row] = rowOf(cells);
      if (isHidden) hiddenRows++;
      if (top.length < mostHeaderRows) top.push({index: row, cells});
    },
    mergeCell({ref}) {
      const merge = mergedColumn(ref);
      const isAtTop = top.some(({index}) => index === merge?.first);
      if (isAtTop) merges.push(merge);
    },
  });

  repeatTitles(top, merges);
  for (const {index, cells} of top) rows[index] = rowOf(cells);
  return {rows, hiddenRows};
}

// readSheet gives all rows the same width, as in CSV. Otherwise a short row of titles would suggest R's row names.
async function readSheet(entry, workbook, signal) {
  const {rows, hiddenRows} = await readRows(entry, workbook, signal);
  if (rows.length === 0) throw new Refusal('This sheet is empty.');

  const width = rows.reduce((most, row) => Math.max(most, row.width), 0);
  checkSize(rows.reduce((sum, row) => sum + row.text.length + width - row.width, 0));

  const lineOf = (row) => (row ? `${row.text}${'\t'.repeat(width - row.width)}\n` : '\n');
  const rowsPerPart = 2000;
  const pace = pacer(signal);
  const parts = [];

  for (let at = 0; at < rows.length; at += rowsPerPart) {
    parts.push(new Blob([Array.from(rows.slice(at, at + rowsPerPart), lineOf).join('')]));
    await pace();
  }
  return Object.assign(new Blob(parts), {hiddenRows});
}

async function openArchive(blob) {
  checkSize(blob.size);
  const entries = entriesOf(new Uint8Array(await blob.arrayBuffer()));

  const all = [...entries.values()];
  checkSize(all.reduce((sum, {size}) => sum + size, 0));
  if (all.some(({isEncrypted}) => isEncrypted)) throw new Refusal('This archive is encrypted. Unpack it first.');
  return entries;
}

async function listSheets(blob, signal) {
  const entries = await openArchive(blob);
  const ofType = (links, wanted) => links.find(({type}) => type === wanted);
  const otherType = new Refusal('This file is no .xlsx workbook. Save it as .xlsx or CSV, or unpack a ZIP archive.');

  const main = ofType(await linksOf(entries, '', signal), 'officeDocument');
  if (!main?.path.endsWith('.xml')) throw otherType;

  const links = await linksOf(entries, main.path, signal);
  const byID = new Map(links.map((link) => [link.id, link]));
  const workbook = {from1904: false};
  const sheets = [];

  await readXML(main.entry, signal, {
    workbookPr: ({date1904}) => (workbook.from1904 ||= isTrue(date1904)),
    sheet({name, id, state = 'visible'}) {
      if (state !== 'visible') return;

      const {type, entry} = byID.get(id);
      const read = (signal) => readSheet(entry, workbook, signal).catch(explain);
      if (type === 'worksheet') sheets.push({name, read}); // a chart may be a sheet too
    },
  });
  if (sheets.length === 0) throw otherType;

  workbook.strings = await readStrings(ofType(links, 'sharedStrings')?.entry, signal);
  workbook.dateWriters = await readStyles(ofType(links, 'styles')?.entry, workbook.from1904, signal);
  return sheets;
}

/**
 * readWorkbook resolves to {name, read} for each visible sheet. read(signal) resolves to a Blob of its text. The Blob's
 * hiddenRows counts the rows of that text that a filter or the user has hidden.
 */
export const readWorkbook = (blob, signal) => listSheets(blob, signal).catch(explain);
