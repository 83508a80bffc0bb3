package vep

import (
	"reflect"
	"testing"

	"mirrornet/pkg/effect"
	"mirrornet/pkg/genomedb/annotation"
)

// A label that cannot be split does not repeat the entry before it. Two hits of one domain are two entries.
func TestDomains(t *testing.T) {
	at := effect.Range{Start: 5, End: 5}
	transcript := &annotation.Transcript{Domains: []annotation.Domain{
		{Range: at, Program: "Pfam", ID: "PF1"},
		{Range: at, Program: "Low complexity (Seg)", ID: "seg"},
		{Range: at, Program: "SMART", ID: "SM1"},
		{Range: effect.Range{Start: 1, End: 9}, Program: "SMART", ID: "SM1"},
		{Range: effect.Range{Start: 6, End: 9}, Program: "SMART", ID: "SM2"},
	}}

	want := []domain{{"Pfam", "PF1"}, {"SMART", "SM1"}, {"SMART", "SM1"}}
	if got := domains(transcript, at); !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestWellKnownAccession(t *testing.T) {
	for _, c := range [][3]string{
		{"GRCh38", "22", "NC_000022.11"}, {"GRCh37", "chrX", "NC_000023.10"}, {"GRCh38", "KI270728.1", "KI270728.1"},
		{"GRCm39", "1", "NC_000067.7"}, {"GRCz11", "1", "1"},
	} {
		if got := (&speciesData{version: c[0]}).wellKnownAccession(c[1]); got != c[2] {
			t.Errorf("%s %s has %s, want %s", c[0], c[1], got, c[2])
		}
	}
}

func TestFlagsOfAnIncompleteCDS(t *testing.T) {
	var got transcriptResult
	attributes := []annotation.Attribute{{Code: "cds_start_NF"}, {Code: "mRNA_end_NF"}, {Code: "cds_end_NF"}}
	(&options{}).describeAttributes(&annotation.Transcript{Attributes: attributes}, &got)

	if want := (transcriptResult{Flags: []string{"cds_start_NF", "cds_end_NF"}}); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v", got)
	}
}

func TestFieldsOfAKnownVariant(t *testing.T) {
	got := describeKnown(&annotation.Known{Name: "rs1", Sequence: "7", Range: rangeOf(5, 6), Strand: -1, Alleles: "AC/-",
		PubMed: []string{"1", "2"}})

	want := colocated{ID: "rs1", Sequence: "7", Start: 5, End: 6, Strand: -1, Alleles: "AC/-", PubMed: []scalar{"1", "2"}}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
