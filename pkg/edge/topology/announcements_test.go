package topology

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestLargestAnnouncementFitsAStatement(t *testing.T) {
	longest := strings.Repeat("c", 64)
	value, err := json.Marshal(datasetFacts{Served: true, OriginRTT: time.Hour,
		Without: slices.Repeat([]string{longest}, maxAnnouncedClasses)})

	if err != nil || len(value) > 1000 {
		t.Errorf("%d bytes, error %v", len(value), err)
	}
}

func FuzzParseDatasetFacts(f *testing.F) {
	for _, text := range []string{`{}`, `[]`, `{"served":true,"origin_rtt":5,"without":["vep","<b>","lookup"]}`} {
		f.Add([]byte(text))
	}

	f.Fuzz(func(t *testing.T, value []byte) {
		facts := parseDatasetFacts(value)
		if !facts.Served && (facts.OriginRTT != 0 || facts.Without != nil) {
			t.Errorf("a withdrawal has facts: %+v", facts)
		}
		if !slices.IsSorted(facts.Without) || strings.ContainsAny(strings.Join(facts.Without, ""), "<> \n") {
			t.Errorf("invalid classes: %q", facts.Without)
		}
	})
}
