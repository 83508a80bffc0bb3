package lookup_test

import (
	"strings"
	"testing"
)

// A blank element does not hide the rest of a batch.
func TestBlankElements(t *testing.T) {
	h := serve(t)
	for target, body := range map[string]string{
		"/lookup/id":           `{"ids": ["", "ENSG00000157764", " ", null, "ENSG00000139618"]}`,
		"/lookup/symbol/human": `{"symbols": ["", "BRAF", "\n", "BRCA2"]}`,
	} {
		w := send(h, "POST", target, "application/json", body)
		if got := w.Body.String(); w.Code != 200 || !strings.Contains(got, "ENSG00000157764") ||
			!strings.Contains(got, "ENSG00000139618") || strings.Contains(got, `"":`) {
			t.Errorf("%s: %d %.300s", target, w.Code, got)
		}
	}
}
