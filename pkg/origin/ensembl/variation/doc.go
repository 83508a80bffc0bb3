// Package variation serves /variation, which finds variants by name or by publication.
//
// Synonyms are sorted newest first, and genotyping chips by name. The Perl server's order is random.
//
// # Decisions
//
// A POST takes options only from the query. The Perl server does the same, although it documents them for the body.
//
// If a variant maps to a sequence that the core database lacks, a GET fails and a POST returns an empty object, as in
// the Perl server. This cannot happen if the databases are from the same release.
package variation
