// Package tabixtest writes small bgzip-compressed tables with a tabix index, for tests.
package tabixtest

import (
	"testing"

	"mirrornet/pkg/genome/format/tabix"
)

// Write calls [tabix.Write] and fails t on an error. sequence, start and end are 1-based column numbers.
func Write(t testing.TB, name, table string, sequence, start, end int) {
	t.Helper()
	if err := tabix.Write(name, []byte(table), tabix.Columns{Sequence: sequence, Start: start, End: end}); err != nil {
		t.Fatal(err)
	}
}
