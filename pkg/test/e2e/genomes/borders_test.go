package genomes

import (
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/bio/effect"
)

// TestBorders checks records that change the CDS and also a base beyond its border. Their terms come from translating.
func TestBorders(t *testing.T) {
	s := serveReal(t, "human-chr22/ensembl111.gtf.gz")

	records := strings.Split(strings.TrimSpace(readReal(t, "chr22-borders/variants.tsv.gz")), "\n")[1:]
	if len(records) < 800 {
		t.Fatalf("only %d records were read", len(records))
	}

	for _, record := range records {
		fields := strings.Split(record, "\t")
		variant, transcript, wanted := fields[0], fields[1], fields[2]

		target := "/vep/" + species + "/region?distance=0&transcript_id=" + transcript
		terms := post[[]prediction](t, s, target, "variants", []string{variant})[0].Transcripts[0].Terms

		if wanted == "missense_variant" && slices.Contains(terms, "splice_donor_variant") {
			wanted = "coding_sequence_variant" // the protein is unknown without the site
		}

		found := slices.Contains(terms, wanted)
		if wanted == "same" {
			found = slices.ContainsFunc(terms, keepsProtein) && !slices.ContainsFunc(terms, changesProtein)
		}
		if !found {
			t.Errorf("%s on %s: %v, want %s", variant, transcript, terms, wanted)
		}
	}
}

func keepsProtein(term string) bool {
	return term == "synonymous_variant" || strings.HasSuffix(term, "_retained_variant")
}

func changesProtein(name string) bool {
	term, _ := effect.TermNamed(name)
	return term >= effect.StopGained && term <= effect.ProteinAltering
}
