package feature

import (
	"context"
	"maps"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/idalias"
)

// byIDOrAlias loads objects by stable ID, and tries the remaining IDs as aliases.
func byIDOrAlias[T any](ctx context.Context, db *genomedb.Database, objectType string, ids []string,
	load func(context.Context, []string) (map[string]T, error)) (map[string]T, error) {
	found, err := load(ctx, ids)
	if err != nil {
		return nil, err
	}

	return found, addByAlias(ctx, db, objectType, ids, load, found)
}

// addByAlias adds the objects of those IDs that found lacks and that are aliases.
func addByAlias[T any](ctx context.Context, db *genomedb.Database, objectType string, ids []string,
	load func(context.Context, []string) (map[string]T, error), found map[string]T) error {
	stableIDs, err := idalias.Resolve(ctx, db, objectType, missing(ids, found))
	if err != nil || len(stableIDs) == 0 {
		return err
	}

	objects, err := load(ctx, slices.Compact(slices.Sorted(maps.Values(stableIDs))))
	for alias, stable := range stableIDs {
		object, exists := objects[stable]
		if exists {
			found[alias] = object
		}
	}
	return err
}

// searchAliases locates those IDs that out lacks among the aliases of one database.
func searchAliases(ctx context.Context, db *genomedb.Database, ids []string, f Filter, out map[string]Location) error {
	for _, t := range types {
		if f.Type != "" && !strings.EqualFold(f.Type, t.name) {
			continue
		}

		search := func(ctx context.Context, stableIDs []string) (map[string]Location, error) {
			found := map[string]Location{}
			return found, searchStableIDs(ctx, db, stableIDs, Filter{Type: t.name, onDemand: f.onDemand}, false, found)
		}
		if err := addByAlias(ctx, db, t.name, ids, search, out); err != nil {
			return err
		}
	}
	return nil
}
