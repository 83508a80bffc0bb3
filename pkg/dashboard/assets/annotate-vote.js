// Decides how a list counts in NAME:POSITION:REF:ALT. counting.go of pkg/ensembl/vep/internal/input has the same rules,
// and their reasons.

/** longList is the number of names from which a list's faults must not decide its vote. */
export const longList = 20;

const fewestVotes = 3;
const fewestJoined = 5;

export const eitherOf = ({ref, alt}) => [0, 1].filter((from) => ref.includes(from) || alt.includes(from));

// votesOf returns how many names fit only if they count from 0, and from 1.
const votesOf = (fits) => [0, 1].map((from) => fits.filter((list) => list.length === 1 && list[0] === from).length);

function showsTwoLists([zero, one], misfits, names) {
  const minority = Math.min(zero, one);
  if (4 * minority < zero + one || minority < 4 * misfits) return false;
  return names >= longList ? minority >= fewestJoined : minority >= 2 || zero + one === 2;
}

/**
 * vote takes for each name the countings by which the genome has its {ref} and its {alt}. It returns {isSplit: true},
 * {from, majority, total}, or {} if no name votes.
 */
export function vote(readings) {
  const misfits = readings.filter(({ref}) => ref.length === 0);
  const swapped = misfits.filter(({alt}) => alt.length > 0);
  const byRef = votesOf(readings.map(({ref}) => ref));
  const votes = swapped.length >= fewestVotes ? votesOf(readings.map(eitherOf)) : byRef;

  const [minority, majority] = votes.toSorted((a, b) => a - b);
  const [total, lead] = [majority + minority, majority - minority];
  if (total === 0) return {};

  const hasFaults = minority + misfits.length > 0;
  const mayBeChance = readings.length >= longList && hasFaults && (lead < fewestVotes || lead < minority);
  const isDisputed = minority > misfits.length + Math.min(2, Math.floor(total / 10));
  if (lead === 0 || mayBeChance || isDisputed || showsTwoLists(byRef, misfits.length, readings.length)) {
    return {isSplit: true};
  }
  return {from: votes[1] > votes[0] ? 1 : 0, majority, total};
}
