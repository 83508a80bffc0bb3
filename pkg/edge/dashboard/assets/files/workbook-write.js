// Writes an .xlsx workbook with one sheet. This module does not use the DOM.
//
// A cell is a text, or {type, value, style} as workbook.js has read it.
import {belowSmallest, mostColumns, mostRows, numberFormatOf, padded} from './spreadsheet.js';

const longestCell = 32_767;
const mostBytes = 2 ** 32 - 2; // of a file in a ZIP archive without ZIP64
const lastBuiltInFormat = 163;
const pieceLength = 1 << 18;

const schemas = 'http://schemas.openxmlformats.org/';
const main = `xmlns="${schemas}spreadsheetml/2006/main"`;
const relationships = `${schemas}officeDocument/2006/relationships`;

// checkLimit throws an error with offersText, because text has no such limit.
function checkLimit(amount, most, unit) {
  if (amount <= most) return;
  throw Object.assign(new Error(`A workbook holds at most ${most.toLocaleString('en')} ${unit}.`), {offersText: true});
}

const inXML = (text) => text.replace(/[<>&"]/g, (c) => `&#${c.charCodeAt(0)};`);

// XML has no control characters, so Excel writes them as in _x000D_. A text that looks like that is escaped too.
const unwritable = /[^\t\n -\ufffd]|_(?=x[\da-f]{4})/gi;
const asCode = (c) => `_x${c.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}_`;

// Styles holds the number formats of the user's own workbook, and then those that the written numbers need.
class Styles {
  #own;
  #added = new Map(); // a style's number by its format

  constructor(own) {
    this.#own = own;
  }

  // Style 0 has no format.
  numberOf(format) {
    if (format === '') return 0;
    if (!this.#added.has(format)) this.#added.set(format, 1 + this.#own.length + this.#added.size);
    return this.#added.get(format);
  }

  // This is a generator, so that it runs after the sheet is written.
  *xml() {
    const firstFree = this.#own.reduce((most, {id}) => Math.max(most, id), lastBuiltInFormat) + 1;
    const added = [...this.#added.keys()].map((code, i) => ({id: firstFree + i, code}));

    const declared = new Map([...this.#own, ...added].filter(({code}) => code).map(({id, code}) => [id, code]));
    const codes = [...declared].map(([id, code]) => `<numFmt numFmtId="${id}" formatCode="${inXML(code)}"/>`);

    // A number that is wider than its column would show as ####.
    const shrinks = 'applyAlignment="1"><alignment shrinkToFit="1"/></xf>';
    const styles = [
      ...this.#own.map(({id}) => `<xf numFmtId="${id}" applyNumberFormat="1"/>`),
      ...added.map(({id}) => `<xf numFmtId="${id}" applyNumberFormat="1" ${shrinks}`),
    ];

    yield (
      `<styleSheet ${main}><numFmts>${codes.join('')}</numFmts>` +
      '<fonts><font><sz val="11"/><name val="Calibri"/></font></fonts>' +
      '<fills><fill><patternFill patternType="none"/></fill><fill><patternFill patternType="gray125"/></fill></fills>' +
      `<borders><border/></borders><cellStyleXfs><xf/></cellStyleXfs><cellXfs><xf/>${styles.join('')}</cellXfs>` +
      '</styleSheet>'
    );
  }
}

// typed returns the type, the value and the style that a text gets.
function typed(text, styles) {
  const format = numberFormatOf(text);
  if (format === null) return {type: 's', value: text};

  const value = format === belowSmallest.format ? belowSmallest.value : Number(text);
  return {type: 'n', value, style: styles.numberOf(format)};
}

const isTooSmall = (cell) =>
  typeof cell === 'string' && /e-0*\d{3}|0{300}/i.test(cell) && numberFormatOf(cell) === belowSmallest.format;

// withNote adds a cell with the texts of a row's numbers that are too small. The titles are written before the need
// for that cell is known, so it names its columns itself.
function withNote(row, titles) {
  if (!row.some(isTooSmall)) return row;

  const titleOf = (column) => titles[column]?.value ?? (titles[column] || lettersOf(column));
  const written = row.flatMap((cell, column) => (isTooSmall(cell) ? `${titleOf(column)} is ${cell}` : []));
  return [...padded(row, Math.max(row.length, titles.length)), written.join('; ')];
}

function cellXML(cell, place, styles) {
  if (!cell) return '';

  const {type, value, style} = typeof cell === 'string' ? typed(cell, styles) : cell;
  const start = style ? `<c r="${place}" s="${style}"` : `<c r="${place}"`;
  if (type === 'n') return `${start}><v>${value}</v></c>`;
  if (type !== 's') return `${start} t="${type}"><v>${inXML(value)}</v></c>`;

  checkLimit(value.length, longestCell, 'characters in a cell');
  const space = /\s/.test(value) ? ' xml:space="preserve"' : '';
  return `${start} t="inlineStr"><is><t${space}>${inXML(value.replace(unwritable, asCode))}</t></is></c>`;
}

const lettersOf = (column) =>
  column < 0 ? '' : lettersOf(Math.floor(column / 26) - 1) + String.fromCharCode(65 + (column % 26));

// Frozen rows never scroll away, so more of them would fill a small screen.
const mostFrozen = 10;

function frozenXML(titleRow) {
  if (titleRow === 0 || titleRow > mostFrozen) return '';

  const pane = `<pane ySplit="${titleRow}" topLeftCell="A${titleRow + 1}" activePane="bottomLeft" state="frozen"/>`;
  return `<sheetViews><sheetView workbookViewId="0">${pane}</sheetView></sheetViews>`;
}

// sheetXML sets sheet.filtered to the range of the titles and the rows below them, if there are titles.
async function* sheetXML(rows, sheet, styles) {
  const {titleRow, merges} = sheet;
  const letters = [];
  let titles = [];
  let number = 0;
  let width = 0;

  // In a narrower column, a date would show as ####.
  let xml = `<worksheet ${main}>${frozenXML(titleRow)}`;
  xml += '<sheetFormatPr defaultColWidth="18" defaultRowHeight="15"/><sheetData>';

  for await (const row of rows) {
    checkLimit(++number, mostRows, 'rows');
    if (number === titleRow) titles = row;

    const cells = withNote(row, titles);
    checkLimit(cells.length, mostColumns, 'columns');
    width = Math.max(width, cells.length);

    xml += `<row r="${number}"${row.isHidden ? ' hidden="1"' : ''}>`;
    cells.forEach((cell, column) => (xml += cellXML(cell, (letters[column] ??= lettersOf(column)) + number, styles)));
    xml += '</row>';
    if (xml.length < pieceLength) continue;

    yield xml;
    xml = '';
  }

  const hasTitles = titleRow > 0 && titleRow <= number && width > 0;
  if (hasTitles) sheet.filtered = `$A$${titleRow}:$${lettersOf(width - 1)}$${number}`;

  const buttons = hasTitles ? `<autoFilter ref="${sheet.filtered}"/>` : '';
  const merged = merges.map((range) => `<mergeCell ref="${range}"/>`).join('');
  yield `${xml}</sheetData>${buttons}${merged && `<mergeCells>${merged}</mergeCells>`}</worksheet>`;
}

// bookXML is a generator, so that it runs after the sheet is written.
function* bookXML(sheet) {
  const {name, from1904, filtered} = sheet;

  yield `<workbook ${main} xmlns:r="${relationships}"><workbookPr date1904="${Number(from1904)}"/>`;
  yield '<bookViews><workbookView/></bookViews>';
  yield `<sheets><sheet name="${inXML(name)}" sheetId="1" r:id="worksheet"/></sheets>`;

  // Spreadsheets find the filter's range under this name.
  if (filtered) {
    const range = inXML(`'${name.replaceAll("'", "''")}'!${filtered}`);
    yield '<definedNames><definedName name="_xlnm._FilterDatabase" localSheetId="0" hidden="1">';
    yield `${range}</definedName></definedNames>`;
  }
  yield '</workbook>';
}

// deflated compresses some texts as gzip, because the end of that has the checksum that ZIP needs.
async function deflated(texts) {
  const {readable, writable} = new CompressionStream('gzip');
  const writer = writable.getWriter();
  const packed = new Response(readable).arrayBuffer();
  let size = 0;

  for await (const text of texts) {
    const bytes = new TextEncoder().encode(text);
    size += bytes.length;
    checkLimit(size, mostBytes, 'bytes');
    await writer.write(bytes);
  }
  await writer.close();

  const gzip = new Uint8Array(await packed);
  return {data: gzip.subarray(10, -8), checksum: gzip.subarray(-8, -4), size};
}

const shorts = (...numbers) => Uint16Array.from(numbers);
const longs = (...numbers) => Uint32Array.from(numbers);

// zipped writes the records of the ZIP specification, section 4.3. Each file is dated 1 January 1980.
async function zipped(files) {
  const [entries, directory] = [[], []];

  for (const [name, texts] of Object.entries(files)) {
    const {data, checksum, size} = await deflated(texts);
    const header = [shorts(20, 0, 8, 0, 33), checksum, longs(data.length, size), shorts(name.length, 0)];

    directory.push(longs(0x02014b50), shorts(20), ...header, shorts(0, 0, 0), longs(0, new Blob(entries).size), name);
    entries.push(new Blob([longs(0x04034b50), ...header, name, data]));
  }

  const {length} = entries;
  const extent = longs(new Blob(directory).size, new Blob(entries).size);
  return new Blob([...entries, ...directory, longs(0x06054b50), shorts(0, 0, length, length), extent, shorts(0)]);
}

function linksXML(targets) {
  const link = ([id, path]) => `<Relationship Id="${id}" Type="${relationships}/${id}" Target="${path}"/>`;
  const links = Object.entries(targets).map(link).join('');
  return `<Relationships xmlns="${schemas}package/2006/relationships">${links}</Relationships>`;
}

const typeXML = (path, type) =>
  `<Override PartName="/xl/${path}.xml" ` +
  `ContentType="application/vnd.openxmlformats-officedocument.spreadsheetml.${type}+xml"/>`;

/**
 * workbookOf resolves to a Blob, given an iterable of rows. A row is a list of cells, and may have isHidden. titleRow
 * is the number of the row that is frozen and gets the filter buttons, from 1. It is 0 for a table without titles.
 */
export function workbookOf(rows, {name = 'Results', formats = [], merges = [], from1904 = false, titleRow = 1} = {}) {
  const sheet = {name, merges, from1904, titleRow, filtered: ''};
  const styles = new Styles(formats);

  return zipped({
    '[Content_Types].xml': [
      `<Types xmlns="${schemas}package/2006/content-types">`,
      '<Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>',
      typeXML('workbook', 'sheet.main') + typeXML('styles', 'styles') + typeXML('worksheets/sheet1', 'worksheet'),
      '</Types>',
    ],
    '_rels/.rels': [linksXML({officeDocument: 'xl/workbook.xml'})],
    'xl/_rels/workbook.xml.rels': [linksXML({worksheet: 'worksheets/sheet1.xml', styles: 'styles.xml'})],
    'xl/worksheets/sheet1.xml': sheetXML(rows, sheet, styles),
    'xl/workbook.xml': bookXML(sheet),
    'xl/styles.xml': styles.xml(),
  });
}
