package examples

import (
	"testing"

	"mirrornet/pkg/origin/ensembl/all"
)

func TestTemplatesNameEndpoints(t *testing.T) {
	declared := map[string]bool{}
	for _, module := range all.Modules() {
		for _, e := range module.Endpoints {
			declared[e.Spec.ID] = true
		}
	}

	for id := range templates {
		if !declared[id] {
			t.Errorf("no endpoint has the ID %s", id)
		}
	}
}

func TestNamesStayText(t *testing.T) {
	v := Values{"species": "s", "symbol": `a/b?"$species`}

	get := v.For("lookup_symbol")
	if len(get) != 1 || get[0].Target != "/lookup/symbol/s/a%2Fb%3F%22$species?expand=1" {
		t.Errorf("GET: %+v", get)
	}

	post := v.For("lookup_symbol_post")
	if len(post) != 1 || post[0].Body != `{"symbols": ["a/b?\"$species"]}` {
		t.Errorf("POST: %+v", post)
	}

	if len(v.For("lookup_id")) > 0 {
		t.Error("there is an example about a gene, but no gene")
	}
}

func TestSubstitutionLiesInTheSecondCodon(t *testing.T) {
	bodies := map[string]string{
		"/map/cds/coding/5..5":            `{"mappings":[{"start":204,"end":204}]}`,
		"/map/cds/unmapped/5..5":          `{"mappings":[]}`,
		"/sequence/region/s/1:204..204:1": `{"seq":"C"}`,
		"/sequence/region/s/1:100..100:1": `{"seq":"A"}`,
	}

	for transcript, want := range map[string]string{"coding": "203 204 C T", "unmapped": "99 100 A G"} {
		v := Values{"species": "s", "sequence": "1", "start": "100", "protein": "p", "transcript": transcript}
		v.addSubstitution(func(target string) []byte { return []byte(bodies[target]) })
		if got := v["offset"] + " " + v["position"] + " " + v["ref"] + " " + v["alt"]; got != want {
			t.Errorf("%s: %s, want %s", transcript, got, want)
		}
	}
}
