package bio

import (
	"bytes"
	"slices"
)

// The IUPAC nucleotide codes and their complements.
const (
	codes       = "ACGTUMRWSYKVHDBNacgtumrwsykvhdbn"
	complements = "TGCAAKYWSRMBDHVNtgcaakywsrmbdhvn"
)

// complementTable holds the complement of each byte. Bytes that are not IUPAC codes map to themselves.
var complementTable = func() (t [256]byte) {
	for i := range t {
		t[i] = byte(i)
	}
	for i := range len(codes) {
		t[codes[i]] = complements[i]
	}
	return t
}()

// ReverseComplement returns the reverse complement of seq. It supports IUPAC ambiguity codes, and preserves case and
// unknown bytes.
func ReverseComplement(seq []byte) []byte {
	out := make([]byte, len(seq))
	for i, c := range seq {
		out[len(seq)-1-i] = complementTable[c]
	}
	return out
}

// FASTAWidth is the line width of Ensembl's FASTA.
const FASTAWidth = 60

// Wrap splits seq into newline-terminated lines of width bytes. An empty sequence has no lines. A width of 0 means
// FASTAWidth.
func Wrap(seq []byte, width int) []byte {
	if width <= 0 {
		width = FASTAWidth
	}
	var b bytes.Buffer
	b.Grow(len(seq) + len(seq)/width + 1)
	for line := range slices.Chunk(seq, width) {
		b.Write(line)
		b.WriteByte('\n')
	}
	return b.Bytes()
}
