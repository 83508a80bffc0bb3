// Takes the chosen cells out of a table's row. Only outgoing.js decides what is sent of them.
import {cellOf, clean, widthOf} from '../files/rows.js';
import {dateCause, looksLikeDate} from '../files/spreadsheet.js';
import {assembliesIn, assemblyInCell} from './assembly.js';
import {knownID} from './line.js';
import {allele, fromLine, mostExactName, outgoing, rankOf, ranks, wholeVariant, withheld} from './outgoing.js';
import {alleleColumnsOf, isAssemblyTitle} from './titles.js';

/** @import {Row} from '../files/rows.js' */
/** @import {Table} from '../files/table.js' */
/** @import {Variant} from './line.js' */
/** @import {Chosen} from './outgoing.js' */

const shiftFault = 'its cells may have moved, because one is missing or has a separator. Save the table with tabs';
const missing = /^(?:NA|#?N\/A|n\/a|<NA>|NaN|nan|None|NULL|null)$/;

/**
 * valueOf returns a cell's value, or '' if that or the column is missing.
 * @type {(row: Row, column: number) => string}
 */
export function valueOf(row, column) {
  const cell = row.cells[column] ?? '';
  const value = /\W/.test(cell) ? clean(cell).replace(/\s+/g, ' ') : cell; // most cells need no cleaning
  return missing.test(value) ? '' : value;
}

/** Choice has a role, or none, for each column of a table. */
export class Choice {
  /** @type {Record<string, number>} the first column of each role */
  at = {};

  /** @type {Record<string, number[]>} the columns of the roles that may repeat */
  all = {variant: [], gene: [], transcript: []};

  /** @param {Table} table @param {string[]} roles */
  constructor(table, roles) {
    this.table = table;
    this.roles = roles;

    roles.forEach((role, column) => {
      if (role) this.at[role] ??= column;
      this.all[role]?.push(column);
    });
    this.isUnordered = 'a1' in this.at || 'a2' in this.at;
    this.siteRoles = Object.keys(this.at).filter((role) => role !== 'id');
    this.lastColumn = roles.findLastIndex((role) => role && !['id', 'info', 'strand'].includes(role));

    // A row's own columns are those with a title, if there are titles.
    const {header, layout, titles} = table;
    this.width = header ? header.cells.length + Number(layout.hasRowNames) : layout.width;
    this.alleleColumns = alleleColumnsOf(titles);
    this.filterColumn = titles.indexOf('FILTER');

    // Beside pos_hg38, a column of assemblies tells from which one each row was lifted.
    const places = 'variant' in this.at ? ['variant'] : ['pos', 'end', 'chr'];
    const isStated = places.some((role) => assembliesIn(titles[this.at[role]]).length === 1);
    this.assemblyColumn = isStated ? -1 : titles.findIndex(isAssemblyTitle);
  }

  /** needed returns the roles without which the chosen ones state no variant. */
  needed() {
    const {at, all, table} = this;
    if (this.siteRoles.every((role) => role in all)) return ['variant'];

    const hasLocus = !('chr' in at) && table.rows.some((row) => valueOf(row, at.pos).includes(':'));
    const ordered = 'alleles' in at ? ['alleles'] : ['ref', 'alt'];
    return [...(hasLocus ? [] : ['chr']), 'pos', ...(this.isUnordered ? ['a1', 'a2'] : ordered)];
  }

  lacking = () => this.needed().find((role) => !(role in this.at));

  /** @type {(row: Row) => Chosen} */
  cellsOf(row) {
    const {at, all} = this;

    if ('variant' in at) {
      // An empty name marks a gap, because only neighbours state a change and its protein's.
      const names = all.variant.flatMap((column) => (this.roles[column + 1] === 'variant' ? column : [column, -1]));
      const [gene, transcript, variant] = [all.gene, all.transcript, names].map((columns) =>
        columns.map((column) => valueOf(row, column)),
      );
      return {gene, transcript, variant};
    }

    const chosen = {};
    for (const role of this.siteRoles) chosen[role] = valueOf(row, at[role]);
    return chosen;
  }

  /**
   * variantOf returns what is sent of a row, and what the page shows beside it. A row without an ALT allele gives null.
   * @type {(row: Row) => Variant | null}
   */
  variantOf(row) {
    const chosen = this.cellsOf(row);
    let variant = this.#mayBeShifted(row, chosen) ? withheld(chosen, shiftFault) : outgoing(chosen);
    if (!variant) return null;

    // A row with another separator has all its cells in the first: 7-100-A-C Miller
    const isUndivided = row.cells.length === 1 && this.width > 1 && !variant.isWithheld;
    if (isUndivided && fromLine(variant.sent)?.isWithheld) variant = withheld(chosen, shiftFault);

    variant.line = row.number;
    if (this.filterColumn >= 0) variant.filter = cellOf(row, this.filterColumn);
    if (variant.isWithheld) return variant;

    if (this.assemblyColumn >= 0) {
      variant.assembly = assemblyInCell(cellOf(row, this.assemblyColumn));
      variant.assemblyTitle = this.table.titles[this.assemblyColumn];
    }

    const isID = chosen.variant && !/[: ]/.test(variant.sent) && rankOf(variant.sent) <= ranks.id;
    if (isID) variant.alleles = this.#allelesBesideID(row);

    const gene = chosen.gene?.[0];
    if (gene && looksLikeDate(gene)) variant.hint = `“${gene}” ${dateCause}`;

    const id = valueOf(row, this.at.id).replaceAll(' ', '_');
    if (id) variant.id = id;
    return variant;
  }

  /**
   * A separator within a cell moves the later cells, so that a private one may stand in a chosen column.
   * @type {(row: Row, chosen: Chosen) => boolean}
   */
  #mayBeShifted(row, chosen) {
    const {width, lastColumn} = this;
    const {separator} = this.table.layout;

    // The comma between thousands has divided a name: 7:g.1,000A>C
    const isCut = (column) => /[.:-]\d{1,3}$/.test(cellOf(row, column)) && /^\d{3}/.test(cellOf(row, column + 1));
    if (separator === ',' && this.all.variant.some(isCut)) return true;

    if (row.cells.length === width || row.cells.length === 1) return false;

    const isShort = row.cells.length < width;
    if (!isShort && widthOf(row) <= width) return false;

    const areLeading = this.roles.slice(0, lastColumn).every(Boolean);
    if (chosen.variant) return !isShort && !areLeading && !wholeVariant.test(mostExactName(chosen.variant).name);

    // No cell has a tab, and only spaces hide an empty cell.
    if (separator === '\t' || (isShort && separator !== ' ')) return false;

    // Bases after the chosen cells may be a second ALT: 7,100,T,C,G
    return !areLeading || /^[ACGTN]+$/i.test(valueOf(row, lastColumn + 1));
  }

  /**
   * allelesBesideID returns a row's alleles as REF>ALT/ALT or A1/A2, or ''. Cells such as NR or 1 state none.
   * @type {(row: Row) => string}
   */
  #allelesBesideID(row) {
    const allelesIn = (column) =>
      allele(valueOf(row, column))
        .toUpperCase()
        .split(/[/>,;|[\] ]/)
        .flatMap((text) => /^(?:RS\d+-)?([ACGT]+|[-*ID]|INS|DEL)$/.exec(text)?.[1] ?? []);

    const ref = allelesIn(this.alleleColumns.ref);
    const others = this.alleleColumns.others.flatMap(allelesIn).join('/');
    return ref.length === 1 && others ? `${ref[0]}>${others}` : others;
  }
}

/** idNote returns a sentence if some variants of a table are read by their IDs, and otherwise ''. */
export function idNote(variants) {
  const ofIDs = variants.filter((variant) => knownID.test(variant.sent));
  if (ofIDs.some(({alleles}) => alleles)) return 'Each ID stands only for the alleles in its row, which are not sent.';
  return ofIDs.length > 0 ? 'Each ID stands for all its known alleles. Your alleles and genotypes were not read.' : '';
}

/** describeChoice names the columns that were read. */
export function describeChoice({table, roles}) {
  const names = roles.flatMap((role, column) => (role ? table.titles[column] || String(column + 1) : []));
  return `Read from the column${names.length > 1 ? 's' : ''} ${new Intl.ListFormat('en-GB').format(names)}.`;
}
