package batches

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/upstreamtest"
)

func TestPostOfAGet(t *testing.T) {
	ix := upstreamtest.Index(t)

	groups := map[string]bool{}
	for target, want := range map[string]string{ // the limit, the target and the body
		"/lookup/id/A":                            `200 /lookup/id {"ids":["A"]}`,
		"/lookup/id/A?utr=1;expand=1":             `50 /lookup/id {"expand":1,"ids":["A"],"utr":1}`,
		"/lookup/id/A?expand=1":                   `50 /lookup/id {"expand":1,"ids":["A"]}`,
		"/lookup/id/A?utr=1":                      `200 /lookup/id {"ids":["A"],"utr":1}`,
		"/lookup/id/A?format=condensed":           `200 /lookup/id {"format":"condensed","ids":["A"]}`,
		"/lookup/symbol/human/A":                  `200 /lookup/symbol/human {"symbols":["A"]}`,
		"/lookup/symbol/mouse/A":                  `200 /lookup/symbol/mouse {"symbols":["A"]}`,
		"/variation/human/rs1?genotyping_chips=1": `100 /variation/human?genotyping_chips=1 {"ids":["rs1"]}`,
		"/archive/id/A":                           `100 /archive/id {"id":["A"]}`,
		"/sequence/id/A?type=cds":                 `50 /sequence/id {"ids":["A"],"type":"cds"}`,
		"/sequence/region/human/X:1..9":           `50 /sequence/region/human {"regions":["X:1..9"]}`,
		"/vep/human/id/rs1?hgvs=1":                `25 /vep/human/id {"hgvs":1,"ids":["rs1"]}`,

		"/lookup/id/A.xml":               "",
		"/lookup/id/A?expand=1;expand=1": "",
		"/lookup/id/A?phenotypes=1":      "",
		"/lookup/id/A%20B":               "",
		"/lookup/id/A/more":              "",
		"/archive/id/A.1":                "",
		"/sequence/id/A?type=cdna":       "",
		"/vep/human/id/A":                "",
		"/vep/human/hgvs/A":              "",
		"/xrefs/id/A":                    "",
	} {
		path, query, _ := strings.Cut(target, "?")
		r, _, ok := ix.Resolve("GET", path, query, http.Header{"Accept": {apispec.JSON}})
		if !ok {
			t.Fatalf("%s has no endpoint", target)
		}

		got := ""
		if e := ElementOf(r); e != nil {
			got = fmt.Sprintf("%d %s %s", e.Limit, e.Target, e.Body([]string{e.ID}))
			if groups[e.Group] {
				t.Errorf("%s shares the group %q", target, e.Group)
			}
			groups[e.Group] = true
		}
		if got != want {
			t.Errorf("%s: %q, want %q", target, got, want)
		}
	}
}

func TestWitnessIsTheLastWellFormedElement(t *testing.T) {
	for path, want := range map[string]string{"/vep/{species}/id": "rs2", "/vep/{species}/hgvs": "y"} {
		if got := RuleOf(path).Witness([]string{"rs1", "rs2", "x", "y"}); got != want {
			t.Errorf("%s: %s, want %s", path, got, want)
		}
	}
}

func TestOnlyACertainResultAnswersAGet(t *testing.T) {
	body := []byte("{}")
	for i, p := range []Portion{{Body: body}, {}, {Body: body, BatchOnly: true}, {Body: body, Guessed: true}} {
		if p.AnswersGet() != (i == 0) {
			t.Errorf("%+v: %v", p, p.AnswersGet())
		}
	}
}
