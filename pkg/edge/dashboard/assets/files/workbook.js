// Reads the sheets of an .xlsx workbook as typed cells. This module does not use the DOM.
import {mostBytes} from './file.js';
import {mostColumns, mostRows, printsAsNumber} from './spreadsheet.js';
import {builtInFormat, dateWriter, daysOf} from './workbook-dates.js';
import {check, entriesOf, readXML} from './workbook-zip.js';

const isTrue = (value) => value === '1' || value === 'true';

// A Refusal has a message for the user.
class Refusal extends Error {}

function checkSize(bytes) {
  if (bytes <= mostBytes) return;
  throw new Refusal(`This workbook unpacks to more than ${mostBytes / 1e6} MB. Save the columns you need as CSV.`);
}

/** @returns {never} */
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
const withControls = (text) =>
  text.replace(/_x([\dA-Fa-f]{4})_/g, (_, hex) => String.fromCharCode(parseInt(hex, 16)));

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

// readStyles returns the number format of each style of cells: {id, code, writeDate}. A built-in one has no code.
async function readStyles(entry, from1904, signal) {
  const codes = new Map();
  const formats = [];
  let isOfCells = false; // named styles have elements xf too
  if (!entry) return formats;

  await readXML(entry, signal, {
    numFmt: ({numFmtId, formatCode}) => codes.set(numFmtId, formatCode),
    cellXfs: () => (isOfCells = true),
    '/cellXfs': () => (isOfCells = false),
    xf({numFmtId: id}) {
      const code = codes.get(id);
      if (isOfCells)
        formats.push({id: Number(id) || 0, code, writeDate: dateWriter(code ?? builtInFormat(id), from1904)});
    },
  });
  return formats;
}

const textCell = (text) => ({text, type: 's', value: text});

// typedCell returns the text that the page reads of a cell, and the type and value that a workbook stores.
function typedCell({type, style, value, hasResult, formula}, {strings, formats, from1904}) {
  if (type === 'str' && hasResult) return textCell(withControls(value));

  // A script may write a formula without its result. An empty cell would hide that.
  if (value === '') return textCell(formula);

  if (type === 's') return textCell(strings[Number(value)]);
  if (type === 'b') return {text: isTrue(value) ? 'TRUE' : 'FALSE', type, value: isTrue(value) ? '1' : '0'};
  if (type === 'e') return {text: value, type, value};

  const number = {n: Number, d: daysOf}[type]?.(value, from1904);
  if (!Number.isFinite(number)) return textCell(value);

  const writeDate = formats[style]?.writeDate;
  if (writeDate) return {text: writeDate(number), type: 'n', value: String(number)};
  if (type === 'd') return textCell(value);

  // Excel stores 0.07 as 7.0000000000000007E-2. A whole number stays, because it may have more digits than a Number.
  const text = /^\d+$/.test(value) ? value : String(number);
  return {text, type, value: text};
}

// cellOf returns a cell for workbook-write.js. To save memory, that is only its text if the text tells all.
function cellOf(read, workbook) {
  const cell = typedCell(read, workbook);
  const hasFormat = workbook.formats[read.style]?.id > 0;
  if (cell.text === '') return '';
  if (hasFormat) return {...cell, style: Number(read.style) + 1};

  // As a text, a long number would get a format that shows 15 digits.
  if (cell.type === 'n' && cell.text.length > 11) return cell;

  return cell.type === (printsAsNumber(cell.text) ? 'n' : 's') ? cell.text : cell;
}

const textOf = (cell) => cell.text ?? cell;

// plainText returns a cell for a saved text. Its format may hide the year of a date, or add the zeros of an ID.
function plainText(cell, {formats, writeDay, writeMoment}) {
  if (cell.type !== 'n' || !cell.style) return textOf(cell);

  const {code = '', writeDate} = formats[cell.style - 1];
  const number = Number(cell.value);
  if (writeDate?.hasDay) return (Number.isInteger(number) ? writeDay : writeMoment)(number);
  return /^0+$/.test(code) && /^\d+$/.test(cell.text) ? cell.text.padStart(code.length, '0') : cell.text;
}

