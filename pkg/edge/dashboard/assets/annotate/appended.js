// Chooses the results that stand beside a row of the user's table. Each speaks of one allele. lines_appended.go of
// pkg/origin/ensembl/vep does the same for origin annotate, and annotate/one_row.go tells there what a row hides.
import {isJoint} from './alone.js';
import {altColumn, isSymbolic, numbersOfAlts, refColumn, splitAlts} from './records.js';
import {inputOf} from './results.js';

/**
 * @import {Results} from './results.js'
 * @typedef {{firstRow: number, endRow: number, worstRow: number}} Entry has the rows of one variant
 *
 * @typedef {object} Pick is the row of some results that is saved
 * @property {Results} results
 * @property {Entry} [entry]
 * @property {number} [row] unless there is no result
 * @property {number} [number] that of its ALT in a record
 */

/** fieldsBeside returns the fields of a result beside the user's cells. @param {string[]} fields */
export function fieldsBeside(fields) {
  return fields.flatMap((name) => {
    if (name === 'CANONICAL') return [name, 'CANONICAL_Consequence', 'OTHER_GENES'];

    // An upstream server does not number the alleles.
    return name === 'Existing_variation' && !fields.includes('ALLELE_NUM') ? [name, 'ALLELE_NUM'] : name;
  });
}

/** @type {(pick: Pick) => Results['list'][number] | undefined} */
export const resultOf = ({results, row}) => results.resultOf[row];

/** Picker finds the most severe row of a line, or of each of its alleles. */
export class Picker {
  /** @type {Map<string, Pick>} by the line, and the number of an allele that was sent alone */
  #picks = new Map();

  /** @param {Results} results */
  constructor(results) {
    this.results = results;

    for (const some of [results, results.alone].filter(Boolean)) {
      for (const entry of some.entries) {
        const {line, number} = some.resultOf[entry.worstRow].variant;
        this.#picks.set(`${line} ${number ?? ''}`, {results: some, entry, row: entry.worstRow, number});
      }
    }
  }

  /** @type {(line: number) => Pick} */
  ofLine(line) {
    return this.#picks.get(`${line} `) ?? {results: this.results};
  }

  /** @type {(line: number, site: string[]) => Pick[]} ofAlleles takes a record that has results. */
  ofAlleles(line, site) {
    const {results} = this;
    const whole = this.ofLine(line);
    const alts = splitAlts(site[altColumn]);

    return numbersOfAlts(site[refColumn], alts).map((number) => {
      if (!isJoint(alts)) return {...whole, number};
      if (!isSymbolic(alts[number - 1])) return this.#picks.get(`${line} ${number}`) ?? {results, number};

      // A record's own breakend has no number, and goes with each mate.
      const numberOf = results.column('ALLELE_NUM');
      const isMate = /[[\]]/.test(alts[number - 1]);

      /** @param {number} row */
      const isOfAllele = (row) => (numberOf(row) ? Number(numberOf(row)) === number : isMate);
      return {...whole, row: results.worstOf(whole.entry, isOfAllele), number};
    });
  }
}

/** @type {(pick: Pick) => number[]} rowsAround returns all rows of a pick's place. An ID may have several places. */
function rowsAround(pick) {
  const {firstRow, endRow} = resultOf(pick);
  return Array.from({length: endRow - firstRow}, (_, i) => firstRow + i);
}

/** @type {(results: Results) => (row: number) => string} The function gives '' for a record's own breakend. */
const alleleColumn = (results) => results.column(results.fields.includes('ALLELE_NUM') ? 'ALLELE_NUM' : 'Allele');

/** @param {Pick} pick */
function canonicalConsequence(pick) {
  const {results, row} = pick;
  const [canonical, consequence, gene] = ['CANONICAL', 'Consequence', 'Gene'].map((name) => results.column(name));
  if (canonical(row)) return consequence(row);

  const alleleOf = alleleColumn(results);
  const found = rowsAround(pick).find(
    (other) => canonical(other) && gene(other) === gene(row) && alleleOf(other) === alleleOf(row),
  );
  return found === undefined ? '' : consequence(found);
}

