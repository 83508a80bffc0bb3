package dataset

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/test/bench/internal/genemodel"
)

// layout divides a genome among its chromosomes. Their lengths fall evenly, and the first is five times the last of 24.
type layout struct {
	Size
	upTo []int // the summed weights of the first n chromosomes
}

func newLayout(size Size) layout {
	l := layout{Size: size, upTo: []int{0}}
	for i := range size.Chromosomes {
		l.upTo = append(l.upTo, l.upTo[i]+29-i)
	}
	return l
}

// share returns a chromosome's part of total. The parts add up exactly.
func (l layout) share(total, chromosome int) int {
	all := l.upTo[l.Chromosomes]
	return total*l.upTo[chromosome]/all - total*l.upTo[chromosome-1]/all
}

func (l layout) length(chromosome int) int { return l.share(l.Bases, chromosome) }

// vcfHeader returns the header up to the column INFO, without the last line break.
func (l layout) vcfHeader() string {
	var b strings.Builder
	b.WriteString("##fileformat=VCFv4.2\n")
	for number := 1; number <= l.Chromosomes; number++ {
		fmt.Fprintf(&b, "##contig=<ID=%s,length=%d>\n", chromosomeName(number), l.length(number))
	}

	b.WriteString("##INFO=<ID=RS,Number=1,Type=Integer,Description=\"Number of the known variant\">\n")
	b.WriteString("#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO")
	return b.String()
}

// chromosomeName returns a human name, because the beacon endpoint accepts no other.
func chromosomeName(number int) string {
	const autosomes = 22
	if number > autosomes {
		return string("XY"[number-autosomes-1])
	}
	return strconv.Itoa(number)
}

// chromosome is a sequence with its genes. Its number is also its seq_region_id.
type chromosome struct {
	species species
	number  int
	name    string
	bases   []byte

	sequenced genemodel.Span    // outside it, all bases are N
	usable    genemodel.Span    // where features may lie
	genes     []*genemodel.Gene // by start; coding genes overlap only non-coding ones
}

// The percentages of transcripts, as in GENCODE's human gene set. The rest belongs to long non-coding genes.
const (
	codingPercent    = 66
	unsplicedPercent = 4
)

// longNonCoding is the older name of the biotype lncRNA. bcftools 1.16 skips genes with the newer one.
const longNonCoding = "lincRNA"

func newChromosome(s species, number, length, transcripts int) *chromosome {
	r := s.random(number, geneStream)
	telomere := min(length/100, 10_000)

	c := &chromosome{species: s, number: number, name: chromosomeName(number), bases: r.AppendBases(nil, length)}
	c.sequenced = genemodel.Span{From: telomere, To: length - telomere}
	c.usable = genemodel.Span{From: c.sequenced.From + 200, To: c.sequenced.To - 200}
	for i := range telomere {
		c.bases[i], c.bases[length-1-i] = 'N', 'N'
	}

	coding, unspliced := transcripts*codingPercent/100, transcripts*unsplicedPercent/100
	c.addUnsplicedGenes(r, unspliced)
	c.addLongNonCodingGenes(r, transcripts-coding-unspliced)
	c.addCodingGenes(r, coding) // last, so that no other gene overwrites a CDS

	slices.SortStableFunc(c.genes, func(a, b *genemodel.Gene) int { return a.From - b.From })
	return c
}

// addUnsplicedGenes adds pseudogenes and small RNA genes.
func (c *chromosome) addUnsplicedGenes(r genemodel.Random, count int) {
	for i := range count {
		biotype, length := "processed_pseudogene", r.LogNormal(700, 0.7, 100, 5000)
		if i%3 == 0 {
			biotype, length = "snRNA", 100+r.IntN(90)
		}

		whole := genemodel.Span{To: length}
		g := &genemodel.Gene{Span: whole, Biotype: biotype, Strand: r.Strand(),
			Transcripts: []genemodel.Transcript{{Biotype: biotype, Exons: []genemodel.Span{whole}}}}
		c.place(g, nil, c.usable.From+r.IntN(c.usable.Len()-length))
	}
}

func (c *chromosome) addLongNonCodingGenes(r genemodel.Random, transcripts int) {
	for transcripts > 0 {
		g, seq := r.Gene(longNonCoding)
		if len(seq) >= c.usable.Len() {
			continue
		}

		r.AddIsoforms(&g, seq, min(r.LogNormal(3, 1.2, 1, 100), transcripts))
		c.place(&g, seq, c.usable.From+r.IntN(c.usable.Len()-len(seq)))
		transcripts -= len(g.Transcripts)
	}
}

