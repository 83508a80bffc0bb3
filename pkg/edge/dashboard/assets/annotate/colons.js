// Gives a list one reading of NAME:POSITION:REF:ALT, although it is sent in several requests.
//
// The position counts from 0 in SPDI, and from 1 in VCF. Names with an accession may come from another source than
// their neighbours, so they have their own vote.
import {spread} from './verdict.js';
import {request} from '../shared/api.js';
import {count} from '../shared/base.js';

const votingNames = 1000;
const mostRegions = 50;

const withColons = /^(\S+?)\s*:\s*(\d{1,10})\s*:\s*([ACGT]+)\s*:\s*([ACGTN]*)(?:$|\s)/i;
const accession = /^(?:(?:N[CGTWZ]|AC)_[A-Z]*|LRG_|CM(?=\d{6}))\d+(?:\.\d+)?$/i;

// colonName returns the parts of a variant whose reading may depend on its list, and otherwise null.
export function colonName({sent, isWithheld}) {
  const match = !isWithheld && withColons.exec(sent.normalize('NFKC'));
  if (!match) return null;

  const [sequence, position] = [match[1], Number(match[2])];
  const [ref, alt] = match.slice(3).map((bases) => bases.toUpperCase());
  if (position === 0 || ref === alt) return null;

  const region = `${sequence}:${position}..${position + ref.length}`;
  return {sequence, position, ref, alt, region, isAccession: accession.test(sequence)};
}

// dashed writes a name in the form that always counts from 1.
export const dashed = ({sequence, position, ref, alt}, from) => `${sequence}-${position + 1 - from}-${ref}-${alt}`;

/** standalone returns a text that names a variant outside its list too. site is that of its result. */
export function standalone(variant, site) {
  const [sequence, position, , ref, alt] = site.split('\t');
  const isDoubtful = variant.isUnordered || colonName(variant)?.alt || variant.sent.endsWith(`-${alt}-${ref}`);
  return isDoubtful ? [sequence, position, ref, alt].join('-') : variant.sent;
}

/** basesOf resolves to {query, seq} for each region that exists. */
export const basesOf = (species, regions, signal, headers) =>
  request({endpoint: 'sequence_region_post', params: {species}, headers, body: {regions}}, {signal}).catch((error) => {
    if (error.status !== 400) throw error;
    return []; // the annotation tells what is wrong with the positions
  });

// fittingReadings returns for each name the numbers from which its position can count: {ref} as it is written, and
// {alt} if its alleles are swapped. A name may be null.
export async function fittingReadings(species, names, headers, signal) {
  const regions = [...new Set(names.filter(Boolean).map(({region}) => region))];
  const genome = new Map();

  for (let from = 0; from < regions.length; from += mostRegions) {
    const found = await basesOf(species, regions.slice(from, from + mostRegions), signal, headers);
    for (const {query, seq} of found) genome.set(query, seq);
  }

  return names.map((name) => {
    const basesFrom = (from) => genome.get(name?.region)?.slice(1 - from, 1 - from + name.ref.length);
    const fitting = (allele) => [0, 1].filter((from) => allele && basesFrom(from) === allele);
    return {ref: fitting(name?.ref), alt: fitting(name?.alt)};
  });
}

// readingOf names a counting in a sentence.
const readingOf = (from) => (from === 1 ? 'counting from 1, as VCF does' : 'SPDI, which counts from 0');

// A counting is {plain, accessions, sentence, question}. The first two are 0, 1, 'both' for two joined lists, or
// 'unknown'. question is set if the visitor must decide.

const readAs = (from, reason) => `NAME:POSITION:REF:ALT was read as ${readingOf(from)}. That follows ${reason}.`;

/** statedCounting returns the counting that the user's header states, or undefined. The server reads it alike. */
export function statedCounting({header, variants}) {
  const match = header.comments.map((comment) => /^##counts-from=(0|1|both|unknown)$/.exec(comment)).find(Boolean);
  if (!match) return undefined;
  if (match[1].length > 1) return {plain: match[1]};

  const plain = Number(match[1]);
  return {plain, sentence: variants.some(colonName) ? readAs(plain, `your line ${match[0]}`) : ''};
}

/** findCounting resolves to the counting of a list. answer is the visitor's to its question: 0, 1 or 'both'. */
export async function findCounting(species, input, {upstream}, answer, signal) {
  const {variants, header} = input;
  const stated = statedCounting(input);
  const all = variants.map(colonName).filter(Boolean);
  if (stated && stated.plain !== 1) return stated;
  if (all.length === 0) return stated ?? {plain: 'unknown'};

  const {fitsOf, longList, questionAbout, vote} = await import('./vote.js');
  const counting = {...stated};

  // ##counts-from=1 may be meant only for the names without an accession.
  for (const kind of stated ? ['accessions'] : ['accessions', 'plain']) {
    const own = all.filter(({isAccession}) => isAccession === (kind === 'accessions'));
    const names = spread(own, votingNames);
    const found = await fittingReadings(species, names, upstream ? {} : {'Ensembl-Forward': 'never'}, signal);

    const outcome = vote(found, header.isEitherOrder);
    const {from, majority, total} = outcome;

    // A short list's vote may confirm the line, but not overrule it.
    if (stated) {
      const confirms = from === 1 && majority === total;
      if (confirms || own.length >= longList) counting.accessions = from;
      continue;
    }

    const fits = found.map((name) => fitsOf(name, header.isEitherOrder));
    const question = questionAbout(names, fits, outcome, own.length < longList);

    // The answer concerns only the names that were in doubt.
    if (question && answer !== undefined) {
      counting[kind] = answer;
      if (answer !== 'both') counting.sentence = readAs(answer, 'your answer');
      continue;
    }

    counting[kind] = from ?? 'unknown';
    if (question) counting.question = question;

    const isOrdinarySPDI = kind === 'accessions' && from === 0;
    if (from !== undefined && !isOrdinarySPDI) {
      counting.sentence = readAs(from, `${majority} of ${count(total, 'unambiguous line')}`);
    }
  }
  return counting;
}

/** countingLines returns the header lines that tell a stream of some variants how their whole list counts. */
export const countingLines = ({counting}, variants) =>
  variants.some(colonName) ? [`##counts-from=${counting.plain}`] : [];

/** streamedText returns a variant for a stream. Its header has only one counting, so an accession gets its own here. */
export function streamedText({counting: {plain, accessions}}, variant) {
  const name = colonName(variant);
  if (!name?.isAccession || !name.alt || accessions === undefined || accessions === 'both') return variant.sent;

  const from = accessions === 'unknown' ? 0 : accessions;
  const isReadSo = from === 0 && (plain === 0 || plain === 'unknown');
  return isReadSo ? variant.sent : dashed(name, from);
}
