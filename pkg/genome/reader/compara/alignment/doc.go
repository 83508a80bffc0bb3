// Package alignment reads whole-genome alignments from a compara database. A [Set] is the result of one alignment
// method on some genomes. It consists of blocks, and each [Block] is a tree of aligned sequences. The bases come from
// the genomes' core databases.
//
// # Decisions
//
// Blocks are read one batch at a time, and bases one row at a time. The alignment of one megabase of a hundred
// mammals has hundreds of megabytes.
//
// Blocks hold CIGAR lines as text, and only one line is parsed at a time. Parsed lines are several times larger.
package alignment
