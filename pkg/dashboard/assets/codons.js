// Places the residues of a protein on the genome. The protein comes from the API, so it follows the sequence's genetic
// code and has its edits, such as selenocysteine. This module does not use the DOM.
import {lengthOf} from './tiles.js';

// An incomplete first codon lacks some bases. A part's phase is the number of bases before its first whole codon.
const missingBases = (coding) => (3 - (coding[0].phase || 0)) % 3;

/** fits reports whether coding parts have a codon for each residue, and at most a stop codon more. */
export function fits(coding, protein) {
  const bases = coding.reduce((sum, part) => sum + lengthOf(part), missingBases(coding));
  const codons = Math.floor(bases / 3);

  // The poly(A) tail completes the last codon of some mitochondrial transcripts.
  return protein.length >= codons - 1 && protein.length <= Math.ceil(bases / 3);
}

/**
 * codonsIn returns {start, end, number, letter} for each codon that touches an interval. coding lists all coding parts
 * of a transcript from 5′ to 3′. A codon that an intron splits has an entry for each piece. The stop codon's letter is *.
 */
export function codonsIn(interval, coding, protein) {
  const total = coding.reduce((sum, part) => sum + lengthOf(part), missingBases(coding));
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
