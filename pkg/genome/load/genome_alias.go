package load

import (
	"context"
	"fmt"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load/organism"
)

// fitName returns the identity under which a genome joins the species in db. It refuses a name that is another species'
// alias, because the genome would take that species' requests.
func fitName(ctx context.Context, db string, id organism.Identity) (organism.Identity, error) {
	existing, err := genomedb.Open(ctx, genomedb.Config{SQLite: db})
	if err != nil {
		return id, ctx.Err() // the file is new, or it cannot be served and this load may repair it
	}
	defer existing.Close()

	// A genome replaces its earlier load under either name. It must not replace another genome of its species.
	if id.LongName != "" {
		earlier, loaded := existing.Resolve(id.LongName)
		holder, taken := existing.Resolve(id.Name)

		keepsLongName := loaded && earlier.Name == id.LongName
		nameIsTaken := !loaded && taken && holder.Name == id.Name
		if keepsLongName || nameIsTaken {
			id = id.WithLongName()
		}
	}

	other, taken := existing.Resolve(id.Name)
	if !taken || other.Name == id.Name {
		return id, nil
	}

	// A strain has the name of its species only until the species itself is loaded.
	isStrain := other.Core().FromAnnotation() && strings.HasPrefix(other.Name, id.Name+"_")
	if isStrain {
		return id, nil
	}
	return id, fmt.Errorf("%s is an alias of %s in %s: give --species another name, or %[2]s to replace that genome "+
		"and its assembly %[4]s", id.Name, other.Name, db, other.Assembly)
}
