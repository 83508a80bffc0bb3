package input

// This file holds the one score that tells whether reference alleles are of another assembly. There, one allele in
// four fits by chance, so the verdict concerns every variant with a position, and not only those that differ.
//
// The score is a log likelihood ratio in bits: another assembly against the better of two readings of this one. Each
// reading has a sum, to which each allele adds:
//
//	the genome has           as written  swapped
//	REF                      -2          -1
//	ALT                      +3          -1
//	one, if either may be    -1          -1
//	neither                  +4          +4
//
// Before a server that checks no alleles, the page Annotate computes the score itself. testdata/scores.json tests both.

const (
	warnFrom   = 1
	refuseFrom = 7

	claimBits = 21 // a header or a title contradicts the genome
	swapBits  = 6  // few inputs have their alleles in any order without saying so

	// bound limits the sums of a stream, so that its verdict can follow a change within a few lines.
	bound = 20
)

// counts holds the number of alleles in each row of the table above.
type counts struct{ fits, swapped, either, neither int }

func (c counts) plus(d counts) counts {
	return counts{c.fits + d.fits, c.swapped + d.swapped, c.either + d.either, c.neither + d.neither}
}

func (c counts) total() int { return c.fits + c.swapped + c.either + c.neither }

// mixesOrders reports whether more alleles are swapped than slips would explain.
func (c counts) mixesOrders() bool { return c.swapped >= 3 && 10*c.swapped >= c.total() }

// score returns the score of a whole input.
func score(c counts, isContradicted bool) int {
	if isContradicted {
		return sums{}.plus(c).contradicted().score()
	}
	return sums{}.plus(c).score()
}

// sums holds the sum of each reading. That of swapped alleles lacks swapBits.
type sums struct{ asWritten, swapped int }

func (s sums) plus(c counts) sums {
	common := 4*c.neither - c.either
	return sums{s.asWritten + common + 3*c.swapped - 2*c.fits, s.swapped + common - c.swapped - c.fits}
}

func (s sums) contradicted() sums { return sums{s.asWritten + claimBits, s.swapped + claimBits} }

func (s sums) bounded() sums {
	within := func(sum int) int { return min(max(sum, -bound), bound) }
	return sums{within(s.asWritten), within(s.swapped+swapBits) - swapBits}
}

func (s sums) score() int { return min(s.asWritten, s.swapped+swapBits) }

// level is what a score does to the variants.
type level uint8

const (
	undecided level = iota // only a length in the header that proves nothing gives a warning
	fitting
	warned
	refused
)

// levelOf takes the score with the anchors of structural variants, and that without. Callers also write wrong anchors
// on the right assembly, so anchors can avert a refusal, but never cause one.
func levelOf(withAnchors, without int) level {
	switch {
	case min(withAnchors, without) >= refuseFrom:
		return refused
	case withAnchors >= warnFrom:
		return warned
	case withAnchors < 0:
		return fitting
	}
	return undecided
}
