// Writes the dates and times of a workbook as a spreadsheet shows them. The codes are those of ECMA-376, 18.8.31.
import {months} from './spreadsheet.js';

const weekdays = ['Sunday', 'Monday', 'Tuesday', 'Wednesday', 'Thursday', 'Friday', 'Saturday'];
const milliseconds = {d: 86_400_000, h: 3_600_000, m: 60_000, s: 1000};

// A spreadsheet shows its usual date in the order of the reader's country.
const localDate = new Intl.DateTimeFormat(undefined, {calendar: 'gregory'})
  .formatToParts(new Date(2000, 0, 1))
  .map(({type, value}) => ({year: 'y', month: 'm', day: 'd'})[type]?.repeat(value.length) ?? `"${value}"`)
  .join('');

const builtIn = {
  14: localDate,
  15: 'd-mmm-yy',
  16: 'd-mmm',
  17: 'mmm-yy',
  18: 'h:mm AM/PM',
  19: 'h:mm:ss AM/PM',
  20: 'h:mm',
  21: 'h:mm:ss',
  22: `${localDate} h:mm`,
  32: 'h:mm',
  33: 'h:mm:ss',
  45: 'mm:ss',
  46: '[h]:mm:ss',
  47: 'mm:ss.0',
};

// These ranges are dates in East Asia and Thailand. Their form depends on the language.
const regionalDates = [
  [27, 36],
  [50, 58],
  [71, 81],
];

/** builtInFormat returns the code of a format that a workbook need not declare, if that is one of dates. */
export function builtInFormat(id) {
  const isRegional = regionalDates.some(([first, last]) => id >= first && id <= last);
  return builtIn[id] ?? (isRegional ? localDate : '');
}

const tokenPattern = /"[^"]*"|[\\_*].|\[[^\]]*\]|AM\/PM|(?<=s)\.0+|([ymdhs])\1*|./gi;

// unitOf returns y, m, d, h or s for a token that stands for a part of a date.
const unitOf = (token) => /^\[?([ymdhs])\1*\]?$/.exec(token.toLowerCase())?.[1];

const digits = (number, length) => String(number).padStart(length, '0');
const nameOf = (name, length) => (length === 3 ? name.slice(0, 3) : name);

// partWriter returns a function that writes one token, given a Date and the cell's value in milliseconds.
function partWriter(token, i, tokens) {
  const {length} = token;
  const unit = unitOf(token);
  const isHalfDay = (other) => other.toUpperCase() === 'AM/PM';

  if (isHalfDay(token)) return (date) => (date.getUTCHours() < 12 ? 'AM' : 'PM');
  if (token.startsWith('.0')) return (date) => `.${digits(date.getUTCMilliseconds(), 3)}`.slice(0, length);

  // Colours, languages and padding show no text.
  if (!unit) return () => token.replace(/^[[_*].*|^\\|"/g, '');

  if (token[0] === '[') return (_, elapsed) => digits(Math.floor(elapsed / milliseconds[unit]), length - 2);
  if (unit === 'y') return (date) => String(date.getUTCFullYear()).slice(length > 2 ? 0 : 2);
  if (unit === 'd' && length > 2) return (date) => nameOf(weekdays[date.getUTCDay()], length);
  if (unit === 'd') return (date) => digits(date.getUTCDate(), length);
  if (unit === 'h' && tokens.some(isHalfDay)) return (date) => digits(date.getUTCHours() % 12 || 12, length);
  if (unit === 'h') return (date) => digits(date.getUTCHours(), length);
  if (unit === 's') return (date) => digits(date.getUTCSeconds(), length);
  if (length > 2) return (date) => nameOf(months[date.getUTCMonth()], length);

  // m means minutes after hours or before seconds, and otherwise the month.
  const units = tokens.map(unitOf);
  const isMinute = units.slice(0, i).findLast(Boolean) === 'h' || units.slice(i + 1).find(Boolean) === 's';
  return (date) => digits(isMinute ? date.getUTCMinutes() : date.getUTCMonth() + 1, length);
}

function dayZero(days, from1904) {
  if (from1904) return Date.UTC(1904, 0, 1);
  return Date.UTC(1899, 11, days < 60 ? 31 : 30); // Excel counts a 29 February 1900
}

/** daysOf returns the number by which a workbook counts a date or a time in ISO 8601. */
export function daysOf(iso, from1904) {
  const inUTC = iso.replace(/(:[\d.]+)$/, '$1Z');
  if (/^\d+:/.test(iso)) return Date.parse(`1970-01-01T${inUTC}`) / milliseconds.d;
  return (Date.parse(inUTC) - dayZero(Infinity, from1904)) / milliseconds.d;
}

/**
 * dateWriter returns a function that writes a number of days in a format, or null for a format of numbers. The
 * function's hasDay tells a date from a time or a duration.
 */
export function dateWriter(format, from1904) {
  const longestFormat = 255;
  const all = `${format.slice(0, longestFormat)};`.match(tokenPattern);
  const tokens = all.slice(0, all.indexOf(';')); // later sections are for negative numbers and for text

  const hasDigits = tokens.some((token) => /^[0#?]$/.test(token));
  if (hasDigits || !tokens.some(unitOf)) return null;

  const parts = tokens.map(partWriter);
  const write = (days) => {
    const elapsed = Math.round(days * milliseconds.d);
    const date = new Date(dayZero(days, from1904) + elapsed);

    const isDate = days >= 0 && date.getUTCFullYear() <= 9999;
    return isDate ? parts.map((part) => part(date, elapsed)).join('') : String(days);
  };
  return Object.assign(write, {hasDay: tokens.some((token) => /^(?:[yd]|mmm)/i.test(token))});
}
