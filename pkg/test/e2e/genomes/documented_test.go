package genomes

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/test/kit/vepfault"
)

// documentedRows returns the rows of [vepfault.Documented] whose input is on chromosome 22.
func documentedRows(t *testing.T) []vepfault.Example {
	examples, err := vepfault.Documented("../../../..")
	if err != nil {
		t.Fatal(err)
	}
	return slices.DeleteFunc(examples, func(e vepfault.Example) bool { return !e.OnChromosome22() })
}

// checkDocumentedRows requires that some transcript has the values that each row states for the origin. If VEP's
// result is among the recorded rows, that transcript must have VEP's values there, and the two must differ.
func checkDocumentedRows(t *testing.T, s server, recordings ...map[rowKey]row) {
	for _, e := range documentedRows(t) {
		// The page writes "22 100 A T", and a recording has a line of VCF.
		line := strings.Join(slices.Insert(strings.Fields(e.Input), 2, "."), " ") + " . . ."

		fits := false
		for key, ours := range annotate(t, s, []string{line}) {
			fits = fits || (ours.has(e.Ours) && fitsRecording(e, key, ours, recordings))
		}
		if !fits {
			t.Errorf("%s: no transcript has %q here and %q from VEP", e.Input, e.Ours, e.VEP)
		}
	}
}

func fitsRecording(e vepfault.Example, key rowKey, ours row, recordings []map[rowKey]row) bool {
	for _, rows := range recordings {
		if theirs, ok := rows[key]; ok {
			return theirs.has(e.VEP) && (!theirs.has(e.Ours) || !ours.has(e.VEP))
		}
	}
	return true
}

// has reports whether each value is a term, a name or another whole field of the row.
func (r row) has(values []string) bool {
	var fields []string
	for field := range maps.Values(r) {
		fields = append(fields, strings.Split(change(field), "&")...)
	}
	return !slices.ContainsFunc(values, func(value string) bool { return !slices.Contains(fields, value) })
}
