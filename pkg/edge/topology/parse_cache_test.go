package topology

import (
	"slices"
	"strings"
	"testing"
)

func TestParseCacheParsesOnlyChangedStatements(t *testing.T) {
	var cache parseCache[string]

	for _, step := range []struct{ values, wantParsed string }{
		{"a b", "a b"},
		{"b a", ""},
		{"a c", "c"},
		{"a b", "b"}, // the cache has not kept a value that nobody states
	} {
		var statements []Statement
		for value := range strings.FieldsSeq(step.values) {
			statements = append(statements, Statement{Value: []byte(value)})
		}

		var parsed []string
		results := cache.read(statements, func(value []byte) string {
			parsed = append(parsed, string(value))
			return strings.ToUpper(string(value))
		})

		if !slices.Equal(results, strings.Fields(strings.ToUpper(step.values))) {
			t.Errorf("%s: read %q", step.values, results)
		}
		if !slices.Equal(parsed, strings.Fields(step.wantParsed)) {
			t.Errorf("%s: parsed %q, want %q", step.values, parsed, step.wantParsed)
		}
	}
}
