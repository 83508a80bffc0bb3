// Chooses the results that stand beside a row of the user's table. Each speaks of one allele. lines_appended.go of
// pkg/origin/ensembl/vep does the same for origin annotate.
import {isPlaceholder, numbersOfAlts, splitAlts} from './records.js';
import {altOf, inputOf} from './results.js';

/**
 * @import {Results} from './results.js'
 * @typedef {{firstRow: number, endRow: number, worstRow: number}} Entry has the rows of one variant
 * @typedef {{row?: number, number?: number}} Pick is a row of the results, and the number of its ALT in a record
 */

/** fieldsBeside returns the fields of a result beside the user's cells. @param {string[]} fields */
export function fieldsBeside(fields) {
  return fields.flatMap((name) => {
    if (name === 'CANONICAL') return [name, 'CANONICAL_Consequence'];

    // An upstream server does not number the alleles.
    return name === 'Existing_variation' && !fields.includes('ALLELE_NUM') ? [name, 'ALLELE_NUM'] : name;
  });
}

/**
 * isOfAlt returns a test of whether a row of the results belongs to one of a record's alleles.
 * @type {(results: Results, ref: string, alts: string[], alt: string) => (row: number) => boolean}
 */
function isOfAlt(results, ref, alts, alt) {
  const spelled = alts.map((other) => (isPlaceholder(other) ? '*' : other.toUpperCase()));
  const wanted = alt.toUpperCase();

  if (!results.fields.includes('ALLELE_NUM')) {
    const alleleOf = results.column('Allele');
    return (row) => altOf(ref.toUpperCase(), spelled, alleleOf(row)) === wanted;
  }

  // Among plain bases, the server's numbers skip an allele that is repeated.
  const hasSymbols = spelled.some((other) => /[<[\]]/.test(other));
  const numbered = hasSymbols ? spelled : [...new Set(spelled)].filter((other) => other !== ref.toUpperCase());

  // A record's own breakend has no number, and goes with each mate.
  const numberOf = results.column('ALLELE_NUM');
  return (row) => (numberOf(row) ? numbered[Number(numberOf(row)) - 1] === wanted : /[[\]]/.test(alt));
}

/**
 * picksOfAlleles returns the most severe row of each allele of a record. An allele without any has no row.
 * @type {(results: Results, entry: Entry, ref: string, alts: string[]) => Pick[]}
 */
export function picksOfAlleles(results, entry, ref, alts) {
  const numbers = numbersOfAlts(ref, alts);
  if (numbers.length === 1) return [{row: entry.worstRow, number: numbers[0]}];

  return numbers.map((number) => ({
    row: results.worstOf(entry, isOfAlt(results, ref, alts, alts[number - 1])),
    number,
  }));
}

/** @type {(entry: Entry) => number[]} */
const rowsOf = ({firstRow, endRow}) => Array.from({length: endRow - firstRow}, (_, i) => firstRow + i);

/** @type {(results: Results, entry: Entry, row: number) => string} */
function canonicalConsequence(results, entry, row) {
  const [canonical, consequence, ...keys] = ['CANONICAL', 'Consequence', 'Gene', 'Allele', 'ALLELE_NUM'].map((name) =>
    results.column(name),
  );
  if (canonical(row)) return consequence(row);

  /** @param {number} other */
  const isAlike = (other) =>
    results.resultOf[other] === results.resultOf[row] && keys.every((key) => key(other) === key(row));
  const found = rowsOf(entry).find((other) => isAlike(other) && canonical(other));
  return found === undefined ? '' : consequence(found);
}

/**
 * hidesOtherImpact reports whether a row shows one allele of an ID whose alleles differ in impact.
 * @type {(results: Results, entry: Entry, row: number) => boolean}
 */
function hidesOtherImpact(results, entry, row) {
  const result = results.resultOf[row];
  if (!/^[A-Za-z]\w*$/.test(result.variant.sent.trim())) return false;

  const ofPlace = rowsOf(entry).filter((other) => results.resultOf[other] === result);
  const ofAlleles = [...Map.groupBy(ofPlace, results.column('Allele')).values()];
  const levels = ofAlleles.map((rows) => Math.min(...rows.map((other) => results.effectOf[other].level)));
  return new Set(levels).size > 1;
}

/** @type {(list: string, number: number) => string} itemOf keeps one item of a list that has one for each allele. */
const itemOf = (list, number) => splitAlts(list)[number - 1] ?? list;

/**
 * cellsBeside returns the cells of a pick by their titles.
 * @type {(results: Results, entry: Entry, pick: {row: number, number?: number}) => Record<string, string>}
 */
export function cellsBeside(results, entry, {row, number}) {
  const result = results.resultOf[row];
  const {variant, site, codes, warnings, error} = result;
  const [CHROM, POS, ID, REF, ALT] = site.split('\t');

  /** @type {Record<string, string>} */
  const cells = {...results.cells(row), LINE: String(variant.line), INPUT: inputOf(result), CHROM, POS, ID, REF, ALT};
  Object.assign(cells, {WARNING_CODES: codes, WARNINGS: warnings, ERROR: error});
  cells.CANONICAL_Consequence = canonicalConsequence(results, entry, row);

  if (number) {
    cells.ALLELE_NUM = String(number);
    cells.INPUT = cells.INPUT.replace(/\S+[,/]\S+$/, (alts) => itemOf(alts, number));

    const lifted = results.liftedFrom
      ? results.fields.filter((/** @type {string} */ name) => name.endsWith('_variant'))
      : [];
    for (const name of ['ALT', ...lifted]) cells[name] = itemOf(cells[name], number);
  }

  if (hidesOtherImpact(results, entry, row)) {
    const warning =
      `The ID has the alleles ${REF}/${ALT.replaceAll(',', '/')}, which differ in impact, and this row shows ` +
      'only one. Name yours in columns such as A1 and A2';
    cells.WARNING_CODES = [codes, 'ambiguous_input'].filter(Boolean).join(',');
    cells.WARNINGS = [warnings, warning].filter(Boolean).join(' | ');
  }
  return cells;
}
