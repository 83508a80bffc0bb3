package variant

import (
	"strings"

	"mirrornet/pkg/genome/reader/assembly"
)

// Lift moves a small variant from a slice of another assembly to the slice that is aligned to it. If that is reversed,
// the variant's strand changes, and its alleles stay as written.
func (v *Variant) Lift(from, to assembly.Slice) {
	// VEP's tables name such a variant after its position, which must be the one that the user knows.
	if v.Name == "." || strings.ContainsAny(v.Name, ", \t") {
		v.Name = ""
	}
	v.Name = v.Identity()

	v.On, v.Sequence = to.On, to.On.Name
	v.Lifted = to.Strand
	if to.Strand < 0 {
		v.reverse(int(from.Start + to.End))
	} else {
		v.Move(int(to.Start - from.Start))
	}
}

// reverse moves each position p to sum-p, on the other strand.
func (v *Variant) reverse(sum int) {
	v.Start, v.End = sum-v.End, sum-v.Start
	v.Strand = -v.Strand

	statedEnd := v.Stated.Start + len(strings.Trim(v.Stated.Bases, "-")) - 1
	v.Stated.Start = sum - statedEnd

	for _, a := range v.Each {
		a.Start, a.End = sum-a.End, sum-a.Start
		a.Ref, a.Alt = Forward(a.Ref, -1), Forward(a.Alt, -1)
	}
}
