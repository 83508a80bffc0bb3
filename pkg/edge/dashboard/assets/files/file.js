// Turns the bytes of a file into lines of text. It undoes gzip and bgzip, and decodes the text.
import {padded, quoted} from './spreadsheet.js';

/**
 * @typedef {object} OpenSheet
 * @property {import('./workbook.js').Sheet} sheet
 * @property {boolean} readsHidden the visitor wants its hidden rows too
 *
 * @typedef {{bytes: Uint8Array, encoding?: string, isCut?: boolean}} TextFile
 * @typedef {Partial<TextFile & OpenSheet>} Source one of the two
 * @typedef {{lines: string[], isWhole: boolean} & Partial<OpenSheet>} Sample the first lines of a Source, or all
 */

/** mostBytes limits a file, before and after decompression. */
export const mostBytes = 500e6;

const chunkBytes = 1 << 16;

/** TooLarge means that an input is past a limit of the page. */
export class TooLarge extends Error {}

/** NotUnicode means that the visitor must name the encoding of a file. Its sample has the bytes that failed. */
export class NotUnicode extends Error {
  /** @type {Uint8Array} */
  sample;
}

/** stemOf returns a file's name without its extensions. An output's name adds more than that, so the two differ. */
export const stemOf = (fileName) => fileName.replace(/(?:\.(?:vcf|txt|tsv|csv|xls[xm]))?(?:\.b?gz)?$/i, '');

const damaged = 'The compressed file is damaged or incomplete. Copy or download it again.';
const saveAsText = 'Save the variants as CSV or as text with tabs.';
const callVariants = 'It holds reads. Call variants first, and choose the VCF file.';
const unpack = 'Unpack it first. This page reads only gzip and bgzip.';

