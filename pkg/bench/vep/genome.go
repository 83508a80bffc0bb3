//go:build linux

package main

import (
	"fmt"

	"mirrornet/pkg/bench/internal/genemodel"
	"mirrornet/pkg/genome"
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
	w := &genomeModel{next: 1, seq: r.AppendBases(nil, ends)}

	for i := 0; len(w.seq) < size-ends; i++ {
		w.seq = r.AppendBases(w.seq, int(min(r.ExpFloat64(), 5)*perGene/2))

		g, seq := w.gene(r, i%2 == 0)
		g.Place(len(w.seq))
		if g.Strand < 0 {
			seq = genome.ReverseComplement(seq)
		}
		w.seq, w.genes = append(w.seq, seq...), append(w.genes, g)
	}

	w.seq = r.AppendBases(w.seq, ends)
	return w
}

// id returns a new stable ID. kind is G, T or P.
func (w *genomeModel) id(kind string) string {
	w.next++
	return fmt.Sprintf("ENS%s%011d", kind, w.next)
}

// gene returns a new gene and its sequence. A coding gene has about eight transcripts.
func (w *genomeModel) gene(r genemodel.Random, coding bool) (genemodel.Gene, []byte) {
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

	g.ID, g.Symbol = w.id("G"), fmt.Sprintf("GEN%d", len(w.genes)+1)
	for i := range g.Transcripts {
		t := &g.Transcripts[i]
		t.ID = w.id("T")
		if t.Codes() {
			t.ProteinID = w.id("P")
		}
	}
	return g, seq
}
