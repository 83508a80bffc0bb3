// Package mapping serves /map. It converts cDNA, CDS and protein coordinates to genomic coordinates, and intervals
// between assemblies or coordinate systems.
//
// # Decisions
//
// The Perl server returns 500 for an unknown ID, a missing coding sequence or an end before the start. This package
// returns 400. For some transcripts the Perl server accepts an end before the start, and so does this package.
//
// A position above 2^60 is rejected. The Perl server computes with an inexact value.
package mapping
