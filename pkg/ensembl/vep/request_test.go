package vep

import (
	"maps"
	"testing"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/effect"
	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/genomedb/annotation"
	"mirrornet/pkg/genomedb/annotation/database"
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

	if got := (&request{plugins: plugins{scores: make([]requestedScores, 1)}}).details(); got != references {
		t.Errorf("scores need %+v", got)
	}
}

// The default is 80%, and a cover of 0 demands the same interval.
func TestCoverOfStructuralVariants(t *testing.T) {
	if want := map[string]int{"1": 80, "80": 80, "90": 90, "100": 100, "exact": 0}; !maps.Equal(covers, want) {
		t.Errorf("got %v, want %v", covers, want)
	}
}

func TestOnlyMessengerRNAsHaveARefSeqOffset(t *testing.T) {
	an := &annotator{request: &request{options: options{hgvs: true}}}
	for id, want := range map[string]int{"NM_1": 2, "XM_1": 2, "NR_1": 0, "ENST01": 0} {
		model := &effect.Transcript{ID: id, RNAEdits: []effect.Edit{{Range: rangeOf(3, 2), Seq: "GG"}}}
		c := &consequence{transcript: &annotation.Transcript{Prepared: &effect.Prepared{Transcript: model}}}
		c.onTranscript.CDNA = rangeOf(9, 9)

		if got := an.refseqOffset(c); got != want {
			t.Errorf("%s has the offset %d, want %d", id, got, want)
		}
	}
}

// Windows share the recent reads of a request, but never the bases of another sequence.
func TestWindowReadsItsOwnSequence(t *testing.T) {
	source, recent := &madeUp{}, &recentReads{}
	reused := &window{recent: recent}

	got := ""
	for _, sequence := range []string{"7", "X", "X", "7"} {
		reused.reset(t.Context(), source, sequence)
		other := &window{ctx: t.Context(), source: source, sequence: sequence, recent: recent}
		got += string([]byte{other.Base(lengthOf7), reused.Base(lengthOf7)})
	}
	if want := "CCNNNNCC"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
