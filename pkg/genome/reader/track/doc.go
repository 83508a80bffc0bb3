// Package track loads the features on a slice: genes, transcripts, exons, coding parts, repeats, simple and
// miscellaneous features, bands and constrained elements. A list takes a fixed number of queries, and each uses
// the table's position index.
//
// # Decisions
//
// Rows are sorted in Go. ORDER BY on the primary key can make the database scan the whole table.
//
// Lookup tables (analyses, biotypes, attribute types, external databases) are read once per database into
// [Words].
//
// Genes and transcripts are cached in bounded bins, with their attributes and cross-references. A bin is filled
// on its second request, so a single pass over a genome does no extra work.
package track
