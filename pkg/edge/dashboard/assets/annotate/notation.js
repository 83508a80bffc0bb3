// Tells a variant in a known notation from a text that only resembles one, or that has other words beside it.
import {hasPositionAndAlleles, knownID, proteinChange, withPlainSigns} from './line.js';

// Unlike the loose patterns of annotate/line.js, these fit no usual name of a sample.
const placeNotations = [
  /\d[ :_-]{1,3}[ACGTN]*[ :_/-]{1,3}[ACGTN*,/-]+(?: |$)/i, // a position and two alleles
  /\d[ :_(-]{0,3}[ACGTN-]+ ?> ?[ACGTN-]/i, // a substitution
  /:[\d,]+(?:(?:-|\.\.)[\d,]+)?(?::[-+]?1)?\/\S+$/, // an interval and an allele
  /:\d+:(?:\d+|[ACGTN]*):[ACGTN]*$/i, // SPDI
];
const hgvsChange = /(?:\b|\d)[cgmnpr]\.\s*[([*?_-]*[A-Z]{0,3}\d/i;

// Of the words that may precede a change, only an accession has an underscore.
const startsWithLabel = /^(?![A-Z]{2}_\d|LRG_)[^ :_]*_[^ :]* /;

const position = String.raw`\d+(?:[,.' ]\d{3})*(?:\.0)?`;
const allele = String.raw`(?:[ACGTN]+|[-*0.]|<[^\s<>]+>)`;
const type = String.raw`(?:del|ins|t?dup|inv|bnd|cnv?)(?:etion|ertion|lication|ersion|[ACGT]+|[:=]?\d+|:[\w:]+)?`;

// onlyPlace matches a sequence, one or two positions, the alleles or their type, and a strand.
const onlyPlace = RegExp(
  String.raw`^\S{1,100}?[ :_-]+${position}(?:(?:[ :_-]+|\.\.)${position})?(?!\d*$)(?::[-+]?1)?[ :_/(-]*` +
    String.raw`(?:${type}|${allele}?(?:[ :_/>-]{1,3}${allele}?)?(?:[,/]${allele})*)\)?(?: [-+]?1?)?$`,
  'i',
);

const assemblyName = / \(?(?:hg\d\d|b3[678]|GRC[hm]\d\d(?:\.p\d\d?)?)\)?(?= |$)/gi;
const aminoAcid = 'Ala|Arg|Asn|Asp|Cys|Gln|Glu|Gly|His|Ile|Leu|Lys|Met|Phe|Pro|Sec|Ser|Thr|Trp|Tyr|Val|Xaa|Ter';
const hgvsWords = RegExp(`${aminoAcid}|del|ins|dup|inv|con|ext|fs|stop`, 'gi');
const accession = /\b(?:[A-Z]{2}_\d|ENS[A-Z]*\d|LRG_)/;
const shortChange = /^[A-Z](?:[a-z]{2})?\d+[A-Za-z*=?]/; // V600E
const changeStart = /(?:\b|(?<=\d))[cgmnpr]\.|(?<=[ :])[A-Z](?:[a-z]{2})?\d+[A-Za-z*=]+$/i;

/**
 * isChange reports whether a word has only the letters of a change, as c.4_5delinsTT and p.Val600Glu have.
 * @param {string} word
 */
function isChange(word) {
  const rest = word.replace(/(del|ins|dup)[A-Z]+(?![a-z])/g, '$1').replace(/[A-Z]{2}_\d/g, '');
  const runs = rest.replace(hgvsWords, ' ').match(/\p{L}{2,}/gu) ?? [];
  return runs.every((run) => /^(?:[ACGTUN]+|[acgtun]+)$/.test(run));
}

/**
 * isFurtherName reports whether a word after a change goes on with it, or names it again.
 * @param {string} word
 */
function isFurtherName(word) {
  const name = word.replace(/^[([]|[)\]]$/g, '').replace(/^[\w.()-]+:(?=[cgmnpr]\.)/, '');
  if (knownID.test(name) || /^(?:del|ins|dup|inv)*[ACGT>;)]*$/.test(name)) return true;
  return (/^(?:[cgmnpr]\.|\d+[ACGT]>)/.test(name) || shortChange.test(name)) && isChange(name);
}

/**
 * isOnlyName reports whether a text has nothing but a change, its gene and transcript, and its other names.
 * @param {string} text
 */
function isOnlyName(text) {
  const start = text.search(changeStart);
  const before = text.slice(0, start).replace(/\bexon \d+/i, '');
  const genes = before.split(' ').filter((word) => /\w/.test(word) && !accession.test(word));
  if (genes.length > 1) return false;

  // People type spaces into a change: c. 100 + 1 G > A
  const change = text.slice(start).replace(/(?<=\b[cgmnpr]\.) |(?<=\d) (?=\d{3}\D|[-+_] ?\d)|(?<=\d ?[-+_]) /g, '');
  const [first, ...later] = change.split(/ |(?<![._[(])\((?!\d)|[;|/](?=\D)|(?<=\D),/);
  return isChange(first) && later.every(isFurtherName);
}

/** @param {string} text */
function isOneVariant(text) {
  if (knownID.test(text)) return true;
  if (hgvsChange.test(text) || proteinChange.test(text)) return !startsWithLabel.test(text) && isOnlyName(text);

  const isPlace = placeNotations.some((pattern) => pattern.test(text)) || hasPositionAndAlleles(text.split(' '));
  return isPlace && onlyPlace.test(text);
}

// usual matches most lines of a long list, which need no closer look.
const usual = /^(?:rs\d+|\w{1,5}[-:_]\d+[-:_][ACGT]+[-:_][ACGT]+|[A-Z]+_?[\d.]+:[cgn]\.\d+[ACGT]>[ACGT])$/;

/**
 * isOnlyVariant is false for a text such as Patient_0042, which may be a lab's name for a variant or for a person. It
 * is false for "7-100-A-C (Miller)" too.
 * @param {string} sent
 */
export function isOnlyVariant(sent) {
  if (usual.test(sent)) return true;

  const text = withPlainSigns(sent).replace(/\s+/g, ' ').replace(assemblyName, '');
  return isOneVariant(text) || text.split(' ').every(isOneVariant);
}
