package feature

import (
	"context"
	"math"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/typedcase"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/sqltext"
	"mirrornet/pkg/genome/reader/assembly"
)

// Reader loads features of one database. It is safe for concurrent use.
type Reader struct {
	DB       *genomedb.Database
	Assembly *assembly.Assembly
}

// eachID runs a query once per chunk of IDs. The text has %s in place of the list.
func eachID[T any](ctx context.Context, db *genomedb.Database, text string, ids []T,
	row func(scan func(...any) error) error) error {
	return genomedb.EachOf(ctx, db, text, nil, ids, row)
}

// places defers the lookup of each feature's sequence until all rows are read. A nested query would wait for a second
// connection while holding the first.
type places []struct {
	sequence int64
	at       *assembly.Slice
}

func (p *places) add(sequence int64, at *assembly.Slice) {
	*p = append(*p, struct {
		sequence int64
		at       *assembly.Slice
	}{sequence, at})
}

func (p places) resolve(ctx context.Context, a *assembly.Assembly) (err error) {
	for _, f := range p {
		if f.at.On, err = a.Sequence(ctx, f.sequence); err != nil {
			return err
		}
	}
	return nil
}

// splitVersion splits "ENSG1.2" into "ENSG1" and 2. A version that overflows becomes MaxInt64, which matches no object.
func splitVersion(id string) (stem string, version int64, ok bool) {
	stem, suffix, _ := strings.CutLast(id, ".")
	if stem == "" || suffix == "" || strings.Trim(suffix, "0123456789") != "" {
		return id, 0, false
	}
	version, err := strconv.ParseInt(suffix, 10, 64)
	if err != nil {
		version = math.MaxInt64
	}
	return stem, version, true
}

// match picks a row for each ID: the oldest with the typed case, or else the oldest. It tries the whole ID first, and
// then its stem and version.
func match[T any](ids []string, rows map[string][]T, identify func(T) (stableID string, version *int64)) map[string]T {
	inTypedCase := func(id string) []T {
		return typedcase.Prefer(rows[sqltext.Fold(id)], id, func(row T) string {
			stableID, _ := identify(row)
			return stableID
		})
	}

	out := make(map[string]T, len(ids))
	for _, id := range ids {
		if all := inTypedCase(id); len(all) > 0 {
			out[id] = all[0]
			continue
		}
		stem, v, ok := splitVersion(strings.TrimRight(id, " "))
		if !ok {
			continue
		}
		for _, row := range inTypedCase(stem) {
			if _, have := identify(row); have != nil && *have == v {
				out[id] = row
				break
			}
		}
	}
	return out
}

// candidates returns each ID and its unversioned stem.
func candidates(ids []string) []string {
	out := make([]string, 0, len(ids))
	for _, id := range ids {
		id = strings.TrimRight(id, " ")
		out = append(out, id)
		if stem, _, ok := splitVersion(id); ok {
			out = append(out, stem)
		}
	}
	return out
}
