// Finds the title and the heading of a pasted list, as pkg/util/textfile does. TestHeadingsAgree compares the two.
import words from './id-titles.js';
import {tidy} from './list.js';

const MOST_HEADING_LINES = 5;
export const LONGEST_ID = 1000;

const nouns = words.nouns.join('|');
const qualifiers = words.qualifiers.join('|');

const columnName = new RegExp(
  `^\\W*(?:(?:${qualifiers})[\\W_]*)*(?:${nouns})s?[\\W_]*(?:(?:${nouns}|${qualifiers})s?[\\W_]*)*$|` +
    '^\\w+[_.](?:id|symbol|name)s?$',
  'i',
);
const geneLikeHeading = /^\W*(?:IDS|[Ii]ds|Snp)\W*$/;
const titleWord = new RegExp(`\\b(?:${words.captionWords.join('|')})\\b`, 'i');
const symbolLike = /\b(?:[A-Za-z]{2,}\d\w*|[A-Z]{3,})\b/;

const unquoted = (cell) => cell.replace(/^[\s"']+/, '').replace(/(?<![\s"'])[\s"']+$/, '');

/** headingLines returns the number of lines that are a title or a heading. cells holds the first cell of each line. */
export function headingLines(cells) {
  let lines = 0;

  for (const [i, cell] of cells.slice(0, MOST_HEADING_LINES).map(unquoted).entries()) {
    const isPhrase = cell.includes(' ');
    const isHeading = columnName.test(cell) && !cell.split(' ').some((word) => geneLikeHeading.test(word));
    const isTitle = isPhrase && titleWord.test(cell) && !symbolLike.test(cell);

    if (isHeading) return i + 1; // any phrase above it is a title
    if (isTitle && lines === i) lines++;
    else if (!isPhrase) break;
  }
  return lines;
}

/** isColumnName reports whether a cell is a usual title, such as gene or baseMean. */
export const isColumnName = (cell) => cell.length <= LONGEST_ID && headingLines([cell]) === 1;

/** rowsIn returns the lines of a pasted text that have a value, without Excel's note of the separator. */
export const rowsIn = (text) =>
  tidy(text)
    .split(/[\r\n]+/)
    .filter((row) => /[^\s,;"]/.test(row) && !/^"?sep=/.test(row));

const cellsOf = (row) =>
  row
    .split(/[\t,;]/)
    .map(unquoted)
    .filter(Boolean);

/**
 * cutHeading returns {rows, skipped, separator}: the rows below the title and the heading, the lines that it skipped,
 * and the separator of the table that the heading belongs to, or ''.
 */
export function cutHeading(all) {
  const count = headingLines(all.slice(0, MOST_HEADING_LINES).map((row) => cellsOf(row)[0] ?? ''));
  if (count === 0) return {rows: all, skipped: [], separator: ''};

  const rows = all.slice(count);
  const header = all[count - 1];
  const isTableWith = (mark) => header.includes(mark) && rows.length > 0 && rows.every((row) => row.includes(mark));
  const separator = ['\t', ';', ','].find(isTableWith) ?? '';

  // In "Genes, BRAF, TP53", the IDs follow the heading on its line.
  const [first, ...others] = cellsOf(header);
  const values = others.filter((cell) => headingLines([cell]) === 0);
  const hasIDs = separator === '' && (rows.length === 0 || values.some((cell) => symbolLike.test(cell)));

  const skipped = all.slice(0, count).map((row) => cellsOf(row).join(', '));
  if (!hasIDs || values.length === 0) return {rows, skipped, separator};

  return {rows: [...values, ...rows], skipped: skipped.with(-1, first), separator};
}

/** skippedNote returns the sentence that names the skipped lines, or ''. */
export function skippedNote(skipped) {
  const LONGEST = 60;
  const quoted = skipped.map((line) => `“${line.length > LONGEST ? `${line.slice(0, LONGEST)}…` : line}”`);

  return skipped.length > 0 ? `Skipped the heading ${quoted.join(' and ')}.` : '';
}
