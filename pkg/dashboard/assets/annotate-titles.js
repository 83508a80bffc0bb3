// Proposes the roles of a table's columns by their titles, as the files table_*.go of pkg/ensembl/vep/internal/input do.
import {allele, Choice, cutTyped, isBases, isNumber, rankOf, ranks} from './annotate-choice.js';
import {valueOf, wholeNumber, wholeVariant} from './annotate-choice.js';
import {cutRow, SEPARATORS} from './tables-rows.js';

const titlesOfRoles = Object.entries({
  chr: 'chr chrom chromosome xchr xchrom chrname chromosomename contig seqname seqnames seqregionname',
  pos: 'pos position bp basepairlocation pos1based start startpos startposition',
  end: 'end stop endpos endposition',
  ref: 'ref reference refallele referenceallele refbase',
  alt: `alt alts alternate alternative altallele alternateallele alternativeallele altbase variantallele
    tumorseqallele2`,
  alleles: 'allele alleles allelestring refalt',
  locus: 'locus location chrpos',
  alt2: 'tumorseqallele1',
  unordered: 'a0 a1 a2 allele0 allele1 allele2 ea nea effectallele otherallele majorallele minorallele',
  strand: 'strand',
  info: 'info',
  id: 'id name identifier',
  variant: `variant variants variantid uploadedvariation rsid snp snpid dbsnp spdi hgvs hgvsc hgvsg hgvsp
    cdna mutation`,
});
const roleOfTitle = new Map(titlesOfRoles.flatMap(([role, all]) => all.split(/\s+/).map((title) => [title, role])));

const parts = ['chr', 'pos', 'ref', 'alt'];
const titleNoise = /\[\d+\]|(?:hg|grch)\d\d|\.+\d+$|[._][xy]$|[^\p{L}\d!?]/gu;
const defaultTitles = /^(?:(?:""[\t;,])?(?:"?x"?$|"V1")|V1$|V1\WV2|[\t;,]0(?:$|\W1\W2))/;
const standardTitles = /^(?:chr start end|chrom pos id) ref alt /i;
const geneTitle = /(?:^|[^a-z])gene(?:s|name|id)?(?:$|[^a-z])|symbol/i;
const transcriptTitle = /(?:transcript|refseq|^feature)(?:.?(?:stable|id|name|accession|version|mrna))*$/i;
const transcriptCell = /^(?:ENS[A-Z]*T|[NX][MR]_)\d+(?:\.\d+)?$/;

/** roleOf returns the role that a title names, if any. */
export const roleOf = (title) => title.length <= 50 && roleOfTitle.get(title.toLowerCase().replace(titleNoise, ''));

/** findTable returns the table whose titles a line has, or null. */
export function findTable(text, line) {
  let best = null;
  for (const separator of SEPARATORS) {
    const table = new Table(text, separator, line);
    const splitsTitle = separator === ' ' && best && text.split(' ', 1)[0].includes(best.separator);
    if (splitsTitle || (!table.hasTitles() && !defaultTitles.test(text))) continue;

    const gain = best ? table.roles.size - best.roles.size : 1;
    if (gain > 0 || (gain === 0 && best.titles.cells.length === 1)) best = table;
  }
  return best;
}

/** tableAbove returns null unless the row below proves that some words are titles, as R writes them without quotes. */
export function tableAbove(text, line, below) {
  const known = findTable(text);
  const isDivided = known?.titles.cells.length > (known?.separator === ' ' ? 2 : 1); // Variant ID may be one title
  if (isDivided || new Table(text, ' ').hasValues()) return null;

  for (const separator of SEPARATORS) {
    const table = new Table(text, separator, line);
    const {variant} = table.at;
    const {cells} = cutRow(below, separator);
    const surplus = cells.length - table.titles.cells.length;

    const isSite = cells.length > 4 && isNumber(cells[1]);
    const isNumbered = surplus === 1 && isNumber(cells[0]) && (cells.some(rankOf) || variant >= 0);
    const isTitled = surplus === 0 && variant > 0 && cells.findIndex((cell) => wholeVariant.test(cell)) === variant;
    if ((isNumbered || isTitled) && !isSite) return table;
  }
  return null;
}

class Table {
  roles = new Map(); // the columns of each
  at = {}; // the proposed column of each role; `whole` holds whole variants
  shift = 0; // 1 if each row begins with a name that has no title
  isAligned = false; // a row has proved shift

