// Builds all that leaves the browser of a table's row, a VCF record or a list's line.
//
// Of a row or a record, it reads only the chosen cells, and each must fit its role. The roles are those of
// origin annotate --input-columns. A text that is more than a variant in a known notation needs the visitor's consent.
import {onOneLine} from '../files/rows.js';
import {fixedColumns, hasOtherCells, recordCells, resemblesVariant, variantOf} from './line.js';
import {isOnlyVariant} from './notation.js';
import {isPlaceholder} from './records.js';

/** @import {Variant} from './line.js' */

/**
 * Chosen has the cleaned cell of each role that has a column.
 * @typedef {Partial<Record<SiteRole, string>> & Partial<Record<'variant' | 'gene' | 'transcript', string[]>>} Chosen
 * @typedef {'chr' | 'pos' | 'end' | 'ref' | 'alt' | 'alt2' | 'alleles' | 'a1' | 'a2' | 'strand' | 'info'} SiteRole
 */

export const wholeVariant =
  /^(?:rs|CA|COS[MV]|[en]sv)\d+$|:[cgmnpr]\.|[-_: ]\d+[-_: ]?[ACGTN]*[-_:>/][ACGTN]+$|:\d+:[\w-]+:\S*$/i;

// ranks orders the names of a variant by how exactly they state it. A bare change lacks its transcript or gene.
export const ranks = {none: 0, id: 1, bareProtein: 2, protein: 3, bareCoding: 4, transcript: 5, genome: 6};

/** @type {[number, RegExp][]} */
const rankPatterns = [
  [ranks.id, /^(?:[Rr][Ss]|CA|COS[MV]|[en]sv)\d+$/],
  [ranks.transcript, /:[cnr]\./],
  [ranks.bareCoding, /(?:^| )[cmnr]\./],
  [ranks.protein, /:p\./],
  [ranks.bareProtein, /(?:^| )(?:p\.|[A-Z](?:[a-z]{2})?\d+[A-Za-z*=]+$)/],
  [ranks.genome, wholeVariant],
];

/** @param {string} cell */
export const rankOf = (cell) => rankPatterns.find(([, pattern]) => pattern.test(cell))?.[0] ?? ranks.none;

/** standsAlone reports whether the names of a rank need neither a gene nor a transcript. @param {number} rank */
export const standsAlone = (rank) => rank === ranks.id || rank === ranks.genome;

/** @param {string} cell */
export const isNumber = (cell) => /^\d+$/.test(cell);

/** allele undoes what R makes of a column that has only T. @param {string} cell */
export const allele = (cell) => (cell === 'TRUE' ? 'T' : cell);

/**
 * wholeNumber returns the digits of a position, or else the cell. R's 1e+05 is exact, and a spreadsheet's is rounded.
 * @param {string} cell
 */
