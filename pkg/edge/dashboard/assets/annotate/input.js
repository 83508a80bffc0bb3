// Finds the variants in a file. Comments and titles of columns hold the names of samples, so they are never sent.
import {readFile, TooLarge} from '../files/file.js';
import {onOneLine, rowGroups, StrayQuotes, trim, widthOf} from '../files/rows.js';
import {isMarked} from '../files/table.js';
import {headingLines} from '../shared/heading.js';
import {isComment} from '../shared/list.js';
import {findCells, fixedColumns, recordCells, recordIn, resemblesVariant, unquote, variantOf} from './line.js';
import {fromLine, fromRecord} from './outgoing.js';
import {areOfVCF} from './records.js';
import {areSiteTitles, RowReader} from './rows.js';

/** @import {Source} from '../files/file.js' */
/** @import {Layout, Row} from '../files/rows.js' */
/** @import {Choice} from './choice.js' */
/** @import {Variant} from './line.js' */

/** mostVariants limits an input. All results are held in memory. */
export const mostVariants = 200_000;

const mostTitleRows = 5;

const title =
  /^(?:chr|chrom|chromosome|contig|seqnames?|(?:rs|snp|variant)?[_ ]?id|snp|variants?|hgvs\w*)(?:$|[\s,;"])/i;

/** commentOf returns a line without a spreadsheet's quotes and empty cells if it is a comment, and otherwise ''. */
function commentOf(line) {
  if (!isComment(line.replace(/^\s*"?/, ''))) return '';

  let end = line.length;
  while (' \t,;'.includes(line[end - 1])) end--;
  return unquote(line.slice(0, end).trim());
}

// columnsOf returns the titles of a VCF file's columns, or null for another line.
function columnsOf(line) {
  if (!/^\s*"?#?CHROM/i.test(line)) return null;

  // Somebody may have typed a space in place of a tab.
  const cells = findCells(line, /^POS$/i) ?? [];
  const titles = [cells, cells.flatMap((cell) => cell.split(' '))].find(areOfVCF);
  return titles ? [...fixedColumns, ...titles.slice(fixedColumns.length)] : null;
}

const isTitle = (line) => title.test(line.replace(/^\s*"/, '')) && !/^\S+?[\s,;"]+\d+\b/.test(line);

// isHeading tells a title or heading from a variant, and from a mistyped one, which must get its error.
function isHeading(line) {
  const cells = line.split(/[\t,;]/, 1);
  const hasOnlyWords = /\p{Ll}/u.test(line) && !/[\d>]/.test(line);

  // A heading such as variant_name looks like the name of a known variant.
  if (resemblesVariant(variantOf(line))) {
    return /^\W*uploaded_variation|_(?:id|name)\W*$/i.test(cells[0]) && hasOnlyWords;
  }
  return hasOnlyWords || headingLines(cells) > 0;
}

/** An Input keeps only what is sent of each row, and its number. Saving reads the source again. */
export class Input {
  header = {comments: [], columns: null, titles: '', titleLine: 0, lines: 0};

  /** @type {Variant[]} */
  variants = [];

  /** @type {string[]} lines above the variants that are skipped, other than the usual titles of columns */
  headings = [];

  /** @type {Map<number, string>} the text of each further row of titles, by its number */
  laterTitles = new Map();

  referenceRecords = 0; // records without an alternative allele

  /** @param {Source} source @param {Choice} [choice] */
  constructor(source, choice) {
    this.source = source;
    this.choice = choice;
    this.isSheet = Boolean(source.sheet);

    // unit is the word before a variant's number.
    this.unit = choice || this.isSheet ? 'Row' : 'Line';
  }

  /** hasFilter tells that the saved results need VCF's column FILTER. */
  get hasFilter() {
    return Boolean(this.header.columns) || this.variants.some(({filter}) => filter && filter !== '.');
  }

  /**
   * with returns a copy that has other variants and another header.
   * @type {(parts: {variants: Variant[], header: object}) => this}
   */
  with(parts) {
    return Object.assign(new /** @type {any} */ (this.constructor)(this.source), this, parts);
  }

  /** @param {Variant | null} variant */
  add(variant) {
    if (!variant) {
      this.referenceRecords++;
      return;
    }
    if (this.variants.length === mostVariants) {
      throw new TooLarge(`This input has more than ${mostVariants.toLocaleString('en')} variants.`);
    }

    this.variants.push(variant);
  }
}

class TableInput extends Input {
  width = 0; // of the widest row

  /**
   * readings yields the Reading of each row below the titles, some at a time.
   * @param {AbortSignal} [signal]
   */
  async *readings(signal) {
    const {layout, above} = this.choice.table;
    const reader = new RowReader(this.choice);
    const lastAbove = Math.max(layout.titleRow, above.at(-1)?.number ?? 0);

    for await (const rows of rowGroups(this.source, layout, signal)) {
      const body = rows.filter(({number}) => number > lastAbove);
      for (const row of body) reader.checkQuotes(row);
      yield body.map((row) => reader.read(row));
    }
  }

  async read(signal) {
    const {above, titles, layout} = this.choice.table;
    const textOf = (row) => trim(row.cells.slice(0, widthOf(row)).join(layout.separator).replace(/\s+/g, ' '));

    this.header.comments = above.filter(isMarked).map(textOf);
    this.headings = above.filter((row) => !isMarked(row)).map(textOf);
    this.width = titles.length;

    for await (const readings of this.readings(signal)) {
      for (const {row, kind, variant, areTitles} of readings) {
        if (kind !== 'remark' && row.cells.length > this.width) this.width = Math.max(this.width, widthOf(row));
        if (areTitles) this.laterTitles.set(row.number, textOf(row));
        if (kind === 'variant' || kind === 'reference') this.add(variant);
      }
    }
  }
}

/** eachLine is the layout of a list without records. */
export const eachLine = {separator: '', quotesAreText: true};

/**
 * lineOf returns a row as one line. Tabs stand for the separators of quoted cells, so that none is cut again.
 * @param {Row} row
 */
function lineOf({text, cells, isQuoted}) {
  if (text !== undefined && !isQuoted) return text;

  const keepsText = text !== undefined && (cells.length === 1 || commentOf(text));
  if (keepsText) return text.includes('\n') ? onOneLine(text) : text;
  return cells.map(onOneLine).join('\t');
}

/** A ListInput has a variant or a record of VCF in each row. */
export class ListInput extends Input {
  /** @type {{number: number, width: number}} further titles, and the fewest cells of a row below them */
  #later = null;

  /** @param {Source} source @param {Layout} layout @param {string} [knownTitles] the line above a list */
  constructor(source, layout, knownTitles) {
    super(source);
    this.layout = layout;
    this.knownTitles = knownTitles;
  }

  /** @param {AbortSignal} [signal] */
  async read(signal) {
    for await (const rows of rowGroups(this.source, {...this.layout, mostCells: fixedColumns.length}, signal)) {
      for (const row of rows) this.readRow(row);
    }
  }

  /** rows yields the whole rows below the header, some at a time. */
  async *rows() {
    for await (const rows of rowGroups(this.source, this.layout)) {
      yield rows.filter(({number}) => number > this.header.lines);
    }
  }

  /**
   * belowTitles returns a row whose cells stand under VCF's titles, even if the record has another separator.
   * @type {(row: Row) => Row}
   */
  belowTitles(row) {
    const isInPlace = !this.header.columns || this.#ownRecord(row.cells.slice(0, fixedColumns.length));
    return isInPlace ? row : {...row, cells: this.recordOf(row) ?? row.cells};
  }

  /** commentIn returns the text of a comment, or ''. @param {Row} row */
  commentIn(row) {
    return commentOf(lineOf(row));
  }

  /**
   * recordOf returns the cells of a VCF record, or null for another row. The caller may need only limit of them.
   * @type {(row: Row, limit?: number) => string[] | null}
   */
  recordOf(row, limit) {
    if (this.laterTitles.has(row.number)) return null;

    // A line that was typed below a file may have another separator.
    return this.#ownRecord(row.cells) ?? recordCells(lineOf(row), limit, Boolean(this.header.columns));
  }

  /** @param {string[]} cells */
  #ownRecord(cells) {
    return recordIn(cells, this.layout.separator, Boolean(this.header.columns));
  }

  /** @param {Row} row */
  readRow(row) {
    const {number} = row;
    const line = lineOf(row);

    if (row.isQuoted && row.text.includes('\n')) this.#takeLineBreak(row);

    const {header} = this;
    const isInHeader = this.variants.length + this.referenceRecords === 0;
    const comment = commentOf(line);
    const columns = columnsOf(line);
    const isCommentOrTitle = comment || columns || line === this.knownTitles || isTitle(line);

    // Below a VCF header or many headings, words are a faulty variant, which must get its error.
    const mayBeHeading = isInHeader && !header.columns && this.headings.length < mostTitleRows;
    const isSkipped = !isCommentOrTitle && mayBeHeading && isHeading(line);

    // Joined files repeat their headers. Only the first one is kept.
    const isRepeated = columns || line === header.titles;
    if (isRepeated) this.#later = null;

    if (!isInHeader && !isRepeated && !comment && areLaterTitles(line)) {
      this.#addTitles(line, number, isCommentOrTitle);
      return;
    }

    if (!isCommentOrTitle && !isSkipped) {
      this.#addRow(row, line);
      return;
    }
    if (!isInHeader) return;

    header.lines = number;
    if (columns || !comment) Object.assign(header, {titles: line, titleLine: number});

    if (columns) header.columns = columns;
    else if (comment) header.comments.push(comment);
    else if (isSkipped) this.headings.push(unquote(line.split(/[\t,;]/, 1)[0].trim()) || line.trim());
  }

  /** @param {Row} row */
  #takeLineBreak(row) {
    // Two stray quotes may have hidden the records between them.
    const hidesRecord = row.text.split('\n').some((line, i) => i > 0 && recordCells(line, fixedColumns.length));
    if (hidesRecord && this.layout.quotesAreText === undefined) throw new StrayQuotes(row);

    // From here on, the numbers are no longer those of lines.
    this.unit = 'Row';
  }

  /** @type {(row: Row, line: string) => void} */
  #addRow(row, line) {
    const record = this.recordOf(row, fixedColumns.length);
    const variant = record ? fromRecord(record) : fromLine(line);
    if (variant) variant.line = row.number;
    if (variant && this.#later && looseCells(line).length >= this.#later.width)
      variant.laterTitles = this.#later.number;
    this.add(variant);
  }

  #addTitles(line, number, areUsual) {
    const text = line.replace(/\s+/g, ' ').trim();
    this.laterTitles.set(number, text);

    // Words between spaces may be a sentence, unless the lines below have as many.
    this.#later = {number, width: /[\t,;]/.test(line) ? fewestCells : looseCells(line).length};
    if (!areUsual) this.add({line: number, sent: text, isWithheld: true});
  }
}

const fewestCells = 3; // Miller 1984 A/C

/** @param {string} line */
const looseCells = (line) => line.trim().split(/[\t,;]/.test(line) ? /[\t,;]/ : / +/, 20);

/**
 * areLaterTitles reports whether a line heads a table whose rows could pass for a place and its alleles.
 * @param {string} line
 */
function areLaterTitles(line) {
  if (/^\S+\t\d{5}|^[^\s,;]+$/.test(line)) return false; // most lines need no closer look

  const cells = looseCells(line).map((cell) => unquote(cell.trim()));
  if (cells.filter(Boolean).length < fewestCells || !areSiteTitles(cells[0], cells[1], cells[3] ?? cells[2]))
    return false;
  return !resemblesVariant(variantOf(line));
}

/**
 * readInput reads a Blob or a sheet, given its preview and a table's choice. Its errors are sentences for the user.
 * @param {object} opened
 * @param {import('./preview.js').Preview} preview
 * @param {Choice} [choice]
 * @param {AbortSignal} [signal]
 */
export async function readInput(opened, preview, choice, signal) {
  const source = await readFile(opened);
  const input = choice ? new TableInput(source, choice) : new ListInput(source, preview.layout, preview.titleLine);
  await input.read(signal);

  if (input.variants.length === 0) {
    throw new Error('This input has no variants. It is empty, or has only a header or records without an ALT allele.');
  }

  if (input.variants.every(({isWithheld}) => isWithheld)) {
    const [{line, fault}] = input.variants;
    if (fault) throw new Error(`${input.unit} ${line}: ${fault}.`);

    throw new Error(
      `This input is neither VCF nor a list of variants: line ${line} is no variant. ` +
        'Write one on each line, as chromosome-position-REF-ALT, an rsID or an HGVS name.',
    );
  }
  return input;
}
