// Knows the titles of the columns of variants. origin annotate knows the same ones.
import {countsUp, isNumberTitle} from '../files/values.js';
import {withoutAssemblies} from './assembly.js';
import vocabulary from './column-titles.js';
import {allele, isNumber, rankOf, wholeNumber, wholeVariant} from './outgoing.js';

/** @typedef {Record<string, number[]>} Columns the columns whose titles name each role */

const longestTitle = 50;
export const parts = ['chr', 'pos', 'ref', 'alt'];

// unordered is the role of an allele that may be REF or ALT.
export const unordered = 'A1';

/** @type {(roles: Record<string, string[]>) => Map<string, string>} */
const rolesByTitle = (roles) =>
  new Map(Object.entries(roles).flatMap(([role, titles]) => titles.map((title) => [title, role])));

const roleOfTitle = rolesByTitle(vocabulary.roles);
const roleOfFallback = rolesByTitle(vocabulary.fallbacks);
const titleNoise = RegExp(vocabulary.noise, 'gu');
export const standardTitles = RegExp(vocabulary.standard, 'i');
export const geneTitle = RegExp(vocabulary.gene, 'i');
export const transcriptTitle = RegExp(vocabulary.transcript, 'i');

/** @type {(title: string) => string} */
const wordOf = (title) => (title.length > longestTitle ? '' : title.toLowerCase().replace(titleNoise, ''));

/** @type {(title: string) => string | undefined} */
export const plainRoleOf = (title) => roleOfTitle.get(wordOf(title));

/**
 * roleOf returns the role that a title names, if any. It also knows titles such as POS_b37 and "cDNA change".
 * @type {(title: string) => string | undefined}
 */
export function roleOf(title) {
  const word = wordOf(withoutAssemblies(title));
  return roleOfTitle.get(word) ?? roleOfFallback.get(word);
}

const holdsPosition = (cell) => isNumber(wholeNumber(cell.replace(/^.*:|-.*/g, '')));
const holdsBases = (cell) => /^[ACGTN-]+$/i.test(allele(cell.split(/[/>,]/)[0]));
const holders = {pos: holdsPosition, end: holdsPosition, ref: holdsBases, alt: holdsBases, variant: rankOf};
for (const role of ['alleles', unordered]) holders[role] = holdsBases;

/** @type {import('../files/layout.js').Vocabulary} */
export const variantWords = {
  isTitle: (cell) => Boolean(roleOf(cell)) || (cell.length <= longestTitle && geneTitle.test(cell)),
  isValue: (cell) => wholeVariant.test(cell),
  contradicts(title, values) {
    const role = roleOf(title);
    if (role) return role in holders && !values.some(holders[role]);

    // R numbers its rows: Marker / 1 / 2
    return countsUp(values) && title !== '#' && !isNumberTitle(title);
  },
};

/**
 * alleleColumnsOf returns the columns whose titles promise alleles. ref may be -1.
 * @param {string[]} titles
 */
export function alleleColumnsOf(titles) {
  const roles = titles.map(plainRoleOf);
  const others = roles.flatMap((role, column) => (['alt', 'alt2', 'alleles', unordered].includes(role) ? column : []));
  return {ref: roles.lastIndexOf('ref'), others};
}

/** roleBeforeVCF returns the role of a title such as ClinVar's PositionVCF. @param {string} title */
function roleBeforeVCF(title) {
  const role = /vcf$/i.test(title) ? plainRoleOf(title.slice(0, -'vcf'.length)) : undefined;
  return parts.find((part) => part === role);
}

/** isAssemblyTitle reports whether a column may name each row's assembly. @param {string} title */
export const isAssemblyTitle = (title) => RegExp(vocabulary.assembly).test(wordOf(title));

/**
 * A plain title, such as pos, takes its role before one such as pos_mm10 can. A set that ends in VCF wins over both.
 * @type {(titles: string[]) => Columns}
 */
export function columnsOf(titles) {
  const by = (findRole) => Object.groupBy(titles.keys(), (column) => findRole(titles[column]) ?? '');
  const plain = by(plainRoleOf);

  const columns = plain.variant ? plain : {...by(roleOf), ...plain};
  const preferred = by(roleBeforeVCF);

  // VCF places an indel at its anchor base, so its columns give another variant if they are mixed with others.
  if (preferred.pos && preferred.ref && preferred.alt) {
    delete columns.end;
    Object.assign(columns, preferred);
  }

  delete columns[''];
  return columns;
}

/**
 * countParts counts the parts of a site that some titles name.
 * @param {string[]} titles
 */
export function countParts(titles) {
  const columns = columnsOf(titles);
  return [...parts, unordered].filter((role) => columns[role]).length;
}

/**
 * nameSite reports whether some cells are titles beyond doubt, because they name most of a place and its alleles.
 * @param {string[]} cells
 */
export function nameSite(cells) {
  const {pos, locus, alleles, alt} = columnsOf(cells);
  return countParts(cells) > 2 || Boolean((pos ?? locus) && (alleles ?? alt));
}
