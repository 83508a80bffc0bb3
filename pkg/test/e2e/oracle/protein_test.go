package oracle

import (
	"slices"
	"strings"
)

// geneticCode holds the residues of the 64 codons, in the order TTT, TTC, TTA, TTG, TCT …
type geneticCode struct {
	residues string
	starts   []string
}

// These are NCBI's codes 1 and 3.
var (
	standardCode = &geneticCode{
		"FFLLSSSSYY**CC*WLLLLPPPPHHQQRRRRIIIMTTTTNNKKSSRRVVVVAAAADDEEGGGG", []string{"ATG", "CTG", "TTG"},
	}
	yeastMitochondrialCode = &geneticCode{
		"FFLLSSSSYY**CCWWTTTTPPPPHHQQRRRRIIMMTTTTNNKKSSRRVVVVAAAADDEEGGGG", []string{"ATG", "ATA", "GTG"},
	}
)

var baseNumbers = [256]int{'T': 0, 'C': 1, 'A': 2, 'G': 3}

func (c *geneticCode) residue(codon string) byte {
	return c.residues[16*baseNumbers[codon[0]]+4*baseNumbers[codon[1]]+baseNumbers[codon[2]]]
}

// mayStart reports whether bases begin with a codon that is methionine at the start of a protein.
func (c *geneticCode) mayStart(bases string) bool { return slices.Contains(c.starts, bases[:3]) }

// recodedStop is a stop codon that the annotation reads as a residue, such as selenocysteine.
type recodedStop struct {
	at      int // in the cDNA
	codon   string
	residue byte
}

// protein holds one letter for each whole codon. It ends with * if translation reaches a stop codon. A partial first
// codon is X.
type protein string

func (p protein) stops() bool { return strings.HasSuffix(string(p), "*") }

func (p protein) residues() string { return strings.TrimSuffix(string(p), "*") }

// translate reads a cDNA of the transcript from the start of its CDS up to the first stop codon, or to the end.
func (tr *transcript) translate(cdna string, start int, recoded []recodedStop) protein {
	letters := make([]byte, 0, len(cdna)/3+1)
	if tr.phase > 0 {
		letters = append(letters, 'X')
	}

	for at := start + tr.phase; at+3 <= len(cdna); at += 3 {
		codon := cdna[at : at+3]
		letter := tr.on.code.residue(codon)
		if at == start && tr.hasStart && tr.on.code.mayStart(codon) {
			letter = 'M'
		}
		for _, r := range recoded {
			if r.at == at && r.codon == codon {
				letter = r.residue
			}
		}

		letters = append(letters, letter)
		if letter == '*' {
			break
		}
	}
	return protein(letters)
}

// reading is one way in which a cell may read an edited transcript. Most edits have only one.
type reading struct {
	splicing
	// moved is the distance by which the start of the CDS has moved in the cDNA.
	moved int
	// If the start codon is lost, protein is what the old frame would give.
	startLost bool
	protein   protein
}

// readingsOf edits, splices and translates. The edit is trimmed.
func (tr *transcript) readingsOf(e edit) (all []reading) {
	for _, s := range tr.splicings(e.along(tr.on)) {
		for _, r := range s.starts() {
			for i, recoded := range s.recodings() {
				if i > 0 {
					r.choice = recodedInDoubt
				}
				r.protein = s.tr.translate(s.translated(), s.tr.cds.start+r.moved, recoded)
				all = append(all, r)
			}
		}
	}
	return all
}

// begunResidue returns the residue of two last bases, if any third one gives the same.
func (r reading) begunResidue() string {
	cdna := r.translated()
	if r.protein.stops() || (len(cdna)-r.tr.cds.start-r.moved-r.tr.phase)%3 != 2 {
		return ""
	}

	begun, code := cdna[len(cdna)-2:], r.tr.on.code
	for _, base := range []string{"C", "A", "G"} {
		if code.residue(begun+base) != code.residue(begun+"T") {
			return ""
		}
	}
	return string(code.residue(begun + "T"))
}

// translated returns the part of the edited cDNA in which translation may go on.
func (s splicing) translated() string {
	endsInUTR := !s.tr.hasStop && s.tr.cds.end < len(s.tr.cdna)
	if !endsInUTR {
		return s.cdna
	}

	if s.change.start >= s.tr.cds.end {
		return s.cdna[:s.tr.cds.end]
	}
	return s.cdna[:max(s.tr.cds.end+s.change.growth(), s.change.start)]
}

// starts finds the start of the CDS in the edited cDNA.
func (s splicing) starts() []reading {
	tr, change := s.tr, s.change
	switch {
	case change.end <= tr.cds.start:
		return []reading{{splicing: s, moved: change.growth()}}
	case !tr.hasStart || change.start >= tr.cds.start+3:
		return []reading{{splicing: s}}
	}

	// The start codon may keep its distance from either end of the cDNA.
	var kept, lost []reading
	for _, moved := range []int{0, change.growth()} {
		r := reading{splicing: s, moved: max(moved, -tr.cds.start)}
		if r.moved == moved && tr.startsAt(s.cdna, tr.cds.start+moved) {
			kept = append(kept, r)
		} else {
			r.startLost = true
			lost = append(lost, r)
		}
	}

	// A start codon amid new bases, or one that a deletion has moved there, may be another than the old one.
	keepsHead := strings.HasPrefix(s.cdna, tr.cdna[:tr.cds.start+3])
	keepsTail := strings.HasSuffix(s.cdna, tr.cdna[tr.cds.start:])
	all := kept
	if !keepsHead && !keepsTail {
		all = append(all, lost...)
	}

	for i := 1; i < len(all); i++ {
		all[i].choice = startInDoubt
	}
	return all
}

// startsAt reports whether a cDNA has the transcript's own start codon at an offset, or a codon of methionine.
func (tr *transcript) startsAt(cdna string, at int) bool {
	if at+3 > len(cdna) {
		return false
	}

	codon := cdna[at : at+3]
	return tr.on.code.residue(codon) == 'M' || codon == tr.cdna[tr.cds.start:][:3]
}

// recodings places the recoded stop codons. One that the edit covers may keep its distance from either end of the cDNA.
func (s splicing) recodings() [][]recodedStop {
	if len(s.tr.recoded) == 0 || s.change.growth() == 0 {
		return [][]recodedStop{s.tr.recoded}
	}

	var early, late []recodedStop
	for _, first := range s.tr.recoded {
		last := first
		last.at += s.change.growth()

		inRepeat := strings.HasPrefix(s.cdna, s.tr.cdna[:first.at+3])
		switch {
		case first.at+3 <= s.change.start:
			last = first
		case first.at >= s.change.end && !inRepeat:
			first = last
		}
		early, late = append(early, first), append(late, last)
	}
	return [][]recodedStop{early, late}
}
