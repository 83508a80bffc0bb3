package xref

import (
	"strings"
	"testing"

	"mirrornet/pkg/test/kit/fixture"
)

// TestMatching: patterns match as on the reference server.
func TestMatching(t *testing.T) {
	reg := fixture.OpenSample(t)
	s, _ := reg.Resolve("human")
	db, _ := s.Database("core")
	for _, c := range []struct {
		text, wildcards string
		want            bool
	}{
		{"HGNC", "%", true}, {"hgnc", "%", true}, {"HGNC  ", "%", true}, {"HG_C", "%", false}, {"HG_C%", "%", true},
		{`HG\NC%`, "%", true},
		{"HG_C", "%_", true}, {`HG\_C`, "%_", false}, {"H%_trans_nam_", "%_", true}, {"H|%", "%", false},
		{`H\%`, "%", false}, {"%", "%", true},
	} {
		condition, arg := matching("db_name", c.text, c.wildcards)
		found := false
		err := db.Each(t.Context(), "SELECT db_name FROM {external_db} WHERE "+condition, []any{arg},
			func(scan func(...any) error) error {
				var name string
				err := scan(&name)
				found = found || strings.HasPrefix(name, "HGNC")
				return err
			})
		if err != nil || found != c.want {
			t.Errorf("%q with %s: %v, want %v (%v)", c.text, c.wildcards, found, c.want, err)
		}
	}
}