/**
 * otherGenes names each further gene in which a pick's allele has a high or moderate impact, with its most severe term.
 * @param {Pick} pick
 */
function otherGenes(pick) {
  const {results, row, number} = pick;
  const {effectOf, featureOf} = results;
  const [gene, alleleOf] = [results.column('Gene'), alleleColumn(results)];

  // The row of a record's own breakend stands for one of its mates.
  const allele = alleleOf(row) || String(number ?? '');

  const serious = rowsAround(pick)
    .filter((other) => effectOf[other].isSerious && gene(other) && gene(other) !== gene(row))
    .filter((other) => !allele || [allele, ''].includes(alleleOf(other)))
    .sort((a, b) => effectOf[a].rank - effectOf[b].rank);

  const byGene = Map.groupBy(serious, (other) => featureOf[other].gene);
  return Array.from(byGene, ([name, [worst]]) => `${name}:${effectOf[worst].terms[0]}`)
    .sort()
    .join();
}

/** hidesOtherImpact reports whether the alleles of a pick's variant differ in impact. @param {Pick} pick */
function hidesOtherImpact(pick) {
  const {results} = pick;
  const byAllele = Map.groupBy(rowsAround(pick), alleleColumn(results));
  const ofOwnBreakend = byAllele.get('') ?? [];
  byAllele.delete('');

  /** @param {number[]} rows */
  const levelOf = (rows) => Math.min(...[...rows, ...ofOwnBreakend].map((row) => results.effectOf[row].level));
  return new Set(byAllele.values().map(levelOf)).size > 1;
}

const hiddenAlleles =
  'The alleles differ in impact, and this row shows only one. Give each its own row, ' +
  'or name yours beside an ID in columns such as A1 and A2';

/** @param {Pick} pick */
function warningCells(pick) {
  const {codes, warnings, isReordered} = resultOf(pick);
  const sentences = warnings.split(' | ');
  let all = codes ? codes.split(',').map((code, i) => [code, sentences[i]]) : [];

  // The table shows the new order of the alleles, and its genotypes follow that.
  if (isReordered) all = all.filter(([code]) => code !== 'ref_mismatch');
  if (!pick.number && hidesOtherImpact(pick)) all.push(['ambiguous_input', hiddenAlleles]);

  return {
    WARNING_CODES: all.map(([code]) => code).join(','),
    WARNINGS: all.map(([, sentence]) => sentence).join(' | '),
  };
}

/** @type {(site: string[]) => Record<string, string>} */
const siteCells = ([CHROM, POS, ID, REF, ALT]) => ({CHROM, POS, ID, REF, ALT});

/** @type {(pick: Pick) => Record<string, string>} cellsBeside returns the cells of a pick by their titles. */
export function cellsBeside(pick) {
  const result = resultOf(pick);
  if (!result) return {};

  return {
    ...pick.results.cells(pick.row),
    ...siteCells(result.site.split('\t')),
    ...warningCells(pick),
    INPUT: inputOf(result),
    CANONICAL_Consequence: canonicalConsequence(pick),
    OTHER_GENES: otherGenes(pick),
    ERROR: result.error,
  };
}

/**
 * cellsBesideRecord is like cellsBeside for a record with the columns CHROM to ALT in site. isSwapped tells that the
 * genome has its ALT.
 * @type {(pick: Pick, site: string[], isSwapped?: boolean) => Record<string, string>}
 */
export function cellsBesideRecord(pick, site, isSwapped) {
  const {results, row, number} = pick;
  const own = number ? site.with(altColumn, splitAlts(site[altColumn])[number - 1]) : site;

  /** @type {Record<string, string>} */
  const cells = {...cellsBeside(pick), INPUT: own.join(' '), ALLELE_NUM: String(number ?? '')};

  if (number && row === undefined) cells.ERROR = `The server has no result for allele ${number} alone`;
  if (!results.liftedFrom && !isSwapped) return {...cells, ...siteCells(own)};

  // The server has written the new site, but was not sent its ID.
  const [id] = site[2].split(';');
  if (!cells.POS) return {...cells, ID: ''};
  return {...cells, ID: id === '.' ? (resultOf(pick).oldName ?? id) : id};
}
