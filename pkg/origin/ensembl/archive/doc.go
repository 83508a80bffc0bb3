// Package archive serves /archive: the last release and version of a stable ID, and its replacements.
//
// # Decisions
//
// A batch omits unknown IDs, and an empty result is null, as in the Perl server. If "id" is not a list, the response is
// 400; the Perl server crashes.
package archive
