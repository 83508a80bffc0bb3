// Proposes the roles of a table's columns by their titles. The files table_*.go of pkg/origin/ensembl/vep/input have
// the same rules under the same names, with their reasons.
import {withoutAssemblies} from './assembly.js';
import {allele, Choice, cutTyped, isBases, isNumber, rankOf, ranks, standsAlone} from './choice.js';
import {valueOf, wholeNumber, wholeVariant} from './choice.js';
import vocabulary from './column-titles.js';
import {fitBetterInPlace} from '../tables/header.js';
import {cutRow, SEPARATORS} from '../tables/rows.js';

const longestTitle = 50;
const parts = ['chr', 'pos', 'ref', 'alt'];
const transcriptCell = /^(?:ENS[A-Z]*T|[NX][MR]_)\d+(?:\.\d+)?$/;

/** numberSign matches a # that fills the first cell, as the title above the numbers of the rows. */
export const numberSign = /^#[\t,;]/;

// unordered is the role of an allele that may be REF or ALT.
const unordered = 'A1';

const rolesByTitle = (roles) =>
  new Map(Object.entries(roles).flatMap(([role, titles]) => titles.map((title) => [title, role])));

const roleOfTitle = rolesByTitle(vocabulary.roles);
const roleOfFallback = rolesByTitle(vocabulary.fallbacks);
const titleNoise = RegExp(vocabulary.noise, 'gu');
const defaultTitles = RegExp(vocabulary.default);
const standardTitles = RegExp(vocabulary.standard, 'i');
const geneTitle = RegExp(vocabulary.gene, 'i');
const transcriptTitle = RegExp(vocabulary.transcript, 'i');

const withoutNoise = (title) => title.toLowerCase().replace(titleNoise, '');

function roleOf(title) {
  if (title.length > longestTitle) return undefined;
  return roleOfTitle.get(withoutNoise(title));
}

/** alleleColumnsOf returns the columns whose titles promise alleles: {ref, others}. ref may be -1. */
export function alleleColumnsOf(titles) {
  const roles = titles.map(roleOf);
  const others = roles.flatMap((role, column) => (['alt', 'alt2', 'alleles', unordered].includes(role) ? column : []));
  return {ref: roles.lastIndexOf('ref'), others};
}

/** fallbackRoleOf returns the role that a title names, if any. It also knows titles such as POS_b37. */
export function fallbackRoleOf(title) {
  if (title.length > longestTitle) return undefined;

  const word = withoutNoise(withoutAssemblies(title));
  return roleOfTitle.get(word) ?? roleOfFallback.get(word);
}

const isWhole = (cell) => wholeVariant.test(cell);
const isReferenceTitle = (title) => geneTitle.test(title) || transcriptTitle.test(title);
const holdsPosition = (cell) => isNumber(wholeNumber(cell.replace(/^.*:|-.*/g, '')));
const isPlaceOrChange = (cell) => holdsPosition(cell) || rankOf(cell) > ranks.bareProtein;
const holdsBases = (cell) => isBases(allele(cell.split(/[/>]/)[0]));

/** findTitles returns the table whose titles a line has, or null. */
export function findTitles(text, line) {
  let best = null;
  for (const separator of SEPARATORS) {
    const table = new Table(text, separator, line);
    if (!table.areTitles() && !defaultTitles.test(text)) continue;
    if (!best || table.areBetterThan(best)) best = table;
  }
  return best;
}

/** titlesAbove returns null unless the row below proves that some words are titles, as R writes them. */
export function titlesAbove(text, line, below) {
  // Several titles show their separator themselves.
  const known = findTitles(text);
  if (known && !known.mayBeSingle()) return null;
  if (new Table(text, ' ').haveValues()) return null;

  for (const separator of SEPARATORS) {
    const table = new Table(text, separator, line);
    const {cells} = cutRow(below, separator);

    const isSite = cells.length > 4 && isNumber(cells[1]);
    if (isSite) continue;
    if (table.areAboveNumberedRow(cells) || table.areAboveTheirVariant(cells)) return table;
  }
  return null;
}

class Table {
  roles = new Map(); // the columns of each
  at = {}; // the proposed column of each role; `whole` holds whole variants
  shift = 0; // 1 if each row begins with a name that has no title
  isAligned = false; // a row has proved shift
  lacksRowNames = false; // a further cell is a remark

  // Whole variants are proposed from these columns.
  references = []; // by column: 'gene' or 'transcript'
  variants = [];
  spares = []; // their titles promise no variant
  isSorted = false; // sortColumns has filled them

