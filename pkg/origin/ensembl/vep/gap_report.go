package vep

import (
	"cmp"
	"context"
	"slices"

	"mirrornet/pkg/origin/ensembl/vep/annotate"
	"mirrornet/pkg/origin/ensembl/vep/source"
)

// GapReport names the sequences of a stream whose variants look novel or rare only because data is missing. VCF and TSV
// cannot show that. Read it after the stream has ended, and before its data is closed.
type GapReport struct {
	data     *source.Data
	filtered annotate.FilteredSequences
}

// start makes r report on a request. r may be nil.
func (r *GapReport) start(req *request) {
	if r != nil {
		r.data = &req.data
		req.annotate.Filtered = &r.filtered
	}
}

// KnownVariants names the known variants of the results, and reports whether any were looked up.
func (r *GapReport) KnownVariants(ctx context.Context) (editions string, areLookedUp bool, err error) {
	editions, err = r.data.ReadEditions(ctx)
	return editions, r.data.LooksUpKnown(), err
}

// WithoutKnown returns the chromosomes that the loaded VCF files leave out.
func (r *GapReport) WithoutKnown(ctx context.Context) (names []string, err error) {
	for _, id := range r.data.LeftOut() {
		on, err := r.data.Assembly.Sequence(ctx, id)
		if err != nil {
			return nil, err
		}
		names = append(names, on.Name)
	}
	return sortedByLength(names), nil
}

// WithoutFrequencies returns the sequences on which [FileOptions.FilterCommon] had no frequencies to judge by.
func (r *GapReport) WithoutFrequencies(ctx context.Context) (names []string, err error) {
	for id, hasMet := range r.filtered.MetFrequency {
		if hasMet {
			continue
		}

		on, err := r.data.Assembly.Sequence(ctx, id)
		if err != nil {
			return nil, err
		}

		// The input may just have novel variants there.
		has, err := r.data.HasFrequencies(ctx, on)
		if err != nil {
			return nil, err
		}
		if !has {
			names = append(names, on.Name)
		}
	}
	return sortedByLength(names), nil
}

// sortedByLength puts 2 before 10, and the chromosomes before the scaffolds.
func sortedByLength(names []string) []string {
	slices.SortFunc(names, func(a, b string) int { return cmp.Or(len(a)-len(b), cmp.Compare(a, b)) })
	return names
}
