// Decides how a list counts in NAME:POSITION:REF:ALT. counting.go of pkg/origin/ensembl/vep/input has the same rules,
// and their reasons. Most inputs have no such name, so this module is loaded on demand.

/** longList is the number of names from which a list's faults must not decide its vote. */
export const longList = 20;

const fewestVotes = 3;
const fewestJoined = 5;

const eitherOf = ({ref, alt}) => [0, 1].filter((from) => ref.includes(from) || alt.includes(from));

// votesOf returns how many names fit only if they count from 0, and from 1.
const votesOf = (fits) => [0, 1].map((from) => fits.filter((list) => list.length === 1 && list[0] === from).length);

/** @type {(byRef: number[], byEither: number[], misfits: number, names: number) => boolean} */
function showsTwoLists([zero, one], byEither, misfits, names) {
  const minority = Math.min(zero, one);
  if (4 * minority < zero + one || minority < 4 * misfits) return false;
  if (names >= longList) return minority >= fewestJoined && Math.min(...byEither) >= 2;
  return minority >= 2 || zero + one === 2;
}

// beatsChance reports whether more names fit a counting than do at any position.
function beatsChance(names, from) {
  const refFits = names.filter(({ref}) => ref.includes(from)).length;
  const eitherFits = names.filter((name) => eitherOf(name).includes(from)).length;
  return 2 * refFits > names.length || 5 * eitherFits >= 4 * names.length;
}

/** fitsOf returns the countings by which a name fits the genome. */
export const fitsOf = (name, isEitherOrder) => (isEitherOrder ? eitherOf(name) : name.ref);

/**
 * vote takes for each name the countings by which the genome has its {ref} and its {alt}. It returns {isSplit: true},
 * {from, majority, total}, or {} if no name votes.
 */
export function vote(names, isEitherOrder) {
  const misfits = names.filter((name) => fitsOf(name, isEitherOrder).length === 0);
  const swapped = misfits.filter(({alt}) => alt.length > 0);
  const byRef = votesOf(names.map((name) => fitsOf(name, isEitherOrder)));
  const byEither = votesOf(names.map(eitherOf));
  const votes = swapped.length >= fewestVotes ? byEither : byRef;

  const [minority, majority] = votes.toSorted((a, b) => a - b);
  const [total, lead] = [majority + minority, majority - minority];
  if (total === 0) return {};

  const from = votes[1] > votes[0] ? 1 : 0;
  const hasFaults = minority + misfits.length > 0;
  const isWeak = lead < fewestVotes || lead < minority || !beatsChance(names, from);
  const mayBeChance = names.length >= longList && hasFaults && isWeak;

  const isDisputed = minority > misfits.length + Math.min(2, Math.floor(total / 10));
  const isJoined = showsTwoLists(byRef, byEither, misfits.length, names.length);
  return lead === 0 || mayBeChance || isDisputed || isJoined ? {isSplit: true} : {from, majority, total};
}

// conventionOf returns how a name with this spelling usually counts, if it has a convention.
export function conventionOf({sequence, isAccession}) {
  if (isAccession) return 0;
  return /^chr/i.test(sequence) ? 1 : undefined;
}

// questionAbout returns why the visitor must say how some names count, or ''.
export function questionAbout(names, fits, {isSplit, from}, isShort) {
  const example = names.find(({alt}) => alt);
  if (!example) return '';

  const {sequence, position, ref, alt} = example;
  const meanings =
    `${sequence}:${position}:${ref}:${alt} is at position ${position} if it counts from 1, ` +
    `and at ${position + 1} if it counts from 0.`;
  if (isSplit) return `Some of your variants fit the genome only if they count from 1, and others from 0. ${meanings}`;

  // An accession is SPDI as it is written, and any other name stands at the position that it shows.
  const asWritten = example.isAccession ? 0 : 1;
  if (isShort && from === 1 - asWritten) {
    return `Your variants fit the genome if they count from ${from}, but so few can fit by chance. ${meanings}`;
  }

  // In a short list, names with chr do not place the others.
  const isBare = (name) => conventionOf(name) === undefined;
  const hasOwnVote = names.every(isBare) || names.some((name, i) => isBare(name) && fits[i].length === 1);
  const isOpen = from === undefined || (isShort && !hasOwnVote);

  const fitsBoth = (name, i) => name.alt && isBare(name) && fits[i].length === 2;
  return isOpen && names.some(fitsBoth) ? `The genome does not tell how your variants count. ${meanings}` : '';
}
