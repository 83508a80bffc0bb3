// An ID names all alleles of a site. This module keeps those that the ID's row has, without sending them.
// row_alleles.go of pkg/origin/ensembl/vep/input has the same rules, and their reasons.
import {splitAlts} from './records.js';
import {altOf} from './results.js';

const complement = {A: 'T', C: 'G', G: 'C', T: 'A'};
const turned = (allele) => [...allele].reduce((bases, base) => (complement[base] ?? base) + bases, '');
const basesOf = (allele) => allele.replaceAll('-', '');

// withoutAnchor returns the alleles of a VCF site as a database has them.
function withoutAnchor(alleles) {
  const isAnchored =
    alleles.every((a) => a[0] === alleles[0][0]) && alleles.some((a) => a.length !== alleles[0].length);
  return isAnchored ? alleles.map((allele) => allele.slice(1) || '-') : alleles;
}

// changedBases returns two alleles without the bases that they share at either end.
function changedBases(...alleles) {
  let [lost, gained] = alleles.map(basesOf);
  while (lost && lost[0] === gained[0]) [lost, gained] = [lost.slice(1), gained.slice(1)];
  while (lost && lost.at(-1) === gained.at(-1)) [lost, gained] = [lost.slice(0, -1), gained.slice(0, -1)];
  return [lost, gained];
}

/** @type {(change: string[], other: string[]) => boolean} */
function sameIndel([lost, gained], [otherLost, otherGained]) {
  const hasSameLengths = lost.length === otherLost.length && gained.length === otherGained.length;
  if (lost.length === gained.length || !hasSameLengths) return false;

  if (lost && gained) return lost === otherLost && gained === otherGained;
  return (lost || gained).repeat(2).includes(otherLost || otherGained);
}

// A match is {alts} with the known alternative alleles that a row states, {fault}, or null.

function matchIndels([ref, ...alts], stated, isOrdered) {
  function find([statedRef, ...others]) {
    const changes = others.map((other) => changedBases(statedRef, other));
    const found = changes.map((change) => alts.find((alt) => sameIndel(changedBases(ref, alt), change)));
    return found.length > 0 && found.every(Boolean) ? {alts: found} : null;
  }

  const asWritten = find(stated);
  const reversed = !isOrdered && stated.length === 2 ? find(stated.toReversed()) : null;
  if (!asWritten || !reversed) return asWritten ?? reversed;
  return {fault: "its row's alleles fit both an insertion and a deletion of the ID. Title their columns ref and alt"};
}

function matchOnStrand(known, stated, isOrdered) {
  if (!stated.every((allele) => known.includes(allele))) return matchIndels(known, stated, isOrdered);

  const alts = known.slice(1).filter((alt) => stated.includes(alt));
  if (alts.length > 0) return {alts};
  return stated.length === 1 ? {alts: known.slice(1)} : {fault: 'its row has only the reference allele'};
}

function match(known, row) {
  let stated = row.split(/[/>]/);
  const isOrdered = row.includes('>');
  const indels = known.filter((allele) => basesOf(allele).length !== basesOf(known[0]).length);
  if (indels.length > 0 && /[ID]/.test(row)) return {alts: indels};

  const statesIndel = isOrdered && stated[0] !== stated.at(-1);
  if (indels.length === 0 && !statesIndel) stated = stated.filter((allele) => allele !== '-');
  if (stated.length === 0) return {alts: known.slice(1)};

  const isSNV = known.every((allele) => /^[^-]$/.test(allele));
  if (isSNV && stated.length === 1 && stated[0].length === 2) stated = [...stated[0]];

  const found = matchOnStrand(known, stated, isOrdered) ?? matchOnStrand(known, stated.map(turned), isOrdered);
  if (found) return found;

  if (stated.length === 1 && known.length === 2 && indels.length === 1) return {alts: indels};
  return {fault: `its row has the alleles ${row}, but the ID has ${known.join('/')}. Choose the position's columns`};
}

/** keepRowAlleles returns a variant's result without the alleles that its row lacks, or else {error}. */
export function keepRowAlleles(result, {sent, alleles}) {
  const [sequence, start, id, ref, alt] = result.site.split('\t');
  const hasBases = /^[A-Z,-]+$/.test(alt); // a structural variant has none
  if (result.error || !hasBases) return result;

  const alts = splitAlts(alt);
  const known = withoutAnchor([ref, ...alts]);
  const found = match(known, alleles);
  if (found.fault) return {error: `'${sent}' was not annotated: ${found.fault}`};

  const kept = alts.filter((_, i) => found.alts.includes(known[i + 1]));
  const isKept = (row) => kept.includes(altOf(ref, alts, row.split('\t', 1)[0]));
  return {...result, site: [sequence, start, id, ref, kept.join(',')].join('\t'), rows: result.rows.filter(isKept)};
}
