// Places the residues of a protein on the genome. The protein comes from the API, so it follows the sequence's genetic
// code and has its edits, such as selenocysteine. This module does not use the DOM.
import {lengthOf} from './tiles.js';

// An incomplete first codon lacks some bases. A part's phase is the number of bases before its first whole codon.
const missingBases = (coding) => (3 - (coding[0].phase || 0)) % 3;

/** codingLength returns the length of the CDS that some coding parts give, with the bases that its start lacks. */
export const codingLength = (coding) => coding.reduce((sum, part) => sum + lengthOf(part), missingBases(coding));

/**
 * codonsIn returns {start, end, number, letter} for each codon that touches an interval. coding lists all coding parts
 * of a transcript from 5′ to 3′. A codon that an intron splits has an entry for each piece. A stop has the letter *.
 */
export function codonsIn(interval, coding, protein) {
  const total = codingLength(coding);
  const codons = [];
  let before = missingBases(coding); // bases of the CDS before this part

  for (const part of coding) {
    const last = Math.min(part.end, interval.end);
    let codon;

    for (let at = Math.max(part.start, interval.start); at <= last; at++) {
      const offset = before + (part.strand < 0 ? part.end - at : at - part.start);
      const number = Math.floor(offset / 3) + 1;
      const isWhole = 3 * number <= total;
      const letter = protein[number - 1] ?? (isWhole ? '*' : '');

      if (codon?.number !== number) {
        const into = offset % 3;
        const start = at - (part.strand < 0 ? 2 - into : into);
        codon = {start: Math.max(start, part.start), end: Math.min(start + 2, part.end), number, letter};
        codons.push(codon);
      }
    }
    before += lengthOf(part);
  }
  return codons;
}
