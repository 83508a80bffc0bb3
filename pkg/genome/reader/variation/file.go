package variation

import (
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/genomedb/sqltext"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/vcfstore"
	"mirrornet/pkg/util/lists"
)

// fileReader reads variants from a VCF file. The other tables of such a database are empty.
type fileReader struct {
	*vcfstore.Store
	owner       string
	transcripts Transcripts
	rules       effect.Rules
}

func (r *Reader) fromFile() bool { return vcfstore.Holds(r.DB) }

func (r *Reader) file() fileReader {
	return fileReader{vcfstore.Of(r.DB, r.Assembly), r.DB.Owner, r.Transcripts, r.Rules}
}

func kindOf(v *vcfstore.Variant) SiteKind {
	if v.Structural() {
		return StructuralSites
	}
	return ShortSites
}

func locate(v *vcfstore.Variant) assembly.Located {
	return assembly.Located{Start: v.Start, End: v.End, Strand: 1}
}

// onSlice calls each for the variants of one kind on a slice that passed their filters.
func (f fileReader) onSlice(ctx context.Context, s assembly.Slice, kind SiteKind,
	each func(*vcfstore.Variant) error) error {
	// search omits the variants that start before least.
	search := func(start, end, least int64) error {
		return f.Each(ctx, s.On, start, end, func(v *vcfstore.Variant) error {
			overlaps := v.Start <= end && v.End >= start
			if !overlaps || v.Start < least || kindOf(v) != kind || v.Failed != "" {
				return nil
			}
			return each(v)
		})
	}

	acrossOrigin := s.Start > s.End+1
	if !acrossOrigin {
		return search(s.Start, s.End, 0)
	}

	if err := search(1, s.End, 0); err != nil {
		return err
	}
	return search(s.Start, s.On.Length, s.End+1)
}

func (f fileReader) eachVariant(ctx context.Context, s assembly.Slice, filter Filter, each func(*Variant) error) error {
	if filter.Somatic || filter.Set != nil {
		return nil
	}

	return f.onSlice(ctx, s, ShortSites, func(v *vcfstore.Variant) error {
		terms, err := f.consequences(ctx, v)
		if err != nil || !filter.Terms.has(terms) {
			return err
		}

		details := v.Details()
		return each(&Variant{ID: v.ID, Located: locate(v), Name: v.Names[0], Source: v.File.Name,
			Alleles: v.AlleleString(), Consequence: MostSevere(terms), Clinical: details.Clinical,
			Frequency: details.MinorFrequency})
	})
}

func (f fileReader) eachStructural(ctx context.Context, s assembly.Slice, each func(*Structural) error) error {
	return f.onSlice(ctx, s, StructuralSites, func(v *vcfstore.Variant) error {
		at := locate(v)
		if !s.Forward() {
			at.Strand = -1
		}
		return each(&Structural{at, v.Names[0]})
	})
}

func (f fileReader) eachSites(ctx context.Context, s assembly.Slice, kind SiteKind, use func([]*Site) error) error {
	return inBatches(vcfstore.ChunkLines, use, func(add func(*Site) error) error {
		return f.onSlice(ctx, s, kind, func(v *vcfstore.Variant) error {
			site, err := f.site(ctx, v)
			if err != nil {
				return err
			}
			return add(site)
		})
	})
}

func (f fileReader) site(ctx context.Context, v *vcfstore.Variant) (*Site, error) {
	site := &Site{Located: locate(v), ID: v.ID, VariantID: v.ID, Name: v.Names[0], Source: v.File.Name}
	if v.Structural() {
		site.Class = v.Class
		return site, nil
	}

	details := v.Details()
	site.Reference, site.Alternatives = v.Alleles[0], v.Alleles[1:]
	site.Clinical = strings.Join(details.Clinical, ",")
	site.MinorAllele, site.Frequency = details.MinorAllele, details.MinorFrequency

	terms, err := f.consequences(ctx, v)
	site.Consequences = sqltext.Split(terms)
	return site, err
}

