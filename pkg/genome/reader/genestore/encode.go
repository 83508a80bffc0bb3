package genestore

import (
	"hash/crc32"
	"strings"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/annotation"
)

// A gene's record has three sections: the models, the cross-references and the protein domains. A reader skips the
// sections that it does not need.
//
// The transcripts of a gene share most exons, so each exon is stored once. It includes its bases if a coding transcript
// has it, which saves one query of the DNA for each exon. A protein is stored as its differences from the
// translation of its CDS.

// geneEncoder writes the records of genes. It reuses its buffers from gene to gene.
type geneEncoder struct {
	models, references, domains encoder
	exons                       exonTable
	record                      []byte
}

// encode returns a gene's record without its checksum.
func (e *geneEncoder) encode(g *Gene) []byte {
	models, references := e.models.reset(), e.references.reset()
	domains := e.domains.reset()

	encodeModels(models, g, e.exons.reset())

	for i := range g.Transcripts {
		t := &g.Transcripts[i]

		references.text(t.CCDS)
		for _, accessions := range accessionLists(t) {
			encodeList(references, *accessions, references.text)
		}

		encodeList(domains, t.Domains, func(d annotation.Domain) {
			domains.interval(d.Range)
			domains.text(d.Program)
			domains.text(d.ID)
		})
	}

	e.record = domains.appendSection(references.appendSection(models.appendSection(e.record[:0])))
	return append(make([]byte, 0, len(e.record)+crc32.Size), e.record...)
}

func accessionLists(t *annotation.Transcript) [5]*[]string {
	return [...]*[]string{&t.RefSeq, &t.SwissProt, &t.TrEMBL, &t.UniParc, &t.Isoform}
}

func encodeModels(e *encoder, g *Gene, exons *exonTable) {
	e.signed(g.Key)
	e.text(g.GeneID)
	e.number(g.GeneVersion)
	e.interval(g.GeneRange)
	e.text(g.Symbol)
	e.text(g.SymbolSource)
	e.text(g.HGNC)

	encodeList(e, g.Omitted, func(o Omitted) {
		e.text(o.ID)
		e.text(o.Reason)
		encodeList(e, o.Parts, e.interval)
	})

	used := make([][]int, len(g.Transcripts))
	for i, t := range g.Transcripts {
		used[i] = exons.add(t.Transcript)
	}
	encodeList(e, exons.list, func(x exon) { encodeExon(e, x, g.GeneRange.Start) })

	e.count(len(g.Transcripts))
	for i := range g.Transcripts {
		encodeTranscript(e, &g.Transcripts[i], used[i])
	}
}

// exon is an exon with its bases in reading direction, or without bases.
type exon struct {
	effect.Range
	bases string
}

// exonTable holds the distinct exons of a gene.
type exonTable struct {
	list      []exon
	positions map[exon]int
}

// reset empties the table, and returns it.
func (table *exonTable) reset() *exonTable {
	if table.positions == nil {
		table.positions = map[exon]int{}
	}

	clear(table.positions)
	table.list = table.list[:0]
	return table
}

// add adds a transcript's exons and returns their positions in the table.
func (table *exonTable) add(t *effect.Transcript) (positions []int) {
	hasBases, rest := splitsIntoExons(t), t.Spliced

	for _, r := range t.Exons {
		x := exon{Range: r}
		if hasBases {
			x.bases, rest = rest[:length(r)], rest[length(r):]
		}

		position, listed := table.positions[x]
		if !listed {
			position = len(table.list)
			table.positions[x] = position
			table.list = append(table.list, x)
		}
		positions = append(positions, position)
	}
	return positions
}

// splitsIntoExons reports whether a transcript has as many spliced bases as its exons. RNA edits can change the number.
func splitsIntoExons(t *effect.Transcript) bool {
	total := 0
	for _, r := range t.Exons {
		total += length(r)
	}
	return total == len(t.Spliced)
}

func length(r effect.Range) int { return r.End - r.Start + 1 }

// baseForm tells how an exon's bases are stored.
type baseForm int

const (
	noBases     baseForm = iota
	packedBases          // four in a byte, the first in the lowest bits, each as its position in packedLetters
	plainBases           // one in a byte
	baseForms
)

const packedLetters = "ACGT"

// packedCodes holds the position of each of packedLetters.
var packedCodes = [256]byte{'C': 1, 'G': 2, 'T': 3}

// encodeExon writes an exon. Its position is relative to the start of its gene.
func encodeExon(e *encoder, x exon, geneStart int) {
	e.interval(effect.Range{Start: x.Start - geneStart, End: x.End - geneStart})

	switch {
	case x.bases == "":
		e.count(int(noBases))
	case strings.Trim(x.bases, packedLetters) != "":
		e.count(int(plainBases))
		e.data = append(e.data, x.bases...)
	default:
		e.count(int(packedBases))
		packed := make([]byte, (len(x.bases)+3)/4)
		for i := range len(x.bases) {
			packed[i/4] |= packedCodes[x.bases[i]] << (i % 4 * 2)
		}
		e.data = append(e.data, packed...)
	}
}

func encodeTranscript(e *encoder, t *annotation.Transcript, exons []int) {
	e.text(t.Source)
	e.flag(t.Canonical)
	e.flag(t.Uncurated)
	encodeList(e, t.Attributes, func(a annotation.Attribute) {
		e.text(a.Code)
		e.text(a.Value)
	})

	e.text(t.ID)
	e.number(t.Version)
	e.text(t.Biotype)
	e.number(t.Strand)
	e.number(t.GeneticCode)
	e.number(t.CodingStart)
	e.number(t.CodingEnd)
	e.number(t.StartPhase)
	e.flag(t.StartNotFound)
	e.flag(t.EndNotFound)
	e.text(t.ProteinID)
	e.number(t.ProteinVersion)

	edit := func(x effect.Edit) {
		e.interval(x.Range)
		e.text(x.Seq)
	}
	encodeList(e, t.RNAEdits, edit)
	encodeList(e, t.ProteinEdits, edit)
	encodeList(e, t.MatureMiRNA, e.interval)

	encodeList(e, exons, e.count)
	if splitsIntoExons(t.Transcript) {
		e.text("")
	} else {
		e.text(t.Spliced)
	}

	encodeProtein(e, t.Transcript)
}

// encodeProtein writes the protein's length, and each residue that differs from the translation with its position.
func encodeProtein(e *encoder, t *effect.Transcript) {
	translated := translate(t, []byte(t.Spliced))

	var differences []int
	for i := range len(t.Protein) {
		if i >= len(translated) || translated[i] != t.Protein[i] {
			differences = append(differences, i)
		}
	}

	e.count(len(t.Protein))
	encodeList(e, differences, func(i int) {
		e.count(i)
		e.data = append(e.data, t.Protein[i])
	})
}

// translate translates the CDS within a transcript's spliced bases. An incomplete first codon gives X. The result is
// nil if there is no valid CDS.
func translate(t *effect.Transcript, spliced []byte) []byte {
	table, known := bio.Codons(t.GeneticCode)
	inside := t.CodingStart >= 1 && t.CodingStart <= t.CodingEnd && t.CodingEnd <= len(spliced)
	if !known || !inside {
		return nil
	}

	cds := spliced[t.CodingStart-1 : t.CodingEnd]
	if t.StartPhase == 1 || t.StartPhase == 2 {
		firstCodon := min(3-t.StartPhase, len(cds))
		return append([]byte{'X'}, table.Translate(cds[firstCodon:])...)
	}
	return table.Translate(cds)
}
