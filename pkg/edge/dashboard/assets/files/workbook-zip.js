// Reads the XML files in the ZIP archive of a workbook. The offsets are those of the ZIP specification, section 4.3.
import {inflateMember, pacer} from './file.js';

const signatures = {entry: 0x02014b50, end: 0x06054b50};
const inZip64 = 0xffffffff; // stands for a number that is stored elsewhere, in 64 bits
const longestElement = 1e6; // characters; a cell has at most 32,767

/** check throws unless the file is well-formed. workbook.js words the error. */
export function check(isWellFormed) {
  if (!isWellFormed) throw new RangeError();
}

/** entriesOf returns the files of an archive, by their names in lower case. */
export function entriesOf(bytes) {
  const view = new DataView(bytes.buffer);
  const uint16 = (at) => view.getUint16(at, true);
  const uint32 = (at) => view.getUint32(at, true);
  const slice = (at, length) => bytes.subarray(at, at + length);
  const nameAt = (at, length) => new TextDecoder().decode(slice(at, length)).replaceAll('\\', '/').toLowerCase();

  // Some programs write ZIP64 for a file of any size.
  function widened(numbers, field) {
    if (!numbers.includes(inZip64)) return numbers;

    while (uint16(field) !== 1) field += 4 + uint16(field + 2);
    let next = 0;
    return numbers.map((n) => (n === inZip64 ? Number(view.getBigUint64(field + 4 + 8 * next++, true)) : n));
  }

  // A comment of up to 64 kB may follow the end record.
  let end = bytes.length - 22;
  for (; uint32(end) !== signatures.end; end--) check(bytes.length - end < 66_000);

  const end64 = uint32(end + 16) === inZip64 && uint32(end - 12);
  const entryCount = uint16(end64 ? end64 + 32 : end + 10);
  let at = uint32(end64 ? end64 + 48 : end + 16);

  const entries = new Map();
  for (let i = 0; i < entryCount; i++) {
    const name = nameAt(at + 46, uint16(at + 28));
    const extraFields = at + 46 + uint16(at + 28);
    const [size, packedSize, header] = widened([at + 24, at + 20, at + 42].map(uint32), extraFields);

    // No checksum covers a name. If the styles were lost unnoticed, each date would become a number.
    check(name === nameAt(header + 30, uint16(header + 26)));

    entries.set(name, {
      size,
      data: slice(header + 30 + uint16(header + 26) + uint16(header + 28), packedSize),
      checksum: uint32(at + 16),
      isEncrypted: uint16(at + 8) & 1,
      isStored: uint16(at + 10) === 0,
    });
    at = extraFields + uint16(at + 30) + uint16(at + 32);
  }

  check(uint32(at) !== signatures.entry);
  return entries;
}

// storedBlocks frames uncompressed data as DEFLATE does (RFC 1951, section 3.2.4).
function* storedBlocks(data) {
  for (let at = 0; at < data.length; at += 0xffff) {
    const block = data.subarray(at, at + 0xffff);
    yield* [Uint8Array.of(0), Uint16Array.of(block.length, ~block.length), block];
  }
  yield Uint8Array.of(3, 0); // an empty last block
}

// textsOf yields an entry's text in pieces. It frames the entry as gzip, so that the browser verifies the checksum.
async function* textsOf({data, size, checksum, isStored}) {
  const header = Uint8Array.of(0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0);
  const gzip = new Blob([header, ...(isStored ? storedBlocks(data) : [data]), Uint32Array.of(checksum, size)]);
  const decoder = new TextDecoder('utf-8', {fatal: true});

  let unpacked = 0;
  for await (const chunk of inflateMember(new Uint8Array(await gzip.arrayBuffer()))) {
    unpacked += chunk.length;
    check(unpacked <= size); // the page's limit was applied to the stated size
    yield decoder.decode(chunk, {stream: true});
  }
}

const entities = {lt: '<', gt: '>', amp: '&', quot: '"', apos: "'"};

const unescaped = (text) =>
  text.replace(/&(#?)(\w+);/g, (whole, isNumber, name) =>
    isNumber ? String.fromCodePoint(Number(`0${name}`)) : (entities[name] ?? whole),
  );

// withoutSections drops the complete comments of some XML, and writes its complete CDATA sections as usual text.
const withoutSections = (xml) =>
  xml.replace(/<!--.*?-->|<!\[CDATA\[(.*?)\]\]>|(<!.*)/gs, (_, literal = '', incomplete) => {
    return incomplete ?? literal.replaceAll('&', '&amp;').replaceAll('<', '&lt;');
  });

const tagAndText = /<(\/?)(?:[\w.-]+:)?(\w+)((?:\s+[\w:.-]+\s*=\s*(?:"[^"<]*"|'[^'<]*'))*)\s*(\/?)>([^<]*)/g;
const attribute = /\s+(?:[\w.-]+:)?([\w:.-]+)\s*=\s*(["'])(.*?)\2/gs;

function attributesIn(text) {
  const all = {};
  for (let match = attribute.exec(text); match; match = attribute.exec(text)) all[match[1]] = unescaped(match[3]);
  return all;
}

/**
 * readXML calls handlers.name(attributes, text) where an element begins, and handlers['/name']() where it ends. It
 * ignores namespaces. DOMParser would block the page, and need gigabytes for a large sheet.
 */
export async function readXML(entry, signal, handlers) {
  const handlerOf = new Map(Object.entries(handlers));
  const known = new Set(Object.keys(handlers).map((name) => name.replace('/', '')));
  const pace = pacer(signal);

  // If a lost tag went unnoticed, cells would be lost too, or get the strings of others.
  const open = [];
  let root;

  function read(xml) {
    for (const [, closes, name, attributes, isEmpty, text] of xml.matchAll(tagAndText)) {
      root ??= name;
      if (name !== root && !known.has(name)) continue;

      if (!closes) {
        open.push(name);
        handlerOf.get(name)?.(attributesIn(attributes), isEmpty ? '' : unescaped(text));
      }
      if (closes || isEmpty) {
        check(open.pop() === name);
        handlerOf.get(`/${name}`)?.();
      }
    }
  }

  let rest = '';
  for await (const piece of textsOf(entry)) {
    const xml = withoutSections(rest + piece);

    // The last tag's text may go on in the next piece. A final < may begin a CDATA section within that text.
    const lastTag = Math.max(xml.slice(0, xml.indexOf('<!')).lastIndexOf('<'), 0);
    read(xml.slice(0, lastTag));

    rest = xml.slice(lastTag);
    check(rest.length < longestElement);
    await pace();
  }

  read(rest);
  check(root && open.length === 0);
}
