package feature

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/sqltext"
)

// Filter narrows an ID search. Empty fields match everything.
type Filter struct {
	Species, Kind, Type string
	// Archived includes retired IDs, if a database lists them.
	Archived bool
	// Listed limits the search to the stable_ids database. The Perl server does this if the type parameter is present
	// but empty.
	Listed bool

	onDemand bool // see [Finder.OnDemand]
}

// NewFilter builds a Filter from request parameters. typed is true if the type parameter was present, even if empty. As
// on the Perl server, "0" counts as empty.
func NewFilter(species, kind, objectType string, typed bool) Filter {
	f := Filter{Species: given(species), Kind: given(kind), Type: given(objectType)}
	f.Listed = typed && f.Type == ""
	return f
}

func given(s string) string {
	if s == "0" {
		return ""
	}
	return s
}

// Location is the database and object type of an ID. If the user gave all three fields, they keep the user's spelling.
type Location struct {
	Species string // production name
	Kind    string // database kind, such as core
	Type    string // Gene, Transcript, Translation, Exon …
}

// types lists the object types and their tables in search order. Package idindex must read the same tables.
var types = []struct{ name, table string }{
	{"Gene", "gene"}, {"Transcript", "transcript"}, {"Translation", "translation"}, {"Exon", "exon"},
	{"Operon", "operon"}, {"OperonTranscript", "operon_transcript"},
}

const predicted = "predictiontranscript"

// locate returns the location of each known ID, and records the outcome in the request's trace.
func locate(ctx context.Context, reg *genomedb.Registry, ids []string, f Filter) (map[string]Location, error) {
	located, err := searchRegistry(ctx, reg, ids, f)
	trace := genomedb.TraceOf(ctx)
	if err != nil || trace == nil {
		return located, err
	}

	for _, id := range ids {
		l, ok := located[id]
		if ok {
			trace.Find(id, l.Species)
		} else {
			trace.Miss(id)
			noteUnsearchedExons(ctx, reg, id, f)
		}
	}
	return located, nil
}

// searchRegistry looks up IDs in the stable_ids database, and then in the species.
func searchRegistry(ctx context.Context, reg *genomedb.Registry, ids []string, f Filter) (map[string]Location, error) {
	out := make(map[string]Location, len(ids))
	if strings.EqualFold(f.Type, predicted) && f.Species != "" && f.Kind == "" {
		f.Kind = "core"
	}

	if f.Species != "" && f.Kind != "" && f.Type != "" { // a complete filter needs no search
		for _, id := range ids {
			out[id] = Location{f.Species, f.Kind, f.Type}
		}
		return out, nil
	}

	var species *genomedb.Species
	if f.Species != "" {
		var ok bool
		species, ok = reg.Resolve(f.Species)
		if !ok {
			return out, nil
		}
	}

	if err := searchListed(ctx, reg, ids, f, species, out); err != nil {
		return nil, err
	}
	if f.Listed {
		return out, nil
	}

	if err := searchSpecies(ctx, reg, ids, f, species, out); err != nil {
		return nil, err
	}

	if _, hasList := reg.Database("stable_ids"); hasList {
		return out, nil
	}
	return out, completeUnlisted(ctx, reg, ids, f, species, out)
}

// searchListed locates IDs in the stable_ids database, if there is one.
func searchListed(ctx context.Context, reg *genomedb.Registry, ids []string, f Filter, species *genomedb.Species,
	out map[string]Location) error {
	index, ok := reg.Database("stable_ids")
	if !ok || len(ids) == 0 {
		return nil
	}

	err := searchIndex(ctx, index, current, ids, f, species, out)
	if err != nil || !f.Archived || !index.HasTable("archive_id_lookup") {
		return err
	}
	return searchIndex(ctx, index, archived, missing(ids, out), f, species, out)
}

// searchSpecies locates those IDs that out lacks in one species, or in all if species is nil.
func searchSpecies(ctx context.Context, reg *genomedb.Registry, ids []string, f Filter, species *genomedb.Species,
	out map[string]Location) error {
	ids = slices.DeleteFunc(slices.Clone(ids), func(id string) bool {
		l, listed := out[id]
		return listed && isLoaded(reg, l)
	})
	if len(ids) == 0 {
		return nil
	}

	unloaded := map[string]Location{}
	setAside := false
	var unsearched error // of the first table that may get the IDs by an import

	search := func(db *genomedb.Database, ids []string) error {
		for _, t := range types {
			if f.Type == "" || strings.EqualFold(f.Type, t.name) {
				unsearched = cmp.Or(unsearched, db.CheckFilled(t.table))
			}
		}

		if db.FromAnnotation() && !setAside {
			setAsideUnloaded(reg, out, unloaded)
			setAside = true
		}
		return searchStableIDs(ctx, db, ids, f, db.FromAnnotation(), out)
	}

	var err error
	kind := cmp.Or(f.Kind, "core")
	if species == nil {
		err = reg.SearchIDs(kind, ids, search)
	} else if db, ok := species.Database(kind); ok {
		err = search(db, ids)
	}

	for id, l := range unloaded {
		if _, found := out[id]; !found {
			out[id] = l
		}
	}

	// An ID that another table or species has needs no unfilled table. Any other cannot be called unknown.
	if err == nil && len(missing(ids, out)) > 0 {
		return unsearched
	}
	return err
}

