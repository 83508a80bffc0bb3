// Reads a table of variants by its titles, as the files table_*.go of pkg/ensembl/vep/internal/input do.
import {clean, cutRow} from './tables-rows.js';

const separators = '\t;,| ';

const titlesOfRoles = Object.entries({
  chr: 'chr chrom chromosome xchr xchrom chrname chromosomename contig seqname seqnames seqregionname',
  pos: 'pos position bp basepairlocation pos1based start startpos startposition',
  end: 'end stop endpos endposition',
  ref: 'ref reference refallele referenceallele refbase',
  alt: `alt alts alternate alternative altallele alternateallele alternativeallele altbase variantallele
    tumorseqallele2`,
  alleles: 'allele alleles allelestring refalt',
  locus: 'locus location chrpos',
  firstAlt: 'tumorseqallele1',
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
const wholeVariant =
  /^(?:rs|CA|COS[MV]|[en]sv)\d+$|:[cgmnpr]\.|[-_: ]\d+[-_: ]?[ACGTN]*[-_:>/][ACGTN]+$|:\d+:[\w-]+:\S*$/i;
const standardTitles = /^(?:chr start end|chrom pos id) ref alt /i;
const geneTitle = /(?:^|[^a-z])gene(?:s|name|id)?(?:$|[^a-z])|symbol/i;
const transcriptTitle = /(?:transcript|refseq|^feature)(?:.?(?:stable|id|name|accession|version|mrna))*$/i;
const transcriptCell = /^(?:ENS[A-Z]*T|[NX][MR]_)\d+(?:\.\d+)?$/;
const missing = /^(?:NA|#?N\/A|n\/a|<NA>|NaN|nan|None|NULL|null)$/;

// ranks orders the names of a variant by how exactly they state it. A bare change lacks its transcript or gene.
const ranks = {none: 0, id: 1, bareProtein: 2, protein: 3, bareCoding: 4, transcript: 5, genome: 6};
const rankPatterns = [
  [ranks.id, /^(?:[Rr][Ss]|CA|COS[MV]|[en]sv)\d+$/],
  [ranks.transcript, /:[cnr]\./],
  [ranks.bareCoding, /(?:^| )[cmnr]\./],
  [ranks.protein, /:p\./],
  [ranks.bareProtein, /(?:^| )(?:p\.|[A-Z](?:[a-z]{2})?\d+[A-Za-z*=]+$)/],
  [ranks.genome, wholeVariant],
];
const rankOf = (cell) => rankPatterns.find(([, pattern]) => pattern.test(cell))?.[0] ?? ranks.none;

const isNumber = (cell) => /^\d+$/.test(cell);
const isBases = (cell) => /^[ACGTN-]+$/i.test(cell) && !missing.test(cell);

// R reads a column that has only T as logical values.
const allele = (cell) => (cell === 'TRUE' ? 'T' : cell);

// wholeNumber returns the digits of a position, or else the cell. R's 1e+05 is exact, and a spreadsheet's is rounded.
function wholeNumber(cell) {
  if (/^\d{1,3}\.000$/.test(cell)) return cell;
  if (/^[1-9]\d{0,2}(?:[,.' ]\d{3})+$/.test(cell)) return cell.replace(/\D/g, '');

  const [, decimals = '', letter, exponent] = /^[1-9](?:[.,](\d+))?(e)\+?0?(\d)$/i.exec(cell) ?? [];
  const isExact = decimals.length >= Number(exponent) || (letter === 'e' && cell.length <= Number(exponent));
  return isExact ? String(Number(cell.replace(',', '.'))) : cell.replace(/^(\d+)[.,]0+$/, '$1');
}

/** RowFault is the reason why one row has no variant. */
export class RowFault extends Error {}

/** findTable returns the table whose titles a line has, or null. */
export function findTable(text, line) {
  let best = null;
  for (const separator of separators) {
    const table = new Table(text, separator, line);
    if (!table.hasTitles() && !defaultTitles.test(text)) continue;

    const gain = best ? table.roles.size - best.roles.size : 1;
    if (gain > 0 || (gain === 0 && best.titles.cells.length === 1)) best = table;
  }
  return best;
}

/** needsRowBelow reports whether only the next line can tell if a line has titles, and what separates them. */
export const needsRowBelow = (text) => !new Table(text, ' ').hasValues() && !(findTable(text)?.titles.cells.length > 1);

/** tableAbove returns null unless the row below proves that some words are titles, as R writes them without quotes. */
export function tableAbove(text, line, below) {
  for (const separator of separators) {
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
  at = {}; // the chosen column of each role; `whole` holds whole variants
  shift = 0; // 1 if each row begins with a name that has no title
  isAligned = false; // a row has proved shift

  // A row's whole variant is picked from these columns.
  genes = [];
  transcripts = [];
  variants = [];
  spares = []; // their titles promise no variant

  constructor(text, separator, line) {
    this.separator = separator;
    this.titles = cutRow(text, separator, line);

    this.titles.cells.forEach((title, column) => {
      const role = title.length <= 50 && roleOfTitle.get(title.toLowerCase().replace(titleNoise, ''));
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
    return this.siteRoles > 2 || (this.roles.size > 0 && !this.hasValues() && !isSentence);
  }

  hasValues() {
    const {cells} = this.titles;
    return /\d/.test(cells.slice(0, 2).join()) || cells.some((cell) => isNumber(cell) || wholeVariant.test(cell));
  }

  /** isRemark reports whether the words of a comment fail to describe the first row. */
  isRemark(below) {
    const {titles, separator} = this;
    const row = cutRow(below, separator);
    if (row.cells.length === 1 || row.cells.length < titles.width || row.width > titles.cells.length) return true;
    if (separator !== ' ' || this.roles.size === titles.cells.length) return false;

    // A sentence may have the row's width by chance.
    const trial = new Table(titles.text, separator);
    trial.refuse = () => {};
    return !trial.begin(row) || !trial.fits(row, 0) || titles.cell(0).endsWith(':');
  }

  // hasFixedOrder reports whether the titles agree with a format that needs none.
  hasFixedOrder() {
    const {at, titles} = this;
    const ref = [at.end, at.id, at.variant].includes(2) ? 3 : 2;
    const agrees = [0, 1, ref, ref + 1].every((column, i) => (at[parts[i]] ?? column) === column);
    return agrees && titles.cell(0) !== '' && !('unordered' in at) && (ref === 3 || titles.width <= 4);
  }

  refuse(reason) {
    throw new Error(`The titles in line ${this.titles.line} leave a doubt: ${reason}.`);
  }

  checkSingle(...roles) {
    for (const role of roles) {
      const [first, second] = (this.roles.get(role) ?? []).map((column) => this.titles.cell(column));
      if (second) this.refuse(`both '${first}' and '${second}' may be the column ${role}. Rename or remove one`);
    }
  }

  /** begin chooses the columns by the first row. It returns false if the rows are to be read as they are. */
  begin(first) {
    const {at} = this;
    const locus = Math.max(at.pos ?? -1, at.locus ?? -1);
    const hasLocus = !('chr' in at) && locus >= 0 && (first.cell(locus) + first.cell(locus + 1)).includes(':');
    const hasPlace = hasLocus || ('chr' in at && 'pos' in at);
    const hasPair = 'alleles' in at && !('ref' in at) && !('alt' in at) && at.variant !== 0;
    if (!hasPlace || !(hasPair || ('ref' in at && 'alt' in at))) return this.chooseWhole(first);

    const isStandard = standardTitles.test(this.titles.cells.join(' '));
    if (!isStandard) this.checkSingle(...parts, 'end', ...(hasPair ? ['alleles', 'strand'] : []));
    const isFixed = this.hasFixedOrder();
    const isForward = isFixed || /^Tumor_Seq_Allele2$/i.test(this.titles.cell(at.alt));

    if (hasLocus) at.pos = locus;
    if (at.variant === 2 && at.ref === 3) at.id ??= 2;
    if (at.id === at.chr + 2 && at.alt === at.chr + 4) at.info ??= at.chr + 7;
    if (!hasPair) delete at.alleles;
    if (!hasPair && isForward) delete at.strand;

    const own = [...parts, 'end', 'alleles'].flatMap((role) => at[role] ?? []);
    this.last = Math.max(...own);
    this.isLeading = this.last < own.length || isFixed;
    this.align(first);
    return true;
  }

  chooseWhole(first) {
    const {at, roles, titles} = this;
    at.whole = titles.cells.findIndex((title) => title !== '');
    if (!geneTitle.test(titles.cell(at.whole))) this.variants = [at.whole]; // CA2 is a gene, too
    if (this.variants.length > 0) this.align(first);

    if (this.isAligned && [ranks.id, ranks.genome].includes(rankOf(this.cell(first, at.whole)))) return true;
    if (this.isAligned || at.whole === at.variant) return this.sortColumns(first);

    const hasRowNames = at.whole > 0 || (first.quoted && this.mayHaveName(first));
    const hasParts = this.siteRoles > 1 || (roles.size === 0 && titles.width > 3);
    if (hasParts && this.hasFixedOrder() && !this.mayHaveName(first)) return false;

    if (hasParts && (roles.size > 0 || hasRowNames)) {
      const lacking = parts.filter((role) => !roles.has(role)).join(' or ');
      this.refuse(`no column is named ${lacking}. Name the columns chr, pos (counted from 1), ref and alt`);
    }

    at.whole = at.variant ?? at.id ?? at.whole;
    return this.sortColumns(first);
  }

  sortColumns(first) {
    const {at, titles} = this;
    const titled = new Set(this.roles.get('variant'));
    this.variants = [];

    titles.cells.forEach((title, column) => {
      const followsReference = [geneTitle, transcriptTitle].some((pattern) => pattern.test(titles.cell(column - 1)));

      if (titled.has(column) || (this.isAligned && column === at.whole)) this.variants.push(column);
      else if (transcriptTitle.test(title)) this.transcripts.push(column);
      else if (geneTitle.test(title)) this.genes.push(column);
      else if (followsReference || titled.size === 0) this.spares.push(column);
    });

    this.align(first);
    const {doubt} = this.pick(first);
    if (doubt) this.refuse(doubt);
    return true;
  }

  // pick returns the most exact name in a row, and whether that is a variant. Two equally exact names are a doubt.
  pick(row, shift = this.shift) {
    const value = (column) => this.cell(row, column, shift);
    let [chosen, best, doubt] = [this.at.whole, ranks.none, ''];

    for (const column of this.variants) {
      const rank = rankOf(value(column));
      if (rank > best) [chosen, best, doubt] = [column, rank, ''];
      if (!rank || rank < best || value(column) === value(chosen)) continue;

      const [one, other] = [chosen, column].map((c) => this.titles.cell(c));
      doubt = `both '${one}' and '${other}' may be the column variant. Rename or remove one`;
    }
    for (const column of this.spares) {
      const rank = rankOf(value(column));
      if (rank > best && (!best || rank === ranks.bareCoding)) [chosen, best, doubt] = [column, rank, ''];
    }

    let name = value(chosen);
    if (!name || best === ranks.id || best === ranks.genome) return {name, fits: best > ranks.none, doubt};
    if (best >= ranks.bareCoding && value(chosen + 1).startsWith('p.')) name += ` ${value(chosen + 1)}`;

    const first = (columns) => columns.map(value).find((cell) => /[^.-]/.test(cell));
    const gene = first(this.genes);
    if (gene && [':', ' '].some((gap) => name.startsWith(gene + gap))) name = name.slice(gene.length + 1);

    const accession = row.cells.slice(shift).find((cell) => transcriptCell.test(cell));
    const reference = first(this.transcripts) ?? accession ?? gene;
    const isWhole = wholeVariant.test(name);
    if (isWhole || !reference) return {name, fits: isWhole, doubt};
    return {name: `${reference} ${name}`, fits: best > ranks.none, doubt};
  }

  /** cut splits a row. One that was typed may have another separator than the titles. */
  cut(text) {
    let row = cutRow(text, this.separator);
    for (const other of separators) {
      if (row.cells.length === 1 && !row.open) row = cutRow(text, other);
    }
    return row;
  }

  mayHaveName(row) {
    return this.titles.cell(0) !== '' && row.cells.length > this.titles.width;
  }

  /** fits reports whether a row has a variant in the table's columns. */
  fits(row, shift = this.shift) {
    const {whole, pos, end, id, ref, alleles} = this.at;
    if (whole !== undefined) return this.pick(row, shift).fits;

    const position = row.cell(pos + shift).replace(/^.*:|-.*/g, '');
    const bases = allele(row.cell((ref ?? alleles) + shift).split('/')[0]);
    const others = shift > 0 && id === pos + 1 ? [end, id] : [end];
    return isNumber(wholeNumber(position)) && isBases(bases) && !others.some((c) => isBases(row.cell(c + shift)));
  }

  align(row) {
    if (this.isAligned) return;

    const isLonger = row.width > this.titles.width;
    if ((isLonger || !this.fits(row, 0)) && this.mayHaveName(row) && this.fits(row, 1)) this.shift = 1;
    this.isAligned = this.fits(row);
  }

  /** cell returns a value, or '' if that or the column is missing. */
  cell(row, column, shift = this.shift) {
    if (column === undefined) return '';

    const value = clean(row.cell(column + shift));
    return missing.test(value) ? '' : value.replace(/\s+/g, ' ');
  }

  /** rewrite returns the variant of a row in a format that needs no titles, or throws a RowFault. */
  rewrite(row) {
    this.align(row);
    if ('whole' in this.at) return this.wholeVariant(row);
    if (this.isOfOtherFormat(row)) return row.text;

    const [width, titled] = [row.width - this.shift, this.titles.cells.length];
    const isUneven = (this.separator !== '\t' && width > titled) || (this.separator === ' ' && width < titled);
    if (isUneven && (!this.isLeading || /^[ACGTN]+$/i.test(this.cell(row, this.last + 1)))) {
      throw new RowFault(`it has ${width} cells below ${titled} titles. Save the table with tabs`);
    }
    return this.fields(row).join('\t');
  }

  wholeVariant(row) {
    const {whole} = this.at;
    const {name, fits, doubt} = this.pick(row);
    const isEven = row.width <= this.titles.cells.length + this.shift;
    const isRow = isEven && fits && row.text.includes(this.separator);

    if (row.cells.length === 1 || (whole + this.shift === 0 && !isRow)) return row.text;
    if (!name || (!isEven && !fits)) throw new RowFault('its column of variants is empty or shifted');
    if (doubt) throw new RowFault(doubt);
    return name;
  }

  // isOfOtherFormat reports whether a line is no row of the table, but may be an ID, a name or a record of VCF.
  isOfOtherFormat(row) {
    const {chr, pos, ref} = this.at;
    if (chr !== 0 || pos !== 1 || this.shift > 0) return row.cells.length === 1;

    const hasID = ref === 2 && row.width > this.titles.cells.length && /^(?:\.|rs\d+)$/.test(row.cell(2));
    return row.width < 4 || hasID;
  }

  // fields returns the columns of VCF, of ANNOVAR or of VEP's default format.
  fields(row) {
    const value = (role) => this.cell(row, this.at[role]);
    const [chr, place = ''] = 'chr' in this.at ? [value('chr'), value('pos')] : value('pos').split(/:(.*)/);
    const last = value('end').replace(/^\.$/, '');
    const [pos, end = ''] = (last ? [place, last] : place.split(/(?<=.)-(.*)/)).map(wholeNumber);

    let [ref, alt] = 'alleles' in this.at ? value('alleles').split(/[/>](.*)/) : ['ref', 'alt'].map(value).map(allele);
    if ('firstAlt' in this.at && (!alt || alt === ref)) alt = allele(value('firstAlt'));

    if (/^$|^#| /.test(chr)) throw new RowFault('it names no chromosome');
    if (!isNumber(pos)) throw new RowFault(`its position is '${pos}'. Write a whole number with all its digits`);
    if (value('alleles') && end) return [chr, pos, end, value('alleles'), value('strand') || '+'];
    if (!ref || !alt) throw new RowFault('an allele is missing. Write its bases, or - for none');
    if (value('strand').startsWith('-')) {
      throw new RowFault(
        'its strand may be that of the alleles or of a gene. ' +
          'Write the alleles of the forward strand, and rename or remove that column',
      );
    }

    if (end && alt[0] !== '<') {
      const fits = isNumber(end) && (ref === '-' || end - pos === ref.length - 1);
      if (!fits) throw new RowFault(`its end ${end} does not fit its alleles. Write the last position of ref`);

      const keepsID = value('id') && /^[ACGTN]+$/.test(ref + alt); // the page shows an ID beside VCF's alleles
      return keepsID ? [chr, pos, ref, alt] : [chr, pos, end, ref, alt];
    }

    const info = [end && `END=${end}`, value('info')].filter((field) => field.includes('=')).join(';');
    const isPlain = !info && /^[ACGTN,/-]+$/i.test(alt);
    return isPlain ? [chr, pos, ref, alt] : [chr, pos, '.', ref, alt, '.', '.', info || '.'];
  }
}
