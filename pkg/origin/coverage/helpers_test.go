package coverage

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/fixture"
)

// These give a database its meta table. All are of release 115, and have no genes.
var (
	human         = dump{"homo_sapiens/core", "assembly.default=GRCh38 species.alias=human"}
	humanVariants = dump{"homo_sapiens/variation", ""}
	mouse         = dump{"mus_musculus/core", "assembly.default=GRCm39"}
	fly           = dump{"drosophila_melanogaster/core", "species.division=EnsemblMetazoa"}
	yeti          = dump{"yeti/core", genomedb.ReleaseKey + "=none"} // a lab's own genome
)

type dump struct{ database, meta string }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func genomeOf(t *testing.T, dumps ...dump) *genomedb.Registry {
	t.Helper()
	schema, err := os.ReadFile("../testdata/dump/homo_sapiens/core/table.sql")
	must(t, err)

	from := t.TempDir()
	for _, d := range dumps {
		rows := "1\t\\N\tschema_version\t115\n"
		for i, pair := range strings.Fields(d.meta + " species.production_name=" + filepath.Dir(d.database)) {
			rows += fmt.Sprintf("%d\t1\t%s\n", i+2, strings.Replace(pair, "=", "\t", 1))
		}

		dir := filepath.Join(from, d.database)
		must(t, os.MkdirAll(dir, 0o755))
		must(t, os.WriteFile(dir+"/table.sql", schema, 0o644))
		must(t, os.WriteFile(dir+"/meta.txt", []byte(rows), 0o644))
	}

	data := t.TempDir()
	_, err = load.Run(t.Context(), load.Config{From: from, DB: data})
	must(t, err)
	return fixture.Open(t, data)
}

// ensembl115 returns complete data that lacks the yeti. Its mouse has no variants.
func ensembl115() Complete {
	man := Species{Name: "homo_sapiens", Assembly: "GRCh38", Release: 115, Kinds: []string{"core", "variation", "funcgen"}}

	return Complete{Release: "115", Absent: map[string]bool{"yeti": true}, Species: map[string]Species{
		"homo_sapiens": man, "human": man, "hsapiens": man,
		"mus_musculus": {Name: "mus_musculus", Assembly: "GRCm39", Release: 115, Kinds: []string{"core", "funcgen"}},
	}}
}

// A query is a request to an endpoint that takes an ID, a species and strict=1, and what its handler has found.
type query struct {
	uses    ensembl.Uses
	species string
	options string            // such as "strict=1"
	found   map[string]string // species by ID
	missed  []string
	wanted  string
	failed  bool

	onDemand bool
}

func dumpsWith(named ...ensembl.Data) ensembl.Uses {
	return ensembl.Uses{From: ensembl.Dumps, Named: named}
}

func (q query) call(genome *genomedb.Registry) (*ensembl.Endpoint, ensembl.Call) {
	spec := apispec.Endpoint{ID: "gene", Method: http.MethodGet, Path: "/gene/{id}",
		Params: []apispec.Param{{Name: "id"}, {Name: "species"}, {Name: "strict"}, {Name: "db_type"}}}
	e := &ensembl.NewModule("genes", []ensembl.Endpoint{{Spec: spec, Uses: q.uses.Always}}).Endpoints[0]

	call := ensembl.Call{Genome: genome}
	call.Endpoint, call.Path = &e.Spec, map[string]string{"species": q.species}
	if len(q.missed) > 0 {
		call.Path["id"] = q.missed[0]
	}

	if q.onDemand {
		call.Loadable = func(context.Context, string) ([]string, error) { return []string{"rara_avis"}, nil }
	}

	options, _ := url.ParseQuery(q.options)
	for name := range options {
		call.Query = append(call.Query, apispec.Value{Name: name, Value: options.Get(name)})
	}
	return e, call
}

func (q query) gap(ctx context.Context, t *testing.T, c *Coverage) (Gap, ensembl.Call) {
	t.Helper()
	ctx, trace := genomedb.WithTrace(ctx)
	for id, species := range q.found {
		trace.Find(id, species)
	}
	for _, id := range q.missed {
		trace.Miss(id)
	}
	if q.wanted != "" {
		trace.Want(q.wanted)
	}

	e, call := q.call(c.genome)
	gap, err := c.After(ctx, e, call, trace, q.failed)
	must(t, err)
	return gap, call
}
