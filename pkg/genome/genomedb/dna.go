package genomedb

// Package load splits each sequence of the dna table into pieces. SQLite always reads a whole value, and a chromosome
// is too long to read for a few hundred bases. The place column is a piece's rowid. The seq_region_id and sequence
// columns are Ensembl's. In a data folder, one column of packed bases replaces those two.
const (
	DNAPiece   = 16 << 10 // bases per piece; the last piece may be shorter
	DNAPlace   = "place"
	dnaBits    = 24
	MaxDNA     = DNAPiece << dnaBits // the maximum sequence length
	MaxDNAOwns = 1<<(63-dnaBits) - 1 // the highest seq_region_id
)

// DNAOwner returns the seq_region_id of a piece.
func DNAOwner(place int64) int64 { return place >> dnaBits }

// DNAPlaceOf returns the rowid of the piece that holds the base at a 0-based offset of a sequence.
func DNAPlaceOf(seqRegion, offset int64) int64 { return seqRegion<<dnaBits | offset/DNAPiece }
