package origin

import (
	"context"
	"errors"
	"net/http"
	"reflect"
	"strings"
	"testing"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
)

// exampleModule has one endpoint, whose behaviour depends on the requested ID.
func exampleModule(stated, elsewhere []string) ensembl.Module {
	return ensembl.Module{Name: "examples", Endpoints: []ensembl.Endpoint{{
		Spec: apispec.Endpoint{
			ID:        "said",
			Method:    "GET",
			Path:      "/said/{what}",
			Group:     "Things",
			Summary:   "A thing",
			Formats:   []string{apispec.JSON, apispec.FASTA},
			Freshness: fresh,
			Params:    []apispec.Param{{Name: "what", In: apispec.InPath, Type: apispec.String}},
			Examples:  ensembl.Examples(apispec.JSON, stated...),
		},
		Elsewhere: ensembl.Examples(apispec.JSON, elsewhere...),
		Handle: func(_ context.Context, c ensembl.Call) (ensembl.Answer, error) {
			what := c.Path["what"]
			switch {
			case strings.HasPrefix(what, "works"):
				return ensembl.Answer{Value: what}, nil
			case what == "fails":
				return ensembl.Answer{}, errors.New("it does")
			case what == "panics":
				panic("it does")
			case what == "empty":
				return ensembl.Answer{Value: map[string]any{"a": nil, "b": []any{map[string]any{}, ""}}}, nil
			}
			return ensembl.Answer{}, ensembl.NotFound("no %s", what)
		},
	}}}
}

func TestExamplesThatWork(t *testing.T) {
	for _, tc := range []struct {
		stated, elsewhere, want string
		noData                  bool
	}{
		{stated: "works works2", elsewhere: "works3", want: "works works2"},
		{stated: "unknown works empty", elsewhere: "empty works2 works3 works4", want: "works works2 works3"},
		{stated: "fails unknown panics", elsewhere: "fails unknown", want: "fails panics"}, // a 5xx keeps the example
		{stated: "unknown empty", elsewhere: "unknown", want: "unknown", noData: true},
		{},
	} {
		targets := func(s string) (list []string) {
			for what := range strings.FieldsSeq(s) {
				list = append(list, "/said/"+what)
			}
			return list
		}
		h, err := New(Config{Modules: []ensembl.Module{exampleModule(targets(tc.stated), targets(tc.elsewhere))},
			Genome: tinyOf(t, 115)})
		if err != nil {
			t.Fatal(err)
		}
		e := h.Catalogue().Endpoints[0]
		var got []string
		for _, x := range e.Examples {
			got = append(got, x.Target)
		}
		if !reflect.DeepEqual(got, targets(tc.want)) || e.NoData != tc.noData {
			t.Errorf("of %q and %q the catalogue shows %q, without data: %v", tc.stated, tc.elsewhere, got, e.NoData)
		}
		if page := request(h, "GET", "/documentation/info/said", "").Body.String(); strings.Contains(page,
			"has no data for this example") != tc.noData {
			t.Errorf("the page of %q: %s", tc.stated, page)
		}
	}
	// Examples are not tested against an upstream.
	h, err := New(Config{Modules: []ensembl.Module{exampleModule([]string{"/said/unknown"}, []string{"/said/works"})},
		Upstream: http.NotFoundHandler()})
	if err != nil {
		t.Fatal(err)
	}
	if e := h.Catalogue().Endpoints[0]; len(e.Examples) != 1 || e.Examples[0].Target != "/said/unknown" || e.NoData {
		t.Errorf("with an upstream: %+v", e.Examples)
	}
}

func TestHasContent(t *testing.T) {
	for _, tc := range []struct {
		contentType, body string
		want              bool
	}{
		{apispec.JSON, `[]`, false}, {apispec.JSON, `{"mappings":[]}`, false}, {apispec.JSON, `{"A":null}`, false},
		{apispec.JSON, `{"A":0}`, true}, {apispec.JSON, `[false]`, true},
		{apispec.JSON, `{"A":null,"B":{"id":"B"}}`, true}, {apispec.JSON, `{`, false},
		{apispec.XML, "<opt>\n</opt>\n", false}, {apispec.XML, "<opt>\n  <data />\n</opt>\n", false},
		{apispec.XML, `<opt><data id="1"/></opt>`, true}, {apispec.XML, `<opt>text</opt>`, true},
		{apispec.GFF3, "##gff-version 3\n##sequence-region 7 1 2\n", false},
		{apispec.GFF3, "##gff-version 3\n7\t.\tgene\n", true},
		{apispec.FASTA, ">chromosome:X\nNNNN\nNN\n", false}, {apispec.FASTA, ">chromosome:X\nNNNN\nNA\n", true},
		{apispec.Plain, "", false}, {apispec.Plain, "ACGT", true},
		{apispec.TSV, "id\tname\n", false}, {apispec.TSV, "id\tname\nA\tB\n", true},
		{apispec.TSV, "id\tstatus\tname\nA\tnot_found\t\n", false},
	} {
		a := capture{header: http.Header{"Content-Type": {tc.contentType}}, body: []byte(tc.body)}
		if got := a.hasContent(tc.contentType); got != tc.want {
			t.Errorf("%s %q: %v", tc.contentType, tc.body, got)
		}
		if a.hasContent(apispec.BED) {
			t.Errorf("%s passes for another type", tc.contentType)
		}
	}
}

// An endpoint whose database is missing still responds, but is not listed.
func TestNeeds(t *testing.T) {
	for kind, want := range map[ensembl.Data]int{"": 1, "core": 1, "funcgen": 0} {
		m := exampleModule([]string{"/said/works"}, nil)
		m.Endpoints[0].Uses = ensembl.Uses{Essential: kind}.Always
		m = ensembl.NewModule(m.Name, m.Endpoints)
		h, err := New(Config{Modules: []ensembl.Module{m}, Genome: tinyOf(t, 115)})
		if err != nil {
			t.Fatal(err)
		}
		if got := len(h.Catalogue().Endpoints); got != want {
			t.Errorf("%d endpoints that need %q are listed, want %d", got, kind, want)
		}
		if w := request(h, "GET", "/said/works", ""); w.Code != 200 {
			t.Errorf("%q: %d %s", kind, w.Code, w.Body)
		}
	}
}
