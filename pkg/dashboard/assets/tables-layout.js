// Finds the separator, the header and the column of IDs in a pasted table. table.go and column.go of
// pkg/internal/genomics/idlist have the same rules under the same names, with their reasons.
import {headingLines} from './heading.js';
import {clean, Row, separatorNote, SEPARATORS, textRows, trim} from './tables-rows.js';

const SAMPLE_ROWS = 100;
const SAMPLE_COLUMNS = 50;
const MOST_TITLE_LINES = 4;
const LONGEST_ID = 1000;

/** Unreadable is the error for a text that has no single reading. */
export class Unreadable extends Error {}

const missingValues = new Set(['NA', 'N/A', 'n/a', '#N/A', '<NA>', 'NaN', 'nan', 'None', 'NULL', 'null', '-', '.']);
const idWords = 'gene|transcript|protein|symbol|ens|entrez|ncbi|hgnc|refseq|uniprot|accession|locus|orf';
const idWord = new RegExp(`${idWords}|^\\W*(?:id|name|input|query)s?$`, 'i');

/** numberedName matches a name with the number of a family's member: CDKA;1, ARG5,6 or "histone 3". */
export const numberedName = /^(?!\d*[;, ])([^\s,;]+)(?:(?:;|(?<=\d),)\d{1,2}[a-z]?(?:-\w+)?| \d{1,2})$/;

const marks = /[\t\n,; ]/;

const kinds = {
  integer: /^\d+$/,
  decimal: /^[-+]?(?:(?:\d+(?:[.,]\d+)*|\.\d+)(?:e[-+]?\d+)?%?|inf)$/i,
  stableID: /^[A-Za-z_]+\d{6,}(?:\.\d+)?$/,
  words: /^[a-z_]+$| /,
};

const kindOfValue = (value) =>
  value.length > LONGEST_ID ? 'words' : (Object.keys(kinds).find((kind) => kinds[kind].test(value)) ?? 'name');

const shapeOf = (value) => (kindOfValue(value) === 'stableID' ? value.replace(/[\d.]+$/, '') : kindOfValue(value));
const isNumeric = (kind) => kind === 'integer' || kind === 'decimal';
const isNumber = (value) => isNumeric(kindOfValue(value));

function kindOf(values) {
  const all = [...new Set(values.map(kindOfValue))];
  if (all.length <= 1) return all[0] ?? 'none';
  return all.every(isNumeric) ? 'decimal' : 'name';
}

const valuesOf = (rows, column) =>
  rows.map((row) => clean(row.cell(column))).filter((cell) => cell !== '' && !missingValues.has(cell));

function countsUp(values) {
  const first = values.includes('0') ? 0 : 1;
  return values.length > 0 && values.every((value, i) => value === String(first + i));
}

const countsRows = (values) => values.length > 1 && countsUp(values);
const count = (list, test) => list.filter(test).length;
const range = (length) => Array.from({length}, (_, i) => i);
const widest = (rows) => Math.max(0, ...rows.map((row) => row.width));
const isDivided = (row) => row.cells.length > 1;
const isColumnName = (cell) => cell.length <= LONGEST_ID && headingLines([cell]) === 1;

/** findTable returns a Table, or null if the text is a list. column is the number of the chosen column, or 0. */
export function findTable(text, column) {
  let best = null;

  for (const separator of separatorNote.exec(text)?.[1] || SEPARATORS) {
    const rows = [];
    for (const row of textRows(text, separator)) {
      if (rows.push(row) === SAMPLE_ROWS) break;
    }
    if (rows.length === 0) return null;

    const table = new Table(separator, rows);
    if (table.isTable(column) && (!best || table.isBetterThan(best))) best = table;
  }
  return best;
}

function isHeader(row, below) {
  const titles = alignedTitles(row, below);
  const isShort = titles.length > row.width;
  const first = valuesOf(below, 0);

  if (isNumber(row.cell(0))) return false;
  if (row.width === 1) return isShort && (row.quoted || isColumnName(row.cell(0)) || kindOf(first) === 'integer');
  if (row.cell(0) === '' && first.length > 0) return true;

  const hasNumber = row.cells.map(clean).some(isNumber);
  const isTitle = (title, i) => {
    const values = valuesOf(below, i);
    const isName = isColumnName(title) && (i === 0 || !hasNumber) && !values.includes(title);
    return isName || (!hasNumber && standsOverNumbers(title, values));
  };
  return titles.slice(0, SAMPLE_COLUMNS).some(isTitle) || (isShort && (row.quoted || countsUp(first)));
}

