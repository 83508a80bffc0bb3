package input

import (
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/annotation"
)

// For an ambiguous name, transcripts are sorted by start and then by end.
func TestByPlace(t *testing.T) {
	var given []annotation.Placed
	for _, r := range []effect.Range{{Start: 1, End: 90}, {Start: 5, End: 50}, {Start: 1, End: 20}} {
		p := annotation.Placed{Transcript: &annotation.Transcript{Prepared: &effect.Prepared{}}}
		p.Range = r
		given = append(given, p)
	}
	got := byPlace(given)
	for i, want := range []int{20, 90, 50} {
		if got[i].End != want {
			t.Errorf("transcript %d ends at %d, want %d", i, got[i].End, want)
		}
	}
	if given[0].End != 90 {
		t.Error("byPlace modified its argument")
	}
}

func TestKindsOfAccessions(t *testing.T) {
	const refSeq, ensembl, ofGene = "NM_1 NR_1.2 NP_1 XM_1 XR_1 xp_1", "ENST1 ENSP1.2 ENSMUST1 ensg1", "NG_1.2 LRG_1"
	for name := range strings.FieldsSeq(refSeq + " " + ensembl + " " + ofGene + " NC_1 ENSA LRG_1t1") {
		among := func(list string) bool { return slices.Contains(strings.Fields(list), name) }

		got := [3]bool{refSeqAccession.MatchString(name), ensemblAccession.MatchString(name), geneRecord.MatchString(name)}
		if got != [3]bool{among(refSeq), among(ensembl), among(ofGene)} {
			t.Errorf("%s is of RefSeq, of Ensembl, of one gene: %v", name, got)
		}
	}
}

func TestNamesOfSequences(t *testing.T) {
	for name, want := range map[string][3]string{ // the stem, the version and the stored name
		"NM_1.20": {"NM_1", "20", "NM_1.20"}, "NT_1.2": {"NT_1", "2", "NT_1"}, "LRG_1.1": {"LRG_1", "1", "LRG_1"},
		"a.1": {"a", "1", "a.1"}, "a.": {"a.", "", "a."}, ".1": {".1", "", ".1"}, "F1.2a": {"F1.2a", "", "F1.2a"},
	} {
		stem, version := cutVersion(name)
		if got := [3]string{stem, version, storedName(name)}; got != want {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}
}
