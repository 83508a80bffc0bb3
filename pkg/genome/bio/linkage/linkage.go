// Package linkage estimates linkage disequilibrium (LD) between biallelic sites from unphased diploid genotypes.
//
// # Decisions
//
// Haplotype frequencies come from expectation maximisation with Ensembl's start value and tolerance. A tighter
// tolerance would change the sixth decimal, which clients compare with thresholds such as D′ = 1.
//
// Genotypes are bit sets, so one instruction compares 64 samples.
package linkage

import (
	"math"
	"math/bits"
)

// A pair is reported only if it reaches both limits.
const (
	MinSamples = 20 // samples with a genotype at both sites
	MinR2      = 0.05
)

const tolerance = 0.0001

// Genotypes holds the genotypes of a list of samples at one site.
type Genotypes struct {
	words    [][3]uint64 // for every 64 samples, the samples with 0, 1 and 2 alternative alleles
	totals   [3]int      // the number of samples with 0, 1 and 2 alternative alleles
	complete bool        // no genotype is missing
	odds     float64     // minor alleles per major allele
}

// NewGenotypes packs each sample's number of alternative alleles. A value other than 0, 1 or 2 is a missing genotype.
func NewGenotypes(dosages []int8) Genotypes {
	g := Genotypes{words: make([][3]uint64, (len(dosages)+63)/64), complete: true}
	for i, d := range dosages {
		if d < 0 || d > 2 {
			g.complete = false
			continue
		}
		g.words[i/64][d] |= 1 << (i % 64)
		g.totals[d]++
	}
	ref, alt := 2*g.totals[0]+g.totals[1], 2*g.totals[2]+g.totals[1]
	g.odds = float64(min(ref, alt)) / float64(max(ref, alt, 1))
	return g
}

// Varies reports whether both alleles occur.
func (g *Genotypes) Varies() bool { return g.odds > 0 }

// Size returns the approximate memory use in bytes.
func (g *Genotypes) Size() int { return 64 + 24*len(g.words) }

// LD is the linkage disequilibrium of two sites. Both measures are between 0 and 1.
type LD struct{ R2, DPrime float64 }

// Between estimates the LD of two sites with the same samples. ok is false below [MinSamples] or [MinR2].
func Between(a, b *Genotypes) (ld LD, ok bool) {
	var t table
	switch {
	case !a.complete || !b.complete:
		t.count(a, b)
	case min(a.odds, b.odds) < 0.99*MinR2*max(a.odds, b.odds): // r² cannot exceed the ratio of the odds
		return LD{}, false
	default:
		t.countComplete(a, b)
	}
	return t.estimate()
}

// table counts samples by their numbers of alternative alleles at two sites.
type table [3][3]int

func (t *table) count(a, b *Genotypes) {
	for w := range a.words {
		for i, x := range &a.words[w] {
			for j, y := range &b.words[w] {
				t[i][j] += bits.OnesCount64(x & y)
			}
		}
	}
}

// countComplete counts four cells and derives the other five from the totals.
func (t *table) countComplete(a, b *Genotypes) {
	for w := range a.words {
		x, y := &a.words[w], &b.words[w]
		if (x[1]|x[2])&^y[0] == 0 {
			continue
		}
		t[1][1] += bits.OnesCount64(x[1] & y[1])
		t[1][2] += bits.OnesCount64(x[1] & y[2])
		t[2][1] += bits.OnesCount64(x[2] & y[1])
		t[2][2] += bits.OnesCount64(x[2] & y[2])
	}
	for i := 1; i <= 2; i++ {
		t[i][0] = a.totals[i] - t[i][1] - t[i][2]
		t[0][i] = b.totals[i] - t[1][i] - t[2][i]
	}
	t[0][0] = a.totals[0] - t[0][1] - t[0][2]
}

func (t *table) estimate() (LD, bool) {
	// The haplotypes of a sample are certain unless it is heterozygous at both sites.
	certain := func(i, j int) float64 { return float64(2*t[i][j] + t[1][j] + t[i][1]) }
	refRef, refAlt := certain(0, 0), certain(0, 2)
	altRef, altAlt := certain(2, 0), certain(2, 2)
	uncertain := float64(t[1][1])
	n := refRef + refAlt + altRef + altAlt + 2*uncertain
	if n < 2*MinSamples {
		return LD{}, false
	}

	trans := 0.5 // the share of uncertain samples whose alternative alleles lie on different chromosomes
	for previous := 2.0; uncertain > 0 && math.Abs(trans-previous) > tolerance; {
		together := (refRef + (1-trans)*uncertain) * (altAlt + (1-trans)*uncertain)
		apart := (refAlt + trans*uncertain) * (altRef + trans*uncertain)
		previous, trans = trans, apart/(together+apart)
	}

	p, q := (refRef+refAlt+uncertain)/n, (refRef+altRef+uncertain)/n
	variance := p * q * (1 - p) * (1 - q)
	if variance == 0 {
		return LD{}, false
	}

	d := (refRef+(1-trans)*uncertain)/n - p*q
	r2 := d * d / variance
	if float32(r2) < MinR2 { // Ensembl compares in single precision
		return LD{}, false
	}

	limit := min(p*(1-q), (1-p)*q)
	if d < 0 {
		limit = min(p*q, (1-p)*(1-q))
	}
	return LD{R2: min(r2, 1), DPrime: min(math.Abs(d)/limit, 1)}, true
}
