package haplotypes

import (
	"math"
	"slices"
	"strconv"
	"strings"
)

const gap = '-'

// maxCells limits the memory of an alignment, at one byte per cell.
const maxCells = 32 << 20

// alignment is a reference sequence and a haplotype's sequence, with gaps that make them equally long.
type alignment [2]string

// pad aligns two sequences by adding gaps to the end of the shorter one.
func pad(ref, alt string) alignment {
	n := max(len(ref), len(alt))
	return alignment{ref + strings.Repeat("-", n-len(ref)), alt + strings.Repeat("-", n-len(alt))}
}

// The steps of a path through the alignment matrix.
const (
	deletion byte = iota
	insertion
	diagonal
)

// align computes a global alignment (Needleman-Wunsch). A match scores 1, and a mismatch or gap -1. Ties go to
// deletions and then insertions, as on the Perl server. The path may leave the diagonals of its two ends by margin.
func align(ref, alt string, margin int) alignment {
	below, above := max(len(ref)-len(alt), 0)+margin, max(len(alt)-len(ref), 0)+margin
	width := min(below+above, len(alt)) + 1
	if width*(len(ref)+1) > maxCells {
		return alignEnds(ref, alt)
	}

	steps := make([]byte, width*(len(ref)+1))
	cell := func(i, j int) int { return i*width + j - max(i-below, 0) }
	previous, current := make([]int, len(alt)+1), make([]int, len(alt)+1)
	for j := 1; j <= min(above, len(alt)); j++ {
		previous[j], steps[j] = -j, insertion
	}

	for i := 1; i <= len(ref); i++ {
		first := max(i-below, 0)
		for j := first; j <= min(i+above, len(alt)); j++ {
			best, step := math.MinInt, deletion
			if j < i+above {
				best = previous[j] - 1
			}
			if j > first && current[j-1]-1 > best {
				best, step = current[j-1]-1, insertion
			}
			if j > 0 && previous[j-1]+score(ref[i-1], alt[j-1]) > best {
				best, step = previous[j-1]+score(ref[i-1], alt[j-1]), diagonal
			}
			current[j], steps[cell(i, j)] = best, step
		}
		previous, current = current, previous
	}

	var top, bottom []byte
	for i, j := len(ref), len(alt); i > 0 || j > 0; {
		step := steps[cell(i, j)]
		a, b := byte(gap), byte(gap)
		if step != insertion {
			a, i = ref[i-1], i-1
		}
		if step != deletion {
			b, j = alt[j-1], j-1
		}
		top, bottom = append(top, a), append(bottom, b)
	}

	slices.Reverse(top)
	slices.Reverse(bottom)
	return alignment{string(top), string(bottom)}
}

func score(a, b byte) int {
	if a == b {
		return 1
	}
	return -1
}

// alignEnds places one gap before the sequences' common suffix. It takes linear time.
func alignEnds(ref, alt string) alignment {
	i, j := len(ref), len(alt)
	for i > 0 && j > 0 && ref[i-1] == alt[j-1] {
		i, j = i-1, j-1
	}
	a := pad(ref[:i], alt[:j])
	return alignment{a[0] + ref[i:], a[1] + alt[j:]}
}

// change is a run of substituted, inserted or deleted letters.
type change struct {
	column   int // 1-based
	ref, alt string
}

func (a alignment) changes() (list []change) {
	kind := func(i int) [2]bool { return [2]bool{a[0][i] == gap, a[1][i] == gap} }
	for i := 0; i < len(a[0]); i++ {
		if a[0][i] == a[1][i] {
			continue
		}
		from := i
		for i+1 < len(a[0]) && a[0][i+1] != a[1][i+1] && kind(i+1) == kind(from) {
			i++
		}
		list = append(list, change{from + 1, strings.Trim(a[0][from:i+1], "-"), strings.Trim(a[1][from:i+1], "-")})
	}
	return list
}

// String returns a notation like 22A>V, 7insGT or 9del{12}.
func (c change) String() string {
	at, letters := strconv.Itoa(c.column), c.ref+c.alt
	if len(letters) > 3 {
		letters = "{" + strconv.Itoa(len(letters)) + "}"
	}
	switch {
	case c.ref == "":
		return at + "ins" + letters
	case c.alt == "":
		return at + "del" + letters
	}
	return at + c.ref + ">" + c.alt
}
