package geneset

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
)

var romanNumerals = strings.Fields("i ii iii iv v vi vii viii ix x xi xii xiii xiv xv xvi xvii xviii xix xx xxi")

// Karyotype returns the chromosomes in their usual order: by number, then by name, and the organelles last.
func (s *Set) Karyotype() []*Sequence {
	var chromosomes []*Sequence
	roman := false // X is a numeral only beside others
	for _, sequence := range s.Sequences {
		if sequence.Chromosome && sequence.Reference {
			chromosomes = append(chromosomes, sequence)
			roman = roman || plainName(sequence.Name) == "ii"
		}
	}

	number := func(sequence *Sequence) int {
		name := plainName(sequence.Name)
		if roman && slices.Contains(romanNumerals, name) {
			return slices.Index(romanNumerals, name) + 1
		}

		n, err := strconv.Atoi(strings.TrimRightFunc(name, func(r rune) bool { return r > '9' }))
		if err != nil {
			return math.MaxInt
		}
		return n
	}

	slices.SortFunc(chromosomes, func(a, b *Sequence) int {
		return cmp.Or(cmp.Compare(a.organelle, b.organelle), cmp.Compare(number(a), number(b)), cmp.Compare(a.Name, b.Name))
	})
	return chromosomes
}
