// Package vcfstore finds the known variants of a species that was loaded with VCF files.
//
// # Layout
//
// The sorted records are divided into chunks: runs of lines on one sequence. The table vcf_chunk has each chunk's
// interval and checksum, and either its place in a bgzip file or its text. The table vcf_name leads from the hash of
// an ID to the chunks that may hold it. Each file has a run of chunk IDs. The chunks of two files may overlap.
// In a data folder, both tables of large files lie in further files, which segments.go describes.
//
// # Records
//
// A record is one variant, whatever its number of ALT alleles. The alleles ".", "*", <*> and <NON_REF> are omitted.
// Other symbols and breakends make a structural variant, which ends as END or SVLEN says. Further IDs are synonyms.
// Records with one ID are one variant with up to 1,000 mappings. If two have a frequency in one population, the first
// counts, or in a cohort the highest. Beside frequencies, the INFO fields AA, MA, MAF, MAC, E_…, CLIN_… and CLNSIG are
// read.
//
// # Decisions
//
// A tabix index is not used. The loader reads every record anyway, and chunks give what that index lacks: checksums,
// the ends of variants that have only SVLEN, and one way to read files of any compression and order.
//
// A search parses only the records that it may want, because annotation needs about one in a hundred of dbSNP's. It
// still inflates whole chunks, because a checksum covers no less.
package vcfstore

import (
	"crypto/sha256"
	_ "embed"
	"encoding/binary"
	"strings"
)

// Format returns the version of the layout for a number of files. Version 1 has one file; 0.3.0 reads no other.
func Format(files int) int { return min(files, 2) }

// FormatWithMovedInsertions is the version of the layout if any file needs [MoveInsertions].
const FormatWithMovedInsertions = 3

// Schema defines the tables.
//
//go:embed tables.sql
var Schema string

const (
	// ChunkLines is the most lines that a chunk has.
	ChunkLines = 256
	// MaxChunk is the highest chunk ID, and a mask for that ID in a name key.
	MaxChunk = 1<<28 - 1
)

// NameKey returns the row of vcf_name for an ID in a chunk. The upper 35 bits are a hash that ignores case.
func NameKey(name string, chunk int64) int64 {
	sum := sha256.Sum256([]byte(strings.ToLower(name)))
	hash := int64(binary.BigEndian.Uint64(sum[:]) >> 1)

	return hash&^MaxChunk | chunk
}

// widths lists the results of Width for SQL.
const widths = `(VALUES (1<<12), (1<<16), (1<<20), (1<<24), (1<<28), (1<<32), (1<<36))`

// Width rounds up the length of a chunk's interval. Each width is searched apart, so that one long variant does not
// widen every search.
func Width(length int64) int64 {
	width := int64(1 << 12)
	for width < length {
		width <<= 4
	}
	return width
}
