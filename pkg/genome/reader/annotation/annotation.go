// Package annotation defines the input data for consequence prediction: transcripts, regulatory features, motifs, known
// variants and reference bases. A [Source] provides them from a species' databases or from a cache of Ensembl's Variant
// Effect Predictor (VEP).
package annotation

import "context"

// Source provides the annotations of one species. Its methods return the features that overlap a 1-based, inclusive
// interval of a top-level sequence, without duplicates and in a fixed order. An insertion has start = end + 1 and
// overlaps both flanking bases. An unknown sequence has no features.
//
// A Source serves one [Collection] and is safe for concurrent use. Returned values are shared and must not be modified.
type Source interface {
	Transcripts(ctx context.Context, sequence string, start, end int) ([]*Transcript, error)
	Regulatory(ctx context.Context, sequence string, start, end int) ([]*Regulatory, error)
	Motifs(ctx context.Context, sequence string, start, end int) ([]*Motif, error)
	Known(ctx context.Context, sequence string, start, end int) ([]Known, error)
	// Bases returns exactly end - start + 1 upper-case bases of the forward strand. Bases that are unknown or outside
	// the sequence are N.
	Bases(ctx context.Context, sequence string, start, end int) (string, error)
}

// Collection selects a transcript set.
type Collection int

// Merged combines the Ensembl and RefSeq sets.
const (
	Ensembl Collection = iota
	RefSeq
	Merged
)

// Names resolves the reference sequence of an HGVS name to transcripts. The databases implement it even if the Source
// is a VEP cache.
type Names interface {
	// Named returns the transcripts for a transcript ID, protein ID, gene ID or gene symbol. Versions are optional. The
	// preferred transcript comes first. Different genes with the name follow each other, without their copies on Y, on
	// patches and in LRGs. The result is empty for an unknown name.
	Named(ctx context.Context, name string) ([]Placed, error)
}

// Placed is a transcript on a top-level sequence.
type Placed struct {
	Sequence string
	// Key is the transcript's index in database order, among those of its locus.
	Key int
	*Transcript
}