function standsOverNumbers(title, values) {
  if (title === '' || missingValues.has(title)) return false;

  const isSure = values.length > 1 || kindOfValue(title) === 'words';
  return kindOf(values) === 'decimal' || (kindOf(values) === 'integer' && isSure);
}

function alignedTitles(header, below) {
  const titles = header.cells.slice(0, header.width);
  const first = Math.max(0, titles.findIndex(Boolean));

  const hasCorner = first > 0 && valuesOf(below, first - 1).length > 0;
  const longer = count(below, (row) => row.cells.length > titles.length);
  if (hasCorner || 2 * longer <= below.length) return titles;

  const isFilled = header.cells.length > titles.length;
  const hasUntitledValues = widest(below) > titles.length;
  const isNumbered = isNumeric(kindOf(valuesOf(below, first)));

  const isShort = (hasUntitledValues && !isFilled) || (isNumbered && (hasUntitledValues || !isFilled));
  return isShort ? ['', ...titles] : titles;
}

/** Table describes the first rows of a text, as one separator divides them. */
class Table {
  above = [];
  header = new Row(0);
  titles = null;

  constructor(separator, rows) {
    this.separator = separator;
    this.body = rows;

    for (const i of range(Math.min(rows.length - 1, MOST_TITLE_LINES + 1))) {
      const [row, ...below] = rows.slice(i);
      let mayBeTitle = row.width === 1 || (row.cell(0).includes(' ') && !isColumnName(row.cell(0)));

      if (isHeader(row, below)) {
        Object.assign(this, {above: rows.slice(0, i), header: row, titles: alignedTitles(row, below), body: below});
      } else if (row.width < below[0].width || separator === ' ') {
        mayBeTitle ||= !this.titles;
      }
      if (!mayBeTitle) break;
    }
    this.width = Math.max(this.titles?.length ?? 0, widest(this.body));
    this.hasTitles = isDivided(this.header);
  }

  title(column) {
    return this.titles?.[column] ?? '';
  }

  values(column) {
    return valuesOf(this.body, column);
  }

  kind(column) {
    const values = this.values(column);
    const integers = count(values, (value) => kinds.integer.test(value));
    return kindOf(values) === 'name' && 2 * integers > values.length ? 'integer' : kindOf(values);
  }

  isBetterThan(other) {
    const [first] = this.body;
    if (this.separator === ' ' && !first.quoted) {
      const isInFirstCell = first.cell(0).includes(other.separator);
      return Boolean(this.titles) && !other.hasTitles && other.separator !== '\t' && !isInFirstCell;
    }

    if (this.hasTitles !== other.hasTitles) return this.hasTitles;
    if (first.quoted !== other.body[0].quoted) return first.quoted;
    return count(this.body, isDivided) > count(other.body, isDivided);
  }

  isTable(column) {
    const {body, separator, hasTitles} = this;
    const divided = count(body, isDivided);
    const isInNames = separator === ' ' || separator === '|';
    const hasKnownTitle = hasTitles && !isInNames && isColumnName(this.header.cell(0));
    const mayBeSparse = separator === '\t' ? hasTitles || isNumeric(this.kind(1)) : hasKnownTitle;

    if (divided === 0 || (2 * divided <= body.length && !mayBeSparse)) return false;
    if (separator === ' ' && /[,;]$/.test(body[0].cell(0))) return false;
    if (column > 1) return true;
    if (!hasTitles && this.hasNumberedNames()) return false;
    if (column === 1 && (hasTitles || !isInNames)) return true;
    if (!this.titles) return body.length === 1 ? this.isRecord() : this.isTableWithoutHeader();
    if (isNumeric(this.kind(0)) || body[0].quoted || this.hasNumbersBeside()) return true;
    if (!hasTitles) return this.isTableWithoutHeader();

    const isOneTitle = separator === ' ' && isColumnName(this.header.text);
    return !this.isTyped() || (!isOneTitle && !this.hasLikeColumns());
  }

  isRecord() {
    const [{cells, quoted}] = this.body;
    if (cells.length === 2 && !quoted && this.separator !== '\t') return false;

    const isMeasurement = (cell) => isNumber(cell) && clean(cell).includes('.');
    const isNumbered = countsUp(cells.slice(0, 1)) && !isNumber(cells[1]);
    return !this.isTyped() && (isNumbered || cells.some(isMeasurement));
  }

