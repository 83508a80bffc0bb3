package input

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/origin/ensembl/shared/spelling"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// IDLookup holds the variants found for a list of IDs.
type IDLookup struct {
	known      map[string]*variation.Known
	structural map[string]*variation.KnownStructural
	registered map[string][]variation.Registered // by ClinGen ID in upper case
}

func (l IDLookup) has(name string) bool { return l.known[name] != nil || l.structural[name] != nil }

// LookUp looks up short and structural variants by name, and alleles by ClinGen ID. Without a variation database it
// finds nothing.
func (w *WantedIDs) LookUp(ctx context.Context, data *source.Data) (found IDLookup, err error) {
	names, clinGenIDs := w.names, w.clinGenIDs
	if len(names)+len(clinGenIDs) == 0 {
		return found, nil
	}

	trace := genomedb.TraceOf(ctx)
	if len(clinGenIDs) > 0 || slices.ContainsFunc(names, spelling.IsKnownID) {
		trace.Need(string(datakind.VariantIDs))
	}
	if _, ok := data.Species.Database("variation"); !ok {
		return found, nil
	}

	known, err := data.Variants(ctx, names)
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

	rest := slices.DeleteFunc(slices.Clone(names), found.has)
	found.structural, err = known.NamedStructural(ctx, rest)

	// An rsID is not a lab's own, even if its file has it. All rsIDs of a list should get the same fields.
	for _, name := range names {
		if trace != nil && len(known.DB.VariantFiles()) > 0 && found.has(name) && !spelling.IsKnownID(name) {
			trace.FindOwn(name)
		}
	}
	return found, err
}

// skipID records that an ID was not found. If the species has no variation database, that is the reason instead.
func (r *Reader) skipID(ctx context.Context, name, reason string) {
	genomedb.TraceOf(ctx).Miss(name)

	// Without the data, an omission would read as "not found".
	_, err := r.Data.Variants(ctx, nil)
	if missing, isMissing := errors.AsType[*ensembl.Error](err); isMissing {
		r.KeepPlace(name, missing)
		return
	}
	r.omit(ensembl.BadRequest("%s", reason))
}

// addNamed adds one variant for each mapping of an ID.
func (r *Reader) addNamed(ctx context.Context, name string, in IDLookup) {
	var places []variation.Mapping
	var synonyms []variation.Synonym
	var class string
	var structural bool

	switch small, large := in.known[name], in.structural[name]; {
	case small != nil:
		places = small.Mappings
		synonyms = small.Synonyms
		class = small.Class
	case large != nil:
		places = large.Mappings
		class = large.Class
		structural = true
	default:
		r.skipID(ctx, name, "No variant found with ID '"+name+"'")
		return
	}

	if len(places) == 0 {
		r.omit(ensembl.BadRequest("No mappings found for variant '%s'", name))
	}
	for _, p := range places {
		v := placed(name, class, p)
		v.Synonyms = synonyms
		if structural {
			v.Alleles = ""
			v.SetStructural()
			r.Add(v)
			continue
		}

		if err := keepRowAlleles(v, r.rowAlleles); err != nil {
			r.refuse(v, "%v", err)
			continue
		}
		v.SetAlleles(v.Alleles, r.Options.Minimal)
		r.Add(v)
	}
}

// placed returns a stored variant at mapping p. The caller builds its alleles.
func placed(name, class string, p variation.Mapping) *variant.Variant {
	return &variant.Variant{Input: name, Name: name, Sequence: p.On.Name, On: p.On, Strand: p.Strand, Stored: true,
		Class: cmp.Or(p.Class, class), Alleles: p.Alleles,
		Start: int(p.Start), End: int(p.End)}
}
