// Sends variants to an upstream server, as JSON batches. Most servers have none, so this module is loaded on demand.
import {basesOf, colonName, dashed, fittingReadings} from './colons.js';
import {exchange, idPattern, mostSent, options} from './exchange.js';
import {fields, resultOf} from './json.js';
import {conventionOf} from './vote.js';
import {withMANE} from '../shared/api.js';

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

// withoutColons returns {sent, error} for each variant that goes to an upstream server, which has no vote.
async function withoutColons(species, variants, {counting}, signal) {
  const names = variants.map(colonName);
  const readings = await fittingReadings(species, names, {}, signal);

  return variants.map(({sent}, i) => {
    const [name, fitting] = [names[i], readings[i].ref];

    // The server refuses a name that fits nowhere, and one without ALT can only be SPDI.
    if (fitting.length === 0 || !name.alt) return {sent};

    // Below ##counts-from=1, an accession without a vote may still be SPDI.
    const withoutVote = counting.plain === 1 ? 'disputed' : counting.plain;
    const ofList = name.isAccession ? (counting.accessions ?? withoutVote) : counting.plain;

    const onlyFit = fitting.length === 1 ? fitting[0] : undefined;
    const disputed = onlyFit === undefined ? undefined : 1;
    const from = {unknown: conventionOf(name) ?? onlyFit, both: onlyFit, disputed, 0: 0, 1: 1}[ofList];
    if (fitting.includes(from)) return {sent: name.isAccession && from === 0 ? sent : dashed(name, from)};

    // The Perl server does not check REF, so the error must come from here.
    const cause = from === undefined ? 'fits two positions' : `does not fit the genome if it counts from ${from}`;
    return {sent, error: `'${sent}' ${cause}. Check its alleles, and write ${dashed(name, 1)} or ${dashed(name, 0)}`};
  });
}

// These match a sequence, a position, REF and ALT: in VCF, in a g. name, and between any other separators.
// They skip structural variants, whose anchor base may be wrong on any assembly.
const sitePatterns = [
  /^(\S+)\t(\d+)\t[^\t]*\t([ACGT])\w*\t([\w*-]+(?:,\S+)?)(?:\s|$)/i,
  /^([\w.]+):g\.(\d+)([ACGT])>([ACGT])$/,
  /^([\w.]+)[-_:\s](\d+)[-_:\s]([ACGT])[ACGT]*[-_:\s>/]([ACGT,]+)$/i,
];

// referencesDiffer reports whether the reference alleles of some variants suggest another assembly. The Perl server does
// not check them. Most of the first bases must differ, and more of them than swapped alleles would explain.
async function referencesDiffer(species, variants, settled, signal) {
  const stated = new Map();

  for (const [i, {sent}] of settled.entries()) {
    const match = sitePatterns.map((pattern) => pattern.exec(sent)).find(Boolean);
    if (!match) continue;

    const [, sequence, start, ref, alt] = match;
    const [first, ...alts] = [ref, ...alt.split(',')].map((allele) => allele[0]?.toUpperCase());
    stated.set(`${sequence}:${start}..${start}`, {ref: first, alts, hadColons: sent !== variants[i].sent});
  }
  if (stated.size === 0) return false;

  const found = await basesOf(species, [...stated.keys()], signal);

  const checked = found.filter(({query, seq}) => /^[ACGT]{2}$/.test(seq + stated.get(query)?.ref));
  const differing = checked.filter(({query, seq}) => seq !== stated.get(query).ref);
  const foreign = differing.filter(({query, seq}) => !stated.get(query).alts.includes(seq));
  if (differing.length < 3 || 3 * foreign.length < differing.length) return false;

  const lucky = checked.filter(({query}) => stated.get(query).hadColons);
  return 2 * differing.length > 2 * (checked.length - differing.length) - lucky.length;
}

/** batches returns the service of an upstream server. */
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

  async function judge(variants, header, signal) {
    const settled = await withoutColons(species, variants, header, signal);
    const differ = await referencesDiffer(species, variants, settled, signal);
    const error = 'Most reference alleles of this input differ from the genome, so it is probably of another assembly';
    return differ ? {error} : {};
  }

  async function annotate(variants, header, signal) {
    const settled = await withoutColons(species, variants, header, signal);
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

  return {batchSize, judgedVariants: 50, mostVariants: mostSent, upstream, annotate, judge, callFor};
}
