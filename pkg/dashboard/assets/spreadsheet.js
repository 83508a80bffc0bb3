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

const numberOrSigns = /^(?:[-+](?:[\d.,]+(?:e[-+]?\d+)?%?|inf(?:inity)?|nan)|[-+?./]+)$/i;
const genotype = /^(?:0|[1-9]\d*|[-+.?]|[a-z]+)(?:[/|](?:0|[1-9]\d*|[-+.?]|[a-z]+))+$/i;

/** quoted returns a cell as RFC 4180 writes it. */
export const quoted = (cell, separator = '\t') =>
  cell.includes(separator) || /["\r\n]/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell;

/** Guard escapes the cells of one file for spreadsheets, and counts the apostrophes. For programs it changes none. */
export class Guard {
  apostrophes = 0;

  constructor(isForPrograms) {
    this.isForPrograms = isForPrograms;
  }

  cell(text) {
    if (this.isForPrograms) return text;

    const cell = escapeCell(text);
    if (cell.length > text.length) this.apostrophes++;
    return cell;
  }

  /** cellsOf returns the cells to save of a Row. */
  cellsOf(row) {
    return this.isForPrograms ? row.untrimmed : row.cells;
  }

  /** ownCell is for a cell of the user's table. It leaves a fold change, a strand or a genotype as it is. */
  ownCell(text) {
    return numberOrSigns.test(text) || genotype.test(text) ? text : this.cell(text);
  }

  /** note tells the user of the apostrophes, if there are any. */
  note() {
    if (this.apostrophes === 0) return '';

    const cells = this.apostrophes === 1 ? '1 cell' : `${this.apostrophes.toLocaleString('en')} cells`;
    const purpose = 'so that a spreadsheet sees no formula or date';
    return `${cells} got an apostrophe, ${purpose}. To get none, choose “for programs”.`;
  }
}

export const months = 'January February March April May June July August September October November December'.split(
  ' ',
);

const month = `(?:${months.map((name) => `${name}|${name.slice(0, 3)}`).join('|')})`;
const shownDates = [
  String.raw`\d+(?<mark>[-/.][- ]?)\d\d?\k<mark>\d+\.?`, // 9/2/2020
  String.raw`\d\d?/\d\d?|[\d年]+月\d+日`, // 9/2
  String.raw`\d\d?-[a-z]{3}(?:-\d+)?`, // 2-Sep, in any language
  String.raw`\d\d?[-/. ]+${month}(?:[-/, ]+\d+)?`, // 2 September 2020
  String.raw`${month}[-/ ]\d+(?:[-, ]+\d+)?`, // Sep-02
];
const shownDate = RegExp(
  String.raw`^(?:[a-z]+day[-, ]+)?(?:${shownDates.join('|')})(?:[- T]\d+:[-\d:. APMUTCZ]+)?$`,
  'i',
);

/** looksLikeDate reports whether a spreadsheet may have turned a symbol, such as SEPT2, into this text. */
export const looksLikeDate = (text) => shownDate.test(text);

export const dateCause = 'looks like a symbol that a spreadsheet turned into a date.';

/** padded returns exactly length cells. */
export const padded = (cells, length) => Array.from({length}, (_, i) => cells[i] ?? '');
