// Package generated writes a genome of any size for benchmarks.
package generated

import (
	"bufio"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"

	"mirrornet/pkg/test/bench/internal/harness"
)

// The proportions are near those of Ensembl's human gene set: half of the transcripts are coding, a transcript has 7
// exons, and the longest chromosome holds 8 % of the genome.
const (
	BasesPerTranscript = 6000
	transcriptsPerGene = 6
	chromosomes        = 24
	lineWidth          = 60 // divides BasesPerTranscript, so that each gene fills whole lines
)

// generator writes a genome gene by gene.
type generator struct {
	gff, fasta *bufio.Writer
	vcf        *bufio.Writer // may be nil
	random     *rand.Rand

	sequence                  string // where the next locus begins
	offset                    int
	genes, transcripts, exons int // the last IDs in use
}

// span is a half-open interval of a locus, counted along the gene's strand.
type span struct{ from, to int }

// locus is a gene with its flanks.
type locus struct {
	bases   []byte
	reverse bool
	exons   []span
	cds     span // empty in a non-coding gene
}

// Write writes a GFF3 file in Ensembl's style and its FASTA. The same size gives the same bytes.
func Write(ctx context.Context, gffPath, fastaPath string, transcripts int) error {
	return create(gffPath, fastaPath, func(g *generator) error { return g.writeChromosomes(ctx, transcripts) })
}

// WriteDraft is like Write for a draft genome with one transcript on each scaffold. The VCF file gets a substitution in
// each transcript.
func WriteDraft(ctx context.Context, gffPath, fastaPath, vcfPath string, scaffolds int) error {
	return harness.Create(vcfPath, func(vcf *bufio.Writer) error {
		return create(gffPath, fastaPath, func(g *generator) error {
			g.vcf = vcf
			return g.writeScaffolds(ctx, scaffolds)
		})
	})
}

func create(gffPath, fastaPath string, write func(*generator) error) error {
	return harness.Create(gffPath, func(gff *bufio.Writer) error {
		return harness.Create(fastaPath, func(fasta *bufio.Writer) error {
			gff.WriteString("##gff-version 3\n#!genome-build Generated bench1\n#!genome-version bench1\n")
			return write(&generator{gff: gff, fasta: fasta, random: rand.New(rand.NewPCG(1, 2))})
		})
	})
}

func (g *generator) writeScaffolds(ctx context.Context, scaffolds int) error {
	g.vcf.WriteString("##fileformat=VCFv4.2\n")
	for i := range scaffolds {
		fmt.Fprintf(g.vcf, "##contig=<ID=scaffold_%d>\n", i+1)
	}
	g.vcf.WriteString("#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO\n")

	for i := 0; i < scaffolds && ctx.Err() == nil; i++ {
		g.writeSequence("scaffold", fmt.Sprint("scaffold_", i+1), 1)
	}
	return ctx.Err()
}

func (g *generator) writeChromosomes(ctx context.Context, transcripts int) error {
	for left := chromosomes; g.transcripts < transcripts && ctx.Err() == nil; left-- {
		share := 2 * (transcripts - g.transcripts) / (left + 1) // the lengths fall evenly
		g.writeSequence("chromosome", fmt.Sprint(chromosomes-left+1), max(share, 1))
	}
	return ctx.Err()
}

func (g *generator) writeSequence(kind, name string, transcripts int) {
	g.sequence, g.offset = name, 0

	length := transcripts * BasesPerTranscript
	fmt.Fprintf(g.fasta, ">%s unmasked:%s bench1:%[1]s:1:%[3]d:1\n", name, kind, length)
	fmt.Fprintf(g.gff, "%s\tbench1\t%s\t1\t%d\t.\t.\t.\tID=%[2]s:%[1]s\n###\n", name, kind, length)

	for transcripts > 0 {
		n := min(transcripts, 1+g.random.IntN(2*transcriptsPerGene-1))
		l := g.newLocus(n * BasesPerTranscript)
		g.writeGene(l, n)
		if g.vcf != nil {
			g.writeVariant(l)
		}
		g.writeBases(l)
		transcripts -= n
	}
}

func (g *generator) newLocus(length int) *locus {
	l := &locus{bases: make([]byte, length), reverse: g.random.IntN(2) == 0}
	for chunk := range slices.Chunk(l.bases, 32) {
		bits := g.random.Uint64()
		for i := range chunk {
			chunk[i] = "ACGT"[bits&3]
			bits >>= 2
		}
	}

	coding := g.random.IntN(2) == 0
	count := 2 + g.random.IntN(5)
	if coding {
		count = 3 + g.random.IntN(min(21, length/1000))
	}

	// An exon's length is a multiple of 3, so a transcript can skip it without a frameshift.
	step := (length - 2000) / count
	for i := range count {
		from := 500 + i*step + g.random.IntN(step-300)
		l.exons = append(l.exons, span{from, from + 3*(20+g.random.IntN(60))})
	}
	l.exons[count-1].to += g.random.IntN(1400)

	if coding {
		l.addReadingFrame(g.random.IntN(3))
	}
	return l
}

