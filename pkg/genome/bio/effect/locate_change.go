package effect

import (
	"fmt"
	"strings"

	"mirrornet/pkg/genome/bio/hgvs"
	"mirrornet/pkg/util/words"
)

// target is a name at its genomic interval. The bases of the name are on strand.
type target struct {
	Range
	name   hgvs.Name
	strand int
	genome Bases
	own    Bases // the reference sequence of the name, which can differ from the genome
}

// locate returns the variant that the name describes.
func (t target) locate() (Located, error) {
	n := t.name
	switch length := t.End - t.Start + 1; {
	case n.Type == hgvs.Insertion && length != 2:
		return Located{}, errorf("Could not parse the HGVS notation %s: an insertion needs two adjacent positions", n.Text)
	case n.Type == hgvs.Insertion:
		return Located{Range: Range{t.End, t.Start}, Alt: onStrand(n.Alt, t.strand)}, nil
	case length < 1:
		return Located{}, errorf("Could not parse the HGVS notation %s: the end position is before the start", n.Text)
	case n.Type == hgvs.Repeat && length <= maxSpelledOut:
		return t.repeat()
	}

	ambiguity, err := t.fitLength()
	if err != nil {
		return Located{}, err
	}
	if t.End-t.Start >= maxSpelledOut {
		return t.structural()
	}

	found, err := t.change()
	found.Ambiguity = ambiguity
	return found, err
}

// statedLength returns the number of bases that a name states apart from its positions, or 0.
func statedLength(n hgvs.Name) int {
	switch n.Type {
	case hgvs.Deletion, hgvs.Duplication, hgvs.Inversion, hgvs.Replacement:
		return max(n.Length, len(n.Ref))
	}
	return 0
}

// fitLength compares the stated length with the interval. Older names such as c.10delGAA give only the first position.
func (t *target) fitLength() (ambiguity string, err error) {
	stated, length := statedLength(t.name), t.End-t.Start+1
	switch {
	case stated == 0 || stated == length:
		return "", nil
	case t.name.Start != t.name.End:
		return "", contradictionf("The name states %d bases, but its positions span %s. Correct the "+
			"positions or the bases", stated, words.Count(length, "base of the genome", "bases of the genome"))
	}

	t.Range = t.first(stated)
	if t.Start < 1 {
		return "", contradictionf("The %d bases that the name states reach past the end of the sequence", stated)
	}
	return fmt.Sprintf("The name states %d bases but one position. That position was taken as the first of them",
		stated), nil
}

// first returns the interval of the given length that begins where t does on its strand.
func (t target) first(length int) Range {
	if t.strand < 0 {
		return Range{t.End - length + 1, t.End}
	}
	return Range{t.Start, t.Start + length - 1}
}

// structural returns a variant that is too long to hold its bases.
func (t target) structural() (Located, error) {
	kind, ok := map[hgvs.Type]Kind{hgvs.Deletion: Deletion, hgvs.Duplication: TandemDuplication,
		hgvs.Inversion: Inversion}[t.name.Type]

	switch {
	case !ok || t.name.Ref != "":
		return Located{}, errorf("Region requested must be smaller than %d", maxSpelledOut)
	case t.End-t.Start >= maxNameSpan:
		return Located{}, errorf("Region requested must be smaller than %d", maxNameSpan)
	}
	return Located{Range: t.Range, Kind: kind}, nil
}

// read returns the bases of an interval on the strand of t.
func (t target) read(from Bases, at Range) string {
	bases := make([]byte, 0, at.End-at.Start+1)
	for i := at.Start; i <= at.End; i++ {
		bases = append(bases, from.Base(i))
	}
	return onStrand(string(bases), t.strand)
}

// change returns the variant of a name that deletes, duplicates or replaces the bases of t.
func (t target) change() (found Located, err error) {
	n := t.name
	ref, own := t.read(t.genome, t.Range), t.read(t.own, t.Range)
	if found.Mismatch, err = t.checkBases(ref, own); err != nil {
		return Located{}, err
	}

	alt := n.Alt
	switch n.Type {
	case hgvs.Duplication: // insert the copy before the original
		found.Range, found.Alt = t.first(0), onStrand(own, t.strand)
		return found, nil
	case hgvs.Inversion:
		alt = onStrand(own, -1)
	case hgvs.Same:
		alt = own
	}

	if alt == ref {
		found.Mismatch = t.onlyOnTranscript(own, ref)
		ref = own
	}
	if alt == ref {
		return Located{}, t.unchanged(ref)
	}

	found.Range = t.Range
	if n.Type == hgvs.Replacement {
		ref, alt, found.Range = trimOnStrand(ref, alt, t.Range, t.strand)
	}
	found.Ref, found.Alt = onStrand(ref, t.strand), onStrand(alt, t.strand)
	return found, nil
}

