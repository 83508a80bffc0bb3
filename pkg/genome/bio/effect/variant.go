package effect

// Variant is one alternative allele at a genomic interval. An insertion has Start = End + 1.
type Variant struct {
	Range
	// Ref and Alt are on the forward strand. Ref is empty for an insertion and Alt for a deletion. Both are empty for a
	// structural variant.
	Ref, Alt string
	// Kind is set for structural variants.
	Kind Kind
	// Inserted counts the bases that take the place of a Deletion or a TandemRepeat. It may be [UnknownLength].
	Inserted int
	// Break is the position of a breakend. A breakpoint has one allele for its own position and one for each mate.
	// Break is zero if the breakend is not on the transcript's sequence.
	Break Range
	// Mixed prevents shifting. Set it if the variant as a whole is not a pure insertion or deletion, such as A/AT/-, or
	// if its source assigns another class.
	Mixed bool
	// Moved is the signed distance along the forward strand by which [Variant.Shift] moved the allele.
	Moved int
	// Rules selects the rules by which the allele is predicted and named.
	Rules Rules
}

// given returns the unshifted interval.
func (v *Variant) given() Range { return Range{v.Start - v.Moved, v.End - v.Moved} }

// Trim returns v without the bases that both alleles share. It trims the prefix first.
func (v *Variant) Trim() Variant {
	t := *v
	k := commonPrefix(t.Ref, t.Alt)
	t.Ref, t.Alt = t.Ref[k:], t.Alt[k:]
	t.Start += k

	for t.Ref != "" && t.Alt != "" && t.Ref[len(t.Ref)-1] == t.Alt[len(t.Alt)-1] {
		t.Ref, t.Alt = t.Ref[:len(t.Ref)-1], t.Alt[:len(t.Alt)-1]
		t.End--
	}
	return t
}

// Kind is the class of a structural variant.
type Kind uint8

const (
	Small Kind = iota // not structural: Ref and Alt hold the bases
	Deletion
	Insertion
	Duplication
	TandemDuplication
	Inversion
	CopyNumber // gain or loss
	CopyNumberGain
	CopyNumberLoss
	Breakpoint // a breakend
	OtherKind
	TandemRepeat // an allele of a repeat; Range is the whole repeat in the reference
)

// UnknownLength stands for a number of bases that the input does not give.
const UnknownLength = -1
