// Package overlap serves /overlap: the features that overlap an interval, an object or a protein.
//
// # Adding a feature type
//
// Write a function that finds the features on a query's slice, in the Perl server's order, and add it to the table in
// sources.go. Each [Feature] writes its fields once, named as in the Perl server's summary_as_hash. JSON, XML and GFF3
// derive from them, and feature_type is added automatically. Guard JSON-only fields with [Fields.JSON]. For extra BED
// columns, see bed.go.
//
// Put the SQL in a package below genomedb. Run one query for each result of [assembly.Assembly.Places], and use that
// place to project the rows onto the slice.
//
// # Decisions
//
// If /overlap/id gets a protein's ID, the error message is just the ID, as in the Perl server. Scripts may match it.
//
// Features encode themselves ([ensembl.JSONAppender]), because encoding/json would scan every byte twice.
//
// The Perl server's 400 for GFF3 and BED, which errNoList describes, is reproduced.
//
// Variants on a protein are sorted by residue. The Perl server's order is random.
//
// The regular expression in "type" uses Go's syntax, which lacks the Perl features that can take exponential time.
package overlap
