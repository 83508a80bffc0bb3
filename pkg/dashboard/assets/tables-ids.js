// Reads a pasted list of IDs, and sums up what /table found for them. This module does not use the DOM.
import {cutHeading, headingLines, rowsIn} from './heading.js';
import {tidy} from './list.js';

/** readIDs returns {ids, firstColumnOnly, skipped}. Of a pasted table, it takes the first column below the heading. */
export function readIDs(pasted) {
  const text = tidy(pasted).replace(/^\s*(?:\[|c\()([^]*)[\])]\s*$/, '$1'); // a list of Python or R
  const {rows, skipped, separator: ofHeading} = cutHeading(withoutRowNumbers(rowsIn(text)));

  const separator = ofHeading || columnSeparator(rows);
  const cells = separator ? rows.map((row) => row.split(separator)[0]) : rows;

  // Only now is it known that spaces separate the headings of "gene count".
  if (separator === ' ' && headingLines(cells.slice(0, 1)) > 0) {
    skipped.push(rows[0]);
    cells.shift();
  }
  return {ids: cells.flatMap(idsIn), firstColumnOnly: separator !== '', skipped};
}

// withoutRowNumbers removes the column without a heading in which R and pandas number the rows.
function withoutRowNumbers(rows) {
  const cells = rows.map((row) => /^"?([0-9]*)"?[\t,;]/.exec(row));
  const first = Number(cells[1]?.[1]);

  const isNumbered = first <= 1 && cells.every((cell, i) => cell?.[1] === (i === 0 ? '' : String(first + i - 1)));
  return isNumbered ? rows.map((row, i) => row.slice(cells[i][0].length)) : rows;
}

// columnSeparator returns '' unless the rows are a table. Its other columns must not be read as IDs, because a count
// looks like an ID of NCBI Gene.
function columnSeparator(rows) {
  if (rows.length < 2) return '';
  if (rows.filter((row) => row.includes('\t')).length > rows.length / 2) return '\t';

  const isNumber = (cell) => /^"?-?[0-9][0-9.,e+-]*"?$/i.test(cell);
  const isTableWith = (separator) => {
    const [first, ...others] = rows.at(-1).trim().split(separator);
    const hasNumberBesideName = !isNumber(first) && others.some((cell) => isNumber(cell.trim()));
    return hasNumberBesideName && rows.every((row) => row.trim().includes(separator));
  };
  return [';', ',', ' '].find(isTableWith) ?? '';
}

// Some names of yeast genes have a comma, such as ARG5,6.
const word = /[a-z]{3}[0-9]+,[0-9](?![^\s,;"'])|[^\s,;"]+/gi;

// idsIn removes single quotes around an ID, and the apostrophe that keeps a cell text. A prime, as in IMP2', stays.
function idsIn(text) {
  return (text.match(word) ?? []).map((id) => id.replace(/^'(.*?)'?$/, '$1')).filter((id) => id !== '');
}

/** looksLikeDate reports whether a spreadsheet has probably turned a symbol, such as SEPT2, into this date. */
export const looksLikeDate = (id) => /^[0-9]{1,2}-[a-z]{3}(-[0-9]+)?$|^[0-9]+([-/.])[0-9]{1,2}\2[0-9]+$/i.test(id);

/** rowsOf yields the rows of a response in NDJSON while they arrive. */
export async function* rowsOf(response) {
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';

  for (;;) {
    const {done, value} = await reader.read();
    if (done) break;

    const lines = (rest + value).split('\n');
    rest = lines.pop();
    for (const line of lines) yield JSON.parse(line);
  }

  if (rest !== '') throw new Error('The response ends within a row.');
}

/**
 * sumUp reads rows with the columns input, match and gene_id. It returns the number of rows, the number of distinct
 * inputs, the inputs for each value of match, and the inputs that belong to several genes.
 */
export async function sumUp(rows) {
  const firstGene = new Map();
  const byMatch = new Map();
  const ambiguous = new Set();
  let rowCount = 0;

  for await (const {input, match, gene_id: gene} of rows) {
    rowCount++;
    if (firstGene.has(input)) {
      if (firstGene.get(input) !== gene) ambiguous.add(input);
      continue;
    }

    firstGene.set(input, gene);
    if (!byMatch.has(match)) byMatch.set(match, []);
    byMatch.get(match).push(input);
  }
  return {rowCount, inputCount: firstGene.size, byMatch, ambiguous: [...ambiguous]};
}
