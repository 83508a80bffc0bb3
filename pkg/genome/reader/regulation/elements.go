package regulation

import "math"

// Bases are the columns of [Elements].
const Bases = "ACGT"

// Elements holds the values for A, C, G and T at each position of a binding matrix.
type Elements [][4]float64

const (
	// pseudocount stands in for bases that were never seen.
	pseudocount = 0.1
	// expected is the background probability of a base.
	expected = 0.25
)

// Probabilities turns frequencies into probabilities.
func (e Elements) Probabilities() Elements {
	return e.each(func(at [4]float64) (out [4]float64) {
		sum := at[0] + at[1] + at[2] + at[3]
		for i := range at {
			out[i] = (at[i] + pseudocount) / (sum + 4*pseudocount)
		}
		return out
	})
}

// Weights converts frequencies to log2 odds. The score of a sequence is the sum of its weights.
func (e Elements) Weights() Elements {
	return e.Probabilities().each(func(at [4]float64) (out [4]float64) {
		for i := range at {
			out[i] = log2(at[i] / expected)
		}
		return out
	})
}

// Bits converts frequencies to each base's share of the position's information content (at most 2 bits).
func (e Elements) Bits() Elements {
	return e.Probabilities().each(func(at [4]float64) (out [4]float64) {
		entropy := 0.0
		for _, p := range at {
			entropy -= float64(p * log2(p)) // not fused, so that all machines agree
		}
		for i := range at {
			out[i] = at[i] * (2 - entropy)
		}
		return out
	})
}

// MaxSum is the greatest sum of a position's elements.
func (e Elements) MaxSum() float64 {
	most := math.Inf(-1)
	for _, at := range e {
		most = max(most, at[0]+at[1]+at[2]+at[3])
	}
	return most
}

func (e Elements) each(f func([4]float64) [4]float64) Elements {
	out := make(Elements, len(e))
	for i, at := range e {
		out[i] = f(at)
	}
	return out
}
