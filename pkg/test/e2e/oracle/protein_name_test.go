package oracle

import (
	"errors"
	"regexp"
	"strconv"
	"strings"
)

var residueLetters = map[string]byte{
	"Ala": 'A', "Arg": 'R', "Asn": 'N', "Asp": 'D', "Cys": 'C', "Gln": 'Q', "Glu": 'E', "Gly": 'G', "His": 'H',
	"Ile": 'I', "Leu": 'L', "Lys": 'K', "Met": 'M', "Phe": 'F', "Pro": 'P', "Ser": 'S', "Thr": 'T', "Trp": 'W',
	"Tyr": 'Y', "Val": 'V', "Sec": 'U', "Xaa": 'X', "Ter": '*',
}

var (
	proteinNamePattern = regexp.MustCompile(`^([A-Z][a-z]{2})([1-9]\d*)(?:_([A-Z][a-z]{2})([1-9]\d*))?(.+)$`)
	newResiduesPattern = regexp.MustCompile(`^(delins|ins|)((?:[A-Z][a-z]{2})+)$`)
	firstMethionine    = regexp.MustCompile(`^Met1(\D)`)
	newFramePattern    = regexp.MustCompile(`^([A-Z][a-z]{2})(fs|ext)Ter(\?|[1-9]\d*)$`)

	errMalformed = errors.New("malformed")
)

// claim is what a protein name says of the edited protein.
type claim struct {
	unknown   bool // p.?
	startLost bool // p.Met1?

	// letters is the whole protein, or only its start if a new frame goes on.
	letters string
	goesOn  bool
	// length is the number of residues before the new frame's stop codon, or 0 if it reaches none.
	length int
}

// holdsFor reports whether the name describes a reading.
func (c claim) holdsFor(r reading) bool {
	switch {
	case c.unknown:
		return r.startLost || r.siteLost || r.overhangs
	case c.startLost || r.startLost:
		return c.startLost == r.startLost
	case !c.goesOn:
		letters := strings.TrimSuffix(c.letters, "X")
		return letters == string(r.protein) || letters == string(r.protein)+r.begunResidue()
	case !strings.HasPrefix(string(r.protein)+r.begunResidue(), c.letters):
		return false
	case c.length == 0:
		return !r.protein.stops()
	}
	return r.protein.stops() && len(r.protein.residues()) == c.length
}

// readProteinName applies a description such as Arg97ProfsTer23 to the transcript's protein. It fails if the HGVS
// recommendations do not allow the description.
func (tr *transcript) readProteinName(description string) (claim, error) {
	old := string(tr.protein)
	if tr.partialEnd() > 0 {
		old += "X"
	}

	// Ensembl's protein begins with methionine also if an incomplete CDS begins with CTG or TTG.
	if old[0] == 'L' && tr.on.code.mayStart(tr.cdna[tr.cds.start:]) {
		description = firstMethionine.ReplaceAllString(description, "Leu1$1")
	}

	switch description {
	case "?":
		return claim{unknown: true}, nil
	case "0?", "0":
		return claim{startLost: true}, nil
	case "=":
		return claim{letters: old}, nil
	}

	parts := proteinNamePattern.FindStringSubmatch(description)
	if parts == nil {
		return claim{}, errMalformed
	}
	place, err := readResidueRange(old, parts[1], parts[2], parts[3], parts[4])
	if err != nil {
		return claim{}, err
	}

	change := parts[5]
	switch frame := newFramePattern.FindStringSubmatch(change); {
	case change == "?" && place == span{0, 1}:
		return claim{startLost: true}, nil
	case change == "=":
		return claim{letters: old}, nil
	case change == "delextTer?" && old[place.end-1] == '*':
		change = "del" // the transcript ends before another codon
	case change == "del" && old[place.end-1] == '*':
		return claim{}, errors.New("a lost stop is an extension")
	case strings.HasSuffix(change, "Ter") && strings.Contains(change, "ins") && parts[1] == "Ter",
		strings.HasSuffix(change, "Ter") && strings.HasPrefix(change, "ins") && parts[3] == "Ter":
		return claim{}, errors.New("new residues and a new stop after the last residue are an extension")
	case frame != nil && place.length() == 1:
		return readNewFrame(old, place.start, frame[1], frame[2], frame[3])
	}

	e, err := readResidueChange(edit{on: &strand{bases: old}, span: place}, change)
	if err != nil {
		return claim{}, err
	}

	letters := old[:e.start] + e.alt + old[e.end:]
	if before, _, stops := strings.Cut(letters, "*"); stops {
		letters = before + "*"
	}
	if shared := sharedStart(old, letters); shared > e.start {
		return claim{}, errors.New("not at the first changed residue")
	}
	return claim{letters: letters}, nil
}

