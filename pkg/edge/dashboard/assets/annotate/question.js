// Words the one question about a list that does not fit the genome, and the note about its misfits.
import {count} from '../shared/base.js';

/**
 * @import {State} from './steps.js'
 * @import {Finding, Part} from './verdict.js'
 * @typedef {Finding & {part: Part}} Doubt
 *
 * @typedef {object} Fit the visitor's answers to that question
 * @property {string} [countsFrom] 0, 1 or both
 * @property {boolean} [isEitherOrder]
 * @property {boolean} [isAccepted] the variants are right as they are written
 * @property {Part[]} [omitted] the parts of the genome whose variants are left out
 */

const causes = {
  swapped: 'REF and ALT are swapped, as they can be in a GWAS list',
  counting: 'the names with colons count otherwise than they were read',
  from_zero: 'the positions count from 0, and need 1 added',
  strand: 'some alleles are those of the other strand',
};

/** @param {Doubt} doubt On another assembly, a third of the misfits look swapped. */
const mayBeSwapped = ({cause, swapped, misfits}) => cause === 'swapped' || (!cause && 2 * swapped >= misfits);

/** mayReorder reports whether "either order" is a new answer that the server can follow. @param {State} state */
export const mayReorder = ({reading, answers, replies}) =>
  replies.service.ordersAlleles && !answers.fit?.isEitherOrder && !reading.input.choice?.isUnordered;

/**
 * misfitNote stands above the results. all is a counted noun, such as "3 checked variants".
 * @type {(misfits: number, all: string, assembly: string) => string}
 */
export const misfitNote = (misfits, all, assembly) =>
  `The genome lacks the reference allele of ${misfits.toLocaleString('en')} of ${all}. ` +
  `One possible cause is another assembly than ${assembly}, and then the other results would be false too.`;

/** @type {(doubt: Doubt, assembly: string) => string} explain tells what was found, and names the likely causes. */
export function explain(doubt, assembly) {
  const {part, compared, misfits, cause} = doubt;
  const kind = part === 'mitochondrion' ? 'mitochondrial variant' : 'variant';
  if (cause === 'header') return `The file’s header says that its ${kind}s are of another assembly than ${assembly}.`;

  const other = part === 'mitochondrion' ? 'assembly, such as hg19 with its own chrM' : `assembly than ${assembly}`;
  const likely = [
    doubt.other_assembly && `the positions are of another ${other}`,
    mayBeSwapped(doubt) ? causes.swapped : causes[cause],
  ].filter(Boolean);

  const found = `The genome lacks the reference allele of ${misfits} of ${count(compared, `checked ${kind}`)}.`;
  const isLikely = doubt.doubt === 'strong' || !doubt.other_assembly;
  const risk = cause === 'swapped' ? ' A swapped indel would get the opposite change.' : '';
  return `${found} ${isLikely ? 'Probably' : 'Perhaps'} ${likely.join(', or ') || 'they are miswritten'}.${risk}`;
}

/** @param {import('./colons.js').Counting['unclear']} vote */
function explainVote({unclear, from, votes, voters, names, example: {sequence, position, ref, alt}}) {
  const some = `Of ${count(names, 'checked variant')}, ${votes} ${votes === 1 ? 'fits' : 'fit'} the genome only`;
  const why = {
    split: `${some} by one counting, and ${voters - votes} only by the other.`,
    few: `${some} if the positions count from ${from}, and that can be chance.`,
  };
  return (
    `${why[unclear] ?? 'The genome does not tell how your variants count.'} ${sequence}:${position}:${ref}:${alt} ` +
    `is at position ${position} if it counts from 1, and at ${position + 1} if it counts from 0.`
  );
}

/**
 * questionAbout returns the question, with a label for each answer.
 * @param {Doubt[]} doubts
 * @param {import('./colons.js').Counting['unclear']} vote
 * @param {{assembly: string, mayReorder: boolean, hasOthers: boolean, isUpstream: boolean}} list
 * @returns {{heading: string, text: string, choices: [string, Fit][]}}
 */
export function questionAbout(doubts, vote, {assembly, mayReorder, hasOthers, isUpstream}) {
  const sentences = doubts.map((doubt) => explain(doubt, assembly));

  /** @type {[string, Fit][]} */
  const choices = [];

  // On another assembly, no counting would help.
  if (vote && !doubts.some(({doubt, other_assembly}) => doubt === 'strong' && other_assembly)) {
    choices.push(
      ['From 1, as in VCF', {countsFrom: '1'}],
      ['From 0, as in SPDI', {countsFrom: '0'}],
      ['Mixed: annotate only the clear ones', {countsFrom: 'both'}],
    );

    // A swapped variant can fit the next base by chance, and so speak for counting from 0.
    if (mayReorder) choices.push(['From 1, with alleles in either order', {countsFrom: '1', isEitherOrder: true}]);
    return {heading: 'How do your positions count?', text: [explainVote(vote), ...sentences].join(' '), choices};
  }

  if (mayReorder && doubts.some(mayBeSwapped)) choices.push(['Read alleles in either order', {isEitherOrder: true}]);

  if (hasOthers) {
    const omitted = doubts.map(({part}) => part);
    const others = omitted.includes('chromosomes') ? 'these positions' : 'the mitochondrial variants';
    choices.push([`Annotate without ${others}`, {omitted}]);
  }

  // An upstream server may annotate the misfits too.
  const annotate = doubts.some((doubt) => doubt.other_assembly) ? `They are of ${assembly}: annotate` : 'Annotate';
  choices.push([`${annotate} ${isUpstream ? 'them' : 'those that fit'} as written`, {isAccepted: true}]);

  const isByHeader = doubts.every(({cause}) => cause === 'header');
  const heading = isByHeader ? 'Which assembly are your positions of?' : 'Why do your alleles differ from the genome?';
  return {heading, text: sentences.join(' '), choices};
}