  // Whole variants are proposed from these columns.
  references = []; // by column: 'gene' or 'transcript'
  variants = [];
  spares = []; // their titles promise no variant

  constructor(text, separator, line) {
    this.separator = separator;
    this.titles = cutRow(text, separator, line, Infinity);

    this.titles.cells.forEach((title, column) => {
      const role = roleOf(title);
      if (!role) return;
      this.roles.set(role, [...(this.roles.get(role) ?? []), column]);
      this.at[role] ??= column;
    });
    this.siteRoles = [...parts, 'unordered'].filter((role) => this.roles.has(role)).length;
  }

  // hasTitles tells titles from a sentence, and from a row with a value such as SNP.
  hasTitles() {
    const {quoted} = this.titles;
    const isSentence = this.separator === ' ' && !quoted && this.siteRoles < 2 && this.at.variant !== 0;
    const hasSite = this.siteRoles > 2 || ['chr', 'pos', 'alleles'].every((role) => role in this.at);
    return hasSite || (this.roles.size > 0 && !this.hasValues() && !isSentence);
  }

  hasValues() {
    const {cells} = this.titles;
    return /\d/.test(cells.slice(0, 2).join()) || cells.some((cell) => isNumber(cell) || wholeVariant.test(cell));
  }

  /** describes reports whether the words of a comment are the titles of the first row. */
  describes(below) {
    const {titles, separator} = this;
    const row = cutRow(below, separator);
    if (row.cells.length === 1 || row.cells.length < titles.width || row.width > titles.cells.length) return false;
    if (separator !== ' ' || this.roles.size === titles.cells.length) return true;

    // A sentence may have the row's width by chance.
    const trial = new Table(titles.text, separator);
    return trial.begin(row) && trial.fits(row, 0) && !titles.cell(0).endsWith(':');
  }

  // hasFixedOrder reports whether the titles agree with a format that needs none.
  hasFixedOrder() {
    const {at, titles} = this;
    const ref = [at.end, at.id, at.variant].includes(2) ? 3 : 2;
    const agrees = [0, 1, ref, ref + 1].every((column, i) => (at[parts[i]] ?? column) === column);
    return agrees && titles.cell(0) !== '' && !('unordered' in at) && (ref === 3 || titles.width <= 4);
  }

  /** begin finds the columns by the first row. It returns false if only the values can tell them. */
  begin(first) {
    const {at} = this;
    const locus = Math.max(at.pos ?? -1, at.locus ?? -1);
    const hasLocus = !('chr' in at) && locus >= 0 && (first.cell(locus) + first.cell(locus + 1)).includes(':');
    const hasPlace = hasLocus || ('chr' in at && 'pos' in at);
    const hasPair = 'alleles' in at && !('ref' in at) && !('alt' in at) && at.variant !== 0;
    if (hasLocus) at.pos = locus;
    if (!hasPlace || !(hasPair || ('ref' in at && 'alt' in at))) return this.chooseWhole(first);

    const isForward = this.hasFixedOrder() || /^Tumor_Seq_Allele2$/i.test(this.titles.cell(at.alt));

    if (at.variant === 2 && at.ref === 3) at.id ??= 2;
    if (at.id === at.chr + 2 && at.alt === at.chr + 4) at.info ??= at.chr + 7;
    if (!hasPair) delete at.alleles;
    if (!hasPair && isForward) delete at.strand;

    return true;
  }

  chooseWhole(first) {
    const {at, roles, titles} = this;
    at.whole = titles.cells.findIndex((title) => title !== '');
    if (!geneTitle.test(titles.cell(at.whole))) this.variants = [at.whole]; // CA2 is a gene, too
    if (this.variants.length > 0) this.align(first);

    if (this.isAligned && [ranks.id, ranks.genome].includes(rankOf(valueOf(first, at.whole + this.shift)))) return true;

    const isLeading = this.isAligned || at.whole === at.variant;
    const hasRowNames = at.whole > 0 || (first.quoted && this.mayHaveName(first));
    const hasParts = !isLeading && (this.siteRoles > 1 || (roles.size === 0 && titles.width > 3));
    if (hasParts && this.hasFixedOrder() && !this.mayHaveName(first)) return false;

    if (hasParts && (roles.size > 0 || hasRowNames)) {
      const pair = roles.get('unordered');
      if (pair?.length === 2 && !('ref' in at) && !('alt' in at)) [at.a1, at.a2] = pair;
      if ('a1' in at || 'ref' in at || 'alt' in at) delete at.alleles;
      delete at.whole;
    } else {
      this.sortColumns();
    }
    return true;
  }

