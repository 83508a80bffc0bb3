// Tells what each row below a table's titles is: a variant, a comment, or the titles of a further table.
import {cellOf, cutLine, separators, StrayQuotes, widthOf} from '../files/rows.js';
import {isMarked, isRemark, titleCells} from '../files/table.js';
import {fromLine, rankOf, ranks} from './outgoing.js';
import {nameSite, roleOf} from './titles.js';

/** @import {Row} from '../files/rows.js' */
/** @import {Choice} from './choice.js' */
/** @import {Variant} from './line.js' */

/**
 * A Reading has a row's cells in the order of the first table, and its kind.
 *
 *   kind        the row                                                 in the saved table
 *   variant     has a variant, which may be withheld                    with its result
 *   reference   has no ALT allele                                       with a note
 *   comment     is commented out                                        without a result
 *   remark      is a comment without cells, or names our columns again  left out
 *
 * @typedef {{row: Row, kind: string, variant?: Variant, areTitles?: boolean}} Reading
 */

// People write these in place of a variant.
const noFinding = /^(?:\W*|no(?:ne|t)?\b.*|neg(?:ative)?|normal|unknown|pending|failed|wt|wild.?type|n\.?[ad]\.?)$/i;
const usualChromosome = /^[# ]*(?:chr)?(?:\d\d?[LR]?|[XYZW]|MT?|[IVX]+)$|\d{3}|_\d/i;

/**
 * areSiteTitles tells titles from a faulty variant, by the cells in the columns of the place and of an allele.
 * @type {(chr: string, pos: string, allele: string) => boolean}
 */
export function areSiteTitles(chr, pos, allele) {
  // A title may be a year, but no position.
  if (/^\d[\d,.' ]{4}/.test(pos)) return false;

  const hasValue = /^\d/.test(pos) || /^[ACGTN-]+$/i.test(allele);
  if (hasValue && usualChromosome.test(chr)) return false;

  const words = new Set([chr, pos, allele].filter((cell) => !noFinding.test(cell)));
  return words.size > 1;
}

const shapeOf = (cell) => cell.replace(/\d+/g, '0');

/** RowReader takes each row below the titles in turn. */
export class RowReader {
  /** @type {Row} the last one that had a variant */
  #above;

  /** @type {number[]} where the rows below further titles have each column of the first table */
  #order = null;

  #laterTitles = 0;

  /** @param {Choice} choice */
  constructor(choice) {
    const {layout, header} = choice.table;
    this.choice = choice;
    this.layout = layout;
    this.ownTitles = header && titleCells(header, layout.separator).join('\t');
  }

  /** @type {(line: Row) => Reading} */
  read(line) {
    const written = line.cells.length === 1 ? this.#retyped(line) : line;
    const row = this.#order ? {...written, cells: this.#reordered(written.cells)} : written;
    const variant = this.choice.variantOf(row);
    const isSure = this.#isSure(variant);

    const reading = !isSure && this.#asTitles(written, row, variant);
    if (reading) return reading;

    const comment = row.cells[0].includes('#') && isMarked(row) && this.#asComment(row, variant, isSure);
    if (comment) return {row, kind: comment};
    if (!variant) return {row, kind: 'reference'};

    if (isSure) this.#above = row;
    if (this.#laterTitles) variant.laterTitles = this.#laterTitles;
    return {row, kind: 'variant', variant};
  }

  /**
   * checkQuotes throws if two quotes have hidden a variant, unless the visitor has said that they enclose a cell.
   * @param {Row} row
   */
  checkQuotes({number, cells, isQuoted}) {
    const {separator, quotesAreText} = this.layout;
    if (!isQuoted || quotesAreText !== undefined) return;

    const isShort = cells.length < this.choice.width && cells.some((cell) => cell.includes(separator));
    if (!isShort && !cells.some((cell) => cell.includes('\n'))) return;

    const hasVariant = (cells) => this.#isSure(this.choice.variantOf({number, cells}));
    const lines = cells.join(separator).split('\n');
    const hidden = lines.filter((line) => hasVariant(line.split(separator))).length - Number(hasVariant(cells));

    // One quoted cell may be a footnote, but several are a row that has lost its variant.
    const hasLostCells = isShort && cells.length > 1 && !hasVariant(cells);
    if (hidden > 0 || hasLostCells) throw new StrayQuotes({number, cells});
  }

  /**
   * A row that was typed below a table may have another separator. It is cut only if it lies in a chosen column.
   * @type {(row: Row) => Row}
   */
  #retyped(row) {
    const {roles, width, table} = this.choice;
    if (!['chr', 'pos', 'gene', 'transcript', 'variant'].includes(roles[0]) || table.isSheet || row.isQuoted)
      return row;

    const others = [...separators].map((mark) => ({...row, cells: cutLine(row.cells[0], mark)}));
    const isRow = (other) => other.cells.length === width && this.#isSure(this.choice.variantOf(other));
    return others.find((other) => isRow(other) && (roles[0] !== 'variant' || !row.cells[0].includes(' '))) ?? row;
  }

  /**
   * A lab's own ID is sent too if the visitor agrees, but so would be the title Last_name.
   * @type {(variant: Variant | null) => boolean}
   */
  #isSure(variant) {
    if (!variant || variant.isWithheld) return false;
    return !/^\w+$/.test(variant.sent) || rankOf(variant.sent) > ranks.none;
  }

  /**
   * asComment returns the kind of a row that begins with #, or '' if that is only its name, as in #3.
   * @type {(row: Row, variant: Variant | null, isSure: boolean) => string}
   */
  #asComment(row, variant, isSure) {
    const {choice, layout} = this;
    const kind = isRemark(row, layout) ? 'remark' : 'comment';
    const label = cellOf(row, 0);
    if (widthOf(row) === 1 || !['', 'id'].includes(choice.roles[0])) return kind;

    // Spaces divide a sentence into cells: # rs699 failed
    if (kind === 'remark' && layout.separator === ' ' && !/^#\S*\d/.test(label)) return kind;

    // Of what may be a comment, nothing but a variant is sent: #see,patient Smith 7-100-A-C
    if (isSure && !fromLine(variant.sent)?.isWithheld) return '';
    if (kind === 'remark' || /\s\p{L}[\p{Ll}\p{Lo}]/u.test(label)) return kind;

    if (variant && !variant.isWithheld) {
      Object.assign(variant, {isWithheld: true, fault: 'Not sent: it may be a comment. If it is none, remove its #'});
    }
    return '';
  }

  /** @type {(written: Row, row: Row, variant: Variant | null) => Reading | undefined} */
  #asTitles(written, row, variant) {
    const titles = titleCells(written, this.layout.separator);

    // Joined files repeat their titles.
    if (titles.join('\t') === this.ownTitles) {
      this.#order = null;
      this.#laterTitles = 0;
      return {row, kind: 'remark'};
    }

    const order = this.#orderOf(titles);
    if (!order && (isRemark(row, this.layout) || !variant || !this.#areOtherTitles(row, variant))) return undefined;

    this.#order = order;
    this.#laterTitles = row.number;

    // Reordered rows stand below the first titles in the saved table.
    if (order) return {row: written, kind: 'remark', areTitles: true};

    // The row may be a faulty variant after all, which must not vanish.
    const fault = 'Not sent: these seem to be the titles of another table';
    return {row: written, kind: 'variant', areTitles: true, variant: {...variant, isWithheld: true, fault}};
  }

  /**
   * orderOf returns where some titles of variants have each column of the first table, or null for other cells.
   * @type {(later: string[]) => number[] | null}
   */
  #orderOf(later) {
    if (!later.some(roleOf) || !nameSite(later)) return null;

    const {table, roles} = this.choice;
    const titles = this.layout.hasRowNames ? ['', ...later] : later;
    const withRole = (role) => titles.findIndex((title) => role && roleOf(title) === role);
    return table.titles.map((title, i) => (titles.includes(title) ? titles.indexOf(title) : withRole(roles[i])));
  }

  /** @param {string[]} cells */
  #reordered(cells) {
    const others = cells.filter((_, column) => !this.#order.includes(column));
    return [...this.#order.map((column) => cells[column] ?? ''), ...others];
  }

  /** @type {(row: Row, variant: Variant) => boolean} */
  #areOtherTitles(row, variant) {
    const {chr, pos, ref, a1, alleles, variant: names, gene} = this.choice.cellsOf(row);
    const filled = row.cells.map((_, column) => cellOf(row, column));
    if (!this.#above || filled.filter(Boolean).length < 2) return false;

    if (filled.some((cell) => /^\d{5,}$/.test(cell))) return false; // a title may be a year, but no position

    // The second table may lie in other columns, or have empty titles.
    const followsGap = row.number > this.#above.number + 1;
    if (followsGap && !filled.some((cell) => /\d/.test(cell) || (cell && noFinding.test(cell)))) return true;

    if (!names) return areSiteTitles(chr ?? pos.split(':')[0], pos.replace(/^.*:/, ''), ref ?? a1 ?? alleles);
    if (isMarked(row)) return false;
    if (names.every((name) => noFinding.test(name)) || (!variant.isWithheld && /\d/.test(variant.sent))) return false;

    // A row of our table has a gene, or some cell like the row above: P2,rs699 / P3,deletion of exon 2
    const hasGene = gene.some((cell) => /^[A-Z][A-Z\d-]{2,}$/.test(cell) && !roleOf(cell));
    const isLikeAbove = (cell, column) => cell && shapeOf(cell) === shapeOf(cellOf(this.#above, column));
    return !hasGene && !filled.some(isLikeAbove);
  }
}
