// Splits a response of /vep into its distinct alleles, and tells what the response says about each. The response is
// untrusted. This module does not use the DOM.
import {consequenceLists, preferenceOf, rankOf, terms} from '../shared/consequence-terms.js';
import {groupBy, isObject, number, objects, sentence, strings, text} from '../shared/values.js';

const distinct = (list) => [...new Set(list)];

// The IUPAC codes and their complements.
const codes = 'ACGTMRWSYKVHDBN';
const complements = 'TGCAKYWSRMBDHVN';

// forward returns an allele on the forward strand. It is '' for no bases. A description, such as (CA)12, stays.
function forward(allele, strand) {
  if (allele === '-') return '';
  if (!(number(strand) < 0) || /[^ACGTMRWSYKVHDBN]/.test(allele)) return allele;
  return Array.from(allele, (base) => complements[codes.indexOf(base)])
    .reverse()
    .join('');
}

// editOf returns an alternative allele of a result or a known variant on the forward strand, without padding.
function editOf(record, alternative) {
  const ref = forward(sentence(record.allele_string).split('/')[0], record.strand);
  const alt = forward(alternative, record.strand);
  const shortest = Math.min(ref.length, alt.length);

  let before = 0;
  while (before < shortest && ref[before] === alt[before]) before++;

  let after = 0;
  while (before + after < shortest && ref.at(-1 - after) === alt.at(-1 - after)) after++;

  const trimmed = (bases) => bases.slice(before, bases.length - after);
  return {start: number(record.start) + before, ref: trimmed(ref), alt: trimmed(alt)};
}

// isSameEdit compares two edits that the server has found at one site. There, an insertion or deletion may stand
// anywhere in its repeat.
function isSameEdit(a, b) {
  if (a.ref.length !== b.ref.length || a.alt.length !== b.alt.length) return false;

  const isIndel = (a.ref === '') !== (a.alt === '');
  if (!isIndel) return a.start === b.start && a.ref === b.ref && a.alt === b.alt;

  // Each step along a repeat rotates the bases by one.
  const [left, right] = (a.start <= b.start ? [a, b] : [b, a]).map(({ref, alt}) => ref + alt);
  const turn = Math.abs(a.start - b.start) % left.length;
  return left.slice(turn) + left.slice(0, turn) === right;
}

/** termsOf returns the terms of a consequence, the most severe first. */
export const termsOf = (c) => strings(c.consequence_terms).sort((a, b) => rankOf(a) - rankOf(b));

/** severityOf returns the rank of a consequence's most severe term. */
export const severityOf = (c) => Math.min(terms.length, ...termsOf(c).map(rankOf));

const isBeside = (c) => termsOf(c).every((term) => /^(up|down)stream_gene_variant$/.test(term));
const first = (list, compare) => list.reduce((best, item) => (compare(item, best) < 0 ? item : best));
const bySeverity = (a, b) => severityOf(a) - severityOf(b);
const byPreference = (a, b) => preferenceOf(a) - preferenceOf(b);

// genesOf returns the genes that hold an allele, the most affected first, and the nearest consequence of each
// neighbour. A gene has the consequence in its main transcript, and its worst one.
function genesOf(result) {
  const ofGenes = objects(result.transcript_consequences).filter((c) => text(c.gene_id));
  const genes = [];
  const neighbours = [];
  const byDistance = (a, b) => number(a.distance) - number(b.distance);

  for (const list of groupBy(ofGenes, (c) => text(c.gene_id)).values()) {
    if (list.every(isBeside)) {
      neighbours.push(first(list, byDistance));
      continue;
    }

    genes.push({
      main: first(list, (a, b) => byPreference(a, b) || bySeverity(a, b)),
      worst: first(list, (a, b) => bySeverity(a, b) || byPreference(a, b)),
    });
  }

  genes.sort((a, b) => bySeverity(a.main, b.main) || bySeverity(a.worst, b.worst) || byPreference(a.main, b.main));
  return {genes, neighbours: neighbours.sort(byDistance)};
}