  constructor(text, separator, line) {
    this.separator = separator;
    this.titles = cutRow(text, separator, line, Infinity);
    this.width = this.titles.cells.length;

    this.addRoles(roleOf);
    if (!this.has('variant')) this.addRoles(fallbackRoleOf);
    this.siteRoles = [...parts, unordered].filter((role) => this.has(role)).length;
  }

  // addRoles gives columns to the roles that have none.
  addRoles(findRole) {
    const taken = new Set(this.roles.keys());

    this.titles.cells.forEach((title, column) => {
      const role = findRole(title);
      if (!role || taken.has(role)) return;
      this.roles.set(role, [...(this.roles.get(role) ?? []), column]);
      this.at[role] ??= column;
    });
  }

  has = (role) => role in this.at;
  haveAll = (...roles) => roles.every(this.has);
  cut = (text, line) => cutTyped(text, this.separator, line);
  lacksRefAndAlt = () => !this.has('ref') && !this.has('alt');
  mayBeSingle = () => this.titles.cells.length <= (this.separator === ' ' ? 2 : 1);

  areBetterThan(other) {
    const [firstWord] = this.titles.text.split(' ', 1);
    if (this.separator === ' ' && firstWord.includes(other.separator)) return false;

    if (this.roles.size === other.roles.size) return other.titles.cells.length === 1;
    return this.roles.size > other.roles.size;
  }

  /** replace reports whether these titles are the true ones, and the earlier ones a caption or an upper row. */
  replace(earlier, linesBelow) {
    // A stray word must not replace the titles that name a variant's parts.
    if (this.siteRoles < earlier.siteRoles) return false;
    if (this.siteRoles > 1 || earlier.mayBeSingle()) return true;
    if (this.separator !== earlier.separator || this.titles.width > earlier.titles.width) return true;

    // A row without a variant may have one word that is also a title: Control,none,SNP
    const rows = linesBelow.map((text) => cutRow(text, this.separator));
    return this.variantsIn(rows) >= Math.max(earlier.variantsIn(rows), 1);
  }

  variantsIn(rows) {
    return (this.roles.get('variant') ?? []).flatMap((column) => rows.filter((row) => rankOf(row.cell(column)))).length;
  }

  areTitles() {
    if (this.siteRoles > 2 || this.haveAll('chr', 'pos', 'alleles')) return true;
    if (this.roles.size === 0 || this.haveValues()) return false;
    return !this.areSentence();
  }

  areSentence() {
    if (this.separator !== ' ' || this.titles.quoted) return false;
    return this.siteRoles < 2 && this.at.variant !== 0;
  }

  haveValues() {
    const {cells} = this.titles;
    if (cells.some(isNumber) || cells.some(isWhole)) return true;
    if (!/\d/.test(cells.slice(0, 2).map(withoutAssemblies).join())) return false;
    if (this.separator !== ' ' && this.at.variant === 0) return cells.some(isPlaceOrChange);
    return true;
  }

  areAboveNumberedRow(cells) {
    if (cells.length !== this.titles.cells.length + 1 || !isNumber(cells[0])) return false;
    return this.has('variant') || cells.some(rankOf);
  }

  areAboveTheirVariant(cells) {
    if (cells.length !== this.titles.cells.length || !this.at.variant) return false;
    return cells.findIndex(isWhole) === this.at.variant;
  }

  /** areRemark reports whether the words of a comment fail to describe the first row. */
  areRemark(below) {
    const {titles, separator} = this;
    const row = cutRow(below, separator);

    if (row.cells.length === 1 || row.cells.length < titles.width) return true;
    if (row.width > titles.cells.length) return !numberSign.test(titles.text);
    if (separator !== ' ' || this.roles.size === titles.cells.length) return false;
    if (titles.cell(0).endsWith(':')) return true;

    // A sentence may have the row's width by chance.
    const trial = new Table(titles.text, separator);
    const hasColumns = trial.findColumns(row);
    return !hasColumns || !trial.fits(row, 0);
  }

  haveFixedOrder() {
    const {at, titles} = this;
    if (titles.cell(0) === '' || this.has(unordered)) return false;

    const ref = [at.end, at.id, at.variant].includes(2) ? 3 : 2;
    if (ref === 2 && titles.width > 4) return false;
    return [0, 1, ref, ref + 1].every((column, i) => (at[parts[i]] ?? column) === column);
  }

  /** findColumns uses the first row. It returns false if only the values can tell the columns. */
  findColumns(first) {
    const {at} = this;
    const hasPlace = this.findPlace(first);
    const isJoined = this.hasOnlyJoinedAlleles();
    const hasAlleles = isJoined || this.haveAll('ref', 'alt');
    if (!hasPlace || !hasAlleles) return this.chooseWhole(first);

    if (!isJoined) {
      delete at.alleles;
      if (this.isMAF() || this.haveFixedOrder()) delete at.strand;
    }
    this.findVCFColumns();
    return true;
  }