// places returns those records of a name whose first ID it is. If there are none, it is a synonym of other records.
func (f fileReader) places(ctx context.Context, name string, found []vcfstore.Variant, kind SiteKind) (
	[]vcfstore.Variant, error) {
	found = slices.DeleteFunc(found, func(v vcfstore.Variant) bool { return kindOf(&v) != kind })
	if len(found) == 0 {
		return nil, nil
	}

	// ClinVar's number means one allele of an rsID, so it stays the name of a variant of its own.
	for i, v := range found {
		if strings.EqualFold(v.OwnName, name) {
			others := slices.DeleteFunc(slices.Clone(v.Names), func(n string) bool { return n == v.OwnName })
			found[i].Names = append([]string{v.OwnName}, others...)
		}
	}

	first := found[0].Names[0]
	found = slices.DeleteFunc(found, func(v vcfstore.Variant) bool { return !strings.EqualFold(v.Names[0], name) })
	if len(found) == 0 {
		found, err := f.Named(ctx, first)
		if err != nil {
			return nil, err
		}
		return f.places(ctx, first, found, kind)
	}

	// The filters of one file do not fail the variant of another.
	passedIn := map[*vcfstore.File]bool{}
	for _, v := range found {
		if v.Failed == "" {
			passedIn[v.File] = true
		}
	}
	return slices.DeleteFunc(found, func(v vcfstore.Variant) bool { return len(passedIn) > 0 && !passedIn[v.File] }), nil
}

func (f fileReader) named(ctx context.Context, names []string, kind SiteKind) (map[string]*Known, error) {
	asked := newNameSet(names, f.owner)
	out := map[string]*Known{}

	err := f.EachNamed(ctx, asked.keys, func(key string, found []vcfstore.Variant) error {
		places, err := f.places(ctx, key, found, kind)
		if len(places) == 0 {
			return err
		}

		k, err := f.known(ctx, places)
		for _, name := range asked.by[key] {
			out[name] = k
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return out, nil
}

func (f fileReader) namedStructural(ctx context.Context, names []string) (map[string]*KnownStructural, error) {
	found, err := f.named(ctx, names, StructuralSites)

	out := map[string]*KnownStructural{}
	for name, k := range found {
		out[name] = &KnownStructural{ID: k.ID, Name: k.Name, SourceDescription: k.SourceDescription, Class: k.Class,
			Clinical: k.Clinical, Failed: k.Failed, Mappings: k.Mappings}
	}
	return out, err
}

func (f fileReader) withIDs(ctx context.Context, ids []int64) (list []*Known, err error) {
	found, err := f.WithIDs(ctx, ids)
	if err != nil {
		return nil, err
	}

	for i := range found {
		k, err := f.known(ctx, found[i:i+1])
		if err != nil {
			return nil, err
		}
		list = append(list, k)
	}
	return list, nil
}

// known joins the records of one name. Each record is a mapping, unless another file has its place and alleles.
func (f fileReader) known(ctx context.Context, places []vcfstore.Variant) (*Known, error) {
	first := places[0]
	k := &Known{ID: first.ID, Name: first.Names[0], Class: first.Class, Source: first.File.Name,
		SourceDescription: new(vcfstore.Description(first.File.Name))}

	var frequencies frequencyTable
	minorIsDerived := false
	for i := range places {
		v := &places[i]
		details := v.Details()
		frequencies.add(v, details.Frequencies)

		if !slices.ContainsFunc(places, func(other vcfstore.Variant) bool { return covers(&other, v) }) {
			terms, err := f.consequences(ctx, v)
			if err != nil {
				return nil, err
			}
			k.Mappings = append(k.Mappings, Mapping{ID: v.ID, On: v.On, Start: v.Start, End: v.End, Strand: 1,
				Alleles: v.AlleleString(), Ancestral: details.Ancestral, Consequences: terms, Class: v.Class})
		}

		k.Clinical = lists.AppendNew(k.Clinical, details.Clinical...)
		k.Evidence = lists.AppendNew(k.Evidence, details.Evidence...)

		if k.Frequency == nil {
			k.MinorAllele = details.MinorAllele
			k.Frequency = details.MinorFrequency
			k.Count = details.MinorCount
			minorIsDerived = details.MinorIsDerived
		}
		if v.Failed != "" {
			k.Failed = lists.AppendNew(k.Failed, "Variant failed the filter "+v.Failed)
		}
		for _, name := range v.Names[1:] {
			k.Synonyms = lists.AppendNew(k.Synonyms, Synonym{name, v.File.Name})
		}
	}

	k.Frequencies = frequencies.list()

	// A file may have a record for each allele, and one record does not tell which of them all is the minor one.
	if minorIsDerived && len(places) > 1 {
		k.MinorAllele, k.Frequency = minorAllele(k.Frequencies)
	}
	return k, nil
}

// covers reports whether a, from another file, has the place and all alleles of b. Of two equal ones, the first covers.
func covers(a, b *vcfstore.Variant) bool {
	samePlace := a.On.ID == b.On.ID && a.Start == b.Start && a.End == b.End
	if a.File == b.File || !samePlace {
		return false
	}

	hasAll := func(a, b *vcfstore.Variant) bool {
		return !slices.ContainsFunc(b.Alleles, func(allele string) bool { return !slices.Contains(a.Alleles, allele) })
	}
	return hasAll(a, b) && (a.ID < b.ID || !hasAll(b, a))
}
