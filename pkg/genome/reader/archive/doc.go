// Package archive reads the history of stable IDs: their releases, versions and replacements.
//
// A [Reader] works in batches. A list of IDs costs a fixed number of queries.
//
// # Decisions
//
// Mapping sessions with the same time are sorted by ID, and the events of a session by type and ID. The Perl server
// leaves both orders undefined.
package archive