  findPlace(first) {
    const {at} = this;
    const hasOnlyFallback = this.has('pos') && !roleOf(this.titles.cell(at.pos));
    if (hasOnlyFallback && rankOf(first.cell(0)) === ranks.id) return false;
    if (this.has('chr')) return this.has('pos');

    const locus = Math.max(at.pos ?? -1, at.locus ?? -1);
    if (locus < 0) return false;

    const hasColon = (first.cell(locus) + first.cell(locus + 1)).includes(':');
    if (hasColon) at.pos = locus;
    return hasColon;
  }

  findVCFColumns() {
    const {at} = this;
    if (at.variant === 2 && at.ref === 3) at.id ??= 2;
    if (at.id === at.chr + 2 && at.alt === at.chr + 4) at.info ??= at.chr + 7;
  }

  isMAF = () => /^Tumor_Seq_Allele2$/i.test(this.titles.cell(this.at.alt));

  hasOnlyJoinedAlleles() {
    if (this.at.variant === 0) return false;
    return this.lacksRefAndAlt() && this.has('alleles');
  }

  chooseWhole(first) {
    const {at, titles} = this;
    at.whole = titles.cells.findIndex((title) => title !== '');
    if (!geneTitle.test(titles.cell(at.whole))) {
      this.variants = [at.whole];
      this.align(first);
    }

    const leading = rankOf(valueOf(first, at.whole + this.shift));
    if (this.isAligned && standsAlone(leading)) return true;

    const beginsWithVariant = this.isAligned || at.whole === at.variant;
    if (!beginsWithVariant && this.mayHaveParts()) {
      const isListed = this.haveFixedOrder() || this.beginWithPlaceOnAssembly();
      if (isListed && !this.mayHaveName(first)) return false;

      const hasRowNames = at.whole > 0 || (first.quoted && this.mayHaveName(first));
      if (this.roles.size > 0 || hasRowNames) {
        this.keepOnlyParts();
        return true;
      }
    }

    this.sortColumns();
    return true;
  }

  beginWithPlaceOnAssembly() {
    if (this.at.chr !== 0 || this.at.pos !== 1) return false;
    return this.siteRoles === 2 && /\d/.test(this.titles.cell(0) + this.titles.cell(1));
  }

  mayHaveParts = () => (this.roles.size === 0 ? this.titles.width > 3 : this.siteRoles > 1);

  // keepOnlyParts proposes the parts that have titles. The visitor chooses the others.
  keepOnlyParts() {
    const {at} = this;
    const pair = this.roles.get(unordered);
    if (pair?.length === 2 && this.lacksRefAndAlt()) [at.a1, at.a2] = pair;
    if (['a1', 'ref', 'alt'].some(this.has)) delete at.alleles;
    delete at.whole;
  }

  sortColumns() {
    const {at, titles} = this;
    const titled = new Set(this.roles.get('variant'));
    this.variants = [];
    this.isSorted = true;

    titles.cells.forEach((title, column) => {
      const isProved = this.isAligned && column === at.whole;

      if (isProved || titled.has(column)) this.variants.push(column);
      else if (transcriptTitle.test(title)) this.references[column] = 'transcript';
      else if (geneTitle.test(title)) this.references[column] = 'gene';
      else if (titled.size === 0 || isReferenceTitle(titles.cell(column - 1))) this.spares.push(column);
    });
  }

  /** propose returns the role of each column, or null if only the values can tell. A role in doubt gets no column. */
  propose(rows) {
    this.lacksRowNames = this.ruleOutRowNames(rows);
    const hasColumns = this.findColumns(rows[0]);
    if (!hasColumns) return null;

    for (const row of rows) this.align(row);
    if (!this.isAligned && this.haveOneMoreCell(rows)) this.shift = 1;
    if (this.has('whole')) return this.proposeWhole(rows);

    const roles = [];
    for (const role of ['id', 'info', 'strand', 'alt2', 'end', 'alleles', 'a1', 'a2', ...parts]) {
      if (this.has(role) && !this.isInDoubt(role)) roles[this.at[role] + this.shift] = role;
    }
    return roles;
  }

  // haveOneMoreCell tells rows with names by their width, for a table in which no variant was found.
  haveOneMoreCell(rows) {
    const isLonger = (row) => this.mayHaveName(row) && row.cells.length === this.titles.cells.length + 1;
    return rows.every(isLonger) && rows.some((row) => row.cells.at(-1));
  }