// Each entry has the first bytes of a type of file, its name, and advice.
const otherTypes = [
  [/^PK\x03\x04/, 'an Excel workbook or a ZIP archive', `${saveAsText} Unpack an archive first.`],
  [/^\xd0\xcf\x11\xe0/, 'an Excel or Word document', saveAsText],
  [/^BCF[\x02\x04]/, 'a BCF file', 'Convert it with bcftools view -Oz.'],
  [/^(?:BAM\x01|CRAM|@(?:HD|SQ)\t)/, 'a file of alignments', callVariants],
  [/^@.*\r?\n[ACGTN]+\r?\n/, 'a FASTQ file', callVariants],
  [/^(?:TBI|CSI)\x01/, 'an index', 'Choose the VCF file beside it.'],
  [/^(?:BZh\d|\xfd7zXZ|\x28\xb5\x2f\xfd|7z\xbc\xaf)/, 'compressed with bzip2, xz, zstd or 7-Zip', unpack],
  [/^>/, 'a FASTA file', 'It holds sequences. Choose a VCF file.'],
  [/^(?:##gff-version|#!genome-build)/, 'a GFF or GTF file', 'It holds genes. Choose a VCF file.'],
  [/^%PDF/, 'a PDF document', 'Copy the variants from it, and paste them.'],
  [/^\s*<(?:!doctype|html)/i, 'a web page', 'If it was to be a VCF file, download it again.'],
];

/** pacer returns a function to await in a long loop. It lets the page respond, and throws once signal is aborted. */
export function pacer(signal) {
  const busyMilliseconds = 25;
  let since = performance.now();

  return async () => {
    if (performance.now() - since > busyMilliseconds) {
      await (globalThis.scheduler?.yield?.() ?? new Promise((resolve) => setTimeout(resolve)));
      since = performance.now();
    }
    signal?.throwIfAborted();
  };
}

function* pieces(bytes) {
  for (let at = 0; at < bytes.length; at += chunkBytes) yield bytes.subarray(at, at + chunkBytes);
}

const isGzip = (bytes, at) => bytes[at] === 0x1f && bytes[at + 1] === 0x8b && bytes[at + 2] === 8;
const isBgzip = (bytes, at) => bytes[at + 3] === 4 && bytes[at + 12] === 0x42 && bytes[at + 13] === 0x43;

// startsMember also checks the flags and the system of a gzip header, which compressed data hardly matches by chance.
function startsMember(bytes, at) {
  if (!isGzip(bytes, at)) return false;

  const [flags, level, system] = [bytes[at + 3], bytes[at + 8], bytes[at + 9]];
  return flags < 32 && [0, 2, 4].includes(level) && (system < 20 || system === 255);
}

// memberEnd returns where the gzip member at start ends. DecompressionStream reads only one, and does not tell.
function memberEnd(bytes, start) {
  if (isBgzip(bytes, start)) return start + bytes[start + 16] + 256 * bytes[start + 17] + 1;

  let at = bytes.indexOf(0x1f, start + 1);
  while (at >= 0 && !startsMember(bytes, at)) at = bytes.indexOf(0x1f, at + 1);
  return at < 0 ? bytes.length : at;
}

/** inflateMember yields the bytes of one gzip member, some at a time. */
export async function* inflateMember(member) {
  const source = pieces(member);
  const compressed = new ReadableStream({
    pull(controller) {
      const {done, value} = source.next();
      if (done) controller.close();
      else controller.enqueue(value);
    },
  });

  const reader = compressed.pipeThrough(new DecompressionStream('gzip')).getReader();
  for (let read = await reader.read(); !read.done; read = await reader.read()) yield read.value;
}

async function* inflate(bytes) {
  const endBlockBytes = 28;

  for (let start = 0; start < bytes.length;) {
    const end = memberEnd(bytes, start);
    const lacksEndBlock = end >= bytes.length && isBgzip(bytes, start) && end - start !== endBlockBytes;

    try {
      yield* inflateMember(bytes.subarray(start, end));
    } catch {
      throw new Error(damaged);
    }
    if (lacksEndBlock) throw new Error(damaged);
    start = end;
  }
}

const encodingsByMark = [
  ['\xef\xbb\xbf', 'utf-8'],
  ['\xff\xfe', 'utf-16le'],
  ['\xfe\xff', 'utf-16be'],
];

// markedEncoding returns the encoding that a text's byte-order mark names, if any. It throws for another type of file.
function markedEncoding(bytes) {
  const start = String.fromCharCode(...bytes.subarray(0, 512));

  const other = otherTypes.find(([pattern]) => pattern.test(start));
  if (other) throw new Error(`This file is ${other[1]}. ${other[2]}`);

  const marked = encodingsByMark.find(([mark]) => start.startsWith(mark));
  if (marked || !/[\0-\x08\x0e-\x1f]/.test(start)) return marked?.[1];
  throw new Error('This file is not text, or its encoding is UTF-16 without a byte-order mark. Save it as UTF-8.');
}

async function* texts({bytes, encoding = 'utf-8', isCut}) {
  let decoder, marked, sample;
  let size = 0;

  function decode(chunk) {
    try {
      return decoder.decode(chunk, {stream: Boolean(chunk)});
    } catch {
      if (marked) throw new Error(`The text of this file is not ${marked}, as its start says. Save it again as UTF-8.`);
      throw Object.assign(new NotUnicode(`The encoding of this file is not ${encoding}.`), {sample});
    }
  }

  for await (sample of isGzip(bytes, 0) ? inflate(bytes) : pieces(bytes)) {
    size += sample.length;
    if (size > mostBytes) throw new TooLarge(`This file holds more than ${mostBytes / 1e6} MB of text.`);

    if (!decoder) marked = markedEncoding(sample);
    decoder ??= new TextDecoder(marked ?? encoding, {fatal: true});
    yield decode(sample);
  }

  // The last bytes may be half a character.
  if (decoder && !isCut) yield decode();
}

// cutParts splits a text at LF, CRLF or CR, and leaves a lone CR at the end of its part. In a text that has LF, a CR
// before a separator or CRLF is dropped, because the command paste and Python's csv module leave it there.
const cutParts = (text, hasFeeds) =>
  text
    .replace(hasFeeds ? /\r(?=[\t,;]|\r?\n)/g : /\r(?=\n)/g, '')
    .replaceAll('\r', '\r\n')
    .split('\n');

const tabsIn = (text) => text.split('\t').length - 1;

// lineMaker returns a function that turns a text's next parts into lines. A CR is within a cell, and is dropped, if its
// row has as many tabs up to its LF as the LF line above.
function lineMaker() {
  let [above, held, lacking] = ['', [], 0];

  function add(part) {
    const hasReturn = part.endsWith('\r');
    if (!hasReturn && held.length === 0) return (above = part);

    if (held.length === 0) lacking = part.includes('\t') ? tabsIn(above) : -1;
    lacking -= tabsIn(part);
    held.push(part.replace('\r', ''));
    if (hasReturn && lacking >= 0) return [];

    const lines = lacking === 0 ? [held.join('')] : held;
    [above, held] = [hasReturn ? '' : lines.at(-1), []];
    return lines;
  }
  return (parts) => parts.flatMap(add);
}

/** cutLines returns the lines of a text, as pkg/util/textfile cuts them. */
export const cutLines = (text, hasFeeds = text.includes('\n')) => lineMaker()(cutParts(text, hasFeeds));

/**
 * sheetCells returns the texts of a sheet's row, or none if it is not read. All rows have the same width, as in CSV.
 * Otherwise a short row of titles would suggest R's names of rows.
 * @type {(source: Source, index: number) => string[]}
 */
export function sheetCells({sheet, readsHidden}, index) {
  const {cells, isHidden} = sheet.rows[index];
  if (cells.length === 0 || (isHidden && !readsHidden)) return [];
  return padded(cells, sheet.width).map((cell) => cell.text ?? cell);
}

// sheetLines yields one line with tabs for each row, so that a list in a sheet has the numbers of its rows.
async function* sheetLines(source, pace) {
  const rowsPerGroup = 2000;
  const {rows} = source.sheet;
  const oneLine = (cell) => quoted(cell.replace(/[\r\n]+/g, ' '));

  for (let at = 0; at < rows.length; at += rowsPerGroup) {
    yield rows.slice(at, at + rowsPerGroup).map((_, i) => sheetCells(source, at + i).map(oneLine).join('\t'));
    await pace();
  }
}

/** lineGroups yields the lines of a Source, some at a time. */
export async function* lineGroups(file, signal) {
  const pace = pacer(signal);
  if (file.sheet) return yield* sheetLines(file, pace);

  const linesOf = lineMaker();
  let rest = '';
  let lastReturn = ''; // the next character tells what it means
  let hasFeeds = false;

  for await (const piece of texts(file)) {
    const text = lastReturn + piece;
    lastReturn = text.endsWith('\r') ? '\r' : '';
    hasFeeds ||= text.includes('\n');

    const parts = cutParts(lastReturn ? text.slice(0, -1) : text, hasFeeds);
    parts[0] = rest + parts[0];
    rest = parts.pop();
    yield linesOf(parts);
    await pace();
  }

  const last = linesOf([rest]);
  yield last.at(-1) ? last : last.slice(0, -1);
}

/** bytesOf resolves to the content of a Blob. */
export async function bytesOf(blob) {
  const buffer = await blob.arrayBuffer().catch(() => {
    throw new Error('The browser cannot read this file. It may be a folder, or have changed. Choose it again.');
  });
  return new Uint8Array(buffer);
}

/**
 * readFile resolves to the first bytes of a Blob, or all. The Blob may have the encoding that the visitor named. An
 * OpenSheet is a Source already.
 * @returns {Promise<Source>}
 */
export async function readFile(blob, size = blob.size) {
  if (blob.sheet) return blob;
  if (Math.min(size, blob.size) > mostBytes) throw new TooLarge(`This file is larger than ${mostBytes / 1e6} MB.`);
  return {bytes: await bytesOf(blob.slice(0, size)), encoding: blob.encoding, isCut: size < blob.size};
}

/**
 * firstLines reads only enough of a Blob or an OpenSheet for some rows below the comments.
 * @returns {Promise<Sample>}
 */
export async function firstLines(blob, signal, mostRows = 2000, size = 4 * chunkBytes) {
  const fewestRows = 20;
  const file = await readFile(blob, size);
  const {isCut, sheet, readsHidden} = file;
  const lines = [];
  let rows = 0;

  try {
    for await (const group of lineGroups(file, signal)) {
      for (const line of group) lines.push(line);
      rows += group.filter((line) => /^[^#]/.test(line)).length;
      if (rows > mostRows) break;
    }
  } catch (error) {
    if (!isCut || error.message !== damaged) throw error;
  }

  if (isCut && rows < fewestRows) return firstLines(blob, signal, mostRows, 4 * size);
  return {lines: isCut ? lines.slice(0, -1) : lines, isWhole: !isCut && rows <= mostRows, sheet, readsHidden};
}
