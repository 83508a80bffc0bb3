// Package variantstore holds the known variants of a compact database. It replaces the tables variation and
// variation_feature, and keeps the columns that the API reads. It also copies from failed_variation and allele what
// VEP needs for most variants, because a query for each variant would cost more than its consequences.
//
// # Layout
//
// Each SQL table of the store is a stream of bytes, cut into rows that each fill one SQLite page. The stream holds
// trees, and a last row holds the format's version and the trees' roots.
//
// A tree has rows that are sorted by one 64-bit key. Its leaves are blocks of a few hundred rows. Its directories are
// blocks too, and list the interval of keys that each child covers.
//
//	variation_feature_blocks  features by position; their row numbers by variant ID; the feature with the lowest ID
//	variation_blocks          variants by ID; their IDs by name
//	failed_variation_blocks   the IDs of the variants that failed Ensembl's checks
//	allele_frequency_blocks   the frequencies of alleles in populations, by variant ID
//
// A block stores its rows by column. A number is the distance from the column's minimum, in as few bits as the maximum
// needs. A text is an index into the column's dictionary, and so is a number if few differ. A name is a text and a
// number, such as rs and 699.
//
// # Decisions
//
// Blocks are not passed through a general compressor. Most of their bits are IDs, which it cannot shorten, and a lookup
// would have to decompress a whole block. With packed columns it reads only the rows that it needs.
//
// A directory records the last base that each child reaches. A long variant therefore adds one block to the searches
// that it overlaps, and nothing to the others.
//
// The tables do not refer to each other, so they load in any order, and a load can resume between them.
//
// Every block has a checksum that includes its offset. Damage to the SQLite pages around it cannot go unnoticed either.
package variantstore
