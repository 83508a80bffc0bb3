package lookup

import (
	"context"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/feature"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/util/lists"
)

// expandedAtOnce is how many objects of a batch are expanded together. Some genes have thousands of transcripts.
// Larger groups save little CPU time, and soon take more memory than a small origin has.
const expandedAtOnce = 16

// series describes a batch in chunks, sorted by ID, and calls edit on each entry. If null is set, an ID without an
// entry maps to null. Otherwise it is omitted.
func series(
	reg *genomedb.Registry, ids []string, found map[string]*feature.Object, o options, null bool, edit func(id string,
		e *entry),
) *ensembl.Series {
	ids = lists.SortedSet(slices.Clone(ids))

	atOnce := max(len(ids), 1)
	if o.expand {
		atOnce = expandedAtOnce
	}

	return &ensembl.Series{Named: true, Each: func(ctx context.Context, add func(string, any) error) error {
		for some := range slices.Chunk(ids, atOnce) {
			entries, _, err := describe(ctx, reg, some, found, o)
			if err != nil {
				return err
			}

			for _, id := range some {
				var value any
				if e := entries[id]; e != nil {
					edit(id, e)
					value = e
				} else if !null {
					continue
				}
				if err := add(id, value); err != nil {
					return err
				}
			}
		}
		return nil
	}}
}
