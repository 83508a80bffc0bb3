package beacon

import (
	"strings"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/genome/reader/variation"
)

// change replaces the bases ref, which begin at start, on the forward strand.
type change struct {
	start    int64
	ref, alt string
}

// end returns the position after the replaced bases.
func (c change) end() int64 { return c.start + int64(len(c.ref)) }

// isAllele reports whether the query asks for an alternative allele of a variant.
func (q *query) isAllele(v *variation.Site, alt string) bool {
	forward := func(allele string) string {
		bases := strings.ToUpper(strings.Trim(allele, "-"))
		if v.Strand < 0 {
			return string(bio.ReverseComplement([]byte(bases)))
		}
		return bases
	}
	return q.allele.alt != "" && q.allele.equals(change{v.Start, forward(v.Reference), forward(alt)})
}

// equals reports whether two changes leave the same sequence. It knows only the bases that they state themselves, so
// they must touch. That suffices for an anchor base, and for a repeat that one of them spells out.
//
//	GTC>G at 9 equals TC>- at 10, and TCTC>TC at 10.
func (c change) equals(other change) bool {
	left, right := c, other
	if right.start < left.start {
		left, right = right, left
	}
	if right.start > left.end() {
		return false
	}

	offset := int(right.start - left.start)
	bases := left.ref + right.ref[min(len(left.ref)-offset, len(right.ref)):]
	if !strings.HasPrefix(bases[offset:], right.ref) {
		return false
	}
	return left.alt+bases[len(left.ref):] == bases[:offset]+right.alt+bases[offset+len(right.ref):]
}