  isTableWithoutHeader() {
    const {body, separator} = this;
    const isRegular = body.every((row) => row.cells.length === body[0].cells.length);
    const isInNames = separator === '|' || (separator === ' ' && this.isTyped());

    if (separator === '\t' || countsRows(this.values(0))) return true;
    if (isInNames) return isNumeric(this.kind(0)) !== isNumeric(this.kind(1)) || this.hasNumbersBeside();
    if (this.hasLikeColumns()) return isRegular && !this.isTyped();
    return isRegular || this.hasNumbersBeside();
  }

  hasNumberedNames() {
    const isInNames = (row) => {
      const pieces = trim(row.text).split(this.separator);
      const joins = (piece, i) => `${pieces[i].split(marks).at(-1)}${this.separator}${piece.split(marks)[0]}`;
      return pieces.length > 1 && pieces.slice(1).every((piece, i) => numberedName.test(joins(piece, i)));
    };

    const numbered = count(this.body, (row) => !row.quoted && isInNames(row));
    return numbered === count(this.body, isDivided) || (numbered > 0 && !isNumeric(this.kind(1)));
  }

  isTyped() {
    const {text, quoted} = this.body.find(isDivided);
    if (this.separator === ' ') return !quoted;
    return this.separator !== '\t' && text[text.indexOf(this.separator) + 1] === ' ';
  }

  hasNumbersBeside() {
    const first = this.kind(0);
    const hasNumbers = (column) => {
      const values = this.values(column);
      const kind = kindOf(values);
      return column > 0 && isNumeric(kind) && kind !== first && 2 * values.length > this.body.length;
    };
    return range(Math.min(this.width, SAMPLE_COLUMNS)).some(hasNumbers);
  }

  hasLikeColumns() {
    const first = new Set(this.values(0).map(shapeOf));
    const second = this.values(1);
    if (2 * new Set(second).size <= second.length && !this.isTyped()) return false;

    const alike = count(second, (value) => first.has(shapeOf(value)));
    return alike > 0 && 2 * alike >= second.length && !this.hasNumbersBeside();
  }

  hasIDTitle = (column) => isColumnName(this.title(column)) && idWord.test(this.title(column));

  candidates() {
    const columns = [];
    for (const column of range(Math.min(this.width, SAMPLE_COLUMNS))) {
      const values = this.values(column);
      const numbersRows = columns.length === 0 && countsUp(values) && !this.hasIDTitle(column);
      if (values.length > 0 && kindOf(values) !== 'decimal' && !numbersRows) columns.push(column);
    }
    return columns;
  }

  /** guess returns the only likely column of IDs, from 0. It throws Unreadable if there is none. */
  guess() {
    const [first, ...others] = this.candidates();
    if (first === undefined) throw new Unreadable('No column of the table looks like IDs.');
    if (this.kind(first) === 'integer') return this.guessBesideIntegers(first, others);

    if (!this.titles && first === 0 && this.hasLikeColumns()) {
      throw new Unreadable('The text may be a table, or a list with several IDs on each line.');
    }

    const titled = [first, ...others].find(this.hasIDTitle) ?? first;
    const areEqual = this.values(first).join('\n') === this.values(titled).join('\n');
    const areSystematic = this.values(first).every((value) => /\d{3}/.test(value) && !/\s/.test(value));

    if (this.title(first) === '' && (areEqual || !areSystematic)) return titled;
    if (areEqual || areSystematic) return first;
    throw new Unreadable(`Column ${first + 1} or column ${titled + 1} may hold the IDs.`);
  }

  guessBesideIntegers(first, others) {
    const titled = others.find((column) => this.kind(column) !== 'integer' && this.hasIDTitle(column));
    const isRowNames = Boolean(this.titles) && this.title(first) === '';
    const isCounter = countsRows(this.values(first).filter(isNumber));

    if (titled !== undefined && /^\W*(?:id|name)s?$/i.test(this.title(first)) && !isCounter) {
      throw new Unreadable(`Column ${first + 1} or column ${titled + 1} may hold the IDs.`);
    }
    if (this.hasIDTitle(first) && (!isCounter || others.length === 0)) return first;
    if (titled !== undefined) return titled;
    if (others.length === 0 && !isRowNames) return first;
    throw new Unreadable(`The numbers in column ${first + 1} may be IDs or numbers of rows.`);
  }

  mayBeID(column) {
    const title = this.title(column);
    if (title === '' || this.title(0) === '' || isColumnName(title)) return false;

    const isWords = (value) => kindOfValue(value) === 'words';
    return !isWords(title) || this.values(column).some(isWords);
  }
}
