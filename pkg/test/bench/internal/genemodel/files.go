package genemodel

import (
	"bufio"
	"fmt"
	"slices"
)

// WriteFASTA writes one sequence.
func WriteFASTA(out *bufio.Writer, name string, seq []byte) {
	fmt.Fprintf(out, ">%s\n", name)
	for line := range slices.Chunk(seq, 60) {
		out.Write(line)
		out.WriteByte('\n')
	}
}

// WriteGFF3 writes a placed gene in Ensembl's layout.
func (g *Gene) WriteGFF3(out *bufio.Writer, chromosome string) {
	strand := '+'
	if g.Strand < 0 {
		strand = '-'
	}
	row := func(kind string, s Span, phase byte, attributes string) {
		if s.Len() > 0 {
			fmt.Fprintf(out, "%s\tensembl\t%s\t%d\t%d\t.\t%c\t%c\t%s\n",
				chromosome, kind, s.From+1, s.To, strand, phase, attributes)
		}
	}

	row("gene", g.Span, '.',
		fmt.Sprintf("ID=gene:%[1]s;Name=%[2]s;biotype=%[3]s;gene_id=%[1]s;version=1", g.ID, g.Symbol, g.Biotype))

	for _, t := range g.Transcripts {
		kind := "transcript" // a type that all annotators accept
		if t.Codes() {
			kind = "mRNA"
		}
		row(kind, t.Span(), '.', fmt.Sprintf(
			"ID=transcript:%[1]s;Parent=gene:%[2]s;biotype=%[3]s;transcript_id=%[1]s;version=1", t.ID, g.ID, t.Biotype))

		parent := "Parent=transcript:" + t.ID
		cds := fmt.Sprintf("ID=CDS:%[1]s;%[2]s;protein_id=%[1]s", t.ProteinID, parent)
		for i, e := range t.Parts(g.Strand) {
			row("exon", e.Span, '.', fmt.Sprintf("%s;rank=%d", parent, i+1))
			row("five_prime_UTR", e.UTR5, '.', parent)
			row("CDS", e.CDS, "021"[e.CodedBefore%3], cds)
			row("three_prime_UTR", e.UTR3, '.', parent)
		}
	}
	out.WriteString("###\n")
}