// split returns a result for each alternative allele of a result.
function split(result) {
  const [ref, ...alts] = sentence(result.allele_string).split('/');
  if (alts.length < 2) return [result];

  const inVCF = strings(result.vcf_string);
  const parts = alts.map((alt, i) => {
    const part = {...result, allele_string: `${ref}/${alt}`, vcf_string: inVCF.length === alts.length && inVCF[i]};
    for (const list of consequenceLists) part[list] = objects(result[list]).filter((c) => c.variant_allele === alt);

    const found = consequenceLists.flatMap((list) => part[list]);
    return found.length > 0 && {...part, most_severe_consequence: termsOf(first(found, bySeverity))[0]};
  });
  return parts.some(Boolean) ? parts.filter(Boolean) : [result];
}

// significanceOf returns the terms that a known variant states for one of its alleles, and those that it states
// without saying for which.
function significanceOf(known, theirs) {
  const alleles = sentence(known.allele_string).split('/');
  const stated = sentence(known.clin_sig_allele)
    .split(';')
    .map((entry) => entry.split(/:(.*)/))
    .filter(([allele, term]) => term && alleles.includes(allele));

  if (theirs && stated.length > 0) {
    return {own: stated.filter(([allele]) => allele === theirs).map(([, term]) => term), unassigned: []};
  }

  const all = strings(known.clin_sig);
  return theirs && alleles.length === 2 ? {own: all, unassigned: []} : {own: [], unassigned: all};
}

// knownAs returns the known variants that have an allele, or whose alleles are not public. theirs is their spelling.
function knownAs(result, alt, edit) {
  return objects(result.colocated_variants).flatMap((record) => {
    const alts = sentence(record.allele_string).split('/').slice(1);
    const theirs = edit && alts.find((other) => isSameEdit(edit, editOf(record, other)));
    if (alts.length > 0 && !theirs) return [];

    // The key is the allele as it was asked for, also on the reverse strand.
    const stated = isObject(record.frequencies) && record.frequencies[alt];
    const frequencies = Object.entries(isObject(stated) ? stated : {})
      .map(([population, value]) => ({population, frequency: number(value)}))
      .filter(({frequency}) => frequency >= 0);

    return [{id: sentence(record.id), record, theirs, frequencies, ...significanceOf(record, theirs)}];
  });
}

function alleleOf(result) {
  const [ref, alt, ...others] = sentence(result.allele_string).split('/');
  const hasBases = alt !== undefined && others.length === 0; // a structural variant has only a type
  const edit = hasBases && editOf(result, alt);
  const {genes, neighbours} = genesOf(result);

  // An HGVS name is the same for each spelling of an indel in a repeat.
  const change = edit ? [edit.start, edit.ref, edit.alt] : [result.start, result.end, result.allele_string];
  const isIndel = edit && edit.ref.length !== edit.alt.length;
  const key = JSON.stringify([result.seq_region_name, (isIndel && genes[0]?.main.hgvsc) || change]);

  const bases = hasBases && {ref: forward(ref, result.strand), alt: forward(alt, result.strand)};
  return {key, result, bases, genes, neighbours, known: knownAs(result, alt, edit)};
}

/**
 * allelesOf returns each allele of some results once: {result, bases, genes, neighbours, known, warnings}. result has
 * only that allele. bases is {ref, alt} on the forward strand, unless the variant is structural.
 */
export function allelesOf(results) {
  const groups = groupBy(results.flatMap(split).map(alleleOf), ({key}) => key);

  // The doubts about one transcript do not matter if a sound one gives the same allele.
  const warningsOf = ({result}) => distinct(strings(result.warnings));
  return Array.from(groups.values(), (equal) => {
    const allele = first(equal, (a, b) => warningsOf(a).length - warningsOf(b).length);
    return {...allele, warnings: warningsOf(allele)};
  });
}
