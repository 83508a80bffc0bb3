// Proposes the roles of a table's columns, by their titles and first rows. The visitor confirms them.
import {cellOf, widthOf} from '../files/rows.js';
import {valueOf} from './choice.js';
import {hasOtherCells, rolesByValues} from './line.js';
import {mostExactName, rankOf, ranks, standsAlone, wholeVariant} from './outgoing.js';
import {columnsOf, countParts, geneTitle, parts, plainRoleOf, standardTitles} from './titles.js';
import {transcriptTitle, unordered} from './titles.js';

/** @import {Row} from '../files/rows.js' */
/** @import {Table} from '../files/table.js' */
/** @import {Columns} from './titles.js' */

const transcriptCell = /^(?:ENS[A-Z]*T|[NX][MR]_)\d+(?:\.\d+)?$/;

/**
 * proposeRoles returns the role of each column, or ''. A role in doubt gets no column, so the visitor must choose.
 * knowsIDs tells that the server can look up an rsID.
 * @type {(table: Table, knowsIDs?: boolean) => string[]}
 */
export function proposeRoles(table, knowsIDs = true) {
  const roles = table.rows.length > 0 ? someRoles(table, knowsIDs) : [];
  return table.titles.map((_, column) => roles[column] ?? '');
}

/** @type {(table: Table, knowsIDs: boolean) => string[]} */
function someRoles(table, knowsIDs) {
  const {titles, rows} = table;
  const columns = columnsOf(titles);
  const first = Math.max(titles.findIndex(Boolean), 0);
  if (Object.keys(columns).length === 0) return byValues(table, true);

  const at = siteColumns(columns, table);
  const has = (role) => role in at;
  const hasPlace = has('pos') && (has('chr') || valueOf(rows[0], at.pos).includes(':'));
  const isOrdered = has('alleles') || (has('ref') && has('alt'));
  const leading = geneTitle.test(titles[first]) ? ranks.none : rankOf(valueOf(rows[0], first));

  // The ID is of no use, but the positions are: SNP,CHR,BP,A1,A2
  if (leading === ranks.id && !knowsIDs && hasPlace && (isOrdered || has('a1'))) return siteRoles(at, columns, titles);

  // Positions of another assembly need a lift, which an ID does not: rsid,chr,pos_b37,ref,alt
  const prefersID = leading === ranks.id && has('pos') && !plainRoleOf(titles[at.pos]);
  if (hasPlace && isOrdered && !prefersID) return siteRoles(at, columns, titles);

  if (standsAlone(leading)) return Object.assign([], {[first]: 'variant'});

  const beginsWithName = columns.variant?.[0] === first || wholeVariant.test(valueOf(rows[0], first));
  if (beginsWithName || countParts(titles) < 2) return nameRoles(table, columns.variant ?? [], beginsWithName && first);

  // The values show what unknown titles mean, but only where no other column could be meant: chr,pos,from,to
  return first === 0 && haveFixedOrder(columns, titles) ? byValues(table) : siteRoles(at, columns, titles);
}

/**
 * byValues proposes the roles that no title names. prefersNames is false if the titles name a place.
 * @type {(table: Table, prefersNames?: boolean) => string[]}
 */
function byValues(table, prefersNames) {
  const {rows, header, titles} = table;

  // R and pandas write no title above the names of rows.
  const shift = Number(Boolean(header) && titles[0] === '' && widthOf(header) + 1 >= widthOf(rows[0]));
  if (prefersNames && titles.some((title) => geneTitle.test(title) || transcriptTitle.test(title))) {
    const roles = nameRoles(table, [], false);
    if (roles.includes('variant') && !standsAlone(rankOf(valueOf(rows[0], shift)))) return roles;
  }

  const valuesOf = (row) => row.cells.map((_, column) => cellOf(row, column)).slice(shift);
  const roles = rows
    .values()
    .map(valuesOf)
    .map(rolesByValues)
    .find(({length}) => length > 0);
  return [...Array(shift), ...(roles ?? [])];
}

/** @type {(columns: Columns, titles: string[]) => boolean} */
function haveFixedOrder(columns, titles) {
  const at = (role) => columns[role]?.[0];
  if (titles[0] === '' || columns[unordered]) return false;

  const namesOnlyPlace = countParts(titles) === 2 && at('chr') === 0 && at('pos') === 1;
  if (namesOnlyPlace && /\d/.test(titles[0] + titles[1])) return true;

  const ref = ['end', 'id', 'variant'].map(at).includes(2) ? 3 : 2;
  if (ref === 2 && titles.findLastIndex(Boolean) > 3) return false;
  return [0, 1, ref, ref + 1].every((column, i) => (at(parts[i]) ?? column) === column);
}

