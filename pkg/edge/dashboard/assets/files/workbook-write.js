// Writes an .xlsx workbook with one sheet. This module does not use the DOM.
//
// A cell is a text, or {type, value, style} as workbook.js has read it.
import {mostColumns, mostRows, printsAsNumber} from './spreadsheet.js';

const longestCell = 32_767;
const mostBytes = 2 ** 32 - 2; // of a file in a ZIP archive without ZIP64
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

function cellXML(cell, place) {
  if (!cell) return '';

  const {value = cell, type = printsAsNumber(cell) ? 'n' : 's', style} = cell;
  const start = style ? `<c r="${place}" s="${style}"` : `<c r="${place}"`;
  if (type === 'n') return `${start}><v>${value}</v></c>`;
  if (type !== 's') return `${start} t="${type}"><v>${inXML(value)}</v></c>`;

  checkLimit(value.length, longestCell, 'characters in a cell');
  const space = /\s/.test(value) ? ' xml:space="preserve"' : '';
  return `${start} t="inlineStr"><is><t${space}>${inXML(value.replace(unwritable, asCode))}</t></is></c>`;
}

const lettersOf = (column) =>
  column < 0 ? '' : lettersOf(Math.floor(column / 26) - 1) + String.fromCharCode(65 + (column % 26));

async function* sheetXML(rows, merges) {
  const letters = [];
  let number = 0;

  // In a narrower column, a date would show as ####.
  let xml = `<worksheet ${main}><sheetFormatPr defaultColWidth="18" defaultRowHeight="15"/><sheetData>`;

  for await (const row of rows) {
    checkLimit(++number, mostRows, 'rows');
    checkLimit(row.length, mostColumns, 'columns');

    xml += `<row r="${number}"${row.isHidden ? ' hidden="1"' : ''}>`;
    row.forEach((cell, column) => (xml += cellXML(cell, (letters[column] ??= lettersOf(column)) + number)));
    xml += '</row>';
    if (xml.length < pieceLength) continue;

    yield xml;
    xml = '';
  }

  const merged = merges.map((range) => `<mergeCell ref="${range}"/>`).join('');
  yield `${xml}</sheetData>${merged && `<mergeCells>${merged}</mergeCells>`}</worksheet>`;
}

function stylesXML(formats) {
  const declared = new Map(formats.filter(({code}) => code).map(({id, code}) => [id, code]));
  const codes = [...declared].map(([id, code]) => `<numFmt numFmtId="${id}" formatCode="${inXML(code)}"/>`);
  const styles = formats.map(({id}) => `<xf numFmtId="${id}" applyNumberFormat="1"/>`);

  return (
    `<styleSheet ${main}><numFmts>${codes.join('')}</numFmts>` +
    '<fonts><font><sz val="11"/><name val="Calibri"/></font></fonts>' +
    '<fills><fill><patternFill patternType="none"/></fill><fill><patternFill patternType="gray125"/></fill></fills>' +
    `<borders><border/></borders><cellStyleXfs><xf/></cellStyleXfs><cellXfs><xf/>${styles.join('')}</cellXfs>` +
    '</styleSheet>'
  );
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

/** workbookOf resolves to a Blob, given an iterable of rows. A row is a list of cells, and may have isHidden. */
export function workbookOf(rows, {name = 'Results', formats = [], merges = [], from1904 = false} = {}) {
  return zipped({
    '[Content_Types].xml': [
      `<Types xmlns="${schemas}package/2006/content-types">`,
      '<Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>',
      typeXML('workbook', 'sheet.main') + typeXML('styles', 'styles') + typeXML('worksheets/sheet1', 'worksheet'),
      '</Types>',
    ],
    '_rels/.rels': [linksXML({officeDocument: 'xl/workbook.xml'})],
    'xl/_rels/workbook.xml.rels': [linksXML({worksheet: 'worksheets/sheet1.xml', styles: 'styles.xml'})],
    'xl/workbook.xml': [
      `<workbook ${main} xmlns:r="${relationships}"><workbookPr date1904="${Number(from1904)}"/>`,
      `<sheets><sheet name="${inXML(name)}" sheetId="1" r:id="worksheet"/></sheets></workbook>`,
    ],
    'xl/styles.xml': [stylesXML(formats)],
    'xl/worksheets/sheet1.xml': sheetXML(rows, merges),
  });
}
