package feature

import (
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/omitted"
)

// Finder finds objects of a registry by stable ID.
type Finder struct {
	Genome *genomedb.Registry
	// OnDemand means that Genome holds whatever earlier requests have needed. A search must not depend on that.
	OnDemand bool
}

// Object is the feature that an ID names. One of Gene, Transcript, Protein and Exon is set.
type Object struct {
	Location
	Reader *Reader // reads the object's database

	Gene       *Gene
	Transcript *Transcript
	Protein    *Protein
	Exon       *Exon
}

// Slice returns the genomic location of a gene, transcript or exon. ok is false for a protein.
func (o *Object) Slice() (at assembly.Slice, ok bool) {
	switch {
	case o.Gene != nil:
		return o.Gene.At, true
	case o.Transcript != nil:
		return o.Transcript.At, true
	case o.Exon != nil:
		return o.Exon.At, true
	}
	return assembly.Slice{}, false
}

// Reader returns a Reader for one database of a species. Bad input yields a [genomedb.Refusal].
func (f *Finder) Reader(ctx context.Context, species, kind string) (*Reader, error) {
	s, ok := f.Genome.Resolve(species)
	if !ok && f.Known(species) {
		return nil, genomedb.Refuse("Do not know anything about the species %s and %s database", species, kind)
	}
	if !ok {
		return nil, genomedb.Refuse("Can not find internal name for species '%s'", species)
	}
	db, ok := s.Database(kind)
	if !ok {
		return nil, genomedb.Refuse("There is no %s database of species '%s'", kind, species)
	}
	if !db.HasTable("seq_region") || !db.HasTable("coord_system") {
		return nil, genomedb.Refuse("The %s database of species '%s' has no sequences", kind, species)
	}
	a, err := assembly.Of(ctx, db)
	if err != nil {
		return nil, err
	}
	return &Reader{db, a}, nil
}

// Locate returns the location of each known ID. If the filter sets species, kind and type, every ID gets that location.
func (f *Finder) Locate(ctx context.Context, ids []string, filter Filter) (map[string]Location, error) {
	filter.onDemand = f.OnDemand
	return locate(ctx, f.Genome, ids, filter)
}

// Known reports whether the name is a species or another database owner, such as multi.
func (f *Finder) Known(species string) bool {
	if _, ok := f.Genome.Resolve(species); ok {
		return true
	}
	return slices.ContainsFunc(f.Genome.Databases(), func(d *genomedb.Database) bool {
		return strings.EqualFold(d.Owner, species)
	})
}

// Find loads objects by ID. Each ID is either in found or, with its API error, in failed. err reports a database
// failure.
func (f *Finder) Find(ctx context.Context, ids []string, filter Filter) (found map[string]*Object,
	failed map[string]*genomedb.Refusal, err error) {
	found, failed = map[string]*Object{}, map[string]*genomedb.Refusal{}
	located, err := f.Locate(ctx, ids, filter)
	if err != nil {
		return nil, nil, err
	}
	groups, order := map[Location][]string{}, []Location{}
	for _, id := range ids {
		l, ok := located[id]
		if !ok {
			failed[id] = f.notFound(ctx, id, filter)
			continue
		}
		if groups[l] == nil {
			order = append(order, l)
		}
		groups[l] = append(groups[l], id)
	}
	for _, l := range order {
		if !hasStableIDs(l.Type) {
			for _, id := range groups[l] {
				failed[id] = genomedb.Refuse("Object, %s, type's adaptor does not support fetching by a stable ID for "+
					"ID '%s'", l.Type, id)
			}
			continue
		}
		objects, err := f.load(ctx, l, groups[l])
		if e, ok := err.(*genomedb.Refusal); ok {
			for _, id := range groups[l] {
				failed[id] = e
			}
			continue
		}
		if err != nil {
			return nil, nil, err
		}
		for _, id := range groups[l] {
			if o := objects[id]; o != nil {
				found[id] = o
			} else {
				failed[id] = genomedb.Refuse("No object found for ID %s", id)
			}
		}
	}

	for id := range failed {
		genomedb.TraceOf(ctx).Miss(id)
	}
	return found, failed, nil
}

// notFound refuses an unknown ID. It names the cause if the load left the ID out, and the species is known: to look in
// every species would open all their databases.
func (f *Finder) notFound(ctx context.Context, id string, filter Filter) *genomedb.Refusal {
	unknown := genomedb.Refuse("ID '%s' not found", id)

	species, known := f.Genome.Resolve(filter.Species)
	if filter.Species == "" {
		all := f.Genome.Species()
		if len(all) == 1 {
			species, known = all[0], true
		}
	}
	if !known {
		return unknown
	}

	core, ok := species.Database("core")
	if !ok {
		return unknown
	}

	index, err := omitted.Of(ctx, core)
	if err != nil || index.Named(id) == nil {
		return unknown
	}
	return genomedb.Refuse("ID '%s' not found: %s", id, index.Named(id).Reason())
}

// unsupportedTypes have stable IDs, but this package does not load them.
var unsupportedTypes = []string{"genetree", "family", "operon", "operontranscript"}

// hasStableIDs reports whether objects of a type have stable IDs.
func hasStableIDs(kind string) bool {
	kind = strings.ToLower(kind)
	return slices.Contains([]string{"gene", "transcript", "translation", "exon", predicted}, kind) ||
		slices.Contains(unsupportedTypes, kind)
}

// load loads the objects of one type in one database.
func (f *Finder) load(ctx context.Context, l Location, ids []string) (map[string]*Object, error) {
	kind := strings.ToLower(l.Type)
	if slices.Contains(unsupportedTypes, kind) {
		return nil, nil
	}
	r, err := f.Reader(ctx, l.Species, l.Kind)
	if err != nil {
		return nil, err
	}
	switch kind {
	case "gene":
		return objects(r, l, func() (map[string]*Gene, error) { return r.GenesByID(ctx, ids) },
			func(o *Object, g *Gene) { o.Gene = g })
	case "translation":
		return objects(r, l, func() (map[string]Protein, error) { return r.ProteinsByID(ctx, ids) },
			func(o *Object, p Protein) { o.Protein = &p })
	case "exon":
		return objects(r, l, func() (map[string]*Exon, error) { return r.ExonsByID(ctx, ids) },
			func(o *Object, e *Exon) { o.Exon = e })
	case predicted:
		return objects(r, l, func() (map[string]*Transcript, error) { return r.PredictedByLabel(ctx, ids) },
			func(o *Object, t *Transcript) { o.Transcript = t })
	}
	return objects(r, l, func() (map[string]*Transcript, error) { return r.TranscriptsByID(ctx, ids) },
		func(o *Object, t *Transcript) { o.Transcript = t })
}

func objects[T any](r *Reader, l Location, load func() (map[string]T, error), set func(*Object, T)) (map[string]*Object,
	error) {
	rows, err := load()
	if err != nil {
		return nil, err
	}
	out := make(map[string]*Object, len(rows))
	for id, row := range rows {
		o := &Object{Location: l, Reader: r}
		set(o, row)
		out[id] = o
	}
	return out, nil
}

// Tags returns the cache invalidation tags of the objects' species.
func Tags(found map[string]*Object) (tags []string) {
	for _, o := range found {
		if tag := "species:" + o.Reader.DB.Owner; !slices.Contains(tags, tag) {
			tags = append(tags, tag)
		}
	}
	slices.Sort(tags)
	return tags
}
