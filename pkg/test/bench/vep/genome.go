//go:build linux

package main

import (
	"fmt"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/test/bench/internal/genemodel"
)

// chromosome is the name of the generated chromosome.
const chromosome = "1"

// genomeModel is a generated chromosome. Its genes are sorted by position.
type genomeModel struct {
	seq   []byte
	genes []genemodel.Gene
	next  int // number of the next stable id
}

// perGene is the mean gene spacing. The human genome has about 6.5 coding and 6.5 lncRNA genes per megabase.
const perGene = 77_000

// generate returns a chromosome of about size bases. The result is deterministic.
func generate(seed uint64, size int) *genomeModel {
	const ends = 10_000
	r := genemodel.NewRandom(seed, uint64(size))
	model := &genomeModel{next: 1, seq: r.AppendBases(nil, ends)}

	for i := 0; len(model.seq) < size-ends; i++ {
		model.seq = r.AppendBases(model.seq, int(min(r.ExpFloat64(), 5)*perGene/2))

		g, seq := model.gene(r, i%2 == 0)
		g.Place(len(model.seq))
		if g.Strand < 0 {
			seq = bio.ReverseComplement(seq)
		}
		model.seq, model.genes = append(model.seq, seq...), append(model.genes, g)
	}

	model.seq = r.AppendBases(model.seq, ends)
	return model
}

// id returns a new stable ID. kind is G, T or P.
func (model *genomeModel) id(kind string) string {
	model.next++
	return fmt.Sprintf("ENS%s%011d", kind, model.next)
}

// gene returns a new gene and its sequence. A coding gene has about eight transcripts.
func (model *genomeModel) gene(r genemodel.Random, coding bool) (genemodel.Gene, []byte) {
	biotype := "lincRNA"
	if coding {
		biotype = genemodel.Coding
	}
	g, seq := r.Gene(biotype)

	transcripts := r.LogNormal(7, 0.6, 1, 40)
	if !coding {
		transcripts = 1 + r.IntN(5)
	}
	r.AddIsoforms(&g, seq, transcripts)

	g.ID, g.Symbol = model.id("G"), fmt.Sprintf("GEN%d", len(model.genes)+1)
	for i := range g.Transcripts {
		t := &g.Transcripts[i]
		t.ID = model.id("T")
		if t.Codes() {
			t.ProteinID = model.id("P")
		}
	}
	return g, seq
}
