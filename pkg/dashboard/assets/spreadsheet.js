// Keeps the cells of a TSV file text in a spreadsheet, by the rule of the TSV that /vep sends.

const formula = /^(?:[=+@"]|-.)/;
const negativeNumber = /^-(?:\d+\.?\d*|\.\d+)(?:e[-+]?\d+)?$/i;
const date = /^(?:\d\d?[-/]\d\d?|(?:jan|feb|mar|march|apr|may|jun|jul|aug|sep|sept|oct|nov|dec)-?\d\d?)$/i;

function needsApostrophe(text) {
  const cell = text.trimStart();
  return (formula.test(cell) && !negativeNumber.test(cell)) || date.test(cell);
}

/** escapeCell puts an apostrophe before a text that a spreadsheet would read as a formula or a date. */
export function escapeCell(text) {
  const cell = text.replace(/[\0-\x1f]/g, ' ');
  return needsApostrophe(cell) ? `'${cell}` : cell;
}

/** unescapeCell removes the apostrophe of escapeCell. */
export const unescapeCell = (cell) => (cell[0] === "'" && needsApostrophe(cell.slice(1)) ? cell.slice(1) : cell);

const numberOrSigns = /^(?:[-+](?:[\d.,]+(?:e[-+]?\d+)?%?|inf(?:inity)?|nan)|[-+?./]+|0\/\d|\d\/0)$/i;

/** escapeOwnCell is escapeCell for a cell of the user's table. It leaves a fold change, a strand or 0/1 as it is. */
export const escapeOwnCell = (text) => (numberOrSigns.test(text) ? text : escapeCell(text));

/** padded returns exactly length cells. */
export const padded = (cells, length) => Array.from({length}, (_, i) => cells[i] ?? '');
