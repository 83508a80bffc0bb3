package result

import (
	"context"
	"slices"

	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// A result has a consequence for each pair of an allele and a feature, so it can grow faster than its input. This file
// bounds it.

const (
	// maxConsequences limits the results of a JSON request, and of one line of a stream.
	maxConsequences = 200_000
	// ConsequenceSize is the usual number of bytes of a consequence. Repeated text of this length counts as one more.
	ConsequenceSize = 250
	// basesPerFeature is the usual distance between transcripts. An allele of this length counts as one consequence
	// even where there are none, because its scores are read.
	basesPerFeature = 10_000
	// LongResult is the size from which a stream computes only one result at a time.
	LongResult = 2 << 20
	// maxRepeats is how many bytes of a line with several alleles its result may repeat. Beyond that, they are shortened.
	maxRepeats = 1 << 20
)

// Size estimates the bytes of the results of a JSON request, or of a line of a stream.
type Size struct {
	Total int
	// DeferLong makes a result over [LongResult] end with [ensembl.ErrLongResult].
	DeferLong bool
	// exempt is the part that the limit leaves out: one consequence for each feature that a structural variant spans.
	// The largest size of a variant bounds that part.
	exempt int
}

// Add counts a part of v's result before it is computed. It returns an error if there is no room for it.
func (s *Size) Add(v *variant.Variant, size int) error {
	s.Total += size
	if s.Total <= LongResult {
		return nil
	}
	return s.checkLong(v)
}

// AddFeatures counts v's consequences for some features, of which it overlaps a number.
func (s *Size) AddFeatures(v *variant.Variant, features, overlapped int) error {
	if v.Structural && len(v.Each) > 0 {
		s.exempt += overlapped * (ConsequenceSize + len(variant.Abridged(v.Each[0].Text)))
	}
	return s.Add(v, features*SizePerFeature(v))
}

// AddTranscripts counts v's consequences for the transcripts near its interval.
func (s *Size) AddTranscripts(v *variant.Variant, near []*annotation.Transcript) error {
	if !v.Structural {
		return s.Add(v, max(len(near), 1)*SizePerFeature(v))
	}

	low, high := v.Span()
	overlapped := 0
	for _, t := range near {
		if t.End >= low && t.Start <= high {
			overlapped++
		}
	}

	least := (high - low) / basesPerFeature
	return s.AddFeatures(v, max(len(near), least, 1), max(overlapped, least))
}

// checkLong is the rare part of add, which can thus be inlined.
func (s *Size) checkLong(v *variant.Variant) error {
	switch {
	case s.Total-s.exempt > maxConsequences*ConsequenceSize:
		return ensembl.BadRequest("The results would exceed %d consequences at '%s', which has %d alternative alleles. "+
			"Each %d repeated bases count as one more. Send fewer variants at once or use a stream, split the line with "+
			"bcftools norm -m-, lower distance, or write a long allele as <DEL>, <DUP> or <INS>", maxConsequences,
			variant.Abridged(v.Input), len(v.Each), ConsequenceSize)
	case s.DeferLong:
		return ensembl.ErrLongResult
	}
	return nil
}

// SizePerFeature estimates the bytes of v's consequences for one feature. The first reference allele is free, because
// a long deletion touches many features and few of them repeat its bases.
func SizePerFeature(v *variant.Variant) (size int) {
	for i, a := range v.Each {
		size += ConsequenceSize + len(a.Text)
		if i > 0 {
			size += len(a.Ref)
		}
	}
	return size
}

// GrowForResult grows a buffer for a long result at once. Growing in steps would leave several times its size as
// garbage.
func GrowForResult(b []byte, consequences int) []byte {
	size := consequences * ConsequenceSize
	if size <= LongResult {
		return b
	}
	return slices.Grow(b, size+size/2)
}

// MustShortenAlleles reports whether copies of a text that lists v's alleles must be shortened.
func MustShortenAlleles(v *variant.Variant, copies, length int) bool {
	return len(v.Each) > 1 && copies*length > maxRepeats
}

// CheckedRounds is how many rounds of a loop share one look at the context. It is a power of two.
const CheckedRounds = 64

// Interrupted returns the cause if a request has ended. It looks only in some rounds of a loop, which keeps it cheap.
func Interrupted(ctx context.Context, round int) error {
	if round&(CheckedRounds-1) != CheckedRounds-1 {
		return nil
	}
	return context.Cause(ctx)
}
