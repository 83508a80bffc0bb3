// Reads and formats the values of a response. It is untrusted: any field may have any type.

export const isObject = (v) => v !== null && typeof v === 'object' && !Array.isArray(v);

/** objects returns the objects in a list. A single object counts as a list of one. */
export const objects = (v) => (Array.isArray(v) ? v : [v]).filter(isObject);

/** printable replaces the characters that XML forbids or that change the writing direction. */
export const printable = (s) => s.replace(/[\p{Cc}\p{Cs}\p{Bidi_Control}\ufffe\uffff]/gu, '\ufffd');

/** text returns a string or number as a name, and '' for other types. After 200 characters, it ends with … */
export function text(v) {
  const name = typeof v === 'string' || typeof v === 'number' ? String(v) : '';
  return printable(name.length > 200 ? `${name.slice(0, 200)}…` : name);
}

/** sentence is like text, but keeps a long description or allele whole. */
export const sentence = (v) => (typeof v === 'string' ? v : text(v));

/** strings returns the texts in a list. A single value counts as a list of one. */
export const strings = (v) => [v].flat().map(sentence).filter(Boolean);

/** number returns a number, which the API may send as a string. Other values and huge numbers give NaN. */
export function number(v) {
  const n = typeof v === 'number' ? v : typeof v === 'string' && v !== '' ? Number(v) : NaN;
  return Math.abs(n) < 1e12 ? n : NaN;
}

export const clamp = (n, low, high) => Math.max(low, Math.min(high, n));
export const largest = (list, of) => list.reduce((most, item) => Math.max(most, of(item)), -Infinity);
export const grouped = new Intl.NumberFormat('en').format;
export const count = (n, noun) => `${grouped(n)} ${noun}${n === 1 ? '' : 's'}`;
export const range = (from, to) => (from === to ? grouped(from) : `${grouped(from)}–${grouped(to)}`);
export const facts = (...parts) => parts.filter(Boolean).join(', ');
export const named = (name, v) => text(v) && `${name} ${text(v)}`;
export const words = (v) => text(v).replaceAll('_', ' ');
export const capital = (s) => s.charAt(0).toUpperCase() + s.slice(1);
export const strandName = (strand) => (strand > 0 ? 'forward strand' : strand < 0 ? 'reverse strand' : '');

/** roundStep returns the smallest of 1, 2 or 5 times a power of ten that is at least n. */
export function roundStep(n) {
  const power = Math.floor(Math.log10(n));
  return [1, 2, 5, 10].map((digit) => Number(`${digit}e${power}`)).find((step) => step >= n);
}

/** groupBy returns a Map from each key to its items. */
export function groupBy(list, keyOf) {
  const groups = new Map();
  for (const item of list) {
    const key = keyOf(item);
    if (groups.has(key)) groups.get(key).push(item);
    else groups.set(key, [item]);
  }
  return groups;
}