// columnOf returns the column of a reference such as AB12, from 0.
function columnOf(reference) {
  let column = 0;
  for (let i = 0; reference[i] >= 'A'; i++) column = 26 * column + parseInt(reference[i], 36) - 9;
  return column - 1;
}

// fillMerged copies the value of a range such as B2:B3 to its further rows, because it belongs to each of them.
// It reports whether the range has several columns.
function fillMerged(rows, range) {
  const [, left, top, right, bottom] = /^([A-Z]{1,3})(\d+):([A-Z]{1,3})(\d+)$/.exec(range) ?? [];
  if (!left) return false;

  const column = columnOf(left);
  const cell = rows[Number(top) - 1]?.cells[column];
  if (cell) rows.slice(top, bottom).forEach(({cells}) => (cells[column] ??= cell));
  return left !== right;
}

// readRows returns rows, with {cells, isHidden} at the index of each that has a value, and the merges across columns.
async function readRows(entry, workbook, signal) {
  const rows = [];
  const merges = [];
  let row = -1;
  let cells, column, cell, isHidden;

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
      const kept = cellOf(cell, workbook);
      check(column >= 0 && column < mostColumns && typeof textOf(kept) === 'string');
      if (kept === '') return;

      check(!cells[column]);
      cells[column] = kept;
    },
    '/row'() {
      if (cells.length === 0) return;
      check(Number.isInteger(row) && row >= 0 && row < mostRows);
      check(!rows[row]);
      rows[row] = {cells, isHidden};
    },
    mergeCell({ref}) {
      const isWide = fillMerged(rows, ref);
      if (isWide) merges.push(ref);
    },
  });
  return {rows, merges};
}

/**
 * @typedef {object} Sheet
 * @property {string} name
 * @property {{cells: any[], isHidden?: boolean}[]} rows a cell is a text, or {text, type, value, style}
 * @property {number} width
 * @property {string[]} merges
 */

async function readSheet({name, entry}, workbook, signal, readsHidden = false) {
  const {rows: filled, merges} = await readRows(entry, workbook, signal);
  if (filled.length === 0) throw new Refusal('This sheet is empty.');

  const rows = Array.from(filled, (row) => row ?? {cells: []});
  const width = rows.reduce((most, {cells}) => Math.max(most, cells.length), 0);

  // Many cells can refer to one long string, and one far cell widens all rows.
  const sizeOf = ({cells}) => cells.reduce((size, cell) => size + textOf(cell).length, width);
  checkSize(filled.reduce((size, row) => size + sizeOf(row), 0));

  const {formats, from1904} = workbook;
  const sheet = {name, rows, width, merges, formats, from1904, plainText: (cell) => plainText(cell, workbook)};
  return {sheet, readsHidden, hiddenRows: rows.filter((row) => row.isHidden).length};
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
      const read = (signal, readsHidden) => readSheet({name, entry}, workbook, signal, readsHidden).catch(explain);
      if (type === 'worksheet') sheets.push({name, read}); // a chart may be a sheet too
    },
  });
  if (sheets.length === 0) throw otherType;

  workbook.strings = await readStrings(ofType(links, 'sharedStrings')?.entry, signal);
  workbook.formats = await readStyles(ofType(links, 'styles')?.entry, workbook.from1904, signal);
  workbook.writeDay = dateWriter('yyyy-mm-dd', workbook.from1904);
  workbook.writeMoment = dateWriter('yyyy-mm-dd hh:mm:ss', workbook.from1904);
  return sheets;
}

/**
 * readWorkbook resolves to {name, read} for each visible sheet. read(signal, readsHidden) resolves to an
 * OpenSheet of file.js, whose hiddenRows counts the rows that a filter or the user has hidden.
 */
export const readWorkbook = (blob, signal) => listSheets(blob, signal).catch(explain);
