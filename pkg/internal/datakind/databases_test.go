package datakind

import (
	"cmp"
	"testing"

	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/genomedb"
)

func TestModulesKnowTheDatabaseOfEachKind(t *testing.T) {
	for data, k := range kinds {
		e := ensembl.NewModule("m", []ensembl.Endpoint{{Uses: ensembl.Naming(data)}}).Endpoints[0]

		if got := cmp.Or(e.Awaits(new(genomedb.Registry)), core); got != k.database {
			t.Errorf("pkg/ensembl/module.go puts %s in the %s database, want %s", data, got, k.database)
		}
	}
}
