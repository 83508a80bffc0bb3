// Describes a saved table whose rows are records of VCF. records.go of pkg/origin/ensembl/vep/input has the same rules
// and their reasons, and both pass its testdata/records.json. Only the page tells a sample by its cells.
import {fixedColumns} from './line.js';

export const refColumn = 3;
export const altColumn = 4;
const formatColumn = 8;
const firstSample = 9;

const mostDetailedSamples = 10;

/** anyAlt stands for the allele of a row without a result. */
export const anyAlt = -1;

/** isSymbolic tells a structural allele from bases. @param {string} alt */
export const isSymbolic = (alt) => /[<[\]]|^\.\w|\w\.$/.test(alt);

/** @param {string} alt */
export const isPlaceholder = (alt) => /^<(?:NON_REF|\*|X)>$/.test(alt);

/**
 * splitAlts returns the alleles of the column ALT. A slash separates them too, except in a symbol such as <DUP/INS>.
 * @type {(column: string) => string[]}
 */
export const splitAlts = (column) =>
  column.split(',').flatMap((item) => (/[<[\]]/.test(item) ? item : item.split('/')));

/**
 * numbersOfAlts returns the numbers, from 1, of the alleles that state a change.
 * @type {(ref: string, alts: string[]) => number[]}
 */
export function numbersOfAlts(ref, alts) {
  /** @param {string} alt */
  const isChange = (alt) =>
    alt !== '.' && !alt.includes('*') && !isPlaceholder(alt) && alt.toUpperCase() !== ref.toUpperCase();
  return alts.flatMap((alt, i) => (isChange(alt) ? i + 1 : []));
}

/**
 * genotypeOf returns a genotype with 1 for the counted alleles, sorted and without its phase. Another text stays.
 * @type {(text: string, counted: number[]) => string}
 */
function genotypeOf(text, counted) {
  const alleles = text.replace(/^[/|]/, '').split(/[/|]/);
  if (!alleles.every((allele) => /^(?:\.|\d+)$/.test(allele))) return text;

  const marks = alleles.map((allele) => (allele === '.' ? '.' : String(Number(counted.includes(Number(allele))))));
  return marks.sort().join('/');
}

// A spreadsheet turns the genotype 1/1 into a date.
const usualCall = /^(?:[/|]?(?:\.|\d\d?|[ACGT]+)(?:[/|](?:\.|\d\d?|[ACGT]+))+|0?[12]-[a-z]{3}|[a-z]{3}-0?[12])$/i;
const numericKey = /^(?:AD|AF|DP|DS|GL|GP|GQ|PL)(?::|$)/;

// A column is a sample once its calls lead by so many. One genotype such as 0/1 is enough.
const sureLead = 20;

/**
 * leadOf tells how much a cell speaks for a sample, or against it. It goes by the first key of its record's FORMAT.
 * @type {(cell: string, record: string[]) => number}
 */
function leadOf(cell, record) {
  const format = record[formatColumn]?.trim() ?? '';
  const [item] = cell.split(':', 1);
  if (item === '.' || item === 'NA') return 1;

  if (/^GT(?::|$)/.test(format)) {
    if (usualCall.test(item)) return Infinity;

    // A single number is that of an allele, unless it is as large as an age or a record's number.
    return /^\d+$/.test(item) && Number(item) <= splitAlts(record[altColumn]).length ? 1 : -1;
  }
  return !numericKey.test(format) || /^[-+]?[\d.][\d.,]*(?:e[-+]?\d+)?$/i.test(item) ? 1 : -1;
}

/**
 * findSamples resolves to the columns after FORMAT, but for those whose cells are plainly no calls.
 * @param {string[]} titles
 * @param {AsyncIterable<string[][]>} groups the cells of the records, some at a time
 * @returns {Promise<number[]>}
 */
