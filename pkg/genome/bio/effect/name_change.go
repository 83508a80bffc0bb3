package effect

import (
	"math"
	"strings"

	"mirrornet/pkg/genome/bio/hgvs"
)

// change classifies a normalised variant for HGVS as a deletion, a duplication and so on. Its positions increase along
// the strand, so they are negative on the reverse strand.
type change struct {
	Range
	alt    string
	strand int
	within Range // the interval in which bases may be compared
	genome Bases
}

// base returns the base at a position on c's strand.
func (c *change) base(place int) byte {
	if c.strand > 0 {
		return c.genome.Base(place)
	}
	return complement[c.genome.Base(-place)]
}

// altAt reports whether the genome has the alternative allele at position from.
func (c *change) altAt(from int) bool {
	r := Range{from, from + len(c.alt) - 1}
	if c.strand < 0 {
		r = Range{-r.End, -r.Start}
	}
	if !inside(r, c.within) {
		return false
	}
	for i := 0; i < len(c.alt); i++ {
		if c.base(from+i) != c.alt[i] {
			return false
		}
	}
	return true
}

// name sets the type and bases of n, and sets c to the interval that n describes. It returns false if both alleles
// are empty.
func (c *change) name(n *hgvs.Name) bool {
	size := c.End - c.Start + 1
	switch {
	case c.alt == "":
		n.Type = hgvs.Deletion
		return size > 0
	case size == 0 && c.altAt(c.Start-len(c.alt)):
		c.Start -= len(c.alt)
		n.Type = hgvs.Duplication
	case size == 0:
		c.Range = Range{c.End, c.Start}
		n.Type, n.Alt = hgvs.Insertion, c.alt
	case size != len(c.alt):
		n.Type, n.Alt = hgvs.Replacement, c.alt
	case c.altAt(c.Start):
		n.Type = hgvs.Same
	case size == 1:
		n.Type = hgvs.Substitution
		n.Ref, n.Alt = baseString(c.base(c.Start)), c.alt
	case c.inverts():
		n.Type = hgvs.Inversion
	default:
		n.Type, n.Alt = hgvs.Replacement, c.alt
	}
	return true
}

// inverts reports whether the alternative allele is the reverse complement of the bases that end at c.End.
func (c *change) inverts() bool {
	for i := range len(c.alt) {
		if complement[c.base(c.End-i)] != c.alt[i] {
			return false
		}
	}
	return true
}

// baseString converts a base to a string. As a shortcut, it does not allocate for A, C, G, T and N.
func baseString(base byte) string {
	const all = "ACGTN"
	if i := strings.IndexByte(all, base); i >= 0 {
		return all[i : i+1]
	}
	return string(rune(base))
}

// normalised returns the one spelling of an allele that HGVS names: without padding, and at its most 3' position on
// the strand. search limits the shift of unknown bases.
func (v *Variant) normalised(strand int, genome Bases, search int) Variant {
	if v.Moved != 0 && !isACGT(v.Ref) {
		return *v // it has used up its search
	}

	trimmed := v.trimOn(strand, genome)
	if v.Mixed && contradicts(&trimmed, genome) {
		return trimmed // it would shift by bases that are not there
	}
	return trimmed.shift(strand, genome, search)
}

// contradicts reports whether the genome has other known bases than the reference allele.
func contradicts(v *Variant, genome Bases) bool {
	for i := range len(v.Ref) {
		if base := genome.Base(v.Start + i); base != 'N' && base != v.Ref[i] {
			return true
		}
	}
	return false
}

// trimOn is like [Variant.Trim], but compares with the genome, so a wrong reference allele hides no change. An allele
// that changes nothing stays as it is. As in VEP, the strand's 5' end is trimmed first, so padding adds no offset.
func (v *Variant) trimOn(strand int, genome Bases) Variant {
	t := *v

	// Shortcut: an SNV has no padding.
	if isSNV(v) {
		return t
	}
	if len(v.Ref) != v.End-v.Start+1 {
		return t
	}

	// In an assembly gap, VEP believes the reference allele only if the lengths differ.
	believed := len(v.Ref) != len(v.Alt)
	ref := func(place int) byte {
		base := genome.Base(place)
		if base == 'N' && believed {
			return v.Ref[place-v.Start]
		}
		return base
	}

	for t.Ref != "" && t.Alt != "" {
		sameFirst := ref(t.Start) == t.Alt[0]
		sameLast := ref(t.End) == t.Alt[len(t.Alt)-1]
		if !sameFirst && !sameLast {
			break
		}

		if sameFirst && (strand > 0 || !sameLast) {
			t.Ref, t.Alt = t.Ref[1:], t.Alt[1:]
			t.Start++
		} else {
			t.Ref, t.Alt = t.Ref[:len(t.Ref)-1], t.Alt[:len(t.Alt)-1]
			t.End--
		}
	}

	if t.Ref == "" && t.Alt == "" {
		return *v
	}
	return t
}

// GenomicName returns the genomic HGVS name of a small variant, or "" if it has no name. numbering is 'g', or 'm' for
// the mitochondrial genome. All spellings of an allele have the same name.
func GenomicName(sequence string, numbering byte, v *Variant, genome Bases) string {
	if v.Kind != Small || !isACGT(v.Alt) {
		return ""
	}

	// VEP moves unknown bases less far for genomic names than for transcript names.
	moved := v.normalised(1, genome, max(len(v.Ref), 50)+50)

	c := change{Range: moved.Range, alt: moved.Alt, strand: 1, within: Range{1, math.MaxInt}, genome: genome}
	n := hgvs.Name{Reference: sequence, Numbering: numbering}
	if !c.name(&n) || n.Type == hgvs.Same || c.Start < 1 {
		return ""
	}

	n.Start, n.End = hgvs.Position{Base: c.Start}, hgvs.Position{Base: c.End}
	return n.String()
}
