package goldentest

import (
	"net/url"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/test/kit/vepfault"
)

// TestDocumentedRows checks the rows of [vepfault.Documented] whose input is of the test databases. Some record
// with that input must have VEP's values, and our answer to it ours. Package e2e/genomes checks the other rows.
func TestDocumentedRows(t *testing.T) {
	examples, err := vepfault.Documented("../../../..")
	if err != nil {
		t.Fatal(err)
	}
	rows := slices.DeleteFunc(examples, vepfault.Example.OnChromosome22)
	if len(rows) == 0 {
		t.Fatal("the page has no rows")
	}

	recordedBodies := map[string]string{}
	recordsOf := map[string][]string{} // IDs by input
	for _, rec := range Records(t) {
		request, _ := url.PathUnescape(rec.Path)
		if rec.Body != nil {
			request += *rec.Body
		}

		for _, row := range rows {
			if strings.Contains(request, row.Input) && containsAll(string(rec.responseBody()), row.VEP) {
				recordedBodies[rec.ID] = string(rec.responseBody())
				recordsOf[row.Input] = append(recordsOf[row.Input], rec.ID)
			}
		}
	}

	rep := OnFile(t, []ensembl.Module{vep.Module()}, func(rec Record) bool { return recordedBodies[rec.ID] != "" })
	for _, row := range rows {
		fits := func(a answer) bool {
			return slices.Contains(recordsOf[row.Input], a.record) && containsAll(a.text, row.Ours)
		}
		if !slices.ContainsFunc(rep.answers, fits) {
			t.Errorf("%s: the records %v have %q, but no answer has %q", row.Input, recordsOf[row.Input], row.VEP, row.Ours)
		}
	}
}

func containsAll(text string, values []string) bool {
	return !slices.ContainsFunc(values, func(value string) bool { return !strings.Contains(text, value) })
}
