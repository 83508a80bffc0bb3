// Tells a variant in a known notation from a text that only resembles one.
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

// hasKnownNotation is false for a text such as Patient_0042, which may be a lab's name for a variant or for a person.
function hasKnownNotation(sent) {
  const words = withPlainSigns(sent).split(/\s+/);
  const text = words.join(' ');
  if (knownID.test(words[0]) || hasPositionAndAlleles(words)) return true;

  if (hgvsChange.test(text) || proteinChange.test(text)) return !startsWithLabel.test(text);
  return placeNotations.some((pattern) => pattern.test(text));
}

/** needsConsent reports whether the visitor must agree before a variant is sent. */
export function needsConsent({sent, site, isWithheld, isUnordered}) {
  const hasPosition = site || isUnordered;
  return !isWithheld && !hasPosition && !hasKnownNotation(sent);
}
