// Package variation reads an Ensembl variation database. It finds variants and structural variants by slice or
// by name ([Reader.Named]), and reads their locations, alleles, genotypes, frequencies and effects on
// transcripts. If the species was loaded with a VCF file, the variants come from that file.
//
// # Decisions
//
// Variants on a slice are sorted by position, then database ID. This matches the index that the reference server
// uses.
//
// The alternative alleles on a transcript are sorted by descending database ID. The reference server uses
// storage order, which cannot be reproduced.
//
// The database stores only the most specific consequence terms, so a search for a term includes its descendants.
//
// If an allele has no stored score, the score comes from the protein's prediction matrix, found by MD5, as on
// the reference server. PolyPhen scores always come from the matrix, because no column holds the "humvar" model
// that the reference server shows.
package variation
