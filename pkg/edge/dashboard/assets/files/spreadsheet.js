// Knows what a spreadsheet makes of a text, and writes the lines of each TSV and CSV file that a page saves.

// These are the limits of Excel.
export const mostRows = 2 ** 20;
export const mostColumns = 2 ** 14;
const mostDigits = 15; // of a number
const mostPlain = 11; // digits of an integer that it shows without a format, before it turns to an exponent
const mostDecimals = 30; // of a format
const smallest = 2.2251e-308;
const largest = 9.99999999999999e307;

// An exponent needs its sign, because 9E10 is an antibody and 2310009E13 a gene. A leading zero, as in 00017, marks a
// label too.
const numberParts = /^([-+]?)(?=[\d.])(0|[1-9]\d*)?(?:\.(\d+))?(?:[eE][-+](\d+))?$/;

/** belowSmallest stands for a p-value such as 1e-400. As text, it would escape a filter for small values. */
export const belowSmallest = {value: 2.3e-308, format: '"<"0.0E+00'};

/** @param {number} count */
const decimalPlaces = (count) => (count > 0 ? `.${'0'.repeat(count)}` : '');

/**
 * numberFormatOf returns the format in which a workbook shows up to 15 of a number's written digits, so that 11.50
 * keeps its zero. That is '' for a short integer, and null for a text that must stay text. ParseNumber in
 * pkg/origin/ensembl/shared/spreadsheet has the same rules, and both pass its testdata/numbers.json.
 * @param {string} text
 * @returns {string | null}
 */
export function numberFormatOf(text) {
  const parts = numberParts.exec(text);
  if (!parts) return null;

  // Each digit of a barcode counts.
  const [, sign, whole = '', fraction = '', exponent = ''] = parts;
  const isInteger = !fraction && !exponent;
  if (isInteger && whole.length > mostDigits) return null;
  if (isInteger && whole.length <= mostPlain && sign !== '+') return '';

  const significant = (whole + fraction).replace(/^0+/, '').length;
  const size = Math.abs(Number(text));
  if (significant > 0 && size < smallest && sign !== '-') return belowSmallest.format;
  if (significant > 0 && (size < smallest || size > largest)) return null;

  const digits = significant || fraction.length + 1;
  const shown = Math.min(digits, mostDigits);
  const decimals = fraction.length - (digits - shown);
  const needsExponent = exponent !== '' || decimals < 0 || decimals > mostDecimals;

  const format = needsExponent
    ? `0${decimalPlaces(shown - 1)}E+${exponent.length === 1 ? '0' : '00'}`
    : `${whole ? '0' : '#'}${decimalPlaces(decimals)}`;
  return sign === '+' ? `+${format};-${format}` : format;
}

/**
 * printsAsNumber reports whether a workbook stores a text as that number.
 * @param {string} text
 */
export const printsAsNumber = (text) => ![null, belowSmallest.format].includes(numberFormatOf(text));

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