/**
 * siteColumns returns the column of each role that a place and its alleles may use.
 * @type {(columns: Columns, table: Table) => Record<string, number>}
 */
function siteColumns(columns, {titles, rows}) {
  const {locus, variant, [unordered]: pair, ...others} = columns;
  const at = Object.fromEntries(Object.entries(others).map(([role, [column]]) => [role, column]));
  const hasRefOrAlt = 'ref' in at || 'alt' in at;

  if (!('chr' in at) && locus && valueOf(rows[0], locus[0]).includes(':')) at.pos = locus[0];
  if (hasRefOrAlt || variant?.[0] === 0) delete at.alleles;
  if (pair?.length === 2 && !hasRefOrAlt && !('alleles' in at)) [at.a1, at.a2] = pair;
  if (!('ref' in at && 'alt' in at)) return at;

  // The alleles of MAF, ANNOVAR and VCF are on the forward strand, whatever a gene's is.
  if (/^Tumor_Seq_Allele2$/i.test(titles[at.alt]) || haveFixedOrder(columns, titles)) delete at.strand;

  if (variant?.[0] === 2 && at.ref === 3) at.id ??= 2;

  // INFO may lack its title, and a structural variant needs the END in it. But notes may stand there too.
  const hasVCFOrder = at.id === at.chr + 2 && at.alt === at.chr + 4;
  if (hasVCFOrder && rows.some((row) => valueOf(row, at.chr + 7).includes('='))) at.info ??= at.chr + 7;
  return at;
}

/** @type {(at: Record<string, number>, columns: Columns, titles: string[]) => string[]} */
function siteRoles(at, columns, titles) {
  // ANNOVAR's columns may be followed by those of the VCF file.
  const areStandard = standardTitles.test(titles.join(' ').trimStart());
  const isInDoubt = (role) => [...parts, 'end', 'alleles'].includes(role) && columns[role]?.length > 1;

  const roles = [];
  for (const role of ['id', 'info', 'strand', 'alt2', 'end', 'alleles', 'a1', 'a2', ...parts]) {
    if (role in at && (areStandard || !isInDoubt(role))) roles[at[role]] = role;
  }
  return roles;
}

/**
 * nameRoles proposes the columns of names, genes and transcripts. titled are those whose titles promise a name, and
 * leading is the first column if it holds names.
 * @type {(table: Table, titled: number[], leading: number | false) => string[]}
 */
function nameRoles({titles, rows, layout}, titled, leading) {
  const names = leading === false ? titled : [...new Set([leading, ...titled])];
  const roles = titles.map((title, column) => {
    if (names.includes(column)) return 'variant';
    if (transcriptTitle.test(title)) return 'transcript';
    return geneTitle.test(title) ? 'gene' : '';
  });

  // Beside a titled column, only that after a gene or a transcript may hold names too: gene,nucleotide,hgvsp
  const mayHoldNames = (column) => titled.length === 0 || ['gene', 'transcript'].includes(roles[column - 1]);
  const spares = [...titles.keys()].slice(Number(layout.hasRowNames)).filter((i) => !roles[i] && mayHoldNames(i));

  const found = namesAmong(rows, names, spares);
  for (const row of rows) {
    const accession = row.cells.findIndex((_, column) => transcriptCell.test(cellOf(row, column)));
    if (accession >= Number(layout.hasRowNames)) roles[accession] = 'transcript';
  }
  for (const column of [...names, ...found]) roles[column] = 'variant';

  const {rival} = mostExactName([...names, ...found].map((column) => valueOf(rows[0], column)));
  return rival ? [] : roles;
}

/**
 * namesAmong returns the columns that some row needs for its most exact name. The visitor confirms one choice for all
 * rows, so a spare column is left out if it would displace a name with a better title, as the sample P1A would.
 * @type {(rows: Row[], names: number[], spares: number[]) => number[]}
 */
function namesAmong(rows, names, spares) {
  const needed = new Set();
  const displacing = new Set();

  for (const row of rows) {
    let [chosen, best] = [-1, ranks.none];

    for (const column of [...names, ...spares]) {
      const rank = rankOf(valueOf(row, column));
      if (rank === ranks.none || rank < best) continue;

      // A note may mention a variant: Ann's father has c.4G>A
      if (spares.includes(column) && hasOtherCells(valueOf(row, column))) continue;

      const isCredible = names.includes(column) || best === ranks.none || rank === ranks.bareCoding;
      if (rank > best && isCredible) [chosen, best] = [column, rank];
      else if (valueOf(row, column) !== valueOf(row, chosen)) displacing.add(column);
    }

    if (best > ranks.none) needed.add(chosen);
    if (best >= ranks.bareCoding && valueOf(row, chosen + 1).startsWith('p.')) needed.add(chosen + 1);
  }
  return [...needed.difference(displacing)];
}
