// Judges reference alleles for a server that does not. score.go and report.go of pkg/origin/ensembl/vep/input have the
// same rules, and their reasons. Their testdata/scores.json tests both.

/** @typedef {{fits: number, swapped: number, neither: number}} Counts the genome has REF, ALT, or neither */

/** @param {Counts} counts */
export const scoreOf = ({fits, swapped, neither}) => 4 * neither + Math.min(3 * swapped - 2 * fits, 6 - swapped - fits);

/** @type {(counts: Counts) => import('./verdict.js').Finding} */
export function findingOf(counts) {
  const {fits, swapped, neither} = counts;
  const misfits = swapped + neither;
  const finding = {compared: fits + misfits, misfits, swapped};
  const score = scoreOf(counts);

  if (score < 1) {
    const mixesOrders = swapped >= 3 && 10 * swapped >= finding.compared;
    return mixesOrders ? {...finding, doubt: 'weak', cause: 'swapped'} : finding;
  }

  const doubt = score >= 7 ? 'strong' : 'weak';
  if (10 * swapped < 9 * misfits) return {...finding, doubt, other_assembly: true};
  return {...finding, doubt, cause: 'swapped', other_assembly: misfits < 5};
}
