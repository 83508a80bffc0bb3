package examples

import (
	"testing"

	"mirrornet/pkg/ensembl/all"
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
