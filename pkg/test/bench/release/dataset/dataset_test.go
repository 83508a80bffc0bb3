package dataset

import (
	"fmt"
	"strings"
	"testing"
)

// A chromosome has the counts that it was asked for, valid genes, and variants that fit its bases.
func TestChromosome(t *testing.T) {
	l := newLayout(Size{Bases: 12_000_000, Chromosomes: 1, Transcripts: 2000,
		DenseVariants: 20_000, PersonVariants: 16_000})
	c := newChromosome(human, 1, l.Bases, l.Transcripts)

	transcripts, kinds := 0, map[string]bool{}
	for _, g := range c.genes {
		for _, own := range g.Transcripts {
			transcripts++
			kinds[fmt.Sprint(own.Biotype, g.Strand)] = true

			m := c.model(g, &own)
			if !own.Codes() {
				continue
			}
			stop := m.Spliced[m.CodingEnd-3 : m.CodingEnd]
			isWhole := 3*len(m.Protein) == m.CodingEnd-m.CodingStart-2 && strings.Contains("TAA TAG TGA", stop)
			if !isWhole || m.Protein[0] != 'M' || strings.Contains(m.Protein, "*") {
				t.Fatalf("the transcript at %v has the protein %s and the stop %s", own.Span(), m.Protein, stop)
			}
		}
	}
	if transcripts != l.Transcripts || len(kinds) != 2*len(biotypes) {
		t.Errorf("%d transcripts, with the biotypes and strands %v", transcripts, kinds)
	}

	v := newVariants(c, l)
	names, rare := map[int]bool{}, 0
	for _, k := range v.known {
		if names[k.number] || k.Ref != string(c.bases[k.At-1:][:len(k.Ref)]) {
			t.Fatalf("%+v repeats a name, or does not fit the bases", k)
		}
		names[k.number] = true
		if !k.common {
			rare++
		}
	}
	if rare != l.DenseVariants || len(v.person) != l.PersonVariants {
		t.Errorf("%d dense variants, and %d of the person", rare, len(v.person))
	}

	g := generator{layout: l, summary: &Summary{}}
	g.noteKeys(v)
	if s := g.summary; s.RowsInsideGenes < 13*s.PersonVariantsInGenes {
		t.Errorf("%d variants in genes have only %d transcript rows", s.PersonVariantsInGenes, s.RowsInsideGenes)
	}
}