  isInDoubt(role) {
    if (standardTitles.test(this.titles.cells.join(' '))) return false;
    return [...parts, 'end', 'alleles'].includes(role) && this.roles.get(role)?.length > 1;
  }

  // proposeWhole adds the columns whose values are names or accessions. The server picks a column for each row, but the
  // visitor confirms one choice for all. So a column is left out if it would displace a name with a better title.
  proposeWhole(rows) {
    const {shift} = this;
    const roles = [...Array(shift), ...this.references];
    const needed = new Set();
    const displacing = new Set();

    for (const row of this.isSorted ? rows : []) {
      const {chosen, best} = this.mostExact(row, displacing);
      if (best > ranks.none) needed.add(chosen);

      const hasProtein = best >= ranks.bareCoding && valueOf(row, chosen + 1 + shift).startsWith('p.');
      if (hasProtein) needed.add(chosen + 1);

      const accession = row.cells.findIndex((cell) => transcriptCell.test(cell));
      if (accession >= shift) roles[accession] = 'transcript';
    }

    const found = [...needed].filter((column) => !displacing.has(column));
    for (const column of [...this.variants, ...found]) roles[column + shift] = 'variant';
    return new Choice(this, roles).pick(rows[0]).rival ? [] : roles;
  }

  // mostExact adds to displacing the columns that it passes over, although their names are at least as exact.
  mostExact(row, displacing) {
    const value = (column) => valueOf(row, column + this.shift);
    let [chosen, best] = [-1, ranks.none];

    for (const column of [...this.variants, ...this.spares]) {
      const rank = rankOf(value(column));
      if (rank === ranks.none || rank < best) continue;

      const isCredible = this.variants.includes(column) || best === ranks.none || rank === ranks.bareCoding;
      if (rank > best && isCredible) [chosen, best] = [column, rank];
      else if (value(column) !== value(chosen)) displacing.add(column);
    }
    return {chosen, best};
  }

  mayHaveName(row) {
    if (this.lacksRowNames || this.titles.cell(0) === '') return false;
    return row.cells.length > this.titles.width;
  }

  ruleOutRowNames(rows) {
    const [asTitled, shifted] = [0, 1].map((shift) => this.countFitting(rows, shift));
    if (shifted > asTitled) return false;

    const isFilledUp = this.titles.cells.length > this.titles.width;
    if (asTitled > shifted && (isFilledUp || this.siteRoles > 1)) return true;
    if (fitBetterInPlace(this.titles.cells.slice(0, this.titles.width), rows)) return true;
    return !this.areMostlyLonger(rows);
  }

  countFitting(rows, shift) {
    const tests = {pos: holdsPosition, variant: rankOf};
    const roles = ['pos', 'variant', 'ref', 'alt', 'alleles', unordered].filter(this.has);
    const fitting = (role) => rows.filter((row) => (tests[role] ?? holdsBases)(row.cell(this.at[role] + shift)));
    return roles.flatMap(fitting).length;
  }

  areMostlyLonger(rows) {
    const {cells, width} = this.titles;
    const isFootnote = (row) => row.width <= 1 || row.cells.length < width;
    const judged = rows.filter((row) => !isFootnote(row));
    const longer = judged.filter((row) => row.cells.length > cells.length || row.width > width);
    return 2 * longer.length > judged.length;
  }

  /** fits reports whether a row has a variant in the table's columns, if these are shifted. */
  fits(row, shift = this.shift) {
    if (this.has('whole')) {
      const isName = this.isSorted ? rankOf : isWhole;
      return [...this.variants, ...this.spares].some((column) => isName(valueOf(row, column + shift)));
    }

    const {pos, end, id, ref, alleles, a1} = this.at;
    const cell = (column) => row.cell(column + shift);
    if (!holdsPosition(cell(pos)) || !holdsBases(cell(ref ?? alleles ?? a1))) return false;

    // One column too far right, an end or a numeric ID passes for the position. But REF then stands under it.
    if (isBases(cell(end))) return false;
    return shift > 0 && id === pos + 1 ? !isBases(cell(id)) : true;
  }

  align(row) {
    if (this.isAligned) return;

    const fitsAsTitled = this.fits(row, 0);
    const fitsShifted = this.mayHaveName(row) && this.fits(row, 1);
    this.isAligned = fitsAsTitled || fitsShifted;
    if (!fitsShifted) return;

    if (!fitsAsTitled || this.hasUntitledCell(row)) this.shift = 1;
  }

  hasUntitledCell(row) {
    if (isNumber(row.cell(0)) && row.cells.length > this.titles.cells.length) return true;
    return row.width > this.titles.width;
  }
}
