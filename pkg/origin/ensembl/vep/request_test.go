package vep

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"mirrornet/pkg/genome/reader/annotation/database"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep/annotate"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/protocol/apispec"
)

func TestDetailsThatOptionsNeed(t *testing.T) {
	references := database.Details{References: true}
	for query, want := range map[string]database.Details{
		"hgvs=1": {}, "ccds=1": references, "xref_refseq=1": references, "uniprot=1": references, "pick=1": references,
		"flag_pick=1": references, "domains=1": {Domains: true},
	} {
		var c ensembl.Call
		c.Endpoint, c.Query = &postRegions, apispec.ParseQuery(query)

		o, err := readOptions(c)
		if got := (&request{options: o}).details(); got != want || err != nil {
			t.Errorf("?%s needs %+v, %v; want %+v", query, got, err, want)
		}
	}

	if got := (&request{plugins: annotate.Plugins{Scores: make([]annotate.RequestedScores,
		1)}}).details(); got != references {
		t.Errorf("scores need %+v", got)
	}
}

// The default is 80%, and a cover of 0 demands the same interval.
func TestCoverOfStructuralVariants(t *testing.T) {
	if want := map[string]int{"1": 80, "80": 80, "90": 90, "100": 100, "exact": 0}; !maps.Equal(covers, want) {
		t.Errorf("got %v, want %v", covers, want)
	}
}

// Windows share the recent reads of a request, but never the bases of another sequence.
func TestWindowReadsItsOwnSequence(t *testing.T) {
	genome, recent := &madeUp{}, &source.RecentReads{}
	reused := &source.Window{Recent: recent}

	got := ""
	for _, sequence := range []string{"7", "X", "X", "7"} {
		reused.Reset(t.Context(), genome, sequence)
		other := source.NewWindow(t.Context(), genome, sequence)
		other.Recent = recent
		got += string([]byte{other.Base(lengthOf7), reused.Base(lengthOf7)})
	}
	if want := "CCNNNNCC"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestReadDistance(t *testing.T) {
	for text, want := range map[string]string{"": "5000 5000", "0": "0 0", "10": "10 10", "10,20": "10 20",
		"10,0": "10 10", "-1": "error", "x": "error", "99999999": "error"} {
		up, down, err := readDistance(text)
		got := fmt.Sprint(up, down)
		if err != nil {
			got = "error"
		}

		got = strings.TrimSpace(got)
		if got != want {
			t.Errorf("distance=%s is %s, want %s", text, got, want)
		}
	}
}
