// Gives a list one verdict on its assembly, although it is sent in several requests.
import {hasPosition} from './assembly.js';

/** spread returns up to so many items, from all parts of a list. */
export function spread(list, most) {
  if (list.length <= most) return list;
  return Array.from({length: most}, (_, i) => list[Math.floor((i * list.length) / most)]);
}

// The mitochondrion has its own verdict, because hg19 has another than GRCh37 and GRCh38.
const partOf = ({sent}) => (/^(?:(?:chr)?MT?|NC_012920[.\d]*)[\s:_-]/i.test(sent) ? 'mitochondrion' : 'chromosomes');

const isPlaced = ({sent, isWithheld}) => !isWithheld && hasPosition(sent);

export const isOfOtherAssembly = ({codes, error}) => Boolean(error) && codes.includes('other_assembly');

/** judgeList resolves to the service's verdict, {error, warning}, on each part of the genome that has variants. */
export async function judgeList(service, {variants, header}, signal) {
  const placed = Object.groupBy(variants.filter(isPlaced), partOf);
  const verdict = {};

  for (const [part, own] of Object.entries(placed)) {
    verdict[part] = await service.judge(spread(own, service.judgedVariants), header, signal);
  }
  return verdict;
}

/** assemblyError returns the error that a variant gets from judgeList's verdict, if any. */
export const assemblyError = ({verdict}, variant) =>
  verdict?.[partOf(variant)]?.error && isPlaced(variant) ? verdict[partOf(variant)].error : '';

/** verdictLines returns the header lines that give a request judgeList's verdict. An older origin ignores a warning. */
export function verdictLines({verdict}) {
  const {chromosomes, mitochondrion} = verdict ?? {};
  const lines = ['##assembly-verdict=none'];

  if (chromosomes?.warning) lines.push(`##assembly-warning=${chromosomes.warning}`);
  if (mitochondrion?.warning) lines.push(`##mitochondrion-warning=${mitochondrion.warning}`);
  return lines;
}
