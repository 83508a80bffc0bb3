package vep

import (
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/genomedb/annotation"
)

// A result has a consequence for each pair of an allele and a feature, so it can grow faster than its input. This file
// bounds it.

const (
	// maxConsequences limits the results of a JSON request, and of one line of a stream.
	maxConsequences = 200_000
	// consequenceSize is the usual number of bytes of a consequence. Repeated text of this length counts as one more.
	consequenceSize = 250
	// basesPerFeature is the usual distance between transcripts. An allele of this length counts as one consequence
	// even where there are none, because its scores are read.
	basesPerFeature = 10_000
	// longResult is the size from which a stream computes only one result at a time.
	longResult = 2 << 20
	// maxRepeats is how many bytes of a line with several alleles its result may repeat. Beyond that, they are shortened.
	maxRepeats = 1 << 20
)

// resultSize estimates the bytes of the results of a JSON request, or of a line of a stream.
type resultSize struct {
	total int
	// exempt is the part that the limit leaves out: one consequence for each feature that a structural variant spans.
	// The largest size of a variant bounds that part.
	exempt int
}

// add counts a part of v's result before it is computed. It returns an error if there is no room for it.
func (s *resultSize) add(ctx context.Context, v *variant, size int) error {
	s.total += size
	if s.total <= longResult {
		return nil
	}
	return s.checkLong(ctx, v)
}

// addFeatures counts v's consequences for some features, of which it overlaps a number.
func (s *resultSize) addFeatures(ctx context.Context, v *variant, features, overlapped int) error {
	if v.structural && len(v.each) > 0 {
		s.exempt += overlapped * (consequenceSize + len(abridged(v.each[0].text)))
	}
	return s.add(ctx, v, features*v.sizePerFeature())
}

// addTranscripts counts v's consequences for the transcripts near its interval.
func (s *resultSize) addTranscripts(ctx context.Context, v *variant, near []*annotation.Transcript) error {
	if !v.structural {
		return s.add(ctx, v, max(len(near), 1)*v.sizePerFeature())
	}

	low, high := v.span()
	overlapped := 0
	for _, t := range near {
		if t.End >= low && t.Start <= high {
			overlapped++
		}
	}

	least := (high - low) / basesPerFeature
	return s.addFeatures(ctx, v, max(len(near), least, 1), max(overlapped, least))
}

// checkLong is the rare part of add, which can thus be inlined.
func (s *resultSize) checkLong(ctx context.Context, v *variant) error {
	switch {
	case s.total-s.exempt > maxConsequences*consequenceSize:
		return ensembl.BadRequest("The results would exceed %d consequences at '%s', which has %d alternative alleles. "+
			"Each %d repeated bases count as one more. Send fewer variants at once or use a stream, split the line with "+
			"bcftools norm -m-, lower distance, or write a long allele as <DEL>, <DUP> or <INS>", maxConsequences,
			abridged(v.input), len(v.each), consequenceSize)
	case ensembl.DefersLongResults(ctx):
		return ensembl.ErrLongResult
	}
	return nil
}

// sizePerFeature estimates the bytes of v's consequences for one feature. The first reference allele is free, because
// a long deletion touches many features and few of them repeat its bases.
func (v *variant) sizePerFeature() (size int) {
	for i, a := range v.each {
		size += consequenceSize + len(a.text)
		if i > 0 {
			size += len(a.Ref)
		}
	}
	return size
}

// growForResult grows a buffer for a long result at once. Growing in steps would leave several times its size as
// garbage.
func growForResult(b []byte, consequences int) []byte {
	size := consequences * consequenceSize
	if size <= longResult {
		return b
	}
	return slices.Grow(b, size+size/2)
}

// mustShortenAlleles reports whether copies of a text that lists v's alleles must be shortened.
func (v *variant) mustShortenAlleles(copies, length int) bool {
	return len(v.each) > 1 && copies*length > maxRepeats
}

// abridged returns the beginning of a long input.
func abridged(input string) string {
	const limit = 100
	if len(input) <= limit {
		return input
	}
	return strings.ToValidUTF8(input[:limit], "") + "…"
}

// checkedRounds is how many rounds of a loop share one look at the context. It is a power of two.
const checkedRounds = 64

// interrupted returns the cause if a request has ended. It looks only in some rounds of a loop, which keeps it cheap.
func interrupted(ctx context.Context, round int) error {
	if round&(checkedRounds-1) != checkedRounds-1 {
		return nil
	}
	return context.Cause(ctx)
}
