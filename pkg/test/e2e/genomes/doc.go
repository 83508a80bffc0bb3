// Package genomes tests the origin on genomes that are loaded from GFF3 or GTF and FASTA files. It compares the
// responses with the publishers' own sequences and with the output of Ensembl's VEP.
//
// The real genomes are in the folder genomes of the reference data (see CONTRIBUTING.md). Their tests are skipped
// without it, and in short runs.
package genomes
