//go:build linux

package main

import (
	"bufio"
	"fmt"
	"io"
	"path/filepath"

	"mirrornet/pkg/test/bench/internal/genemodel"
	"mirrornet/pkg/test/bench/internal/harness"
)

// file writes a file through a buffer.
func file(dir, name string, write func(w *bufio.Writer)) error {
	return harness.Create(filepath.Join(dir, name), func(w *bufio.Writer) error {
		write(w)
		return nil
	})
}

// writeFASTA writes the chromosome.
func (model *genomeModel) writeFASTA(out *bufio.Writer) {
	genemodel.WriteFASTA(out, chromosome, model.seq)
}

// writeGFF writes the genes in Ensembl's GFF3 layout.
func (model *genomeModel) writeGFF(out *bufio.Writer) {
	fmt.Fprintf(out, "##gff-version 3\n##sequence-region %s 1 %d\n", chromosome, len(model.seq))
	for _, g := range model.genes {
		g.WriteGFF3(out, chromosome)
	}
}

// writeVCF writes every nth variant.
func (model *genomeModel) writeVCF(out io.Writer, list []genemodel.Change, nth int) {
	fmt.Fprintf(out, "##fileformat=VCFv4.2\n##contig=<ID=%s,length=%d>\n#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO\n",
		chromosome, len(model.seq))
	for i := 0; i < len(list); i += nth {
		c := list[i]
		fmt.Fprintf(out, "%s\t%d\t.\t%s\t%s\t.\t.\t.\n", chromosome, c.At, c.Ref, c.Alt)
	}
}
