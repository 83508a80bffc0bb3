package load

import (
	"fmt"
	"slices"

	"mirrornet/pkg/genome/format/gff"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load/geneset"
	"mirrornet/pkg/util/words"
)

// GenomeReport tells what [Genome] did.
type GenomeReport struct {
	Warnings []Warning           `json:"warnings"`
	Omitted  []OmittedTranscript `json:"omitted_transcripts"`

	Species  string                `json:"species"`
	Assembly string                `json:"assembly"`
	Release  int                   `json:"release,omitempty"`
	Format   string                `json:"format"` // GFF3 or GTF
	Sources  []genomedb.SourceFile `json:"sources"`

	Sequences   int              `json:"sequences"`
	Bases       int64            `json:"bases"`
	Genes       int              `json:"genes"`
	Biotypes    map[string]int   `json:"genes_by_biotype"`
	Transcripts int              `json:"transcripts"`
	Proteins    int              `json:"proteins"`
	Xrefs       int              `json:"xref_rows,omitempty"` // loaded rows of cross-reference tables
	Variants    *VariantReport   `json:"variants,omitempty"`  // nil without GenomeConfig.Variants
	Chains      []ChainReport    `json:"chains,omitempty"`
	Homologies  []HomologyReport `json:"homologies,omitempty"`

	Inferred   []Finding     `json:"inferred"`
	Skipped    []Finding     `json:"skipped"`
	InnerStops []string      `json:"proteins_with_inner_stops"`
	Published  *ProteinCheck `json:"published_proteins,omitempty"` // nil without GenomeConfig.Proteins
	Notes      []string      `json:"notes"`
}

// Warning is a sign that the loaded genes are not what the files mean.
type Warning struct {
	Code      string `json:"code"`
	Message   string `json:"message"` // with the count, the first line and what to do
	Count     int    `json:"count"`
	FirstLine int    `json:"first_line"`
}

// OmittedTranscript is a transcript that was left out, because its rows contradict each other.
type OmittedTranscript struct {
	ID    string `json:"id"`
	Line  int    `json:"line"`
	Cause string `json:"cause"`
}

// Finding counts the cases of one kind in an annotation.
type Finding struct {
	What      string `json:"what"`
	Count     int    `json:"count"`
	FirstLine int    `json:"first_line"`
}

// ProteinCheck is the result of comparing the proteins with the publisher's. The lists hold protein IDs.
type ProteinCheck struct {
	Equal     int      `json:"equal"`
	Edited    []string `json:"edited"`    // equal after single residues were replaced
	Different []string `json:"different"` // served as the genome encodes them
	Absent    []string `json:"absent"`    // from the publisher's file
	Unknown   int      `json:"unknown"`   // the publisher's proteins that the annotation lacks
}

// report returns the report without the loader's own notes, to which the last steps add.
func (g *genomeLoader) report() GenomeReport {
	set := g.core.Set
	r := GenomeReport{
		Warnings:   []Warning{},
		Omitted:    []OmittedTranscript{},
		Species:    g.core.Identity.Name,
		Assembly:   g.core.Identity.Assembly,
		Release:    g.config.Release,
		Format:     g.annotation.Format,
		Sources:    g.core.Sources,
		Sequences:  len(set.Sequences),
		Biotypes:   map[string]int{},
		Proteins:   set.Proteins,
		Xrefs:      g.xrefRows(),
		Variants:   g.variants,
		Chains:     g.chainReports,
		Homologies: g.homologyReports,
		Inferred:   findings(set.Inferred),
		Skipped:    findings(set.Skipped),
		InnerStops: set.InnerStops(),
		Published:  (*ProteinCheck)(g.comparison),
	}

	for _, w := range set.Warnings() {
		r.Warnings = append(r.Warnings, Warning(w))
	}
	for _, t := range set.Omitted {
		r.Omitted = append(r.Omitted, OmittedTranscript{ID: t.ID, Line: t.Line, Cause: t.Cause})
	}

	for _, sequence := range set.Sequences {
		r.Bases += int64(sequence.Length)
	}
	for _, gene := range set.Genes {
		r.Genes++
		r.Biotypes[gene.Biotype]++
		r.Transcripts += len(gene.Transcripts)
	}

	r.Notes = append(g.mismatchWarnings(r), set.Notes...)
	return r
}

// mismatchWarnings returns the signs that the files do not belong together.
func (g *genomeLoader) mismatchWarnings(r GenomeReport) []string {
	doubts := []string{}

	if r.Proteins == 0 {
		doubts = append(doubts, "the annotation has no CDS, so no variant will have a coding consequence")
	}
	if slices.ContainsFunc(r.Warnings, func(w Warning) bool { return w.Code == geneset.InnerStopsCode }) {
		doubts = append(doubts, fmt.Sprintf("%d of %s inner stops: %s", len(r.InnerStops),
			words.Count(r.Proteins, "protein has", "proteins have"), g.core.Set.CauseOfInnerStops()))
	}
	return append(doubts, g.xrefWarnings()...)
}

func findings(from []gff.Finding) []Finding {
	converted := make([]Finding, len(from))
	for i, f := range from {
		converted[i] = Finding(f)
	}
	return converted
}
