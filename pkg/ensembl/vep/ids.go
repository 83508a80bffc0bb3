package vep

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"mirrornet/pkg/effect"
	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/genomedb/assembly"
	"mirrornet/pkg/genomedb/holdings"
	"mirrornet/pkg/genomedb/variation"
)

// idLookup holds the variants found for a list of IDs.
type idLookup struct {
	known      map[string]*variation.Known
	structural map[string]*variation.KnownStructural
	registered map[string][]variation.Registered // by ClinGen ID in upper case
}

func (l idLookup) has(name string) bool { return l.known[name] != nil || l.structural[name] != nil }

// variants opens the variation database of the species, to look up names.
func (s *speciesData) variants(ctx context.Context, names []string) (*variation.Reader, error) {
	trace := genomedb.TraceOf(ctx)
	trace.Want("variation") // a VEP cache cannot be searched by ID

	db, ok := s.species.Database("variation")
	if !ok {
		for _, name := range names {
			trace.Miss(name)
		}
		return nil, s.lacksVariation(ctx)
	}
	return &variation.Reader{DB: db, Assembly: s.assembly}, nil
}

// lookUpIDs looks up short and structural variants by name, and alleles by ClinGen ID. Without a variation database it
// finds nothing.
func (q *request) lookUpIDs(ctx context.Context, names, clinGenIDs []string) (found idLookup, err error) {
	if len(names)+len(clinGenIDs) == 0 {
		return found, nil
	}
	if _, ok := q.species.Database("variation"); !ok {
		return found, nil
	}

	known, err := q.variants(ctx, names)
	if err != nil {
		return found, err
	}
	if len(clinGenIDs) > 0 {
		if found.registered, err = known.Registered(ctx, clinGenIDs); err != nil {
			return found, err
		}
	}
	if found.known, err = known.Named(ctx, names); err != nil {
		return found, err
	}

	rest := slices.DeleteFunc(names, found.has)
	found.structural, err = known.NamedStructural(ctx, rest)
	return found, err
}

// skipID records that an ID was not found. If the species has no variation database, that is the reason instead.
func (r *reader) skipID(ctx context.Context, name, reason string) {
	genomedb.TraceOf(ctx).Miss(name)

	var missing *ensembl.Error
	if _, err := r.variants(ctx, nil); errors.As(err, &missing) {
		reason = missing.Message
	}
	r.skipped = append(r.skipped, reason)
}

// addNamed adds one variant for each mapping of an ID.
func (r *reader) addNamed(ctx context.Context, name string, in idLookup) {
	var places []variation.Mapping
	var synonyms []variation.Synonym
	class, structural := "", false
	switch k, w := in.known[name], in.structural[name]; {
	case k != nil:
		places, synonyms, class = k.Mappings, k.Synonyms, k.Class
	case w != nil:
		places, class, structural = w.Mappings, w.Class, true
	default:
		r.skipID(ctx, name, "No variant found with ID '"+name+"'")
		return
	}
	if len(places) == 0 {
		r.skipped = append(r.skipped, "No mappings found for variant '"+name+"'")
	}
	for _, p := range places {
		v := placed(name, class, p)
		v.synonyms = synonyms
		if structural {
			v.alleles = ""
			v.setStructural()
		} else {
			v.setAlleles(v.alleles, r.minimal)
		}
		r.add(v)
	}
}

// placed returns a stored variant at mapping p. The caller builds its alleles.
func placed(name, class string, p variation.Mapping) *variant {
	return &variant{input: name, name: name, sequence: p.On.Name, on: p.On, strand: p.Strand, stored: true,
		class: cmp.Or(p.Class, class), alleles: p.Alleles,
		Range: effect.Range{Start: int(p.Start), End: int(p.End)}}
}

// title returns the sequence name to use in HGVS and SPDI. This is the RefSeq accession if the database has one.
func (q *request) title(ctx context.Context, on *assembly.Sequence) (string, error) {
	if title, ok := q.recent.titles.Load(on.ID); ok {
		return title.(string), nil
	}
	core, _ := q.species.Database("core")
	synonyms, err := holdings.Synonyms(ctx, core, on.ID)
	if err != nil {
		return "", err
	}
	title := on.Name
	for _, y := range synonyms[on.ID] {
		if y.DBName != nil && *y.DBName == "RefSeq_genomic" {
			title = y.Name
			break
		}
	}
	q.recent.titles.Store(on.ID, title)
	return title, nil
}
