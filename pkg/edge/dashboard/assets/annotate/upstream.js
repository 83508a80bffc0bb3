// Sends variants to an upstream server, as JSON batches. Most servers have none, so this module is loaded on demand.
import {request, withMANE} from '../shared/api.js';
import {colonName, dashed} from './colons.js';
import {exchange, idPattern, mostSent, options} from './exchange.js';
import {fields, resultOf} from './json.js';
import {splitAlts} from './records.js';
import {findingOf} from './score.js';
import {partOf, parts, spread} from './verdict.js';

/**
 * @import {Counting, Name} from './colons.js'
 * @import {Service, Variant} from './service.js'
 */

const mostRegions = 50;

// The Perl server reads each kind of notation only at its own endpoint. The first pattern that fits decides.
const notations = [
  {pattern: idPattern, endpoint: 'vep_id_post', list: 'ids'},
  {pattern: /:[cgmnp]\./, endpoint: 'vep_hgvs_post', list: 'hgvs_notations'},
  {pattern: /^/, endpoint: 'vep_region_post', list: 'variants'},
];

const notationOf = (text) => notations.find(({pattern}) => pattern.test(text));

// spelling writes a variant as the Perl server reads it, and as it repeats it in the field input.
function spelling(text) {
  const short = /^([^\s:]+)[-_\s](\d+)[-_\s]([ACGTN]+)[-_\s]([ACGTN]+)$/i.exec(text);
  return short ? `${short[1]} ${short[2]} . ${short[3]} ${short[4]} . . .` : text.trim().split(/\s+/).join(' ');
}

/** @type {(species: string, regions: string[], signal: AbortSignal) => Promise<Map<string, string>>} */
async function basesOf(species, regions, signal) {
  const distinct = [...new Set(regions)];
  const bases = new Map();

  for (let at = 0; at < distinct.length; at += mostRegions) {
    const body = {regions: distinct.slice(at, at + mostRegions)};
    try {
      const found = await request({endpoint: 'sequence_region_post', params: {species}, body}, {signal});
      for (const {query, seq} of found) bases.set(query, seq);
    } catch (error) {
      if (error.status !== 400) throw error; // otherwise the annotation tells what is wrong with the positions
    }
  }
  return bases;
}

/**
 * fittingCountings resolves to the countings by which each name has the genome's bases as its REF. A name may be null.
 * @type {(species: string, names: Name[], signal: AbortSignal) => Promise<string[][]>}
 */
async function fittingCountings(species, names, signal) {
  const regions = names.map((name) => name && `${name.sequence}:${name.position}..${name.position + name.ref.length}`);
  const bases = await basesOf(species, regions.filter(Boolean), signal);

  return names.map((name, i) => {
    const found = bases.get(regions[i]);
    return [found?.endsWith(name.ref) && '0', found?.startsWith(name.ref) && '1'].filter(Boolean);
  });
}

/** @type {(name: Name, counting: Counting) => string} */
const countingOf = ({isAccession}, {plain, accessions}) => (isAccession && accessions) || plain;

/**
 * withoutColons resolves to the text of each variant for an upstream server, which reads all colons as SPDI.
 * @type {(species: string, variants: Variant[], counting: Counting, signal: AbortSignal) =>
 *   Promise<{sent: string, error?: string}[]>}
 */
async function withoutColons(species, variants, counting, signal) {
  const names = variants.map(colonName);
  const fits = await fittingCountings(species, names, signal);

  return variants.map(({sent}, i) => {
    const [name, fitting] = [names[i], fits[i]];
    if (fitting.length === 0) return {sent}; // the server refuses a name that fits nowhere

    // Below ##counts-from=1, an accession that fits twice may still be SPDI.
    const ofList = countingOf(name, counting);
    const mayBeSPDI = ofList === '1' && name.isAccession && !counting.accessions;
    const isOpen = !/^[01]$/.test(ofList);

    const from = isOpen ? fitting[0] : ofList;
    const isGuess = fitting.length === 2 && (isOpen || mayBeSPDI);
    if (fitting.includes(from) && !isGuess) return {sent: name.isAccession && from === '0' ? sent : dashed(name, from)};

    // The Perl server does not check REF, so the error must come from here.
    const cause = isGuess ? 'fits two positions' : `does not fit the genome if it counts from ${from}`;
    const remedy = `Check its alleles, and write ${dashed(name, '1')} or ${dashed(name, '0')}`;
    return {sent, error: `'${sent}' ${cause}. ${remedy}`};
  });
}

// These match a sequence, a position, REF and ALT: in VCF, in a g. name, and between any other separators.
// They skip structural variants, whose anchor base may be wrong on any assembly.
const sitePatterns = [
  /^(\S+)\t(\d+)\t[^\t]*\t([ACGT])\w*\t([\w*-]+(?:[,/]\S+)?)(?:\s|$)/i,
  /^([\w.]+):g\.(\d+)([ACGT])>([ACGT])$/,
  /^([\w.]+)[-_:\s](\d+)[-_:\s]([ACGT])[ACGT]*[-_:\s>/]([ACGT,/]+)$/i,
];

