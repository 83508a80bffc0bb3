// Lists the alleles that a job annotates by themselves, as SplitRecord of pkg/origin/ensembl/vep/input does. In a whole
// record, each allele covers all of REF, so an intronic SNV beside a long deletion would be saved as coding.
import {altColumn, holdsRecords, isPlaceholder, isSymbolic, numbersOfAlts, splitAlts} from './records.js';
import {Results} from './results.js';

/** @import {Variant} from './line.js' */

/** isJoint tells that the results of a record are not those of its first allele alone. @param {string[]} alts */
export const isJoint = (alts) => alts.findLastIndex((alt) => !isPlaceholder(alt)) > 0;

/**
 * allelesOf returns a variant for each allele of a joint record. INFO describes all symbolic alleles together, so
 * these cannot be sent alone.
 * @type {(record: Variant) => Variant[]}
 */
function allelesOf({line, sent}) {
  // A table's row is sent without its ID.
  const cells = sent.split('\t');
  const column = Math.min(cells.length - 1, altColumn);

  const alts = splitAlts(cells[column]);
  if (cells.length < altColumn || !isJoint(alts)) return [];

  return numbersOfAlts(cells[column - 1], alts)
    .filter((number) => !isSymbolic(alts[number - 1]))
    .map((number) => ({line, number, sent: cells.with(column, alts[number - 1]).join('\t')}));
}

/**
 * resultsAlone returns empty Results for the alleles of the records that some complete results have annotated.
 * @param {Results} results
 */
export function resultsAlone({input, list, species, liftedFrom, fields, release}) {
  const records = holdsRecords(input)
    ? list.filter(({error, variant}) => !error && (input.choice || variant.site))
    : [];
  const variants = records.flatMap(({variant}) => allelesOf(variant));

  // The record's REF fits the genome, so the order of its alleles is not in doubt.
  const header = {...input.header, isEitherOrder: false};
  return Object.assign(new Results(input.with({variants, header}), species, liftedFrom), {fields, release});
}
