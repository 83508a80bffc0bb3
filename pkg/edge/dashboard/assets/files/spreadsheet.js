// Knows what a spreadsheet makes of a text, and writes the lines of each TSV and CSV file that a page saves.

// These are the limits of Excel.
export const mostRows = 2 ** 20;
export const mostColumns = 2 ** 14;

/** printsAsNumber reports whether Excel would print a text unchanged as a number. It keeps 15 digits, and shows 11. */
export const printsAsNumber = (text) =>
  /^(?!-0$)-?(?:0|[1-9]\d{0,10})(?:\.\d*[1-9])?$/.test(text) && text.replace(/^[-0.]+|\./g, '').length <= 15;

// These values begin with a sign, but programs compare them. pkg/origin/ensembl/shared/spreadsheet has the same patterns.
const numberOrSigns = /^(?:[-+](?:[\d.,]+(?:e[-+]?\d+)?%?|inf(?:inity)?|nan)|[-+?./]+)$/i;
const alleles = /^[-+](?:[/|,>](?:[-+.?]|[a-z\d*]+))+$/i;

// Spreadsheets may trim a cell first.
function isFormula(text) {
  if (!/^[\0- ]*[-+=@]/.test(text)) return false;
  return !numberOrSigns.test(text.trim()) && !alleles.test(text.trim());
}

/** quoted returns a cell as RFC 4180 writes it. */
export const quoted = (cell, separator = '\t') =>
  cell.includes(separator) || /["\r\n]/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell;

/** Guard writes one file. Unless that is raw, a cell that a spreadsheet would run as a formula gets an apostrophe. */
export class Guard {
  apostrophes = 0;

  constructor(isRaw) {
    this.isRaw = isRaw;
  }

  line(cells, separator = '\t') {
    return `${cells.map((cell) => cell && quoted(this.#guarded(cell), separator)).join(separator)}\n`;
  }

  #guarded(text) {
    if (this.isRaw || !isFormula(text)) return text;

    this.apostrophes++;
    return `'${text}`;
  }

  /** note tells the user of the apostrophes, if there are any. */
  note() {
    if (this.apostrophes === 0) return '';

    const cells = this.apostrophes === 1 ? '1 cell' : `${this.apostrophes.toLocaleString('en')} cells`;
    return `${cells} got an apostrophe, so that a spreadsheet runs no formula. To get none, choose Excel or “raw”.`;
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
export function padded(cells, length) {
  const all = [];
  for (let i = 0; i < length; i++) all.push(cells[i] ?? '');
  return all;
}
