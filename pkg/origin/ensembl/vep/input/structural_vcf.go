package input

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// This file reads the VCF lines of structural variants. Each ALT allele is read on its own, and INFO only adds what
// the allele does not say. The dashboard sends only the keys of INFO that its annotate/line.js lists.
// The lines of Manta, Delly, Sniffles, GRIDSS, CNVkit and ExpansionHunter need no change.

// structuralLine holds the columns from which structural alleles are read.
type structuralLine struct {
	position int
	ref      string
	alts     []string
	info     map[string]string
	lengths  []string // the values of SVLEN
}

// isSymbolic reports whether an ALT allele is a symbol such as <DEL>, or a breakend.
func isSymbolic(alt string) bool {
	return variant.IsBreakend(alt) || (strings.Contains(alt, "<") && !strings.Contains(alt, "*"))
}

// hasPlaceholder reports whether the only allele of a line stands for SVTYPE. Sniffles writes N for the shorter side
// of an insertion or deletion, without an anchor base on the other.
func (l *structuralLine) hasPlaceholder() bool {
	alt := strings.ToUpper(l.alts[0])
	isExact := (variant.IsACGT(l.ref) && variant.IsACGT(alt)) || min(len(l.ref), len(alt)) > 1
	return len(l.alts) == 1 && !isExact && variant.TermOf(l.info["SVTYPE"]) != ""
}

// isStructural reports whether the line has a structural allele.
func (l *structuralLine) isStructural() bool {
	return slices.ContainsFunc(l.alts, isSymbolic) || l.hasPlaceholder()
}

// sharedLength returns the length of the text that is read again for each allele.
func (l *structuralLine) sharedLength() int {
	length := len(l.ref) + len(l.lengths[0])
	for _, key := range []string{"SVTYPE", "END", "END2", "POS2", "CHR2", "NTLEN", "SVINSLEN", "RU", "REF"} {
		length += len(l.info[key])
	}
	return length
}

// readStructural sets the alleles of a line that has a structural one. v is at the line's position.
func (r *Reader) readStructural(v *variant.Variant, l *structuralLine) *variant.Variant {
	if l.ref == "." { // as novoBreak writes it
		l.ref = "N"
	}
	l.lengths = strings.Split(l.info["SVLEN"], ",")
	repeats := newRepeatSizes(l.info)

	if (len(l.alts)-1)*l.sharedLength() > 2*MaxAlleleLength {
		r.refuse(v, "REF and INFO are too long to be read for each of %d alleles. Split the line with bcftools norm -m-",
			len(l.alts))
		return nil
	}

	v.Structural, v.Alts = true, l.alts
	written := slices.Clone(l.alts)
	var spelled []int // indexes of the alleles that are bases

	for i, alt := range l.alts {
		repeatSize := repeats.next(alt)
		if len(l.alts) > 1 && !isSymbolic(alt) {
			spelled = append(spelled, i)
			continue
		}

		a, err := l.allele(i)
		if err != nil {
			v.Unsupported = err.Error()
			return v
		}
		if a.End < a.Start-1 {
			r.refuse(v, "END is %d, which lies before POS. Write the last affected base", a.End)
			return nil
		}

		class := a.Text
		switch {
		case class == variant.RepeatClass:
			l.resizeRepeat(a, alt, repeatSize)
		case a.Mate != "":
			class, written[i] = variant.BreakpointClass, a.Text
		case a.Kind == effect.OtherKind:
			v.Warn(variant.AmbiguousInput, "'%.40s' does not say which bases are lost or gained, so only its overlaps are "+
				"reported", alt)
		}

		a.Number = i + 1
		v.Each = append(v.Each, a)
		v.Class = commonClass(v.Class, class)
	}

	if !r.addAsSmallVariant(v, l, spelled) {
		return nil
	}
	addOwnBreakend(v, l.ref)

	v.Range = v.Each[0].Range
	for _, a := range v.Each {
		v.Start, v.End = min(v.Start, a.Start), max(v.End, a.End)
	}

	v.Alleles = strings.Join(written, "/")
	if v.Class == variant.BreakpointClass && strings.Trim(v.Alleles, ".") == v.Alleles { // as in VEP
		v.Alleles = l.ref + "/" + v.Alleles
	}
	return v
}

// commonClass returns the class of a variant that has alleles of two classes. The first may be "".
func commonClass(a, b string) string {
	isCopyNumber := func(class string) bool {
		return class == "deletion" || class == "duplication" || strings.HasPrefix(class, "copy_number_")
	}

	switch {
	case a == "" || a == b:
		return b
	case isCopyNumber(a) && isCopyNumber(b):
		return variant.CopyNumberClass
	}
	return "sequence_alteration"
}

// addAsSmallVariant adds the alleles at some indexes as a line of small variants would have them. If they are no bases,
// it refuses the variant and returns false.
func (r *Reader) addAsSmallVariant(v *variant.Variant, l *structuralLine, indexes []int) bool {
	var alts []string
	numbers := map[string]int{}
	for _, i := range indexes {
		alt := strings.ToUpper(l.alts[i])
		if alt != l.ref && !strings.Contains(alt, "*") && numbers[alt] == 0 {
			alts, numbers[alt] = append(alts, alt), i+1
		}
	}
	if len(alts) == 0 {
		return true
	}

	small := r.readSmall(&variant.Variant{Input: v.Input, Range: v.Range, Strand: 1}, l.ref, alts)
	if small == nil {
		return false
	}

	for _, a := range small.Each {
		a.Number = numbers[alts[a.Number-1]]
	}
	v.Each = append(v.Each, small.Each...)
	slices.SortFunc(v.Each, func(a, b *variant.Allele) int { return a.Number - b.Number })

	v.Class = commonClass(v.Class, variant.ClassOf(small.Alleles))
	v.Warnings = append(v.Warnings, small.Warnings...)
	return true
}