export async function findSamples(titles, groups) {
  if (titles[formatColumn]?.toUpperCase() !== 'FORMAT') return [];

  const columns = [...titles.keys()].slice(firstSample, titles.findLastIndex(Boolean) + 1);
  const leads = new Map(columns.map((column) => [column, 0])); // of the columns that are still in doubt
  const filled = new Set();

  // The first record of a VCF file mostly settles all.
  for await (const records of groups) {
    for (const record of records) {
      for (const [column, former] of leads) {
        const cell = record[column]?.trim() ?? '';
        if (cell) filled.add(column);

        const lead = former + leadOf(cell, record);
        if (lead < sureLead) leads.set(column, lead);
        else leads.delete(column);
      }
    }
    if (leads.size === 0) break;
  }
  return columns.filter((column) => !filled.has(column) || (leads.get(column) ?? sureLead) > 0);
}

/**
 * areOfVCF reports whether some titles are those of VCF, each in its place. They may end after ALT.
 * @param {string[]} titles
 */
export function areOfVCF(titles) {
  const own = titles.slice(0, Math.min(titles.findLastIndex(Boolean) + 1, fixedColumns.length));

  /** @param {string} title */
  const plain = (title) => title.replace(/^#/, '').toUpperCase();
  return own.length > altColumn && own.every((title, i) => plain(title) === plain(fixedColumns[i]));
}

/**
 * readsVCFSite reports whether the variants of a table come from its first columns, CHROM to ALT.
 * @param {import('./choice.js').Choice} choice
 */
export function readsVCFSite({table, at}) {
  const isInPlace = at.chr === 0 && at.pos === 1 && at.ref === refColumn && at.alt === altColumn;
  return isInPlace && areOfVCF(table.titles.slice(0, altColumn + 1));
}

/**
 * holdsRecords reports whether each allele of an input gets its own row in the saved table.
 * @param {import('./input.js').Input} input
 */
export const holdsRecords = ({choice, header}) =>
  choice ? readsVCFSite(choice) && areOfVCF(choice.table.titles) : Boolean(header.columns);

/**
 * readsOf returns an allele's item of the list AD, or ''. Some callers write only one number.
 * @type {(list: string, allele: number, alts: string[]) => string}
 */
function readsOf(list, allele, alts) {
  const reads = list.split(',');
  return reads.length === 1 + alts.length ? (reads[allele] ?? '') : '';
}

export class Records {
  /**
   * @param {string[]} titles
   * @param {string[]} comments the header
   * @param {number[]} samples their columns
   */
  constructor(titles, comments, samples) {
    const results = titles.findIndex((title) => /^vep\d*_LINE$/.test(title));
    this.wasAnnotated = results >= 0;
    this.numberColumn = titles.findLastIndex((title) => /^vep\d*_ALLELE_NUM$/.test(title));

    // An earlier run has added the columns of genotypes already.
    const own = samples.filter((column) => !this.wasAnnotated || column < results);
    this.samples = titles.includes(`${titles[own[0]]}_GT`) ? [] : own;
    this.names = this.samples.map((column) => titles[column]);

    /** @param {string} key */
    const isDeclared = (key) => comments.some((comment) => RegExp(`^"?##FORMAT=<ID=${key}[,>]`).test(comment));
    const details = this.samples.length <= mostDetailedSamples ? ['DP', 'GQ', 'AD'].filter(isDeclared) : [];
    this.keys = ['GT', ...details];
  }

  /** titles are those of the samples' further columns. */
  get titles() {
    return this.names.flatMap((sample) => this.keys.map((key) => `${sample}_${key}`));
  }

  /**
   * callsOf returns the further cells of each sample. allele is the number of the row's allele, which is 0 for REF.
   * @type {(cells: string[], allele: number) => string[]}
   */
  callsOf(cells, allele) {
    const alts = splitAlts(cells[altColumn]?.trim() ?? '');

    // A row without a result counts each alternative allele, so that a filter for carriers shows its error.
    const counted = allele === anyAlt ? numbersOfAlts(cells[refColumn]?.trim() ?? '', alts) : [allele];

    const format = (cells[formatColumn] ?? '').trim().split(':');
    const indexes = this.keys.map((key) => format.indexOf(key));

    return this.samples.flatMap((column) => {
      const items = (cells[column] ?? '').split(':');
      const [genotype, ...details] = indexes.map((index) => items[index]?.trim() ?? '');
      const numbers = details.map((item, i) => (this.keys[i + 1] === 'AD' ? readsOf(item, allele, alts) : item));
      return [genotypeOf(genotype, counted), ...numbers.map((item) => (item === '.' ? '' : item))];
    });
  }
}