// addCodingGenes adds genes in clusters and deserts. A gene with more exons has more isoforms.
func (c *chromosome) addCodingGenes(r genemodel.Random, transcripts int) {
	type draft struct {
		gene genemodel.Gene
		seq  []byte
		gap  int // before the gene, relative to the others
	}
	var drafts []draft
	drawGap := func() int { return r.LogNormal(1000, 1.5, 1, 100_000) }
	free, gaps := c.usable.Len(), drawGap()

	for transcripts > 0 {
		g, seq := r.Gene(genemodel.Coding)
		if len(seq) > free/2 {
			continue
		}

		exons := float64(len(g.Transcripts[0].Exons))
		addCodingIsoforms(r, &g, seq, min(r.LogNormal(15+exons/6, 0.6, 1, 200), transcripts))
		d := draft{g, seq, drawGap()}
		drafts = append(drafts, d)

		free -= len(seq)
		gaps += d.gap
		transcripts -= len(g.Transcripts)
	}

	at := c.usable.From
	for _, d := range drafts {
		at += free * d.gap / gaps
		c.place(&d.gene, d.seq, at)
		at += len(d.seq)
	}
}

// addCodingIsoforms gives a coding gene total transcripts, of which about seven in eight have a protein.
func addCodingIsoforms(r genemodel.Random, g *genemodel.Gene, seq []byte, total int) {
	r.AddIsoforms(g, seq, total)
	g.Transcripts = slices.DeleteFunc(g.Transcripts, func(t genemodel.Transcript) bool { return !t.Codes() })
	r.AddIsoforms(g, seq, total)
}

// place adds a gene at a position, and writes its sequence there.
func (c *chromosome) place(g *genemodel.Gene, seq []byte, at int) {
	if g.Strand < 0 {
		seq = bio.ReverseComplement(seq)
	}
	copy(c.bases[at:], seq)

	g.Place(at)
	c.genes = append(c.genes, g)
}

// codingSpans returns the sorted coding parts of the exons of each gene's first transcript.
func (c *chromosome) codingSpans() (spans []genemodel.Span) {
	for _, g := range c.genes {
		for _, e := range g.Transcripts[0].Parts(g.Strand) {
			if e.CDS.Len() > 0 {
				spans = append(spans, e.CDS)
			}
		}
	}

	slices.SortFunc(spans, func(a, b genemodel.Span) int { return a.From - b.From })
	return spans
}

// codingTranscripts returns the IDs of the first n coding transcripts that end after a position.
func (c *chromosome) codingTranscripts(from, n int) (ids []string) {
	for _, g := range c.genes {
		for _, t := range g.Transcripts {
			if t.CDS.To > from && len(ids) < n {
				ids = append(ids, t.ID)
			}
		}
	}
	return ids
}

// overlapsAny reports whether s overlaps one of some sorted spans that do not overlap each other.
func overlapsAny(spans []genemodel.Span, s genemodel.Span) bool {
	i, _ := slices.BinarySearchFunc(spans, s.From+1, func(x genemodel.Span, end int) int { return x.To - end })
	return i < len(spans) && spans[i].Overlaps(s)
}

// model returns a transcript with its sequence and protein, as the prediction engine reads it.
func (c *chromosome) model(g *genemodel.Gene, t *genemodel.Transcript) *effect.Transcript {
	m := &effect.Transcript{ID: t.ID, Version: 1, Biotype: t.Biotype, Strand: g.Strand}

	var spliced []byte
	for _, e := range t.Exons {
		bases := c.bases[e.From:e.To]
		if g.Strand < 0 {
			bases = bio.ReverseComplement(bases)
		}
		spliced = append(spliced, bases...)
		m.Exons = append(m.Exons, effect.Range{Start: e.From + 1, End: e.To})
	}
	m.Spliced = string(spliced)

	if t.Codes() {
		first, last := t.CodingEnds(g.Strand)
		m.CodingStart, m.CodingEnd = first.CDNA, last.CDNA
		m.ProteinID = t.ProteinID
		m.ProteinVersion = 1

		code, _ := bio.Codons(1)
		m.Protein = string(code.Translate(spliced[m.CodingStart-1 : m.CodingEnd-3]))
	}
	return m
}

// flank is how far from a transcript a variant still has a consequence.
const flank = 5000

// sweep finds the genes near ascending positions.
type sweep struct {
	genes  []*genemodel.Gene // by start; those not yet reached
	active []*genemodel.Gene
}

// near returns the genes within flank bases of a 1-based position. The result is valid until the next call.
func (s *sweep) near(at int) []*genemodel.Gene {
	for len(s.genes) > 0 && s.genes[0].From-flank < at {
		s.active, s.genes = append(s.active, s.genes[0]), s.genes[1:]
	}

	s.active = slices.DeleteFunc(s.active, func(g *genemodel.Gene) bool { return g.To+flank < at })
	return s.active
}

// countTranscripts counts the transcripts within flank bases of a position, and reports whether it lies in a gene.
func (s *sweep) countTranscripts(at int) (count int, inGene bool) {
	around := genemodel.Span{From: at - 1 - flank, To: at + flank}
	for _, g := range s.near(at) {
		inGene = inGene || g.Overlaps(base(at))
		for _, t := range g.Transcripts {
			if t.Span().Overlaps(around) {
				count++
			}
		}
	}
	return count, inGene
}

// base returns the span of a 1-based position.
func base(at int) genemodel.Span { return genemodel.Span{From: at - 1, To: at} }
