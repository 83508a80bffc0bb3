package homology

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/schema/homologyschema"
)

// files describes the loaded homology files. The zero value has none.
type files struct {
	db    *genomedb.Database
	parts map[string][]homologyschema.Part // by species
	named []string                         // the species in either column, sorted
}

func loadedFiles(ctx context.Context, r *genomedb.Registry) (*files, error) {
	db, found := r.Owned(homologyschema.Owner, homologyschema.Kind)
	if !found {
		return &files{}, nil
	}
	if err := db.CheckHeld(ctx); err != nil {
		return nil, err
	}

	return genomedb.Derived(ctx, db, func(context.Context, *genomedb.Database) (*files, error) {
		parts, err := homologyschema.Parts(db.Meta)
		f := &files{db: db, parts: map[string][]homologyschema.Part{}}

		named := map[string]bool{}
		for _, part := range parts {
			f.parts[part.Species] = append(f.parts[part.Species], part)

			named[part.Species] = true
			for other := range part.Rows {
				named[other] = true
			}
		}

		f.named = slices.Sorted(maps.Keys(named))
		return f, err
	})
}

// nameOf returns the name under which the files know a species. A genome may have been loaded under another one.
func (f *files) nameOf(r *genomedb.Registry, name string) string {
	species, isLoaded := r.Resolve(name)
	if !isLoaded || slices.Contains(f.named, name) {
		return name
	}

	for _, candidate := range f.named {
		if same, _ := r.Resolve(candidate); same == species {
			return candidate
		}
	}
	return name
}

// share returns the parts of a species that tell about another.
func (f *files) share(species, other string) []homologyschema.Part {
	return slices.DeleteFunc(slices.Clone(f.parts[species]), func(p homologyschema.Part) bool {
		return p.Among != nil && !slices.Contains(p.Among, other)
	})
}

// check returns a [genomedb.Refusal] unless the loaded files have all pairs of two species, with the wanted details.
// A pair may be in the file of either species. So both need the file of each collection that compares them.
func (f *files) check(r *genomedb.Registry, s *genomedb.Species, own, other string, want Details) error {
	both := slices.Compact([]string{own, other})
	subject := "the orthologues of " + own + " in " + other
	if own == other {
		subject = "the paralogues of " + own
	}

	shares := map[string][]homologyschema.Part{own: f.share(own, other), other: f.share(other, own)}
	var loaded []homologyschema.Part
	for _, species := range both {
		loaded = append(loaded, shares[species]...)
	}

	// The sets of species whose gene trees have such pairs: default, murinae …
	var sets []string
	hasPairs := map[string]bool{} // by collection
	release := 0

	comparesBoth := func(p homologyschema.Part) bool { return p.Rows[partnerOf(p, own, other)] > 0 }
	isInDefault := own != other && slices.ContainsFunc(loaded, func(p homologyschema.Part) bool {
		return setOf(p.Collection) == homologyschema.DefaultSet && comparesBoth(p)
	})

	for _, part := range loaded {
		// A collection that only came with one species' folder must not take away the default set's answer.
		isExtra := isInDefault && part.WholeFolder && setOf(part.Collection) != homologyschema.DefaultSet
		if comparesBoth(part) && !isExtra {
			sets, hasPairs[part.Collection] = append(sets, setOf(part.Collection)), true
		}
		release = cmp.Or(release, part.Release)
	}

	hasRows := sets != nil
	if !hasRows || own == other {
		sets = append(sets, homologyschema.DefaultSet)
	}
	slices.Sort(sets)

	// Vertebrates also have trees of non-coding genes. Annotation files do not tell the division, but the IDs do.
	isVertebrate := s.Division == "EnsemblVertebrates" || s.Core().FromAnnotation()
	for _, part := range loaded {
		hasOtherIDs := len(part.Rows) > 0 && !part.EnsemblIDs
		isVertebrate = isVertebrate && !hasOtherIDs
	}

	var missing []string
	for _, set := range slices.Compact(sets) {
		needed := []string{homologyschema.Coding + "_" + set}

		nonCoding := homologyschema.NonCoding + "_" + set
		if (isVertebrate && set == homologyschema.DefaultSet) || hasPairs[nonCoding] {
			needed = append(needed, nonCoding)
		}

		for _, species := range both {
			if isOutside(f.parts[species], set) {
				continue
			}

			for _, collection := range needed {
				if !hasCollection(shares[species], collection) {
					missing = append(missing, collection+" of "+species)
				}
			}
		}
	}

	lack := f.adviseFiles(r, s, own, other)

	switch {
	case len(loaded) == 0:
		return genomedb.RefuseFor(lack, "This server lacks %s.", subject)
	case missing != nil:
		return genomedb.RefuseFor(lack, "This server lacks homology files that may hold some of %s: %s.", subject,
			strings.Join(missing, ", "))
	case !hasRows:
		return genomedb.RefuseFor(lack, "The loaded homology files have none of %s. Ensembl compares species within "+
			"a division, and strains in collections of their own.", subject)
	case want&WithAncestor != 0:
		return genomedb.RefuseFor(r.Advice(s.Name).NoDumps("multi", "compara"),
			"Ensembl's homology files do not name the last common ancestor, but its compara database does.")
	}

	columns := map[string]Details{
		homologyschema.Headers[homologyschema.GeneOrder]:  WithGeneOrder,
		homologyschema.Headers[homologyschema.Coverage]:   WithGenomeCoverage,
		homologyschema.Headers[homologyschema.Confidence]: WithConfidence,
	}
	for _, part := range loaded {
		// Releases divide the pairs between the files in different ways.
		if part.Release != 0 && part.Release != release {
			return genomedb.RefuseFor(lack, "The homology files with %s are of the releases %d and %d, and must be "+
				"of one.", subject, release, part.Release)
		}

		for _, column := range part.Lacks {
			if want&columns[column] != 0 {
				return genomedb.RefuseFor(lack, "The homology file of %s lacks the column %s.", part.Species, column)
			}
		}
	}
	return nil
}

// partnerOf returns that of two species which is not the part's.
func partnerOf(part homologyschema.Part, a, b string) string {
	if part.Species == a {
		return b
	}
	return a
}

// isOutside reports whether the parts of a species show that Ensembl has no file of it for a set of species. Strains
// and most insects are outside the default set.
func isOutside(parts []homologyschema.Part, set string) bool {
	hasWholeFolder := false

	for _, part := range parts {
		if setOf(part.Collection) == set {
			return false
		}
		hasWholeFolder = hasWholeFolder || part.WholeFolder
	}
	return hasWholeFolder
}

// setOf returns the set of species in the name of a collection, such as murinae for protein_murinae.
func setOf(collection string) string {
	_, set, _ := strings.Cut(collection, "_")
	return set
}

func hasCollection(parts []homologyschema.Part, collection string) bool {
	return slices.ContainsFunc(parts, func(p homologyschema.Part) bool { return p.Collection == collection })
}
