package genomedb

import (
	"context"
	"slices"
)

// HasAddedXrefs reports whether a user has given this core database a table of cross-references. The table that a load
// downloads with a genome does not count. The first call opens the database's file.
func (d *Database) HasAddedXrefs() bool {
	type added bool
	isAdded := func(f SourceFile) bool { return f.Role == "xrefs" && f.URL == "" }

	found, _ := Derived(context.Background(), d, func(context.Context, *Database) (added, error) {
		files, err := d.Sources()
		return added(slices.ContainsFunc(files, isAdded)), err
	})
	return bool(found) // a database that cannot be read serves none
}