// checkBases compares the bases that the name states with the genome's and with those of its own reference.
func (t target) checkBases(ref, own string) (mismatch string, err error) {
	n := t.name
	optional := statedLength(n) > 0 // the Perl server checks only the bases of a substitution

	fits := func(bases string) bool { return n.Ref == bases || (optional && equalWhereKnown(n.Ref, bases)) }
	switch {
	case n.Ref == "" || fits(own):
		return "", nil
	case fits(ref):
		return fmt.Sprintf("The name states %s as the genome does, but %s has %s. The genome's bases were used",
			shortened(n.Ref), n.Reference, shortened(own)), nil
	}

	return "", &hgvs.Error{Contradiction: optional, Sentence: fmt.Sprintf("Reference allele extracted from %s:%d-%d "+
		"(%s) does not match reference allele given by HGVS notation %s (%s)",
		unversioned(n.Reference), t.Start, t.End, shortened(own), n.Text, n.Ref)}
}

// equalWhereKnown reports whether two sequences of one length are equal wherever both are known.
func equalWhereKnown(a, b string) bool {
	for i := range len(a) {
		if a[i] != b[i] && a[i] != 'N' && b[i] != 'N' {
			return false
		}
	}
	return true
}

// shortened abbreviates long bases for a message.
func shortened(bases string) string {
	const longest = 100
	if len(bases) > longest {
		return bases[:longest] + "..."
	}
	return bases
}

func (t target) onlyOnTranscript(own, ref string) string {
	return fmt.Sprintf("%s has %s, but the genome has the new allele %s already. The transcript's bases were used as the "+
		"reference allele", t.name.Reference, shortened(own), shortened(ref))
}

func (t target) unchanged(ref string) error {
	return errorf("Reference allele extracted from %s:%d-%d (%s) matches alt allele given by HGVS notation %s (%s)",
		unversioned(t.name.Reference), t.Start, t.End, shortened(ref), t.name.Text, shortened(ref))
}

// repeat returns the variant of a name such as g.10CAG[21], whose count is the total number of copies. The positions
// are those of the first base, of the first copy or of all copies.
func (t target) repeat() (Located, error) {
	n := t.name
	unit, length := n.Ref, t.End-t.Start+1
	if unit == "" {
		unit = t.read(t.genome, t.Range)
	}
	if len(unit)*n.Count > maxSpelledOut {
		return Located{}, errorf("Region requested must be smaller than %d", maxSpelledOut)
	}

	length = max(length, len(unit))
	stated := t.read(t.genome, t.first(length))
	if stated != strings.Repeat(unit, length/len(unit)) || strings.Contains(unit, "N") {
		return Located{}, contradictionf("The name states copies of %s, but the genome has %s", shortened(unit),
			shortened(stated))
	}

	whole := t.runLength(unit)
	var found Located
	switch {
	case n.Ref != "" && length == len(unit):
		length = whole
	case length != whole:
		found.Ambiguity = fmt.Sprintf("The genome has %s %s, but the positions cover %d. Only those were "+
			"replaced by %s", words.Count(whole/len(unit), "copy of", "copies of"), shortened(unit), length/len(unit),
			words.Count(n.Count, "copy", "copies"))
	}

	t.Range = t.first(length)
	ref, alt := strings.Repeat(unit, length/len(unit)), strings.Repeat(unit, n.Count)
	if ref == alt {
		return Located{}, t.unchanged(ref)
	}

	ref, alt, found.Range = trimOnStrand(ref, alt, t.Range, t.strand)
	found.Ref, found.Alt = onStrand(ref, t.strand), onStrand(alt, t.strand)
	return found, nil
}

// runLength returns the number of bases in the copies of unit that begin where t does.
func (t target) runLength(unit string) (length int) {
	next := t.first(len(unit))
	step := len(unit) * t.strand

	for length < maxSpelledOut && t.read(t.genome, next) == unit {
		length += len(unit)
		next = Range{next.Start + step, next.End + step}
	}
	return length
}

// unversioned formats a reference sequence name for error messages.
func unversioned(reference string) string {
	if strings.HasPrefix(reference, "ENS") || strings.HasPrefix(reference, "LRG_") {
		reference, _, _ = strings.Cut(reference, ".")
	}
	return reference
}

// trimOnStrand removes the bases that two alleles on a strand share, 5' end first.
func trimOnStrand(ref, alt string, at Range, strand int) (string, string, Range) {
	before := commonPrefix(ref, alt)
	ref, alt = ref[before:], alt[before:]
	behind := 0
	for behind < len(ref) && behind < len(alt) && ref[len(ref)-1-behind] == alt[len(alt)-1-behind] {
		behind++
	}
	ref, alt = ref[:len(ref)-behind], alt[:len(alt)-behind]
	if strand < 0 {
		before, behind = behind, before
	}
	return ref, alt, Range{at.Start + before, at.End - behind}
}
