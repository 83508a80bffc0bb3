package loadcmd

import (
	"slices"
	"strings"

	"mirrornet/pkg/genome/load"
)

// leftOutOfAnnotations is the note before each load of a GFF3 or GTF file.
const leftOutOfAnnotations = "a genome from GFF3 or GTF serves no protein domains, repeats, bands, regulation or " +
	"phenotypes; only Ensembl's dumps have them"

// leftOutOfDumps returns notes on what the flags keep a load of dumps from serving.
//
// A load prints them before it fetches a table, and so does --dry-run.
func leftOutOfDumps(c load.Config) (notes []string) {
	selects := func(kind string) bool {
		return slices.ContainsFunc(c.Kinds, func(name string) bool { return strings.EqualFold(name, kind) })
	}

	var lacking []string
	if !selects("variation") {
		lacking = append(lacking, "known variants (the kind variation)")
	}
	if !selects("funcgen") {
		lacking = append(lacking, "regulation (the kind funcgen)")
	}
	if selects("core") && len(lacking) > 0 {
		notes = append(notes, "this load adds no "+strings.Join(lacking, " or "))
	}

	if c.SkipTracks {
		notes = append(notes, "with --skip-tracks, requests for repeats, alignments and predicted transcripts are refused")
	}
	if c.SkipTranscriptVariation {
		notes = append(notes, "with --skip-transcript-variation, requests for stored consequences are refused, such as "+
			"a protein's variants; /vep still works")
	}
	return notes
}
