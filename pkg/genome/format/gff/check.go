package gff

import (
	"cmp"
	"fmt"
	"slices"

	"mirrornet/pkg/util/textfile"
	"mirrornet/pkg/util/words"
)

// Codes of warnings.
const (
	Invented        = "invented_features" // made-up transcripts repeat declared ones, or parents are missing
	JoinedCopies    = "joined_copies"     // several copies of a transcript seem to share an ID
	ChangedExons    = "changed_exons"     // exon rows overlap, or the CDS rows skip or add an exon
	DroppedRows     = "dropped_rows"      // most rows are in no loaded gene, or rows follow the ##FASTA section
	MissingProteins = "missing_proteins"  // many coding genes have no CDS
	OtherEncoding   = "other_encoding"    // rows have bytes that are not UTF-8
)

// SeparateCopies is the advice for [JoinedCopies].
const SeparateCopies = "give each copy an ID of its own"

// Cases counts the transcripts that show one sign of a misreading, and keeps the first in the file.
type Cases struct {
	Count int
	first *Transcript
}

// Add counts a transcript.
func (c *Cases) Add(t *Transcript) {
	c.Count++

	if c.first == nil || t.Line < c.first.Line {
		c.first = t
	}
}

// Warn appends a warning if there are cases. what reads well after their number.
func (c *Cases) Warn(to []Warning, code, one, many, advice string) []Warning {
	if c.Count == 0 {
		return to
	}

	message := fmt.Sprintf("%s (first %s in line %d): %s", words.Count(c.Count, one, many), c.first.ID.Name,
		c.first.Line, advice)

	return append(to, Warning{Code: code, Message: message, Count: c.Count, FirstLine: c.first.Line})
}

// selfCheck gathers the signs that the result is not what the file means. The signs do not depend on the dialect.
type selfCheck struct {
	invented, withoutGene                                                            Cases
	repeatedCodons, repeatedNumbers, repeatedExons, outsideParent, gaps, spreadGenes Cases
	reshaped, barren                                                                 Cases

	bareRows       []Place // of transcripts that have no exon or CDS rows
	transcriptRows int     // transcripts that have a row

	rows      int
	parts     int // exon and CDS rows
	usedParts int // those in a transcript, once for each of their parents
	geneRows  int // genes that have a row
	coding    int // genes that have a protein

	foreignRows, firstForeignRow int // those that are not UTF-8

	afterFASTA rowCounter
}

func (c *selfCheck) count(row kind) {
	c.rows++

	if row == kindExon || row == kindCDS {
		c.parts++
	}
}

// checkGene looks at a finished gene. declaredCoding tells whether its rows promise a protein.
func (r *reader) checkGene(gene *geneDraft, declaredCoding bool) {
	if gene.typ != nil {
		r.check.geneRows++
	}

	if slices.ContainsFunc(gene.Transcripts, func(t *Transcript) bool { return t.CDS != nil }) {
		r.check.coding++
	} else if declaredCoding && !gene.pseudo && !gene.lostTranscript {
		r.check.barren.Add(gene.Transcripts[0])
	}

	if len(gene.Transcripts) == 1 || gene.Len() <= maxUndeclaredGap {
		return
	}

	sorted := slices.SortedFunc(slices.Values(gene.Transcripts), func(a, b *Transcript) int {
		return cmp.Compare(a.Start, b.Start)
	})
	covered := sorted[0].Segment

	for _, t := range sorted {
		if covered.distance(t.Segment) > maxUndeclaredGap {
			r.check.spreadGenes.Add(t)
			return
		}

		covered.extend(t.Segment)
	}
}

