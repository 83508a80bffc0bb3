package dataset

import (
	"cmp"
	"errors"
	"path/filepath"
	"slices"

	"mirrornet/pkg/test/bench/internal/dumps"
	"mirrornet/pkg/test/bench/internal/genemodel"
)

// LongGene describes the gene that [WriteLongGene] has written.
type LongGene struct {
	ID, Symbol                string
	Bases, Exons, Transcripts int
}

// WriteLongGene writes the dumps of a genome that has one gene of about the given length, with known variants at one in
// 3 bp. At 2 Mb, the gene has as many exons and transcripts as the human DMD.
func WriteLongGene(dir, testDatabases string, length int) (LongGene, error) {
	const (
		basesPerExon = 2_000_000 / 79
		transcripts  = 30
		margin       = 20_000
	)

	schemas, err := readSchemas(testDatabases)
	if err != nil {
		return LongGene{}, err
	}

	r := human.random(0, geneStream)
	exons := max(length/basesPerExon, 3)
	gene, seq := r.LongGene(exons, length/(exons-1))
	r.AddIsoforms(&gene, seq, transcripts)

	c := newChromosome(human, 1, len(seq)+2*margin, 0)
	c.place(&gene, seq, margin)

	v := &variants{chromosome: c, random: human.random(1, variantStream), coding: c.codingSpans(),
		long: genemodel.Span{From: gene.From - flank, To: gene.To + flank}}
	v.addPerson(length / 750)
	v.addDense(v.long)
	slices.SortFunc(v.known, func(a, b known) int { return cmp.Or(a.At-b.At, a.number-b.number) })

	folder := filepath.Join(dir, Dumps, human.name)
	core := newCore(dumps.Create(filepath.Join(folder, "core"), schemas.core), human)
	known := newVariation(dumps.Create(filepath.Join(folder, "variation"), schemas.variation), Size{Phenotypes: 10})
	core.addChromosome(c)
	known.addChromosome(v)

	return LongGene{gene.ID, gene.Symbol, gene.Len(), exons, transcripts}, errors.Join(core.close(), known.close())
}
