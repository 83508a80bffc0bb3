// Package alleleedit tells whether two spellings of an allele yield the same sequence.
package alleleedit

import (
	"strings"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/genome/bio/effect"
)

// Edit is an allele without padding, on the forward strand. An insertion or deletion in a repeat can be written at
// several positions.
type Edit struct {
	trimmed     effect.Variant
	first, last int // the lowest and highest start that is known to yield the same sequence
}

// Of returns the edit of a small variant. It knows only those positions that the variant's own padding shows.
func Of(v *effect.Variant) Edit {
	e := Edit{trimmed: v.Trim()}
	e.first, e.last = e.trimmed.Start, e.trimmed.Start
	if !e.isIndel() {
		return e
	}

	ref, alt := v.Ref, v.Alt
	for ref != "" && alt != "" && ref[len(ref)-1] == alt[len(alt)-1] {
		ref, alt = ref[:len(ref)-1], alt[:len(alt)-1]
	}
	e.first = v.Start + min(len(ref), len(alt))
	return e
}

// Stored is like [Of] for alleles as Ensembl stores them: on either strand, and with "-" for no bases.
func Stored(start, strand int, ref, alt string) Edit {
	ref, alt = forward(ref, strand), forward(alt, strand)
	return Of(&effect.Variant{Start: start, End: start + len(ref) - 1, Ref: ref, Alt: alt})
}

func forward(bases string, strand int) string {
	bases = strings.ToUpper(strings.ReplaceAll(bases, "-", ""))
	if strand < 0 {
		return string(bio.ReverseComplement([]byte(bases)))
	}
	return bases
}

func (e *Edit) isIndel() bool { return (e.trimmed.Ref == "") != (e.trimmed.Alt == "") }

// Extend adds the positions that the genome's repeat allows. The deletion of bases that the genome lacks has none.
func (e *Edit) Extend(bases effect.Bases) {
	if !e.isIndel() {
		return
	}
	for i := range len(e.trimmed.Ref) {
		base := bases.Base(e.trimmed.Start + i)
		if base != 'N' && base != e.trimmed.Ref[i] {
			return
		}
	}

	e.first = min(e.first, e.trimmed.Leftmost(bases).Start)
	e.last = max(e.last, e.trimmed.Rightmost(bases).Start)
}

// Search returns an interval that every spelling of e overlaps or, as an insertion, adjoins. Its length is that of the
// repeat, not that of the allele.
func (e *Edit) Search() effect.Range {
	if e.trimmed.Ref == "" {
		return effect.Range{Start: e.first - 1, End: e.last}
	}
	return effect.Range{Start: e.first, End: e.last}
}

// Same reports whether two edits yield the same sequence. It suffices to extend one of them. The cost is at most the
// length of the shorter allele.
func (e *Edit) Same(other *Edit) bool {
	a, b := &e.trimmed, &other.trimmed
	sameLengths := len(a.Ref) == len(b.Ref) && len(a.Alt) == len(b.Alt)
	if !sameLengths || e.last < other.first || other.last < e.first {
		return false
	}
	if !e.isIndel() {
		return a.Ref == b.Ref && a.Alt == b.Alt
	}

	// Each step along a repeat rotates the bases by one.
	if b.Start < a.Start {
		a, b = b, a
	}
	left, right := a.Ref+a.Alt, b.Ref+b.Alt // one term is empty
	turn := (b.Start - a.Start) % len(left)
	return strings.HasPrefix(right, left[turn:]) && strings.HasSuffix(right, left[:turn])
}

// Fills reports whether a spelling of e without padding has exactly an interval.
func (e *Edit) Fills(r effect.Range) bool {
	return r.Start >= e.first && r.Start <= e.last && r.End-r.Start == e.trimmed.End-e.trimmed.Start
}
