// Package bio provides basic sequence operations: reverse complement, translation with NCBI's codon tables, and
// FASTA line wrapping.
package bio
