package vep_test

import (
	"encoding/json"
	"fmt"
	"net/http/httptest"
	"net/url"
	"testing"
)

// Each transcript of a gene gives a reading of a name. Equal readings are one variant.
func TestEqualAllelesAreOneVariant(t *testing.T) {
	h := sampleOrigin(t)

	for name, want := range map[string]string{
		"BRAF:p.Val776Phe": "[43810-43810 G/T]",
		"BRAF:c.2326G>T":   "[43810-43810 G/T]",
		"BRAF:p.Met1Ile":   "[56819-56819 G/A 56819-56819 G/C 56819-56819 G/T]",
		"BRAF:p.Met1Val":   "[56821-56821 A/G]",
		"BRAF:c.10del":     "[56812-56812 A/- 56888-56888 C/- ambiguous_input]",
	} {
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequest("GET", "/vep/human/hgvs/"+url.PathEscape(name)+"?ambiguous_hgvs=1", nil))

		var results []nameResult
		err := json.Unmarshal(w.Body.Bytes(), &results)
		if got := fmt.Sprint(results); err != nil || got != want {
			t.Errorf("%s: %s (%v), want %s", name, got, err, want)
		}
	}
}
