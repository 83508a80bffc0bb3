package xrefs

import (
	"context"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/origin/ensembl/shared/unloaded"
)

func idUses(c ensembl.Call) ensembl.Uses {
	data := datakind.Xrefs
	if pattern := option(c, "external_db"); pattern != "" {
		data = datakind.External(pattern)
	}
	return ensembl.Uses{Named: []ensembl.Data{data}, From: ensembl.Dumps}
}

// nameUses names nothing, because a gene is found by its symbol without any cross-references.
var nameUses = ensembl.Uses{Added: []ensembl.Data{datakind.Xrefs}, From: ensembl.Dumps}.Always

// traceName records which data an unknown name would be in, or that a name was found in a lab's own table.
func traceName(ctx context.Context, c ensembl.Call, db *genomedb.Database, name string, found bool) error {
	trace := genomedb.TraceOf(ctx)

	if !found {
		data := unloaded.DataOf(name)
		if prefix := option(c, "external_db"); prefix != "" {
			data = datakind.External(prefix + "%")
		}

		trace.Miss(name)
		trace.Need(string(data))
		return nil
	}
	if !db.HasAddedXrefs() {
		return nil
	}

	r, err := c.Finder().Reader(ctx, db.Owner, db.Kind)
	if err != nil {
		return err
	}

	genes, err := r.GenesByLabel(ctx, []string{name})
	if len(genes) == 0 {
		trace.FindOwn(name)
	}
	return err
}
