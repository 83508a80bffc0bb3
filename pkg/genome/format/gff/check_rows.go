package gff

import (
	"bytes"
	"fmt"
	"regexp"
)

// otherFeature matches the types of rows that are plainly no gene, transcript or exon.
var otherFeature = regexp.MustCompile(`region|site|repeat|peptide|protein|signal|element|sequence|loop|motif|domain|` +
	`promoter|terminator|primer|oligo|reagent|product|junction|gap|varia|snp|mutation|substitution|tion$|misc_`)

// fewGenes is a number of genes below which a file that is nearly all evidence may not be the annotation.
const fewGenes = 1000

// droppedRows warns if much of the file became no part of a gene.
func (r *reader) droppedRows() (list []Warning) {
	c := &r.check

	var skipped, unknown int
	var commonest, commonestUnknown Finding

	for _, typ := range r.types {
		finding := r.skipped[typ.skipped]
		if finding == nil || typ.kind == kindSequence {
			continue
		}

		skipped += finding.Count
		commonest = moreFrequent(commonest, *finding)

		if typ.kind == kindUnknown && !otherFeature.MatchString(typ.name) {
			unknown += finding.Count
			commonestUnknown = moreFrequent(commonestUnknown, *finding)
		}
	}

	warn := func(count, total int, what string, example Finding, advice string) {
		message := fmt.Sprintf("%d of %d %s, such as %s (first in line %d): %s", count, total, what, example.What,
			example.FirstLine, advice)
		list = append(list, Warning{Code: DroppedRows, Message: message, Count: count, FirstLine: example.FirstLine})
	}

	const useKnownTypes = "if they describe genes, write gene, mRNA, exon or CDS in column 3"

	switch {
	case unknown > c.rows-skipped:
		warn(unknown, c.rows, "rows have an unknown type and are in no gene", commonestUnknown, useKnownTypes)
	case 10*skipped > 9*c.rows && len(r.result.Genes) < fewGenes:
		warn(skipped, c.rows, "rows are in no gene", commonest, useKnownTypes)
	}

	if 2*c.usedParts < c.parts {
		example := Finding{What: "rows without a usable parent", FirstLine: 1}
		for _, finding := range r.result.Skipped {
			example = moreFrequent(example, finding)
		}

		warn(c.parts-c.usedParts, c.parts, "exon and CDS rows are in no transcript", example,
			"let each name an mRNA or transcript row as its parent")
	}

	late := c.afterFASTA
	if late.rows > 0 {
		example := Finding{What: "those of a second file", FirstLine: r.result.FASTALine + 1 + late.linesBefore}
		warn(late.rows, c.rows+late.rows, "rows follow the FASTA sequences and were not read", example,
			fmt.Sprintf("move the sequences from line %d to the end of the file", r.result.FASTALine))
	}

	return list
}

func moreFrequent(a, b Finding) Finding {
	if b.Count > a.Count || (b.Count == a.Count && b.FirstLine < a.FirstLine) {
		return b
	}

	return a
}

// rowCounter counts the lines that have the columns of a row, in text that comes in pieces.
type rowCounter struct {
	rows        int
	linesBefore int // the first row
	tabs        int // in the current line
}

func (c *rowCounter) count(text []byte) {
	if c.rows == 0 && c.tabs == 0 && bytes.IndexByte(text, '\t') < 0 {
		c.linesBefore += bytes.Count(text, []byte("\n"))
		return
	}

	for line := range bytes.Lines(text) {
		before := c.tabs
		c.tabs += bytes.Count(line, []byte("\t"))

		if before < columnAttributes && c.tabs >= columnAttributes {
			c.rows++
		}

		if line[len(line)-1] != '\n' {
			return
		}

		c.tabs = 0
		if c.rows == 0 {
			c.linesBefore++
		}
	}
}
