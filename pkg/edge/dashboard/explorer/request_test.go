package explorer

import (
	"net/http"
	"strings"
	"testing"

	"mirrornet/pkg/protocol/apispec"
)

// Converting an example to form values and back gives the same request.
func TestExamplesRoundTrip(t *testing.T) {
	c := catalogue(t)
	ix, err := apispec.NewIndex(c)
	if err != nil {
		t.Fatal(err)
	}
	for i := range c.Endpoints {
		e := &c.Endpoints[i]
		for _, x := range e.Examples {
			held, ok := exampleValues(e, x)
			if !ok {
				t.Errorf("%s: the form cannot hold %s", e.ID, x.Target)
				continue
			}
			at, whole := target(e, held)
			path, query, _ := strings.Cut(at, "?")
			wantPath, wantQuery, _ := strings.Cut(x.Target, "?")
			got, _, ok := ix.Resolve(e.Method, path, query, nil)
			want, _, wanted := ix.Resolve(e.Method, wantPath, wantQuery, nil)
			if !whole || !ok || !wanted || got.Target() != want.Target() {
				t.Errorf("%s became %s", x.Target, at)
			}
			body, _ := bodyOf(e, held, apispec.JSON)
			if e.Method == http.MethodPost && body != x.Body {
				t.Errorf("%s became %s", x.Body, body)
			}
		}
	}
}

func TestPermalinkKeepsOptionsInQuery(t *testing.T) {
	c := catalogue(t)
	given := values{"id": {"rs1"}, "hgvs": {"1"}, "start": {"5"}, "assemblyId": {"GRCh38"}, "population_name": {"CEU"}}

	for id, want := range map[string]string{
		"vep_id_get":       "&hgvs=1&content-type=#id=rs1",
		"ld_id_get":        "&population_name=CEU&content-type=#id=rs1",
		"beacon_query_get": "&assemblyId=GRCh38&content-type=#start=5",
	} {
		if got := permalink(endpointNamed(t, c, id), given, ""); got != "/?endpoint="+id+want {
			t.Errorf("got %s, want it to end in %s", got, want)
		}
	}
}
