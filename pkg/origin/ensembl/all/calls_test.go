package all_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/goldentest"
)

// handlerCall returns the endpoint of a request for JSON, and what the origin would pass to it.
func handlerCall(t *testing.T, h *origin.Handler, method, target string) (ensembl.Endpoint, ensembl.Call) {
	t.Helper()

	index, err := apispec.NewIndex(h.Catalogue())
	if err != nil {
		t.Fatal(err)
	}

	path, query, _ := strings.Cut(target, "?")
	request, _, found := index.Resolve(method, path, query, http.Header{"Accept": {apispec.JSON}})

	for _, module := range all.Modules() {
		for _, e := range module.Endpoints {
			if found && e.Spec.ID == request.Endpoint.ID {
				return e, ensembl.Call{Request: request}
			}
		}
	}

	t.Fatalf("no endpoint serves %s %s", method, target)
	return ensembl.Endpoint{}, ensembl.Call{}
}

// An edge stores each element of a batch as the response to a GET, so the two must be equal.
func checkElementsOfBatches(t *testing.T, h *origin.Handler, genome *genomedb.Registry) {
	for _, c := range []struct{ path, query, body, want string }{
		{"/archive/id", "", `{"id": ["AVG7", "nothing", "AVT1"]}`, "AVG7 [species:avis_ficta], AVT1 [species:avis_ficta]"},
		{"/lookup/id", "", `{"ids": ["AVT1", "nothing", "AVG5"]}`, "AVT1 [species:avis_ficta]"},
		{"/lookup/symbol/bird", "", `{"symbols": ["BETA", "nothing"]}`, "BETA [species:avis_ficta id:AVG2]"},
		{"/sequence/region/bird", "", `{"regions": ["nothing", "1:5-9"]}`, "1:5-9 [species:avis_ficta]"},
		{"/sequence/id", "?type=protein", `{"ids": ["nothing", "AVT1", "AVT2", "AVT3"]}`,
			"AVT1 [species:avis_ficta] only in a batch, AVT3 [species:avis_ficta]"},
		{"/sequence/id", "?type=cds", `{"ids": ["AVE1", "AVT1"]}`, "The type cds can not be use when retrieving an Exon"},
	} {
		endpoint, call := handlerCall(t, h, "POST", c.path+c.query)
		call.Genome, call.PerElement = genome, true
		if err := json.Unmarshal([]byte(c.body), &call.Body); err != nil {
			t.Fatal(err)
		}

		answer, err := endpoint.Handle(t.Context(), call)
		if err != nil {
			t.Fatalf("%s: %v", c.path, err)
		}

		var got []string
		err = answer.Elements(t.Context(), func(e ensembl.Element) error {
			if e.BatchOnly {
				got = append(got, fmt.Sprint(e.ID, " ", e.Answer.Tags, " only in a batch"))
				return nil
			}
			got = append(got, fmt.Sprint(e.ID, " ", e.Answer.Tags))

			value, err := json.Marshal(e.Answer.Value)
			alone := goldentest.Get(h, c.path+"/"+e.ID+".json"+c.query).Body.String()
			if string(value) != strings.TrimSpace(alone) {
				t.Errorf("%s %s:\nin the batch %s\nalone        %s", c.path, e.ID, value, alone)
			}
			return err
		})
		if err != nil {
			got = append(got, err.Error())
		}

		slices.Sort(got)
		if strings.Join(got, ", ") != c.want {
			t.Errorf("%s %s: got %q, want %s", c.path, c.body, got, c.want)
		}
	}
}

// An origin forwards a request if it lacks what the request reads.
func checkReadsOfRequests(t *testing.T, h *origin.Handler, genome *genomedb.Registry) {
	variation := []string{"variation"}

	for target, want := range map[string]ensembl.Reads{
		"/lookup/id/AVG1":                  {FromFiles: true},
		"/lookup/id/AVG1?phenotypes=1":     {Species: variation},
		"/lookup/id/AVG1?object_type=gene": {FromFiles: true, Shared: []string{"stable_ids"}},

		"/overlap/id/AVG1?feature=Gene;feature=exon":      {FromFiles: true},
		"/overlap/id/AVG1?feature=repeat;feature=exon":    {},
		"/overlap/id/AVG1?feature=constrained":            {Shared: []string{"compara"}},
		"/overlap/id/AVG1?feature=motif":                  {Species: []string{"funcgen"}},
		"/overlap/id/AVG1?feature=variation;so_term=stop": {Species: variation, Shared: []string{"ontology"}},
		"/overlap/translation/AVP1":                       {},

		"/sequence/region/bird/1":                     {FromFiles: true},
		"/sequence/region/bird/1?mask=soft":           {},
		"/sequence/region/bird/a?coord_system=contig": {},

		"/map/bird/A1/1:1-2/A2":    {},
		"/map/nothing/A1/1:1-2/A2": {},
	} {
		endpoint, call := handlerCall(t, h, "GET", target)
		call.Genome = genome

		if got := endpoint.Reads(call); !reflect.DeepEqual(got, want) {
			t.Errorf("%s reads %+v, want %+v", target, got, want)
		}
	}
}
