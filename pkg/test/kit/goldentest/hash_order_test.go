package goldentest

import (
	"strings"
	"testing"
)

// A rule accepts another order of its own list, and no other difference.
func TestHashOrders(t *testing.T) {
	for _, c := range []struct{ target, recorded, response, rules string }{
		{"/ld/x", `[{"a":1},{"a":2}]`, `[{"a":2},{"a":1}]`, "LD pairs"},
		{"/ld/x", `[{"a":1},{"a":2}]`, `[{"a":"2"},{"a":1}]`, ""},
		{"/ld/x", `[{"a":[1,2]}]`, `[{"a":[2,1]}]`, ""},
		{"/ld/x", `f([1,2]);`, `g([2,1]);`, ""},
		{"/ld/x", `[1,2]`, `[2,1`, ""},
		{"/lookup/x", `[1,2]`, `[2,1]`, ""},
		{"/ga4gh/variants/x", `{"calls":[1,2]}`, `{"calls":[2,1]}`, "genotype calls"},
		{"/ga4gh/variants/x", `{"calls":[{"genotype":[0,1]}]}`, `{"calls":[{"genotype":[1,0]}]}`, ""},
		{"/vep/x?flag_pick_allele_gene=1", `[{"transcript_consequences":[1,2]}]`, `[{"transcript_consequences":[2,1]}]`, ""},
		{"/genetree/x", `((a:1,b:1):1,c:1);`, `((b:1,a:1):1,c:1);`, "tied siblings"},
		{"/genetree/x", `((a:1,b:1):1,c:1);`, `((a:1,c:1):1,b:1);`, ""},
		{"/genetree/x", `((a:1,b:1):1,c:1);`, `(c:1,(a:1,b:1):1);`, ""},
		{"/genetree/x", `(a:1,b:2);`, `(b:2,a:1);`, ""},
		{"/genetree/x", `<phylogeny a="1" b="2"/>`, `<phylogeny b="2" a="1"/>`, "phylogeny attributes"},
		{"/genetree/x", `<clade a="1" b="2"/>`, `<clade b="2" a="1"/>`, ""},
		{"/alignment/x", `[1,2]`, `[2,1]`, "EPO blocks"},
		{"/alignment/x?method=LASTZ_NET", `[1,2]`, `[2,1]`, ""},
		{"/taxonomy/name/x", `[{"id":2},{"id":1,"children":[{"id":2}]}]`,
			`[{"id":1,"children":[{"id":2},{"id":3}]},{"id":2}]`, "taxa found by name"},
		{"/taxonomy/name/x", `[{"id":1,"children":[{"id":2}]}]`, `[{"id":1,"children":[{"id":2},{"id":3}]}]`, ""},
	} {
		got := hashOrdersNeeded(Record{Path: c.target, Text: &c.recorded}, []byte(c.response))
		if strings.Join(got, ", ") != c.rules {
			t.Errorf("%s: %s for %s matches by %q, want %q", c.target, c.response, c.recorded, got, c.rules)
		}
	}
}