/** @type {(variant: Variant, counting: Counting) => string} textOf places a name that withoutColons has left. */
function textOf(variant, counting) {
  const name = colonName(variant);
  if (!name) return variant.sent;

  const isSPDI = name.isAccession ? countingOf(name, counting) !== '1' : counting.plain === '0';
  return dashed(name, isSPDI ? '0' : '1');
}

/**
 * compare resolves to the finding on some texts, by the first bases of their alleles.
 * @type {(species: string, texts: string[], signal: AbortSignal) => Promise<import('./verdict.js').Finding>}
 */
async function compare(species, texts, signal) {
  const matches = texts.map((text) => sitePatterns.map((pattern) => pattern.exec(text)).find(Boolean)).filter(Boolean);
  const regions = matches.map(([, sequence, start]) => `${sequence}:${start}..${start}`);
  const bases = await basesOf(species, regions, signal);
  const counts = {fits: 0, swapped: 0, neither: 0};

  for (const [i, [, , , ref, alt]] of matches.entries()) {
    const found = bases.get(regions[i]);
    if (!/^[ACGT]$/.test(found)) continue; // an N of the genome contradicts nothing

    if (found === ref.toUpperCase()) counts.fits++;
    else if (splitAlts(alt.toUpperCase()).includes(found)) counts.swapped++;
    else counts.neither++;
  }
  return findingOf(counts);
}

/** @type {(species: string, upstream: string, batchSize: number) => Service} batches serves an upstream server. */
export function batches(species, upstream, batchSize) {
  // annotateKind returns the results of some texts in one notation, by text.
  async function annotateKind({endpoint, list}, texts, data, signal) {
    const call = withMANE({endpoint, params: {species, ...options, vcf_string: 1}, body: {[list]: texts}});

    try {
      const {text, release, sample} = await exchange(call, signal);
      Object.assign(data, {release, sample});
      return JSON.parse(text).map((variant) => [spelling(variant.input), resultOf(variant)]);
    } catch (error) {
      if (error.status !== 400) throw error;
      return texts.map((text) => [text, resultOf({error: error.message})]);
    }
  }

  /** @type {Service['vote']} Names count as they are written if none fits only otherwise. Else the visitor decides. */
  async function vote(variants, header, signal) {
    const names = spread(variants, mostRegions).map(colonName);
    const fits = await fittingCountings(species, names, signal);
    const votes = fits.filter((fitting) => fitting.length === 1).flat();

    const [from, other] = names[0].isAccession ? '01' : '10';
    const majority = Math.max(...[from, other].map((one) => votes.filter((vote) => vote === one).length));
    const asWritten = {from, votes: majority, voters: votes.length, names: names.length};
    if (votes.includes(other) && votes.includes(from)) return {...asWritten, from: 'both', unclear: 'split'};
    if (votes.includes(other)) return {...asWritten, from: other, unclear: 'few'};

    // Only chr and an accession have a convention.
    const isBare = ({sequence, isAccession}) => !isAccession && !/^chr/i.test(sequence);
    const isOpen = votes.length === 0 && names.some((name, i) => isBare(name) && fits[i].length === 2);
    return isOpen ? {...asWritten, unclear: 'open'} : asWritten;
  }

  /** @type {Service['judge']} */
  async function judge(variants, {counting}, signal) {
    const settled = await withoutColons(species, variants, counting, signal);
    const verdict = {};

    for (const part of parts) {
      const texts = settled.filter((variant) => partOf(variant) === part).map((variant) => textOf(variant, counting));
      verdict[part] = await compare(species, texts, signal);
    }
    return {verdict};
  }

  /** @type {Service['annotate']} */
  async function annotate(variants, {counting}, signal) {
    const settled = await withoutColons(species, variants, counting, signal);
    const found = new Map(settled.filter(({error}) => !error).map(({sent}) => [spelling(sent), []]));
    const data = {};

    for (const kind of notations) {
      const own = [...found.keys()].filter((text) => notationOf(text) === kind);
      if (own.length === 0) continue;

      for (const [text, result] of await annotateKind(kind, own, data, signal)) found.get(text)?.push(result);
    }

    for (const results of found.values()) {
      if (results.length === 0) results.push(resultOf({error: `${upstream} returned no result for this line`}));
    }

    const answers = settled.map(({sent, error}) => (error ? [resultOf({error})] : found.get(spelling(sent))));
    return {...data, fields, answers};
  }

  function callFor(text) {
    const {endpoint, list} = notationOf(spelling(text));
    return {endpoint, body: {[list]: [spelling(text)]}};
  }

  const limits = {batchSize, sampleSize: mostRegions, mostVariants: mostSent};
  return {...limits, upstream, ordersAlleles: false, annotate, judge, vote, callFor};
}
