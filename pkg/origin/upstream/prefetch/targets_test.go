package prefetch

import (
	"strings"
	"testing"
)

func TestFormOfANameSelectsItsFirstLookup(t *testing.T) {
	for start, names := range map[string]string{
		"1/lookup/id/": "ENSG000001 ensmust00000000001.2 LRG_1 LRG_1t1 FBgn1 FBtr1 FBpp1 WBGene1 AT1G01010 AT5G01010.2 " +
			"ATCG00010 ATMG00010",
		"1/variation/human/":     "rs1 RS12 Rs12 COSM1 COSV1 esv1 nsv1",
		"1/lookup/symbol/human/": "ENSA ENSG00001 AT6G01010 RS1 rs1a MARCH1",
	} {
		for name := range strings.FieldsSeq(names) {
			if got := describe(Options{}, name); got != start+name {
				t.Errorf("%s, want %s", got, start+name)
			}
		}
	}
}

func TestSymbolsThatBecameDates(t *testing.T) {
	cells := []string{"2026-03-01", "1/3/2026", "01.03.2026"}
	for _, month := range []string{"Mar", "Sep", "Oct", "Dec"} {
		cells = append(cells, "1-"+month, "11. "+month, month+"-01")
	}

	for _, cell := range cells {
		if got := describe(Options{}, cell); !strings.Contains(got, "is a date") {
			t.Errorf("%s: %s", cell, got)
		}
	}
}

func TestOnlyWrongRequestsOfALogAreIgnored(t *testing.T) {
	for want, statuses := range map[string]string{
		"1/lookup/id/A": "200 304 403 429 500", "posts=0 ignored=1": "400 404 405 415",
	} {
		for status := range strings.FieldsSeq(statuses) {
			if got := describe(Options{}, `[now] "GET /lookup/id/A" `+status); got != want {
				t.Errorf("%s: %s, want %s", status, got, want)
			}
		}
	}
}