// addReadingFrame writes an open reading frame from the first exon to the last.
func (l *locus) addReadingFrame(phase int) {
	for _, exon := range l.exons {
		copy(l.bases[exon.from-2:], "AG")
		copy(l.bases[exon.to-3:], "CAGGT")

		for i := exon.from; i < exon.to-2; i++ {
			switch string(l.bases[i : i+3]) {
			case "TAA", "TAG", "TGA":
				l.bases[i] = 'C'
			}
		}
	}

	l.cds = span{l.exons[0].from + 30 + phase, l.exons[len(l.exons)-1].from + 45 + phase}
	copy(l.bases[l.cds.from:], "ATG")
	copy(l.bases[l.cds.to-3:], "TAA")
}

func (g *generator) writeGene(l *locus, transcripts int) {
	geneType := "ncRNA_gene"
	transcriptType := "lnc_RNA"
	biotype := "lncRNA"

	if l.cds.to > 0 {
		geneType = "gene"
		transcriptType = "mRNA"
		biotype = "protein_coding"
	}

	g.genes++
	last := len(l.exons) - 1
	g.beginRow(l, geneType, span{l.exons[0].from, l.exons[last].to}, '.')
	fmt.Fprintf(g.gff, "ID=gene:ENSG%011d;Name=GEN%[1]d;biotype=%s;description=generated gene %[1]d "+
		"[Source:HGNC Symbol%%3BAcc:HGNC:%[1]d];gene_id=ENSG%011[1]d;version=3\n", g.genes, biotype)

	firstID := g.exons + 1
	g.exons += len(l.exons)

	for i := range transcripts {
		// Transcripts share their inner exons, and each has its own ends.
		exons := []exon{{span{l.exons[0].from + i, l.exons[0].to}, g.exons + 1}}
		for k := 1; k < last; k++ {
			if i == 0 || g.random.IntN(4) > 0 {
				exons = append(exons, exon{l.exons[k], firstID + k})
			}
		}
		exons = append(exons, exon{span{l.exons[last].from, l.exons[last].to - i}, g.exons + 2})
		g.exons += 2

		tags := "gencode_basic"
		if i == 0 {
			tags += ",gencode_primary,Ensembl_canonical"
		}

		g.transcripts++
		g.beginRow(l, transcriptType, span{exons[0].from, exons[len(exons)-1].to}, '.')
		fmt.Fprintf(g.gff, "ID=transcript:ENST%011d;Parent=gene:ENSG%011d;Name=GEN%[2]d-%d;biotype=%s;tag=%s;"+
			"transcript_id=ENST%011[1]d;version=1\n", g.transcripts, g.genes, 201+i, biotype, tags)
		g.writeExons(l, exons)
	}
	g.gff.WriteString("###\n")
}

type exon struct {
	span
	id int
}

// writeExons writes the exon, CDS and UTR rows of the current transcript.
func (g *generator) writeExons(l *locus, exons []exon) {
	parent := fmt.Sprintf("Parent=transcript:ENST%011d", g.transcripts)
	coded := 0

	for i, e := range exons {
		g.beginRow(l, "exon", e.span, '.')
		fmt.Fprintf(g.gff, "%s;Name=ENSE%011d;constitutive=0;exon_id=ENSE%011[2]d;rank=%d;version=1\n", parent, e.id, i+1)
		if l.cds.to == 0 {
			continue
		}

		if e.from < l.cds.from {
			g.beginRow(l, "five_prime_UTR", span{e.from, l.cds.from}, '.')
			fmt.Fprintln(g.gff, parent)
		}

		cds := span{max(e.from, l.cds.from), min(e.to, l.cds.to)}
		g.beginRow(l, "CDS", cds, "021"[coded%3])
		fmt.Fprintf(g.gff, "ID=CDS:ENSP%011d;%s;protein_id=ENSP%011[1]d;version=1\n", g.transcripts, parent)
		coded += cds.to - cds.from

		if e.to > l.cds.to {
			g.beginRow(l, "three_prime_UTR", span{l.cds.to, e.to}, '.')
			fmt.Fprintln(g.gff, parent)
		}
	}
}

// beginRow writes the eight columns before the attributes.
func (g *generator) beginRow(l *locus, kind string, s span, phase byte) {
	strand := '+'
	if l.reverse {
		strand = '-'
		s = span{len(l.bases) - s.to, len(l.bases) - s.from}
	}

	fmt.Fprintf(g.gff, "%s\thavana\t%s\t%d\t%d\t.\t%c\t%c\t",
		g.sequence, kind, g.offset+s.from+1, g.offset+s.to, strand, phase)
}

var complement = [256]byte{'A': 'T', 'C': 'G', 'G': 'C', 'T': 'A'}

// writeVariant writes a substitution in a gene's first exon. It lies in the CDS if the gene has one.
func (g *generator) writeVariant(l *locus) {
	at := l.exons[0].from + 45
	ref := l.bases[at]
	if l.reverse {
		at, ref = len(l.bases)-1-at, complement[ref]
	}

	fmt.Fprintf(g.vcf, "%s\t%d\t.\t%c\t%c\t.\t.\t.\n", g.sequence, g.offset+at+1, ref, complement[ref])
}

func (g *generator) writeBases(l *locus) {
	if l.reverse {
		slices.Reverse(l.bases)
		for i, base := range l.bases {
			l.bases[i] = complement[base]
		}
	}

	for line := range slices.Chunk(l.bases, lineWidth) {
		g.fasta.Write(line)
		g.fasta.WriteByte('\n')
	}
	g.offset += len(l.bases)
}
