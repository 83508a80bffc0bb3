// Package ontology reads terms and their relations from Ensembl's ontology database.
//
// # Decisions
//
// Method names follow the Perl server, which inverts the tree: Ancestors returns the terms below a term, and
// Descendants returns the terms above it.
//
// As on the Perl server, related terms get the ontology and namespace of the requested term. This matters only if a
// relation crosses namespaces.
//
// A name search with more than MaxFound results is an error. The Perl server has no limit, and long lists kill its
// workers.
package ontology
