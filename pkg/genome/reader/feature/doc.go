// Package feature loads genes, transcripts, exons and translations from an Ensembl core database. It derives their
// coding intervals, spliced sequences, untranslated regions and proteins.
//
// A [Reader] works in batches. A list of IDs costs a fixed number of queries.
//
// # Decisions
//
// A gene's transcripts are sorted by database ID, which is the order that the Perl server gets from its database.
//
// If several objects share an ID, as with CCDS, the gene wins, and then the other types in alphabetical order. This
// matches Ensembl's stable ID index.
//
// Unless edits change the sequence, a protein's length is computed from the coding exons and the last codon. Expanding
// a gene must not read megabases.
//
// A non-canonical translation is returned with its own data. The Perl server returns the canonical translation's data
// under the requested ID.
package feature
