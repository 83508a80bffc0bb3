package genomedb

import "slices"

// HasAddedXrefs reports whether a user has given this core database a table of cross-references. The table that a load
// downloads with a genome does not count. It opens the database's file, so the caller should keep the result.
func (d *Database) HasAddedXrefs() bool {
	files, _ := d.Sources() // a database that cannot be read serves none

	return slices.ContainsFunc(files, func(f SourceFile) bool { return f.Role == "xrefs" && f.URL == "" })
}