// readResidueRange reads a place such as Lys2 or Lys2_Leu6.
func readResidueRange(old, firstResidue, firstNumber, lastResidue, lastNumber string) (span, error) {
	isRange := lastNumber != ""
	if !isRange {
		lastResidue, lastNumber = firstResidue, firstNumber
	}

	first, _ := strconv.Atoi(firstNumber)
	last, _ := strconv.Atoi(lastNumber)
	switch {
	case isRange && last <= first:
		return span{}, errors.New("the range does not ascend")
	case last > len(old):
		return span{}, errors.New("a position is after the end")
	case old[first-1] != residueLetters[firstResidue] || old[last-1] != residueLetters[lastResidue]:
		return span{}, errors.New("a residue is not the reference's")
	}
	return span{first - 1, last}, nil
}

// readNewFrame reads a frameshift or an extension. A frameshift counts its stop codon, and an extension does not.
func readNewFrame(old string, at int, residue, kind, distance string) (claim, error) {
	letter := residueLetters[residue]
	switch {
	case letter == 0 || letter == '*':
		return claim{}, errMalformed
	case letter == old[at]:
		return claim{}, errors.New("not at the first changed residue")
	case (kind == "ext") != (old[at] == '*'):
		return claim{}, errors.New("a change of the stop codon, and no other, is an extension")
	}

	c := claim{letters: old[:at] + string(letter), goesOn: true}
	if distance == "?" {
		return c, nil
	}

	n, _ := strconv.Atoi(distance)
	c.length = at + n
	if kind == "fs" {
		c.length--
	}
	return c, nil
}

// readResidueChange completes an edit of a protein whose span is the range of a name.
func readResidueChange(e edit, change string) (edit, error) {
	switch change {
	case "del":
		return e, nil
	case "dup":
		return edit{e.on, span{e.end, e.end}, e.ref()}, nil
	}

	parts := newResiduesPattern.FindStringSubmatch(change)
	if parts == nil {
		return e, errMalformed
	}
	for at := 0; at < len(parts[2]); at += 3 {
		letter := residueLetters[parts[2][at:at+3]]
		if letter == 0 || strings.HasSuffix(e.alt, "*") {
			return e, errMalformed
		}
		e.alt += string(letter)
	}

	kind, oneForOne := parts[1], e.length() == 1 && len(e.alt) == 1
	switch {
	case kind != "" && e.alt == "*":
		return e, errors.New("a change that begins with a stop is a substitution")
	case kind == "ins" && e.length() == 2:
		e.span = span{e.start + 1, e.start + 1}
		if strings.HasSuffix(e.on.bases[:e.start], e.alt) {
			return e, errors.New("a duplication is written as an insertion")
		}
	case kind == "ins" || oneForOne != (kind == ""):
		return e, errMalformed
	case kind == "delins" && !strings.HasSuffix(e.alt, "*") && sharedEnd(e.ref(), e.alt) > 0 && e.end > 1:
		// An insertion before the first residue has no flank, so it is a delins.
		return e, errors.New("the range ends with an unchanged residue")
	}
	return e, nil
}