// allele reads the i-th ALT allele. The error is a sentence for the user.
func (l *structuralLine) allele(i int) (*variant.Allele, error) {
	alt := l.alts[i]
	class := cmp.Or(variant.TermOf(alt), variant.TermOf(l.info["SVTYPE"]))
	switch class {
	case "":
		return nil, fmt.Errorf("'%.40s' is no known type of structural variant. Write <DEL>, <DUP>, <INS>, <INV>, "+
			"<CNV>, a breakend, or a repeat with its count, such as <STR40>", alt)
	case variant.BreakpointClass:
		return l.breakend(alt)
	}

	a := variant.StructuralAllele(class, variant.RangeOf(l.position+1, l.end(i, variant.KindOf(class))))
	if a.Kind != effect.Deletion {
		return a, nil
	}
	if a.End == l.position {
		return nil, errors.New("INFO gives the deletion no length. Write its last base as END, or its length as SVLEN")
	}

	// Pindel and Manta count the bases that take the place of the deleted ones.
	inserted, isCounted := number(cmp.Or(l.info["NTLEN"], l.info["SVINSLEN"]))
	if !isCounted && variant.CodeOf(alt) == "RPL" {
		inserted = effect.UnknownLength
	}
	a.Inserted = inserted
	return a, nil
}

// end returns the last reference base that the i-th allele affects. The first follows POS. SVLEN wins over END.
func (l *structuralLine) end(i int, kind effect.Kind) int {
	end, hasEnd := number(l.info["END"])
	endOfRef := l.position + max(len(l.ref)-1, 0)

	// SVLEN has a value for each allele, or one for all.
	length := 0
	switch {
	case len(l.lengths) >= len(l.alts):
		length, _ = number(strings.TrimPrefix(l.lengths[i], "-"))
	case len(l.lengths) == 1:
		length, _ = number(strings.TrimPrefix(l.lengths[0], "-"))
	}

	if kind == effect.Insertion {
		// SVLEN counts the inserted bases, which are not on the reference. Some callers add it to END all the same.
		endIsLength := length > 1 && (end == l.position+length || end == l.position+length-1)
		endIsOwn := len(l.alts) == 1 && isSymbolic(l.alts[0])
		endIsNextBase := end == l.position+1 // callers name the two bases around the point
		if !endIsOwn || endIsLength || endIsNextBase {
			return endOfRef
		}
		return max(end, endOfRef)
	}

	switch {
	case length > 1 || (length == 1 && !hasEnd): // beside END, callers write 0 or -1 for no length
		return l.position + length
	case hasEnd:
		return end
	case kind == effect.Deletion:
		return endOfRef
	}
	return max(endOfRef, l.position+1)
}

// number parses a position or a count. It reduces one that is too large for any genome.
func number(text string) (n int, ok bool) {
	n, err := strconv.Atoi(text)
	if n < 0 || errors.Is(err, strconv.ErrSyntax) {
		return 0, false
	}
	return min(n, maxPlace), true
}

var matePosition = regexp.MustCompile(`[\[\]](\S+):([0-9]+)[\[\]]`)

// breakend reads a breakend. If it has a mate, the allele stands for that.
func (l *structuralLine) breakend(alt string) (*variant.Allele, error) {
	a := variant.StructuralAllele(variant.BreakpointClass, variant.RangeOf(l.position+1, l.position+1))
	if !variant.IsBreakend(alt) {
		alt = l.mateInInfo()
	}
	if !strings.ContainsAny(alt, "[]") {
		return a, nil
	}

	m := matePosition.FindStringSubmatch(alt)
	if m == nil {
		return nil, fmt.Errorf("'%.40s' has no sequence and position between its brackets. Write it like G[2:100[",
			alt)
	}

	place, _ := number(m[2])
	a.Text = alt
	a.Mate = m[1]
	a.Break = variant.RangeOf(place, place)
	return a, nil
}

// mateInInfo returns the mate of a symbol such as <TRA> in the form of a breakend, or "" if INFO names none.
func (l *structuralLine) mateInInfo() string {
	place, ok := number(cmp.Or(l.info["END2"], l.info["POS2"]))
	if !ok {
		// Older callers write the mate's position in END. Newer ones write the record's own end there.
		place, ok = number(l.info["END"])
		ok = ok && place != l.position && place != l.position+1
	}

	sequence := l.info["CHR2"]
	if !ok || sequence == "" || sequence == "." {
		return ""
	}
	return fmt.Sprintf("N[%s:%d[", sequence, place)
}

// addOwnBreakend adds the allele for the line's own position, if others stand for mates. As in VEP, it comes first and
// has the number 0.
func addOwnBreakend(v *variant.Variant, ref string) {
	var own *variant.Allele
	for _, a := range v.Each {
		if a.Mate == "" {
			continue
		}

		if own == nil {
			own = variant.StructuralAllele(variant.BreakpointClass, a.Range)
			own.Text, own.Number = ref+".", 0
		}
		if a.Text[0] == '[' || a.Text[0] == ']' {
			own.Text = "." + ref
		}
	}

	if own != nil {
		v.Each = slices.Insert(v.Each, 0, own)
	}
}
