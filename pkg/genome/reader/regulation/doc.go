// Package regulation reads regulatory features and transcription factor motifs from an Ensembl regulation
// (funcgen) database.
//
// Like the reference server, it ignores features on sequences that only map to the slice. Valid data has no such
// features.
package regulation