// warnings returns the result of the check, once the features have their IDs.
func (r *reader) warnings() (list []Warning) {
	c := &r.check

	twins := r.findRepeatedCDS()
	list = twins.Warn(list, Invented,
		"transcript was made up, and repeats the CDS of a transcript that the file declares",
		"transcripts were made up, and repeat the CDS of a transcript that the file declares",
		"let each CDS row name only its transcript as the parent")

	doubles := r.findSplitTranscripts()
	list = doubles.Warn(list, Invented,
		"transcript was made up at the very place of a transcript row that has no exons",
		"transcripts were made up at the very place of a transcript row that has no exons",
		"write the same IDs in the rows of a gene, its transcripts and their exons")

	if c.geneRows+c.transcriptRows > 0 {
		list = c.invented.Warn(list, Invented,
			"transcript and its gene were made up for rows whose parent is not in the file",
			"transcripts and their genes were made up for rows whose parent is not in the file",
			"correct their Parent, add the parent's row, or remove them")
	}

	if c.geneRows > 0 {
		genes := words.Count(c.geneRows, "gene")
		list = c.withoutGene.Warn(list, Invented,
			"transcript names none of the file's "+genes+", so its gene was made up",
			"transcripts name none of the file's "+genes+", so theirs were made up",
			"correct their Parent, or add the gene's row")
	}

	list = c.repeatedCodons.Warn(list, JoinedCopies,
		"transcript has several start or stop codons, so it may join copies",
		"transcripts have several start or stop codons, so they may join copies",
		SeparateCopies)
	list = c.repeatedNumbers.Warn(list, JoinedCopies,
		"transcript repeats an exon number, so it may join copies",
		"transcripts repeat an exon number, so they may join copies",
		SeparateCopies)
	list = c.repeatedExons.Warn(list, JoinedCopies,
		"transcript repeats a run of exons and introns, so it may join copies",
		"transcripts repeat a run of exons and introns, so they may join copies",
		SeparateCopies)
	list = c.outsideParent.Warn(list, JoinedCopies,
		"transcript has exons far outside its own row or its gene's",
		"transcripts have exons far outside their own row or their gene's",
		"correct the positions, or "+SeparateCopies)
	list = c.gaps.Warn(list, JoinedCopies,
		"transcript joins distant places that no row spans",
		"transcripts join distant places that no row spans",
		SeparateCopies+", or add a transcript row that spans the exons")
	list = c.spreadGenes.Warn(list, JoinedCopies,
		"gene has transcripts that are over 2 Mb apart",
		"genes have transcripts that are over 2 Mb apart",
		SeparateCopies)
	list = c.reshaped.Warn(list, ChangedExons,
		"transcript has other exons than its exon rows, which overlap or do not fit the CDS rows",
		"transcripts have other exons than their exon rows, which overlap or do not fit the CDS rows",
		"correct the rows, or give each isoform an ID of its own")

	// The genes at the ends of an extract may have lost their CDS.
	manyBarren := c.barren.Count > 10 && 10*c.barren.Count > c.barren.Count+c.coding
	if manyBarren || c.barren.Count >= c.coding {
		of := "of " + words.Count(c.barren.Count+c.coding, "gene that seems", "genes that seem") + " to code"
		list = c.barren.Warn(list, MissingProteins, of+" has no protein", of+" have no protein",
			"give them rows of type CDS that name their transcript, or a gene_biotype")
	}

	if c.foreignRows > 0 {
		message := fmt.Sprintf("%s another encoding than UTF-8 (first in line %d), so names and descriptions got U+FFFD "+
			"for some characters: %s", words.Count(c.foreignRows, "row has", "rows have"), c.firstForeignRow, textfile.Advice)
		list = append(list, Warning{Code: OtherEncoding, Message: message, Count: c.foreignRows,
			FirstLine: c.firstForeignRow})
	}

	return append(list, r.droppedRows()...)
}

// findRepeatedCDS finds the transcripts that repeat the CDS of one for which the file has more rows. Declared isoforms
// often share a CDS, and so do those of a file that declares none.
func (r *reader) findRepeatedCDS() (twins Cases) {
	// In GTF, every row declares its transcript and its gene by their IDs.
	if r.result.Format == "GTF" {
		return twins
	}

	coding := func(yield func(*Gene, *Transcript) bool) {
		for _, gene := range r.result.Genes {
			for _, t := range gene.Transcripts {
				if t.CDS != nil && !yield(gene, t) {
					return
				}
			}
		}
	}

	var most uint8
	for _, t := range coding {
		most = max(most, t.ownRows())
	}

	type codingPlace struct {
		sequence    *Sequence
		first, last uint32
		length      int
	}

	placeOf := func(gene *Gene, t *Transcript) codingPlace {
		return codingPlace{gene.Sequence, t.genomic(t.CDS.Start), t.genomic(t.CDS.End), t.CDS.End - t.CDS.Start}
	}

	best := map[codingPlace]uint8{}

	for gene, t := range coding {
		if t.ownRows() < most {
			best[placeOf(gene, t)] = 0
		}
	}

	if len(best) == 0 {
		return twins
	}

	for gene, t := range coding {
		place := placeOf(gene, t)

		rows, doubted := best[place]
		if doubted {
			best[place] = max(rows, t.ownRows())
		}
	}

	for gene, t := range coding {
		if t.ownRows() < best[placeOf(gene, t)] {
			twins.Add(t)
		}
	}

	return twins
}

// ownRows returns how many of the transcript and its gene have a row.
func (t *Transcript) ownRows() (rows uint8) {
	if t.hasRow {
		rows++
	}

	if t.geneHasRow {
		rows++
	}

	return rows
}

// findSplitTranscripts finds the transcripts without a row that lie exactly where a row found no parts.
func (r *reader) findSplitTranscripts() (doubles Cases) {
	if len(r.check.bareRows) == 0 {
		return doubles
	}

	bare := map[Place]bool{}
	for _, place := range r.check.bareRows {
		bare[place] = true
	}

	for _, gene := range r.result.Genes {
		for _, t := range gene.Transcripts {
			if !t.hasRow && bare[Place{gene.Sequence, t.Segment}] {
				doubles.Add(t)
			}
		}
	}

	return doubles
}

// genomic returns the place of a position of the spliced transcript.
func (t *Transcript) genomic(position int) uint32 {
	for _, exon := range t.Exons {
		if position <= exon.Len() {
			return uint32(int(exon.first()) + (position-1)*int(exon.Strand))
		}

		position -= exon.Len()
	}

	return 0
}
