package effect

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// TestTermsMatchAPI compares the terms with the consequence table that the API serves.
func TestTermsMatchAPI(t *testing.T) {
	table, err := os.ReadFile("../../reader/variation/consequences.tsv")
	if err != nil {
		t.Fatal(err)
	}
	rank := 0
	for line := range strings.Lines(string(table)) {
		name := strings.Split(line, "\t")[2]
		term, ok := TermNamed(name)
		if rank++; !ok || term.Rank() != rank || term.String() != name {
			t.Errorf("%s has rank %d in the table; got found=%v, rank %d", name, rank, ok, term.Rank())
		}
	}
	if rank != int(termCount) {
		t.Errorf("the table has %d terms, the package %d", rank, termCount)
	}
	if _, ok := TermNamed("wibble"); ok {
		t.Error("wibble is a term")
	}
}

// The impacts are those of Ensembl's table of calculated consequences.
func TestImpacts(t *testing.T) {
	want := map[string]string{
		"HIGH": "transcript_ablation splice_acceptor_variant splice_donor_variant stop_gained frameshift_variant " +
			"stop_lost start_lost transcript_amplification feature_elongation feature_truncation",
		"MODERATE": "inframe_insertion inframe_deletion missense_variant protein_altering_variant TFBS_ablation",
		"LOW": "splice_donor_5th_base_variant splice_region_variant splice_donor_region_variant " +
			"splice_polypyrimidine_tract_variant incomplete_terminal_codon_variant start_retained_variant " +
			"stop_retained_variant synonymous_variant",
	}

	for term := range termCount {
		impact := "MODIFIER"
		for name, list := range want {
			if slices.Contains(strings.Fields(list), term.String()) {
				impact = name
			}
		}
		if got := term.Impact().String(); got != impact {
			t.Errorf("%s is %s, want %s", term, got, impact)
		}
	}
}

func TestRulesOfARelease(t *testing.T) {
	for release, want := range map[int]Rules{0: Rules116, 1: Rules115, 115: Rules115, 116: Rules116, 117: Rules116} {
		if got := RulesOf(release); got != want {
			t.Errorf("release %d has the rules %d, want %d", release, got, want)
		}
	}
}
