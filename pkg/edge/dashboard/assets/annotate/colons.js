// Gives a list one reading of NAME:POSITION:REF:ALT, although it is sent in several requests.
//
// The position counts from 0 in SPDI, and from 1 in VCF. Names with an accession may come from another source than
// their neighbours, so the service judges them separately.
import {count} from '../shared/base.js';
import {sendable, spread} from './verdict.js';

/**
 * @import {Header, Service, Variant} from './service.js'
 * @typedef {{sequence: string, position: number, ref: string, alt: string, isAccession: boolean}} Name
 *
 * @typedef {object} Counting
 * @property {string} [plain] a value of ##counts-from: 0, 1, both for two joined lists, or unknown
 * @property {string} [accessions] is like plain; without it, the server's rule for that line holds
 * @property {string} [remark]
 * @property {import('./verdict.js').Vote & {example: Name}} [unclear] the vote that the visitor must decide
 */

const mostVoters = 1000;

// A few wrong alleles can decide the vote of a shorter list.
const longList = 20;

const withColons = /^(\S+?)\s*:\s*(\d{1,10})\s*:\s*([ACGT]+)\s*:\s*([ACGTN]+)(?:$|\s)/i;
const accession = /^(?:(?:N[CGTWZ]|AC)_[A-Z]*|LRG_|CM(?=\d{6}))\d+(?:\.\d+)?$/i;

/** @type {(variant: Variant) => Name | null} colonName splits a name whose reading depends on its list. */
export function colonName({sent}) {
  const match = withColons.exec(sent.normalize('NFKC'));
  if (!match) return null;

  const [sequence, position] = [match[1], Number(match[2])];
  const [ref, alt] = match.slice(3).map((bases) => bases.toUpperCase());
  if (position === 0 || ref === alt) return null;
  return {sequence, position, ref, alt, isAccession: accession.test(sequence)};
}

/** @type {(name: Name, from: string) => string} dashed writes a name in the form that always counts from 1. */
export const dashed = ({sequence, position, ref, alt}, from) =>
  `${sequence}-${from === '0' ? position + 1 : position}-${ref}-${alt}`;

/** @type {(variant: Variant, site: string) => string} standalone names a variant outside its list too. */
export function standalone(variant, site) {
  const [sequence, position, , ref, alt] = site.split('\t');
  const isDoubtful = variant.isUnordered || colonName(variant) || variant.sent.endsWith(`-${alt}-${ref}`);
  return isDoubtful ? [sequence, position, ref, alt].join('-') : variant.sent;
}

/** @type {(from: string, reason: string) => string} */
function readAs(from, reason) {
  const reading = {0: 'SPDI, which counts from 0', 1: 'counting from 1, as VCF does'}[from];
  return reading ? `NAME:POSITION:REF:ALT was read as ${reading}. That follows ${reason}.` : '';
}

/**
 * findCounting resolves to the counting of a list.
 * @param {Service} service
 * @param {{variants: Variant[], header: Header}} input
 * @param {{countsFrom?: string, isAccepted?: boolean, isLifted: boolean}} known
 * @param {AbortSignal} signal
 * @returns {Promise<Counting>}
 */
export async function findCounting(service, {variants, header}, {countsFrom, isAccepted, isLifted}, signal) {
  const all = sendable(variants, header).filter(colonName);
  if (all.length === 0) return {};

  const line = header.comments.find((comment) => /^##counts-from=(?:0|1|both|unknown)$/.test(comment));
  const stated = line?.split('=')[1];

  /** @type {Counting} */
  const counting = {plain: stated ?? 'unknown', remark: readAs(stated, `your line ${line}`)};

  // The loaded genome's bases cannot tell how the positions of another assembly count.
  if (isLifted) return {...counting, plain: stated ?? '1'};
  if (stated && stated !== '1') return counting;

  // ##counts-from=1 may be meant only for the names without an accession.
  for (const kind of stated ? ['accessions'] : ['accessions', 'plain']) {
    const own = all.filter((variant) => colonName(variant).isAccession === (kind === 'accessions'));
    const voters = spread(own, mostVoters);
    const vote = own.length > 0 && (await service.vote(voters, header, signal));
    if (!vote) continue;

    // A short list's vote may confirm the line, but not overrule it.
    if (stated) {
      const confirms = vote.from === '1' && vote.votes === vote.voters;
      if (confirms || (own.length >= longList && vote.from !== 'unknown')) counting[kind] = vote.from;
      continue;
    }

    // The answer concerns only the names that were in doubt.
    const asWritten = kind === 'accessions' ? '0' : '1';
    if (vote.unclear && (countsFrom || isAccepted)) {
      counting[kind] = countsFrom ?? asWritten;
      counting.remark = readAs(counting[kind], 'your answer');
      continue;
    }

    counting[kind] = vote.from;
    if (vote.unclear) counting.unclear = {names: voters.length, ...vote, example: colonName(own[0])};

    const isOrdinarySPDI = kind === 'accessions' && vote.from === '0';
    if (vote.voters > 0 && !isOrdinarySPDI) {
      counting.remark = readAs(vote.from, `${vote.votes} of ${count(vote.voters, 'unambiguous line')}`);
    }
  }
  return counting;
}

/** @type {(variant: Variant, counting: Counting) => string} A stream has one counting, so an accession gets its own. */
export function streamedText(variant, {plain, accessions}) {
  const name = accessions && accessions !== 'both' && colonName(variant);
  if (!name || !name.isAccession) return variant.sent;

  const from = accessions === 'unknown' ? '0' : accessions;
  const isReadSo = from === '0' && (plain === '0' || plain === 'unknown');
  return isReadSo ? variant.sent : dashed(name, from);
}