  sortColumns() {
    const {at, titles} = this;
    const titled = new Set(this.roles.get('variant'));
    this.variants = [];
    this.isSorted = true;

    titles.cells.forEach((title, column) => {
      const followsReference = [geneTitle, transcriptTitle].some((pattern) => pattern.test(titles.cell(column - 1)));

      if (titled.has(column) || (this.isAligned && column === at.whole)) this.variants.push(column);
      else if (transcriptTitle.test(title)) this.references[column] = 'transcript';
      else if (geneTitle.test(title)) this.references[column] = 'gene';
      else if (followsReference || titled.size === 0) this.spares.push(column);
    });
  }

  /** propose returns the role of each column, or null if only the values can tell. A role in doubt gets no column. */
  propose(rows) {
    if (!this.begin(rows[0])) return null;
    for (const row of rows) this.align(row);

    const isNamed = (row) => this.mayHaveName(row) && row.cells.length === this.titles.cells.length + 1;
    if (!this.isAligned && rows.every(isNamed) && rows.some((row) => row.cells.at(-1))) this.shift = 1;

    if ('whole' in this.at) return this.search(rows);

    const roles = [];
    const isStandard = standardTitles.test(this.titles.cells.join(' '));
    for (const role of ['id', 'info', 'strand', 'alt2', 'end', 'alleles', 'a1', 'a2', ...parts]) {
      const isInDoubt = !isStandard && this.roles.get(role)?.length > 1 && [...parts, 'end', 'alleles'].includes(role);
      if (role in this.at && !isInDoubt) roles[this.at[role] + this.shift] = role;
    }
    return roles;
  }

  // search adds the columns whose values are names or accessions, unless they displace a name with a better title.
  search(rows) {
    const {shift, variants, spares} = this;
    const roles = [...Array(shift), ...this.references];
    const [needed, displacing] = [new Set(), new Set()];

    for (const row of this.isSorted ? rows : []) {
      const value = (column) => valueOf(row, column + shift);
      let [chosen, best] = [-1, ranks.none];

      for (const column of [...variants, ...spares]) {
        const rank = rankOf(value(column));
        const isCredible = !best || rank === ranks.bareCoding || variants.includes(column);
        if (rank > best && isCredible) [chosen, best] = [column, rank];
        else if (rank && rank >= best && value(column) !== value(chosen)) displacing.add(column);
      }

      if (best) needed.add(chosen);
      if (best >= ranks.bareCoding && value(chosen + 1).startsWith('p.')) needed.add(chosen + 1);
      const accession = row.cells.findIndex((cell) => transcriptCell.test(cell));
      if (accession >= shift) roles[accession] = 'transcript';
    }

    const found = [...needed].filter((column) => !displacing.has(column));
    for (const column of [...variants, ...found]) roles[column + shift] = 'variant';
    return new Choice(this, roles).pick(rows[0]).rival ? [] : roles;
  }

  cut = (text, line) => cutTyped(text, this.separator, line);

  mayHaveName(row) {
    return this.titles.cell(0) !== '' && row.cells.length > this.titles.width;
  }

  /** fits reports whether a row has a variant in the table's columns. */
  fits(row, shift = this.shift) {
    const {whole, pos, end, id, ref, alleles, a1} = this.at;
    const isName = (cell) => wholeVariant.test(cell) || (this.isSorted && rankOf(cell) > ranks.none);
    if (whole !== undefined) return [...this.variants, ...this.spares].some((c) => isName(valueOf(row, c + shift)));

    const position = row.cell(pos + shift).replace(/^.*:|-.*/g, '');
    const bases = allele(row.cell((ref ?? alleles ?? a1) + shift).split(/[/>]/)[0]);
    const others = shift > 0 && id === pos + 1 ? [end, id] : [end];
    return isNumber(wholeNumber(position)) && isBases(bases) && !others.some((c) => isBases(row.cell(c + shift)));
  }

  align(row) {
    if (this.isAligned) return;

    const isNumbered = isNumber(row.cell(0)) && row.cells.length > this.titles.cells.length; // it may end in ''
    const isLonger = isNumbered || row.width > this.titles.width;
    if ((isLonger || !this.fits(row, 0)) && this.mayHaveName(row) && this.fits(row, 1)) this.shift = 1;
    this.isAligned = this.fits(row);
  }
}
