package geneset

import (
	"bytes"
	"fmt"
	"slices"

	"mirrornet/pkg/genome/format/gff"
	"mirrornet/pkg/util/words"
)

// suspectProteins gathers the proteins that suggest a misread annotation.
type suspectProteins struct {
	joined, incomplete gff.Cases
}

// countIncomplete counts the proteins that lack a start or stop codon, although the file does not say so.
func (p *suspectProteins) countIncomplete(withoutStart, withoutStop []located) {
	counted := map[*gff.Transcript]bool{}

	for _, t := range slices.Concat(withoutStart, withoutStop) {
		// A mature peptide has neither codon, but an accession of its own.
		hasAccession := t.CDS.ID.Version > 0 || t.CDS.Short.Version > 0
		declared := hasTag(t.Transcript, startNotFound) || hasTag(t.Transcript, endNotFound) || hasAccession
		if !declared && !counted[t.Transcript] {
			counted[t.Transcript] = true
			p.incomplete.Add(t.Transcript)
		}
	}
}

// repeatedResidues is how many first residues of a protein must recur to show a second copy.
const repeatedResidues = 20

// hasSecondProtein reports whether a second protein begins exactly where an exon does: right after the first stop, or
// with the same residues as the first protein.
func hasSecondProtein(t *gff.Transcript, residues []byte) bool {
	hasStart := len(residues) > 0 && residues[0] == 'M'
	if len(t.Exons) == 1 || len(t.Indels) > 0 || t.CDS.Phase != 0 || !hasStart {
		return false
	}

	firstStop := bytes.IndexByte(residues, '*')
	offset := 1 - t.CDS.Start

	for _, exon := range t.Exons {
		offset += exon.Len()

		next := offset / 3
		atCodon := offset > 0 && offset%3 == 0 && next < len(residues)
		if !atCodon || residues[next] != 'M' {
			continue
		}

		repeats := next >= repeatedResidues && bytes.HasPrefix(residues[next:], residues[:repeatedResidues])
		if repeats || firstStop == next-1 {
			return true
		}
	}

	return false
}

// check warns of what only the sequences show.
func (s *Set) check(annotation *gff.Annotation) {
	s.warnings = append(s.warnings, annotation.Warnings...)

	signs := &s.signs
	s.warnings = signs.joined.Warn(s.warnings, gff.JoinedCopies,
		"protein begins again at the start of an exon, so it may join copies",
		"proteins begin again at the start of an exon, so they may join copies",
		gff.SeparateCopies)

	// Some gene sets have a few fragments, and a small extract may have only those.
	const fewProteins = 10
	if signs.incomplete.Count > fewProteins && 2*signs.incomplete.Count > s.Proteins {
		many := fmt.Sprintf("of %d proteins lack a start or stop codon, so they may be pieces of genes", s.Proteins)
		s.warnings = signs.incomplete.Warn(s.warnings, gff.Invented, many, many,
			"let the CDS rows of one protein name the same Parent or transcript_id")
	}

	var unplaced gff.Cases
	for _, gene := range annotation.Genes {
		if s.matches[gene.Sequence.Index] == nil {
			unplaced.Add(gene.Transcripts[0])
		}
	}

	if 2*unplaced.Count > len(annotation.Genes) {
		of := "of " + words.Count(len(annotation.Genes), "gene")
		s.warnings = unplaced.Warn(s.warnings, gff.DroppedRows, of+" lies on a sequence that the FASTA file lacks",
			of+" lie on sequences that the FASTA file lacks", useSameAssembly)
	}
}

// Warnings returns the signs that the result is not what the files mean. [Set.Compare] may resolve inner stops.
func (s *Set) Warnings() []gff.Warning {
	var stopped gff.Cases
	for _, t := range s.coding {
		if s.innerStops[t] > 0 {
			stopped.Add(t)
		}
	}

	if 4*stopped.Count <= s.Proteins {
		return s.warnings
	}

	of := "of " + words.Count(s.Proteins, "protein")
	return stopped.Warn(s.warnings, InnerStopsCode, of+" has inner stops", of+" have inner stops",
		s.CauseOfInnerStops())
}

// CauseOfInnerStops tells what to check if many proteins have inner stops.
func (s *Set) CauseOfInnerStops() string {
	const usual = "the FASTA file is probably of another assembly, or the species needs --genetic-code"

	var stopped, phased int
	for _, t := range s.coding {
		if s.innerStops[t] == 0 {
			continue
		}

		stopped++
		if t.CDS.Phase != 0 {
			phased++
		}
	}

	if 2*phased > stopped {
		return "most of them begin with the phase 1 or 2, so check column 8 of their CDS rows; otherwise " + usual
	}
	return usual
}

// InnerStopsCode is the code of the warning that many proteins have inner stops.
const InnerStopsCode = "inner_stops"
