// Parses typed and pasted lists of IDs, names and intervals. ../explorer/list_field.go does the same on the server;
// TestList checks that they agree.

const digits = "[0-9]{1,3}(?:[ ,.'][0-9]{3})+|[0-9]+";

// Matches an interval as papers, spreadsheets and genome browsers write it, with the separator after it:
// "chr6:1,080,164-1,080,184", "Chromosome 7: 1,000-2,000 reverse strand".
const region = new RegExp(
  '(?:(?:chromosome|chr|scaffold|contig) +)?([0-9a-z_][0-9a-z_.|#-]*(?:;[a-z]+=[0-9a-z_.-]+)*) *: *' +
    `(${digits})(?: *(-|\\.\\.+|_|to) *(${digits}))?(?: *bp)?` +
    '(?: *: *([-+]?1|[-+])| *\\(([-+])\\)| +(forward|reverse) strand)?\\.?(?:[ \\t\\r\\n,;]+|$)',
  'iy',
);

// plain reports whether the API accepts entry unchanged.
const plain = (entry) => /^[0-9A-Za-z_.:+-]*$/.test(entry) && !/:.*[0-9]\.[0-9]{3}/.test(entry);

/** tidy replaces typographic characters with ASCII and removes invisible ones. */
export function tidy(text) {
  return text
    .replace(/[\u00AD\u200B-\u200F\u202A-\u202E\u2060-\u2064\u2066-\u2069\uFEFF]/g, '')
    .replace(/[\uFF01-\uFF5E]/g, (c) => String.fromCharCode(c.charCodeAt(0) - 0xfee0))
    .replace(/[\u2010-\u2015\u2043\u2212\uFE58\uFE63]/g, '-')
    .replace(/[\u2018-\u201B\u2032]/g, "'")
    .replace(/[\u00AB\u00BB\u201C-\u201F\u2033]/g, '"')
    .replace(/[\u2025\u2026]/g, '..')
    .replace(/\u2236/g, ':')
    .replace(/\u3001/g, ',')
    .replace(/[\u2028\u2029]/g, '\n')
    .replace(/\p{Zs}/gu, ' ');
}

// regionAt parses the interval at an offset in tidied text. It returns {text, end} or null.
function regionAt(text, at) {
  region.lastIndex = at;
  const m = region.exec(text);
  if (!m) return null;
  const end = region.lastIndex;
  const written = m[0].replace(/[ \t\r\n,;]+$/, '');
  if (plain(written)) return {text: written, end};
  const number = (s) => s.replace(/[^0-9]/g, '');
  let clean = `${m[1]}:${number(m[2])}`;
  if (m[4]) clean += (m[3].startsWith('..') ? '..' : '-') + number(m[4]);
  const strand = m[5] ?? m[6] ?? m[7];
  if (strand) clean += /^(-|reverse)/i.test(strand) ? ':-1' : ':1';
  return {text: clean, end};
}

// regionsIn returns the intervals in line, or null if line holds anything else.
function regionsIn(line) {
  const text = tidy(line).trim();
  const list = [];
  for (let at = 0; at < text.length;) {
    const found = regionAt(text, at);
    if (!found) return null;
    list.push(found.text);
    at = found.end;
  }
  return list;
}

/** lines splits a list field into entries: one per line, or several if the line holds several intervals. */
export const lines = (s) =>
  s
    .split(/[\n\r]+/)
    .map((l) => l.replace(/^[ \t]+|[ \t]+$/g, ''))
    .flatMap((l) => (plain(l) ? [l] : (regionsIn(l) ?? [l])))
    .filter((l) => l !== '');

// Matches a spreadsheet's error value at the start of a row, as pkg/util/textfile does.
const errorValues = [
  /^#(?:N\/[ABDV]|NA|NV|I\/T|Н\/Д|Δ\/Υ|YOK|HIÁNYZIK|NENÍ_K_DISPOZICI|NEDOSTUPNÝ|GETTING_DATA)(?:$|[\s,;"':-])/iu,
  /^#(?:PUUTTUU|REF!|VALUE!|NAME\?)(?:$|[\s,;"':-])/i,
  /^#[¡¿]?\p{Lu}[\p{Lu}/._0]{0,20}[!?](?:$|[\t\r\n,;"']| +[\d#])/u,
  /^#{3,}"?[\t,;]"?\d/,
];

/** isComment reports whether a line starts with #, and not with a spreadsheet's error value such as #N/A. */
export const isComment = (line) => line.startsWith('#') && !errorValues.some((pattern) => pattern.test(line));

/** entries returns the lines of a list field without its comments, such as the header of a VCF. */
export const entries = (s) => lines(s).filter((line) => !isComment(line));

const versioned = /^(ENS[A-Z]*[0-9]{11})\.[0-9]+(?:_PAR_Y)?$/i;

/**
 * pasted splits text copied from a table, paper or program into entries. A comma separates entries, except between the
 * thousands of an interval. Unless versions is true, Ensembl IDs lose their version, because the API finds only the
 * current one.
 */
export function pasted(s, versions = false) {
  const text = tidy(s)
    .replace(/["[\]]/g, '\n')
    .replace(/(?<=^|[\s,;])'([^'\n]*)'(?=[\s,;]|$)/g, '\n$1\n');
  const list = [];
  const token = /[^\s,;]+/y;
  const gap = /[\s,;]*/y;
  for (let at = 0; ;) {
    gap.lastIndex = at;
    gap.exec(text);
    at = gap.lastIndex;
    if (at >= text.length) return list;
    const found = regionAt(text, at);
    if (found) {
      list.push(found.text);
      at = found.end;
      continue;
    }
    token.lastIndex = at;
    const [word] = token.exec(text);
    list.push(versions ? word : word.replace(versioned, '$1'));
    at = token.lastIndex;
  }
}
