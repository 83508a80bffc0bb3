// Asks a service for its verdict on a list, which is sent in several requests. pkg/PROTOCOL.md describes the verdict.
import {hasPosition, isOfOtherAssembly} from './assembly.js';

/**
 * @import {Header, Service, Variant} from './service.js'
 * @typedef {'chromosomes' | 'mitochondrion'} Part
 * @typedef {{compared: number, misfits: number, swapped: number, doubt?: 'weak' | 'strong', cause?: string,
 *   other_assembly?: boolean}} Finding
 * @typedef {{from: string, votes: number, voters: number, unclear?: 'split' | 'few' | 'open', names?: number}} Vote
 *   Of the names that were checked, the voters fit by only one counting, and votes is their majority.
 * @typedef {Partial<Record<Part, Finding>> & {plain?: Vote, accessions?: Vote, without_known?: string[]}} Verdict
 */

/** @type {Part[]} The mitochondrion has its own verdict, because hg19 has another than GRCh37 and GRCh38. */
export const parts = ['chromosomes', 'mitochondrion'];

/** @type {(variant: Variant) => Part} */
export const partOf = ({sent}) => parts[Number(/^(?:(?:chr)?MT?|NC_012920[.\d]*)[\s:_-]/i.test(sent))];

/** @type {(variant: Variant, omitted?: Part[]) => boolean} An ID holds on every assembly, so it is never left out. */
export const isIn = (variant, omitted) => omitted?.includes(partOf(variant)) && hasPosition(variant.sent);

/** @type {(variants: Variant[], header: Header) => Variant[]} */
export const sendable = (variants, header) =>
  variants.filter((v) => !v.isWithheld && !isIn(v, header.omitted) && !isOfOtherAssembly(v, header));

/** @type {<Item>(list: Item[], most: number) => Item[]} spread returns up to so many items, from all over a list. */
export function spread(list, most) {
  if (list.length <= most) return list;
  return Array.from({length: most}, (_, i) => list[Math.floor((i * list.length) / most)]);
}

/**
 * sampleOf returns up to so many variants of each part. It adds one of each sequence, for the server may lack its data.
 * @param {Variant[]} variants
 * @param {number} most
 */
function sampleOf(variants, most) {
  const placed = variants.filter(({sent}) => hasPosition(sent));
  const ofParts = Object.values(Object.groupBy(placed, partOf)).flatMap((own) => spread(own, most));

  const bySequence = new Map();
  for (const variant of placed) bySequence.set(/^(?:[A-Z]{2}_)?[^\s:_-]*/.exec(variant.sent)[0], variant);
  return [...new Set([...ofParts, ...spread([...bySequence.values()], most / 5)])];
}

/**
 * judgeList resolves to the verdict on a list. If one request has taken the whole list, its results come too.
 * @param {Service} service
 * @param {{variants: Variant[], header: Header}} input
 * @param {AbortSignal} signal
 * @returns {ReturnType<Service['judge']>}
 */
export async function judgeList(service, {variants, header}, signal) {
  const all = sendable(variants, header);
  const isWhole = !service.upstream && variants.length <= service.batchSize;
  const sample = isWhole ? all : sampleOf(all, service.sampleSize);
  if (sample.length === 0) return {verdict: {}};

  const {verdict, batch} = await service.judge(sample, header, signal);
  return isWhole ? {verdict, batch} : {verdict};
}
