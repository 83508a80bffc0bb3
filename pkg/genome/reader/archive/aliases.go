package archive

import (
	"context"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/idalias"
)

// findAliases answers the failed queries whose IDs are aliases. Each gets the current record of its feature.
func (h *history) findAliases(ctx context.Context, queries []Query, out []*Record, failed []*genomedb.Refusal) error {
	for _, kind := range []string{"Gene", "Transcript", "Translation"} {
		var open []int
		var ids []string
		for i, q := range queries {
			if out[i] == nil && strings.EqualFold(q.Type, kind) {
				open, ids = append(open, i), append(ids, q.ID)
			}
		}

		stableIDs, err := idalias.Listed(ctx, h.reader.DB, kind, ids)
		if err != nil {
			return err
		}

		var features []Query
		for _, id := range stableIDs {
			features = append(features, Query{id, kind})
		}
		if err := h.readCurrent(ctx, features); err != nil {
			return err
		}

		for _, i := range open {
			if id, isAlias := stableIDs[queries[i].ID]; isAlias {
				out[i], failed[i] = h.aliasRecord(id, kind), nil
			}
		}
	}
	return nil
}

// aliasRecord returns the record of a current feature, which need not have a version.
func (h *history) aliasRecord(id, kind string) *Record {
	rec := h.currentRecord(id, kind)
	rec.Current = true

	if version, hasVersion := h.current[key(id, kind)]; hasVersion {
		rec.Version = itoa(version)
	}
	rec.Latest = versioned(id, rec.Version)
	return rec
}
