package geneset

import (
	"testing"

	"mirrornet/pkg/genome/format/gff"
)

func TestLongestWholeCDSIsCanonical(t *testing.T) {
	coding := func(length int) *gff.Transcript {
		exon := gff.Exon{Start: 1, End: 900, Strand: 1}
		return &gff.Transcript{Biotype: "protein_coding", Exons: []gff.Exon{exon}, CDS: &gff.CDS{Start: 1, End: length}}
	}

	for _, tt := range []struct {
		name   string
		change func(long *gff.Transcript)
		want   int
	}{
		{"whole", func(*gff.Transcript) {}, 1},
		{"no start", func(long *gff.Transcript) { addTag(long, startNotFound) }, 0},
		{"no end", func(long *gff.Transcript) { addTag(long, endNotFound) }, 0},
		{"decays", func(long *gff.Transcript) { long.Biotype = "nonsense_mediated_decay" }, 0},
		{"no CDS", func(long *gff.Transcript) { long.CDS = nil }, 0},
		{"tagged", func(long *gff.Transcript) { long.Tags = []string{endNotFound, "MANE_Select"} }, 1},
	} {
		gene := &gff.Gene{Transcripts: []*gff.Transcript{coding(300), coding(600)}}
		tt.change(gene.Transcripts[1])

		s := Set{Sequences: []*Sequence{{Genes: []*gff.Gene{gene}}}}
		s.chooseCanonical()

		if got := Canonical(gene); got != tt.want {
			t.Errorf("%s: transcript %d is canonical, want %d", tt.name, got, tt.want)
		}
	}
}

func TestOrderOfCanonicalTags(t *testing.T) {
	gene := &gff.Gene{Transcripts: []*gff.Transcript{{}}}

	for i, tag := range []string{"RefSeq_Select", "MANE_Select", "Ensembl_canonical"} {
		gene.Transcripts = append(gene.Transcripts, &gff.Transcript{Tags: []string{tag}})

		if got := Canonical(gene); got != i+1 {
			t.Errorf("%s loses to transcript %d", tag, got)
		}
	}
}
