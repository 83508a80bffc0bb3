package effect

import "math"

// Regulatory is a regulatory feature, such as a promoter or an enhancer.
type Regulatory struct {
	ID string
	Range
}

// Predict returns the terms of an allele for the feature. The set is empty if they do not overlap.
func (r *Regulatory) Predict(v *Variant) Terms {
	return touches(r.Range, v, RegulatoryRegion, RegulatoryRegionAblation, RegulatoryRegionAmplification)
}

// touches returns touched if v overlaps f. It adds ablated or amplified if v deletes or copies all of f.
func touches(f Range, v *Variant, touched, ablated, amplified Term) (t Terms) {
	if !overlaps(v.Range, f) {
		return 0
	}
	t = SetOf(touched)
	if v.Start > f.Start || v.End < f.End {
		return t
	}
	switch {
	case v.Kind == Small && len(v.Alt) < v.End-v.Start+1, v.Kind.shrinks():
		t |= SetOf(ablated)
	case v.Kind == Small && repeats(v.Ref, v.Alt), v.Kind.copies():
		t |= SetOf(amplified)
	}
	return t
}

// Motif is a transcription factor binding site.
type Motif struct {
	ID string
	Range
	Strand int
	// Sequence is the motif on its own strand. If it is empty, it is read from the genome.
	Sequence string
	// Matrix has one row per base of Sequence, with the log2 odds of A, C, G and T. It may be empty.
	Matrix [][4]float64
}

// MotifConsequence is the effect of one alternative allele on one motif.
type MotifConsequence struct {
	Terms Terms
	// Position counts from the motif's 5' end. It is 0 if the variant starts outside the motif.
	Position int
	// Informative reports whether a single base changes at a high-information position.
	Informative bool
	// Change is the change in the motif's relative score, from -1 to 1. It is valid only if Scored is set, which
	// requires known bases and alleles of equal length.
	Change float64
	Scored bool
}

// informative is the threshold, in bits, for a high-information position.
const informative = 1.5

// Predict returns the consequence of an allele for the motif.
func (m *Motif) Predict(v *Variant, genome Bases) (c MotifConsequence) {
	c.Terms = touches(m.Range, v, TFBindingSite, TFBSAblation, TFBSAmplification)
	if v.Kind != Small || c.Terms == 0 {
		return c
	}
	size := m.End - m.Start + 1
	c.Position = v.Start - m.Start + 1
	if m.Strand < 0 {
		c.Position = size - c.Position + 1
	}
	if c.Position < 1 || c.Position > size {
		c.Position = 0
	}
	if c.Position == 0 || len(m.Matrix) != size {
		return c
	}
	if v.Start == v.End && v.Alt != "" {
		bits := 0.0
		for _, w := range m.Matrix[c.Position-1] {
			bits += math.Exp2(w) / 4 * w
		}
		c.Informative = bits > informative
	}
	isSubstitution := v.Alt != "" && len(v.Alt) == v.End-v.Start+1 && isACGT(v.Alt)
	startsInMotif := m.Strand > 0 || v.End <= m.End
	if isSubstitution && startsInMotif {
		c.Change, c.Scored = m.change(onStrand(v.Alt, m.Strand), c.Position, genome)
	}
	return c
}

// change returns the score difference, relative to the range of possible scores. Like VEP, it writes alt starting at
// position, although on the reverse strand a multi-base allele ends there.
func (m *Motif) change(alt string, position int, genome Bases) (change float64, ok bool) {
	if m.Strand > 0 {
		alt = cut(alt, 0, len(m.Matrix)-position+1)
	} else if position-1+len(alt) > len(m.Matrix) {
		return 0, false
	}
	low, high := 0.0, 0.0
	for i, row := range m.Matrix {
		low += min(row[0], row[1], row[2], row[3])
		high += max(row[0], row[1], row[2], row[3])
		old, known := column(m.base(i, genome))
		if !known {
			return 0, false
		}
		if at := i - position + 1; at >= 0 && at < len(alt) {
			new, _ := column(alt[at])
			change += row[new] - row[old]
		}
	}
	return change / (high - low), high > low
}

// base returns base i of the motif on its own strand.
func (m *Motif) base(i int, genome Bases) byte {
	switch {
	case len(m.Sequence) == len(m.Matrix):
		return m.Sequence[i]
	case m.Strand < 0:
		return complement[genome.Base(m.End-i)]
	}
	return genome.Base(m.Start + i)
}

// column returns the index of a base in a matrix row.
func column(base byte) (int, bool) {
	switch base {
	case 'A':
		return 0, true
	case 'C':
		return 1, true
	case 'G':
		return 2, true
	case 'T':
		return 3, true
	}
	return 0, false
}
