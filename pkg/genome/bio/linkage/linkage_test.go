package linkage_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"mirrornet/pkg/genome/bio/linkage"
)

func TestBetween(t *testing.T) {
	for _, c := range []struct {
		name string
		a, b []int8 // repeated five times
		want string
	}{
		{"identical", []int8{0, 0, 2, 2}, []int8{0, 0, 2, 2}, "1.0000 1.0000 true"},
		{"opposite", []int8{0, 1, 1, 2}, []int8{2, 1, 1, 0}, "1.0000 1.0000 true"},
		{"nested", []int8{0, 0, 2, 2}, []int8{0, 0, 0, 2}, "0.3333 1.0000 true"},
		{"partial", []int8{0, 0, 2, 2}, []int8{0, 1, 1, 2}, "0.2500 0.5000 true"},
		{"independent", []int8{0, 0, 2, 2}, []int8{0, 2, 0, 2}, "0.0000 0.0000 false"},
		{"constant", []int8{0, 0, 2, 2}, []int8{2, 2, 2, 2}, "0.0000 0.0000 false"},
		{"too few samples", []int8{0, 0, 2, 2}, []int8{0, -1, 2, 2}, "0.0000 0.0000 false"},
	} {
		ld, ok := between(slices.Repeat(c.a, 5), slices.Repeat(c.b, 5))
		if got := fmt.Sprintf("%.4f %.4f %t", ld.R2, ld.DPrime, ok); got != c.want {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
	}
}

func between(a, b []int8) (linkage.LD, bool) {
	x, y := linkage.NewGenotypes(a), linkage.NewGenotypes(b)
	return linkage.Between(&x, &y)
}

// A missing genotype disables the shortcuts for complete data, but must not change the result.
func TestMissingSampleIsIgnored(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		n, p, q := 20+random.IntN(200), random.Float64(), random.Float64()
		a, b := make([]int8, n), make([]int8, n)
		for i := range 2 * n {
			x := random.Float64()
			a[i/2] += int8(x + p)
			if random.IntN(20) == 0 {
				x = random.Float64()
			}
			b[i/2] += int8(x + q)
		}
		got, _ := between(a, b)
		if want, _ := between(append(a, -1), append(b, 1)); got != want || got.R2 > got.DPrime+1e-9 {
			t.Fatalf("%v and %v: %v, with a missing sample %v", a, b, got, want)
		}
	}
}

// Neither the order of the sites nor the choice of their reference alleles changes the result.
func TestSymmetry(t *testing.T) {
	common, rare := [][]int8{{0, 0, 2, 2}, {2, 2, 0, 0}}, [][]int8{{0, 0, 0, 2}, {2, 2, 2, 0}}

	for _, a := range common {
		for _, b := range rare {
			forth, _ := between(slices.Repeat(a, 5), slices.Repeat(b, 5))
			back, _ := between(slices.Repeat(b, 5), slices.Repeat(a, 5))

			if got := fmt.Sprintf("%.4f %.4f", forth, back); got != "{0.3333 1.0000} {0.3333 1.0000}" {
				t.Errorf("%v and %v: %s", a, b, got)
			}
		}
	}
}

// Without heterozygotes, r² is the square of the difference between the shares of equal and of unequal samples.
func TestWeakestReportedPair(t *testing.T) {
	for equal, want := range map[int]bool{611: false, 612: true} { // r² is 0.0493 and 0.0502
		a := slices.Repeat([]int8{0, 2}, 1000)
		b := append(slices.Repeat([]int8{0, 2}, equal), slices.Repeat([]int8{2, 0}, 1000-equal)...)

		if ld, ok := between(a, b); ok != want {
			t.Errorf("%d equal samples in 1,000: %+v, %v", equal, ld, ok)
		}
	}
}
