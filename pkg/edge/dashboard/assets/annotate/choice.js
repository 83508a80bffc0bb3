// Reads the variant of a table's row from the chosen columns. The roles are those of origin annotate --input-columns.
import {isComment} from '../shared/list.js';
import {clean, cutRow, prose, SEPARATORS} from '../tables/rows.js';

export const wholeVariant =
  /^(?:rs|CA|COS[MV]|[en]sv)\d+$|:[cgmnpr]\.|[-_: ]\d+[-_: ]?[ACGTN]*[-_:>/][ACGTN]+$|:\d+:[\w-]+:\S*$/i;
const groupedPosition = /^[^\s,;]*[.:-]\d{1,3}(?:,\d{3})+(?=[-_:A-Za-z])/;
const missing = /^(?:NA|#?N\/A|n\/a|<NA>|NaN|nan|None|NULL|null)$/;

// ranks orders the names of a variant by how exactly they state it. A bare change lacks its transcript or gene.
export const ranks = {none: 0, id: 1, bareProtein: 2, protein: 3, bareCoding: 4, transcript: 5, genome: 6};
const rankPatterns = [
  [ranks.id, /^(?:[Rr][Ss]|CA|COS[MV]|[en]sv)\d+$/],
  [ranks.transcript, /:[cnr]\./],
  [ranks.bareCoding, /(?:^| )[cmnr]\./],
  [ranks.protein, /:p\./],
  [ranks.bareProtein, /(?:^| )(?:p\.|[A-Z](?:[a-z]{2})?\d+[A-Za-z*=]+$)/],
  [ranks.genome, wholeVariant],
];
export const rankOf = (cell) => rankPatterns.find(([, pattern]) => pattern.test(cell))?.[0] ?? ranks.none;

/** standsAlone reports whether the names of a rank need neither a gene nor a transcript. */
export const standsAlone = (rank) => rank === ranks.id || rank === ranks.genome;

export const isNumber = (cell) => /^\d+$/.test(cell);
export const isBases = (cell) => /^[ACGTN-]+$/i.test(cell) && !missing.test(cell);

// R reads a column that has only T as logical values.
export const allele = (cell) => (cell === 'TRUE' ? 'T' : cell);

// wholeNumber returns the digits of a position, or else the cell. R's 1e+05 is exact, and a spreadsheet's is rounded.
export function wholeNumber(cell) {
  if (/^\d{1,3}\.000$/.test(cell)) return cell;
  if (/^[1-9]\d{0,2}(?:[,.' ]\d{3})+$/.test(cell)) return cell.replace(/\D/g, '');

  const [, decimals = '', letter, exponent] = /^[1-9](?:[.,](\d+))?(e)\+?0?(\d)$/i.exec(cell) ?? [];
  const isExact = decimals.length >= Number(exponent) || (letter === 'e' && cell.length <= Number(exponent));
  return isExact ? String(Number(cell.replace(',', '.'))) : cell.replace(/^(\d+)[.,]0+$/, '$1');
}

/** RowFault is the reason why one row has no variant. */
export class RowFault extends Error {}

/** valueOf returns a cell's value, or '' if that or the column is missing. */
export function valueOf(row, column) {
  const cell = row.cell(column);
  const value = /\W/.test(cell) ? clean(cell).replace(/\s+/g, ' ') : cell; // most cells need no cleaning
  return missing.test(value) ? '' : value;
}

/** cutTyped splits a row. One that was typed may have another separator than its table. */
export function cutTyped(text, separator, line) {
  let row = cutRow(text, separator, line, Infinity);
  for (const other of SEPARATORS) {
    if (row.cells.length === 1 && !row.open) row = cutRow(text, other, line);
  }
  return row;
}

/** Choice has a role, or none, for each column of a table from annotate/preview.js. */
export class Choice {
  at = {}; // the first column of each role
  all = {variant: [], gene: [], transcript: []}; // the columns of the roles that may repeat

  constructor(table, roles) {
    this.table = table;
    this.roles = roles;
    this.width = table.titles.length;
    this.separator = table.separator;

    roles.forEach((role, column) => {
      if (role) this.at[role] ??= column;
      this.all[role]?.push(column);
    });
    this.isUnordered = 'a1' in this.at || 'a2' in this.at;
  }

  /** needed returns the roles without which the chosen ones state no variant. */
  needed() {
    const {at, all, table} = this;
    if (Object.keys(at).every((role) => role in all || role === 'id')) return ['variant'];

    const hasLocus = !('chr' in at) && table.rows.some((row) => valueOf(row, at.pos).includes(':'));
    const ordered = 'alleles' in at ? ['alleles'] : ['ref', 'alt'];
    return [...(hasLocus ? [] : ['chr']), 'pos', ...(this.isUnordered ? ['a1', 'a2'] : ordered)];
  }

  lacking = () => this.needed().find((role) => !(role in this.at));

  /** cut splits a row. A footnote stays one cell, or one of its words would be sent in place of a variant. */
  cut(text, line) {
    const {separator} = this;
    const typed = cutTyped(text, separator, line);
    return text.includes(separator) || this.fits(typed) ? typed : cutRow(text, separator, line);
  }

  /** isCommentedOut reports whether a row has a # before a part of its variant, or before a mere remark. */
  isCommentedOut(row) {
    if (!isComment(row.cell(0))) return false;

    const isRemark = row.width === 1 || (prose.test(row.cell(0)) && !this.fits(row));
    return isRemark || !['', 'id'].includes(this.roles[0]);
  }

  /** fits reports whether a row seems to have a variant in the chosen columns. */
  fits(row) {
    return 'variant' in this.at ? this.pick(row).fits : /(?:^|:)\d/.test(valueOf(row, this.at.pos));
  }

  /** pick returns the most exact name in a row, whether that is a variant, and any rival that is equally exact. */
  pick(row) {
    const values = (role) => this.all[role].map((column) => valueOf(row, column));
    const names = values('variant');
    const best = Math.max(...names.map(rankOf));
    const [exact, ...others] = names.filter((name) => rankOf(name) === best);
    const rival = best > ranks.none && others.find((other) => other !== exact);
    if (!exact || standsAlone(best)) return {name: exact, fits: best > ranks.none, rival};

    const next = this.all.variant[names.indexOf(exact)] + 1;
    const protein = best >= ranks.bareCoding && this.roles[next] === 'variant' ? valueOf(row, next) : '';
    let name = protein.startsWith('p.') ? `${exact} ${protein}` : exact;

    const first = (role) => values(role).find((cell) => /[^.-]/.test(cell));
    const gene = first('gene');
    if (gene && [':', ' '].some((gap) => name.startsWith(gene + gap))) name = name.slice(gene.length + 1);

    const reference = first('transcript') ?? gene;
    const isWhole = wholeVariant.test(name);
    if (isWhole || !reference) return {name, fits: isWhole, rival};
    return {name: `${reference} ${name}`, fits: best > ranks.none, rival};
  }

  /** rewrite returns the variant of a row in a format that needs no titles, or throws a RowFault. */
  rewrite(row) {
    const {separator, titles} = this.table;
    if ('variant' in this.at) return this.wholeVariant(row);

    // A separator within a cell moves the later cells, so that a private one may stand in a chosen column.
    const isShort = separator === ' ' && row.cells.length < titles.length;
    if (isShort || (separator !== '\t' && row.width > titles.length)) {
      const last = this.roles.findLastIndex((role) => role && !['id', 'info', 'strand'].includes(role));
      const isLeading = this.roles.slice(0, last).every(Boolean);
      if (!isLeading || /^[ACGTN]+$/i.test(valueOf(row, last + 1))) {
        throw new RowFault(`it has ${row.width} cells in ${titles.length} columns. Save the table with tabs`);
      }
    }
    return this.fields(row).join('\t');
  }

  wholeVariant(row) {
    const {name, rival} = this.pick(row);
    const isShifted = this.at.variant > 0 && row.width > this.table.titles.length;

    if (!name || (isShifted && !wholeVariant.test(name))) throw new RowFault('its variant is missing or shifted');
    if (rival) throw new RowFault(`both '${name}' and '${rival}' may be its variant. Choose one of their columns`);
    return name;
  }

  /** isOfOtherFormat reports whether a line is no row of the table, but may be an ID, a name or a record of VCF. */
  isOfOtherFormat(row) {
    const {at, table, roles} = this;
    if (this.isUnordered) return false;
    if (at.variant === 0) return !row.text.replace(groupedPosition, '').includes(table.separator);
    if (at.chr !== 0 || at.pos !== 1) return row.cells.length === 1 && wholeVariant.test(row.text);

    const hasID = at.ref === 2 && row.width > table.titles.length && /^(?:\.|rs\d+)$/.test(row.cell(2));
    return row.width < (roles[2] === 'ref' ? 4 : 3) || hasID;
  }

  // fields returns the columns of VCF, of ANNOVAR or of VEP's default format, or else chr, pos, a1 and a2.
  fields(row) {
    const value = (role) => valueOf(row, this.at[role]);
    const [chr, place = ''] = 'chr' in this.at ? [value('chr'), value('pos')] : value('pos').split(/:(.*)/);
    const last = value('end').replace(/^\.$/, '');
    const [pos, end = ''] = (last ? [place, last] : place.split(/(?<=.)-(.*)/)).map(wholeNumber);

    const pair = this.isUnordered ? ['a1', 'a2'] : ['ref', 'alt'];
    let [ref, alt] = 'alleles' in this.at ? value('alleles').split(/[/>](.*)/) : pair.map(value).map(allele);
    if ('alt2' in this.at && (!alt || alt === ref)) alt = allele(value('alt2'));

    if (/^$|^#| /.test(chr)) throw new RowFault('it names no chromosome');
    if (!isNumber(pos)) throw new RowFault(`its position is '${pos}'. Write a whole number with all its digits`);
    if (value('alleles') && end) return [chr, pos, end, value('alleles'), value('strand') || '+'];
    if (!ref || !alt) throw new RowFault('an allele is missing. Write its bases, or - for none');
    if (value('strand').startsWith('-')) {
      throw new RowFault(
        'its strand may be that of the alleles or of a gene. ' +
          'Write the alleles of the forward strand, and do not choose that column',
      );
    }

    if (this.isUnordered) {
      if (!end || [ref, alt].some((bases) => end - pos === bases.length - 1)) return [chr, pos, ref, alt];
      throw new RowFault(`its end ${end} fits neither allele. Count the position from 1`);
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
