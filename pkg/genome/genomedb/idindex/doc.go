// Package idindex reads and writes a data folder's index of stable IDs. The index names the databases that may hold an
// ID, and the caller then asks those. It may name too many, but never too few.
//
// # Decisions
//
// The index stores a hash for each family of IDs, and not each ID. A family is a thousand consecutive numbers in all
// their spellings. Ensembl numbers its IDs densely, so a vertebrate needs a few thousand entries.
//
// The file is a hash table that is read in place. A lookup takes two reads, whatever the number of databases, and each
// read has a checksum.
//
// # Format
//
// Numbers are little-endian, and checksums are CRC-32C.
//
//	header   "mirrornet ids\n\0\0", version u32, bucket bits u32, size of the list u32,
//	         checksum u32 of the header's other fields and the list
//	list     for each database, sorted by key: number of entries u64, size of the key u16, key
//	entries  u64 each, ascending: 44 bits of a family's hash, then 20 bits of the database's place in the list
//	slots    for each bucket: first entry u64, number of entries u32, checksum of the entries u32,
//	         checksum u32 of the bucket's number and the slot's other fields
//
// The first bits of an entry are the number of its bucket.
package idindex