export function wholeNumber(cell) {
  if (isNumber(cell) || /^\d{1,3}\.000$/.test(cell)) return cell;
  if (/^[1-9]\d{0,2}(?:[,.' ]\d{3})+$/.test(cell)) return cell.replace(/\D/g, '');

  const [, decimals = '', letter, exponent] = /^[1-9](?:[.,](\d+))?(e)\+?0?(\d)$/i.exec(cell) ?? [];
  const isExact = decimals.length >= Number(exponent) || (letter === 'e' && cell.length <= Number(exponent));
  return isExact ? String(Number(cell.replace(',', '.'))) : cell.replace(/^(\d+)[.,]0+$/, '$1');
}

// Assemblies name their sequences in all manners, such as HLA-A*01:01 and HG002#1#chr7.
const sequenceName = /^[^\s#]\S*$/;
const refAllele = /^[ACGTN.-]+$/i;
const plainBases = /^[ACGTN]+$/i;
const basesOrNone = /^[ACGTN,/-]+$/i;
const joinedAlleles = /^([ACGTN]+|-) ?(?:[/>→]|->) ?(.+)$/i;
const structuralType =
  /^<\S+>$|^(?:(?:del|ins|t?dup)(?:etion|ertion|lication|[ACGT]+)?|inv(?:ersion)?|bnd|cnv?)(?:[:=\d][\w:]*)?$/i;

const symbolOrMate = /<[^\s<>]+>|[[\]][^\s[\]]+:\d+[[\]]/g;

/** @type {(cell: string) => boolean} */
const isAlt = (cell) => basesOrNone.test(cell) || /^[ACGTN*.,/-]*$/i.test(cell.replace(symbolOrMate, ''));

// The server also reads "NM_000484.4 (APP)" and "APP exon 17".
const geneOrTranscript = /^\S+(?: \S+){0,2}$/;

/**
 * withheld returns a row that is not sent. The page shows its chosen cells, with the reason.
 * @param {Chosen} chosen
 * @param {string} reason
 * @returns {Variant}
 */
export function withheld(chosen, reason) {
  const sent = Object.values(chosen).flat().filter(Boolean).join(' ');
  return {sent: onOneLine(sent), isWithheld: true, fault: onOneLine(`Not sent: ${reason}`)};
}

/**
 * outgoing returns what is sent of a row, in a format that needs no titles. A row without an ALT allele gives null.
 * @param {Chosen} chosen
 * @returns {Variant | null}
 */
export const outgoing = (chosen) => (chosen.variant ? fromName(chosen) : fromSite(chosen));

/**
 * mostExactName returns the name that states a row's variant best, and any other that is equally exact.
 * @param {string[]} names
 */
export function mostExactName(names) {
  const rank = Math.max(...names.map(rankOf));
  const [name = '', ...others] = names.filter((cell) => cell && rankOf(cell) === rank);
  return {name, rank, rival: rank > ranks.none && others.find((other) => other !== name)};
}

/** @param {Chosen} chosen */
function fromName(chosen) {
  const {name, rank, rival} = mostExactName(chosen.variant);
  if (!name) return withheld(chosen, 'its variant is missing');
  if (rival) return withheld(chosen, `both '${name}' and '${rival}' may be its variant. Choose one of their columns`);

  const [gene, transcript] = [chosen.gene, chosen.transcript].map((cells) => cells.find((cell) => /[^.-]/.test(cell)));
  let text = name;

  if (!standsAlone(rank)) {
    // The server checks a protein's change that stands right beside the coding one.
    const next = chosen.variant[chosen.variant.indexOf(name) + 1];
    if (rank >= ranks.bareCoding && next?.startsWith('p.')) text += ` ${next}`;

    const repeatsGene = gene && (text.startsWith(`${gene}:`) || text.startsWith(`${gene} `));
    if (repeatsGene) text = text.slice(gene.length + 1);

    const reference = wholeVariant.test(text) ? '' : (transcript ?? gene);
    if (reference && !geneOrTranscript.test(reference))
      return withheld(chosen, `'${reference}' is no gene or transcript`);
    if (reference) text = `${reference} ${text}`;
  }

  const variant = fromLine(text, true);
  if (variant?.isWithheld)
    return withheld(chosen, `'${name}' is no variant. Write 7-43810-C-A, an rsID or an HGVS name`);
  return variant;
}

/** @param {Chosen} chosen */
function fromSite(chosen) {
  // A whole variant was typed into the first column: rs699
  const typed = chosen.pos === '' && !('a1' in chosen) && chosen.chr;
  if (typed && wholeVariant.test(typed) && !/\d [ACGTN]+ /i.test(typed)) return fromLine(typed);

  const [chr, place = ''] = 'chr' in chosen ? [chosen.chr, chosen.pos] : chosen.pos.split(/:(.*)/);
  const hasEnd = chosen.end && chosen.end !== '.';
  const [pos, end = ''] = (hasEnd ? [place, chosen.end] : place.split(/(?<=.)-(.*)/)).map(wholeNumber);

  if (!sequenceName.test(chr)) return noChromosome(chosen);
  if (!isNumber(pos)) return noPosition(chosen, pos);
  if (end && !isNumber(end)) return withheld(chosen, `its end is '${end}'. Write a whole number with all its digits`);

  if (chosen.alleles && end) return fromInterval(chosen, chr, pos, end);

  const [ref, alt] = allelesOf(chosen);
  if (!ref || !alt) return lacksAllele(chosen);
  if (isReverse(chosen.strand)) {
    const advice = 'Write the alleles of the forward strand, and do not choose that column';
    return withheld(chosen, `its strand may be that of the alleles or of a gene. ${advice}`);
  }
  return ('a1' in chosen ? fromUnordered : fromOrdered)(chosen, {chr, pos, end, ref, alt});
}

const isReverse = (strand = '') => /^(?:-|rev|minus)/i.test(strand);

/** @param {Chosen} chosen */
function allelesOf({ref, alt, alt2, alleles, a1, a2}) {
  if (a1 !== undefined) return [allele(a1), allele(a2)];

  // Both alleles may stand under REF: C>T
  const joined = alleles ?? (!alt && joinedAlleles.test(ref) ? ref : undefined);
  if (joined !== undefined) return joined.split(/ ?[/>] ?(.*)/);

  // Either allele of a tumour may be the variant.
  const usesSecond = alt2 !== undefined && (!alt || allele(alt) === allele(ref));
  return [allele(ref), allele(usesSecond ? alt2 : alt)];
}

/** @param {Chosen} chosen */
const noChromosome = (chosen) => withheld(chosen, 'it names no chromosome');

/** @param {Chosen} chosen @param {string} cell */
const noPosition = (chosen, cell) =>
  withheld(chosen, `its position is '${cell}'. Write a whole number with all its digits`);

/** @param {Chosen} chosen */
const lacksAllele = (chosen) => withheld(chosen, 'an allele is missing. Write its bases, or - for none');

/** @param {Chosen} chosen @param {string} cell */
const noAllele = (chosen, cell) => withheld(chosen, `'${cell}' is no allele. Write its bases, or - for none`);

/**
 * fromInterval writes VEP's default format.
 * @param {Chosen} chosen
 * @param {string[]} place
 */
function fromInterval(chosen, ...place) {
  const {alleles, strand} = chosen;
  const alts = joinedAlleles.exec(alleles)?.[2];
  const fits = alts ? basesOrNone.test(alts.replace(/[>*]/g, '/')) : structuralType.test(alleles);
  if (!fits) return noAllele(chosen, alleles);

  const sign = isReverse(strand) ? '-' : '+';
  return {sent: [...place, alleles, sign].join('\t')};
}

/** @typedef {{chr: string, pos: string, end: string, ref: string, alt: string}} Site */

/** @param {Chosen} chosen @param {Site} site */
function fromUnordered(chosen, {chr, pos, end, ref, alt}) {
  const misfit = [ref, alt].find((cell) => !plainBases.test(cell));
  if (misfit)
    return withheld(chosen, `'${misfit}' is no allele that the genome could have. Choose REF and ALT, or IDs`);

  const fitsEnd = !end || [ref, alt].some((bases) => Number(end) - Number(pos) === bases.length - 1);
  if (!fitsEnd) return withheld(chosen, `its end ${end} fits neither allele. Count the position from 1`);
  return {sent: [chr, pos, ref, alt].join('\t'), isUnordered: true};
}

/**
 * fromOrdered writes the columns of ANNOVAR or of VCF, or else the place and the alleles.
 * @param {Chosen} chosen
 * @param {Site} site
 */
function fromOrdered(chosen, {chr, pos, end, ref, alt}) {
  const isSymbolic = alt.startsWith('<');
  if (!refAllele.test(ref) || (ref.includes('.') && !isSymbolic)) return noAllele(chosen, ref);
  if (!isAlt(alt)) return noAllele(chosen, alt);

  if (end && !isSymbolic) {
    const fitsEnd = ref === '-' || Number(end) - Number(pos) === ref.length - 1;
    if (!fitsEnd) return withheld(chosen, `its end ${end} does not fit its alleles. Write the last position of ref`);
    if (/^[ACGTN,-]+$/i.test(alt)) return {sent: [chr, pos, end, ref, alt].join('\t')};
  }

  const info = [isSymbolic && end && `END=${end}`, chosen.info].filter(Boolean).join(';');
  if (basesOrNone.test(alt) && !info.includes('=')) return {sent: [chr, pos, ref, alt].join('\t')};
  return fromRecord([chr, pos, '.', ref, alt, '.', '', info]);
}

const noAlternative = /^(?:\.|<NON_REF>|<\*>|<X>)$/;
const structuralKeys = '(?:END|END2|POS2|CHR2|SVLEN|SVTYPE|SVINSLEN|NTLEN)=';
const structuralFields = RegExp(`(?<=^|;)${structuralKeys}[^;]*`, 'g');
const repeatAllele = /<(?:STR\d|CNV:TR)/i;
const repeatFields = RegExp(`(?<=^|;)(?:${structuralKeys}|(?:REF|RU|RN|RUS|RUL|RUC|RB)=)[^;]*`, 'g');

// A part of a line keeps the whole text in memory, which may have thousands of samples. So each FILTER is copied once.
const filters = new Map();

/** @param {string} cell */
function copyOfFilter(cell) {
  if (filters.has(cell)) return filters.get(cell);

  const copy = structuredClone(cell);
  filters.set(copy, copy);
  return copy;
}

/**
 * extentOf returns the fields of INFO that describe a structural variant or a repeat.
 * @type {(info: string | undefined, alt: string) => string}
 */
function extentOf(info, alt) {
  if (!info?.includes('=')) return '';

  const fields = repeatAllele.test(alt) ? repeatFields : structuralFields;
  return info.replace(/\s.*/s, '').match(fields)?.join(';') ?? '';
}

/**
 * Some callers write a code for several bases, as in C>R or C>CAYT. A name such as MARY has only such letters too.
 * @type {(alt: string, ref: string) => boolean}
 */
const hasAmbiguityCodes = (alt, ref) => /^[ACGTNBDHKMRSVWY]+$/.test(alt) && (alt.length === 1 || alt[0] === ref[0]);

/**
 * A genome may have such a code too. The server takes it only as the anchor base, as in R>RA, YA>Y and R><DEL>.
 * @type {(alt: string, ref: string) => boolean}
 */
function hasCodeAsAnchor(alt, ref) {
  if (!/^[BDHKMRSVWY][ACGTN]*$/.test(ref) || !isAlt(alt.replace(ref[0], ''))) return false;

  const isStructural = ref.length === 1 && /[<[\]]/.test(alt);
  const isIndel = alt.replace(/^\./, '')[0] === ref[0] && alt.length !== ref.length;
  return isStructural || isIndel;
}

/**
 * fromRecord returns what is sent of a VCF record, or null if it has no alternative allele.
 * @type {(cells: string[]) => Variant | null}
 */
export function fromRecord(cells) {
  const [chr, place, , ref] = cells;

  // In a line that mixes tabs and spaces, ALT may go on with the samples.
  const alt = cells[4].length > 1 ? cells[4].replace(/\s.*/s, '') : cells[4];
  if (noAlternative.test(alt)) return null;

  const pos = wholeNumber(place);
  const chosen = {chr, pos, ref, alt};
  const variant = refusalOfRecord(chosen) ?? {
    sent: [chr, pos, '.', ref, alt, '.', '.', extentOf(cells[7], alt) || '.'].join('\t'),
    site: '',
    filter: '',
  };

  variant.site = siteOf(cells);
  variant.filter = copyOfFilter(cells[6] ?? '');
  return variant;
}

/**
 * siteOf joins a record's columns CHROM to ALT. Only a quoted cell can have a tab or a line break.
 * @param {string[]} cells
 */
function siteOf([chr, pos, id, ref, alt]) {
  const site = [chr, pos, id, ref, alt].join('\t');
  return /^(?:[^\t\n]*\t){4}[^\t\n]*$/.test(site) ? site : [chr, pos, id, ref, alt].map(onOneLine).join('\t');
}

/** @type {(chosen: Chosen) => Variant | undefined} */
function refusalOfRecord(chosen) {
  const {chr, pos, ref, alt} = chosen;
  if (!sequenceName.test(chr)) return noChromosome(chosen);
  if (!isNumber(pos)) return noPosition(chosen, pos);
  if (!ref || !alt) return lacksAllele(chosen);
  if (refAllele.test(ref) && isAlt(alt)) return undefined;

  // Only commas count here, because codes around a slash are more likely a note, such as M/W.
  const alts = alt.split(',').filter((one) => one !== '*' && !isPlaceholder(one));
  if (refAllele.test(ref)) {
    return alts.every((one) => isAlt(one) || hasAmbiguityCodes(one, ref)) ? undefined : noAllele(chosen, alt);
  }
  return alts.length > 0 && alts.every((one) => hasCodeAsAnchor(one, ref)) ? undefined : noAllele(chosen, ref);
}

/**
 * fromLine returns what is sent of a line or of a chosen cell, or null for a record without an alternative allele.
 * @type {(line: string, isChosen?: boolean) => Variant | null}
 */
export function fromLine(line, isChosen = false) {
  const cells = recordCells(line, fixedColumns.length);
  if (cells) return fromRecord(cells);

  const sent = variantOf(line);
  if (!resemblesVariant(sent)) return {sent, isWithheld: true};

  // A line may have cells that nobody has chosen.
  if (!isChosen && hasOtherCells(sent)) return {sent, isWithheld: true};
  return isOnlyVariant(sent) ? {sent} : {sent, needsConsent: true};
}
