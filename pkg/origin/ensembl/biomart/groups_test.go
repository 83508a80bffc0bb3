package biomart

import (
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/schema/coregroup"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/test/kit/fixture"
	"mirrornet/pkg/test/kit/race"
)

// A query is refused before its first byte, or gets the result of the whole database.
func TestQueriesDoNotDependOnGroups(t *testing.T) {
	race.SkipCostly(t)

	dumps := t.TempDir()
	for name, tables := range awkwardDatabases(t) {
		tables = regexp.MustCompile(`(?m)^(gene \(.*)\)$`).ReplaceAllString(tables, "$1, analysis_id int DEFAULT 0)")
		fixture.WriteDump(t, filepath.Join(dumps, name), tables)
	}

	open := func(groups ...string) *genomedb.Registry {
		config := load.Config{From: dumps, DB: t.TempDir(), Groups: groups}
		if _, err := load.Run(t.Context(), config); err != nil {
			t.Fatal(err)
		}
		return fixture.Open(t, config.DB)
	}

	whole, folders := open(), map[string]*genomedb.Registry{}
	for _, group := range coregroup.All() {
		if !testing.Short() || strings.Contains(group, "gene") || group == coregroup.Exons {
			folders[group] = open(group)
		}
	}

	s, err := findDataset(ensembl.Call{Genome: whole}, humanDataset).schema(t.Context())
	if err != nil {
		t.Fatal(err)
	}

	var queries []string
	for _, a := range s.attributes {
		if a.check == nil || !testing.Short() {
			queries = append(queries, "HEADER ensembl_gene_id "+a.name)
		}
	}
	for line := range strings.Lines(fileText(t, "testdata/queries.txt")) {
		if text, isQuery := strings.CutPrefix(strings.TrimSpace(line), "> "); isQuery {
			queries = append(queries, text)
		}
	}

	for _, text := range queries {
		want := fmt.Sprint(resultOf(t, whole, shortQuery(t, text)))

		for group, genome := range folders {
			got, err := resultOf(t, genome, shortQuery(t, text))
			refusal, _ := errors.AsType[*ensembl.Error](err)
			lacksGroups := refusal != nil && refusal.Unloaded != nil && refusal.Unloaded.Missing[0].Groups != nil

			if !lacksGroups && fmt.Sprint(got, err) != want {
				t.Errorf("%s with %s: got %q, %v; want %q", text, group, got, err, want)
			}
		}
	}
}
