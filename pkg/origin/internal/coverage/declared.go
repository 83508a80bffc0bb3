package coverage

//lint:file-ignore SA1019 ensembl.NewModule derives these fields from Uses, and other programs may set them.

import (
	"context"
	"errors"
	"slices"

	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/batch"
)

// Essential returns the kind of database without which the catalogue omits e, or "".
func Essential(e *ensembl.Endpoint) string { return e.Needs }

// ReadsAllSpecies reports whether a response of e may depend on any species.
func ReadsAllSpecies(e *ensembl.Endpoint) bool { return e.Reads == nil }

// ReadsServerFiles reports whether a response of e may depend on the VCF collections or the reference sets.
func ReadsServerFiles(e *ensembl.Endpoint) bool { return e.Available != nil }

// ReadsOf returns the databases of a request, apart from its species' core database.
func ReadsOf(e *ensembl.Endpoint, call ensembl.Call) (reads ensembl.Reads) {
	if e.Reads != nil {
		reads = e.Reads(call)
	}
	reads.Species = slices.Concat([]string{e.Needs, batch.Option(call, "db_type")}, reads.Species)
	return reads
}

// IsUnserved reports whether a database, table or file that e requires is missing. A failed query does not count.
func IsUnserved(ctx context.Context, e *ensembl.Endpoint, server ensembl.Call) bool {
	return e.Unserved || e.Lacks(server.Genome) || (e.Available != nil && !e.Available(server)) ||
		(e.CheckTables != nil && errors.As(e.CheckTables(ctx, server.Genome), new(*ensembl.Error)))
}