// setAsideUnloaded moves the locations in species that are not loaded. The stable_ids database lists all of Ensembl's
// species, and a genome from annotation files may hold their IDs under another name.
func setAsideUnloaded(reg *genomedb.Registry, located, unloaded map[string]Location) {
	for id, l := range located {
		if !isLoaded(reg, l) {
			unloaded[id] = l
			delete(located, id)
		}
	}
}

func isLoaded(reg *genomedb.Registry, l Location) bool {
	_, loaded := reg.Resolve(l.Species)
	return loaded
}

func missing[T any](ids []string, out map[string]T) (rest []string) {
	for _, id := range ids {
		if _, ok := out[id]; !ok {
			rest = append(rest, id)
		}
	}
	return rest
}

// Queries for the two lookup tables of the stable_ids database.
const (
	current = `SELECT l.stable_id, s.name, l.db_type, l.object_type FROM {stable_id_lookup} l
		JOIN {species} s ON s.species_id = l.species_id WHERE l.stable_id IN (%s)
		ORDER BY l.stable_id, l.species_id, l.db_type, l.object_type`
	archived = `SELECT l.archive_id, s.name, l.db_type, l.object_type FROM {archive_id_lookup} l
		JOIN {species} s ON s.species_id = l.species_id WHERE l.archive_id IN (%s)
		ORDER BY l.archive_id, l.species_id, l.db_type, l.object_type`
)

// searchIndex looks up IDs in the stable_ids database.
func searchIndex(ctx context.Context, index *genomedb.Database, text string, ids []string, f Filter,
	species *genomedb.Species, out map[string]Location) error {
	byKey := map[string]Location{}
	trimmed := make([]string, len(ids))
	for i, id := range ids {
		trimmed[i] = strings.TrimRight(id, " ")
	}

	err := eachID(ctx, index, text, trimmed,
		func(scan func(...any) error) error {
			var id string
			var l Location
			if err := scan(&id, &l.Species, &l.Kind, &l.Type); err != nil {
				return err
			}
			_, seen := byKey[sqltext.Fold(id)]
			ofSpecies := species == nil || strings.EqualFold(l.Species, species.Name)
			ofKind := f.Kind == "" || strings.EqualFold(f.Kind, l.Kind)
			ofType := f.Type == "" || strings.EqualFold(f.Type, l.Type)
			if !seen && ofSpecies && ofKind && ofType {
				byKey[sqltext.Fold(id)] = l
			}
			return nil
		})
	if err != nil {
		return err
	}

	for _, id := range ids {
		if l, ok := byKey[sqltext.Fold(id)]; ok {
			out[id] = l
		}
	}
	return nil
}

// searchStableIDs locates those IDs that out lacks in one database: as they are, then as aliases if these count, and
// then without their versions.
func searchStableIDs(ctx context.Context, db *genomedb.Database, ids []string, f Filter, aliases bool,
	out map[string]Location) error {
	ids = missing(ids, out)
	if len(ids) == 0 {
		return nil
	}

	if err := searchDatabase(ctx, db, ids, f, false, out); err != nil {
		return err
	}

	if aliases {
		if err := searchAliases(ctx, db, ids, f, out); err != nil {
			return err
		}
	}

	return searchDatabase(ctx, db, missing(ids, out), f, true, out)
}

// searchDatabase looks up IDs in one database. The first table that has an ID decides, so later ones are not asked for
// it. If stems is true, searchDatabase strips the versions first.
func searchDatabase(ctx context.Context, db *genomedb.Database, ids []string, f Filter, stems bool,
	out map[string]Location) error {
	wanted, keys := map[string][]string{}, []string{} // wanted holds the IDs that are not found yet, by folded key
	for _, id := range ids {
		key := strings.TrimRight(id, " ")
		if stems {
			var ok bool
			key, _, ok = splitVersion(id)
			if !ok {
				continue
			}
		}

		folded := sqltext.Fold(key)
		wanted[folded] = append(wanted[folded], id)
		keys = append(keys, key)
	}

	for _, t := range types {
		if len(wanted) == 0 {
			return nil
		}

		otherType := f.Type != "" && !strings.EqualFold(f.Type, t.name)
		isInVain := db.Defers(t.table) && !needsExons(db, keys, f)
		isUnfilled := db.CheckFilled(t.table) != nil // searchSpecies reports it
		if otherType || isInVain || isUnfilled || !db.HasColumn(t.table, "stable_id") {
			continue
		}

		here := Location{db.Owner, db.Kind, cmp.Or(f.Type, t.name)}
		before := len(wanted)
		err := eachID(ctx, db, "SELECT stable_id FROM {"+t.table+"} WHERE stable_id IN (%s)", keys,
			func(scan func(...any) error) error {
				var key string
				if err := scan(&key); err != nil {
					return err
				}

				// An ID in another case stays wanted, because a feature of the next type may have the typed one.
				folded := sqltext.Fold(key)
				wanted[folded] = slices.DeleteFunc(wanted[folded], func(id string) bool {
					_, located := out[id]
					typed := strings.HasPrefix(id, key)
					if typed || !located {
						out[id] = here
					}
					return typed
				})

				if len(wanted[folded]) == 0 {
					delete(wanted, folded)
				}
				return nil
			})
		if err != nil {
			return err
		}

		if len(wanted) < before {
			keys = slices.DeleteFunc(keys, func(key string) bool { return wanted[sqltext.Fold(key)] == nil })
		}
	}
	return nil
}
