package oracle

import (
	"cmp"
	"compress/gzip"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// strand is one strand of a chromosome. Positions count from 0 at its own 5' end.
type strand struct {
	name     string
	bases    string
	reverse  bool
	opposite *strand
	code     *geneticCode
}

// span is a half-open interval.
type span struct{ start, end int }

// transcript lies on its own strand, so its exons ascend.
type transcript struct {
	id    string
	gene  string
	on    *strand
	span  span
	exons []span
	cdna  string

	// These positions are offsets in cdna.
	cds     span // with the stop codon; empty if there is no protein
	phase   int  // bases before the first whole codon
	recoded []recodedStop

	hasStart, hasStop bool
	protein           protein
	borders           []border
}

type genome struct {
	chromosomes map[string]*strand // the forward strands
	transcripts []*transcript      // in the order of the file
	byID        map[string]*transcript
	isoforms    map[string]int // the number of transcripts by gene
	bins        map[bin][]*transcript
}

// bin is a part of a forward strand.
type bin struct {
	on     *strand
	number int
}

// A bin lists the transcripts within binMargin bases of it.
const binSize, binMargin = 4096, 2048

func unpack(t *testing.T, file string) string {
	t.Helper()

	packed, err := os.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	defer packed.Close()

	reader, err := gzip.NewReader(packed)
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	if _, err := io.Copy(&text, reader); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

// readFASTA returns the sequences by name.
func readFASTA(text string) map[string]string {
	sequences := map[string]string{}
	for record := range strings.SplitSeq(strings.TrimPrefix(text, ">"), "\n>") {
		header, lines, _ := strings.Cut(record, "\n")
		sequences[strings.Fields(header)[0]] = strings.ToUpper(strings.ReplaceAll(lines, "\n", ""))
	}
	return sequences
}

var complements = [256]byte{'A': 'T', 'C': 'G', 'G': 'C', 'T': 'A'}

func reverseComplement(bases string) string {
	turned := make([]byte, len(bases))
	for i := range len(bases) {
		turned[len(bases)-1-i] = cmp.Or(complements[bases[i]], 'N')
	}
	return string(turned)
}

func newChromosome(name, bases string) *strand {
	code := standardCode
	if name == "Mito" {
		code = yeastMitochondrialCode
	}

	forward := &strand{name: name, bases: bases, code: code}
	reverse := &strand{name: name, bases: reverseComplement(bases), code: code, reverse: true}
	forward.opposite, reverse.opposite = reverse, forward
	return forward
}

// feature is a row of a GTF or GFF3 file, placed on its own strand.
type feature struct {
	kind string
	span
	phase      int
	attributes string
}

func newGenome(fasta string) *genome {
	g := &genome{
		chromosomes: map[string]*strand{}, byID: map[string]*transcript{}, isoforms: map[string]int{},
		bins: map[bin][]*transcript{},
	}
	for name, bases := range readFASTA(fasta) {
		g.chromosomes[name] = newChromosome(name, bases)
	}
	return g
}

// transcriptOf returns the transcript of an ID, and adds it if it is new.
func (g *genome) transcriptOf(id, gene string, on *strand) *transcript {
	if g.byID[id] == nil {
		g.byID[id] = &transcript{id: id, gene: gene, on: on}
		g.isoforms[gene]++
		g.transcripts = append(g.transcripts, g.byID[id])
	}
	return g.byID[id]
}

// readGTF reads a genome from the texts of its files.
func readGTF(t *testing.T, fasta, gtf string) *genome {
	t.Helper()

	g := newGenome(fasta)
	features := map[*transcript][]feature{}
	for line := range strings.Lines(gtf) {
		id := attribute(line, "transcript_id")
		if id == "" {
			continue
		}

		on, f := g.readFeature(t, line)
		tr := g.transcriptOf(id, attribute(line, "gene_id"), on)
		features[tr] = append(features[tr], f)
	}

	for _, tr := range g.transcripts {
		tr.build(features[tr])
		g.finish(t, tr)
	}
	return g
}

// finish translates a transcript and indexes it.
func (g *genome) finish(t *testing.T, tr *transcript) {
	t.Helper()

	g.addToBins(tr)
	if !tr.coding() {
		return
	}

	tr.protein = tr.translate(tr.cdna[:tr.cds.end], tr.cds.start, tr.recoded)
	tr.borders = tr.findBorders()

	codons := (tr.cds.length()-tr.phase)/3 + min(tr.phase, 1)
	if len(tr.protein) != codons || tr.protein.stops() != tr.hasStop {
		t.Fatalf("the translation of %s does not end where its CDS ends", tr.id)
	}
}

func attribute(line, name string) string {
	_, rest, _ := strings.Cut(line, name+` "`)
	value, _, _ := strings.Cut(rest, `"`)
	return value
}

func (g *genome) readFeature(t *testing.T, line string) (*strand, feature) {
	columns := strings.Split(line, "\t")
	first, err1 := strconv.Atoi(columns[3])
	last, err2 := strconv.Atoi(columns[4])
	if err := cmp.Or(err1, err2); err != nil {
		t.Fatal(err)
	}
	phase, _ := strconv.Atoi(columns[7]) // "." is 0

	place := edit{on: g.chromosomes[columns[0]], span: span{first - 1, last}}
	if columns[6] == "-" {
		place = place.flipped()
	}
	return place.on, feature{columns[2], place.span, phase, columns[8]}
}

// join splices the exons.
func (tr *transcript) join(exons []feature) {
	slices.SortFunc(exons, func(a, b feature) int { return a.start - b.start })

	for _, f := range exons {
		tr.exons = append(tr.exons, f.span)
		tr.cdna += tr.on.bases[f.start:f.end]
	}
	tr.span = span{tr.exons[0].start, tr.exons[len(tr.exons)-1].end}
}

// build reads the rows of a GTF file.
func (tr *transcript) build(features []feature) {
	slices.SortStableFunc(features, func(a, b feature) int { return a.start - b.start })
	tr.join(slices.DeleteFunc(slices.Clone(features), func(f feature) bool { return f.kind != "exon" }))

	for _, f := range features {
		if f.kind == "CDS" && !tr.coding() {
			tr.cds.start, tr.phase = tr.offset(f.start), f.phase

			// Yeast's GTF lacks first exons of one base. The other two bases of such a start codon are called a UTR.
			lacksFirstExon := tr.cds.start == 2 && !strings.HasPrefix(tr.cdna[2:], "ATG")
			tr.hasStart = !strings.Contains(f.attributes, `"cds_start_NF"`) && !lacksFirstExon
		}

		switch f.kind {
		case "CDS":
			tr.cds.end = tr.offset(f.end)
		case "stop_codon":
			tr.cds.end, tr.hasStop = tr.offset(f.end), true
		case "Selenocysteine":
			tr.recode(f.start, 'U')
		}
	}
}

// recode gives a residue to the stop codon that starts at a position of the strand.
func (tr *transcript) recode(position int, residue byte) {
	at := tr.offset(position)
	tr.recoded = append(tr.recoded, recodedStop{at, tr.cdna[at : at+3], residue})
}

// partialEnd returns the number of bases after the last whole codon of the CDS.
func (tr *transcript) partialEnd() int { return (tr.cds.length() - tr.phase) % 3 }

func (tr *transcript) coding() bool { return tr.cds.end > 0 }

// offset returns the number of exonic bases before a position of the strand.
func (tr *transcript) offset(position int) (n int) {
	for _, exon := range tr.exons {
		n += max(min(position, exon.end)-exon.start, 0)
	}
	return n
}

// position returns where a base of the cDNA lies on the strand. Offsets outside the cDNA continue along the strand.
func (tr *transcript) position(offset int) int {
	for _, exon := range tr.exons {
		if offset < exon.end-exon.start {
			return exon.start + offset
		}
		offset -= exon.end - exon.start
	}
	return tr.span.end + offset
}

func (g *genome) addToBins(tr *transcript) {
	whole := edit{on: tr.on, span: tr.span}.forward()
	for n := max(whole.start-binMargin, 0) / binSize; n <= (whole.end+binMargin)/binSize; n++ {
		g.bins[bin{whole.on, n}] = append(g.bins[bin{whole.on, n}], tr)
	}
}

// touching returns the transcripts that an edit overlaps or adjoins.
func (g *genome) touching(e edit) (list []*transcript) {
	e = e.forward()
	for _, tr := range g.bins[bin{e.on, e.start / binSize}] {
		own := e.along(tr.on)
		if own.start <= tr.span.end && own.end >= tr.span.start {
			list = append(list, tr)
		}
	}
	return list
}
