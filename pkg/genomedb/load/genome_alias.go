package load

import (
	"context"
	"fmt"

	"mirrornet/pkg/genomedb"
)

// checkNameIsFree refuses a name that is an alias of another species in the file db. The new genome would take over
// that species' requests.
func checkNameIsFree(ctx context.Context, db, name string) error {
	existing, err := genomedb.Open(ctx, genomedb.Config{SQLite: db})
	if err != nil {
		return ctx.Err() // the file is new, or it cannot be served and this load may repair it
	}
	defer existing.Close()

	other, taken := existing.Resolve(name)
	if taken && other.Name != name {
		return fmt.Errorf("%s is an alias of %s in %s: give --species another name, or %[2]s to replace that genome",
			name, other.Name, db)
	}
	return nil
}
