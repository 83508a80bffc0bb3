package all_test

import (
	"context"
	"fmt"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/all"
)

func TestModulesAreBuiltWithNewModule(t *testing.T) {
	for _, m := range all.Modules() {
		for i, derived := range ensembl.NewModule(m.Name, m.Endpoints).Endpoints {
			if derivedFields(derived) != derivedFields(m.Endpoints[i]) {
				t.Errorf("%s: build the module %s with ensembl.NewModule", derived.Spec.ID, m.Name)
			}
		}
	}
}

// derivedFields describes what NewModule derives, on a server without data.
func derivedFields(e ensembl.Endpoint) string {
	call := ensembl.Call{Genome: new(genomedb.Registry)}
	return fmt.Sprint(e.Spec.ID, e.Essential(), e.Lacks(call.Genome), e.ReadsAllSpecies(), e.Reads(call),
		e.ReadsServerFiles(), e.IsUnserved(context.Background(), call))
}
