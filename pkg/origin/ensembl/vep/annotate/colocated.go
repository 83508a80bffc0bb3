package annotate

import (
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/alleleedit"
	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/annotation/database"
	"mirrornet/pkg/origin/ensembl/vep/result"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// knownMatch is a known variant that has some of a variant's alleles.
type knownMatch struct {
	*annotation.Known
	Shared []sharedAllele // in the order of Variant.Each
}

// sharedAllele is an allele that a known variant has too.
type sharedAllele struct {
	Index int // in Variant.Each
	// Theirs is the known variant's spelling. COSMIC and HGMD publish a label instead of alleles. The label matches each
	// allele with the same interval.
	Theirs string
}

func HasAlleles(k *annotation.Known) bool { return strings.Contains(k.Alleles, "/") }

// searchesKnown reports whether v can have known variants.
func searchesKnown(data *source.Data, v *variant.Variant) bool {
	if v.Structural || len(v.Each) == 0 || data.Known == source.KnownOmitted {
		return false
	}
	databases, ok := data.Source.(*database.Source)
	return !ok || databases.HasKnown()
}

// editsOf appends the edit of each allele of v to list. Every known variant with one of them touches search.
func editsOf(
	list []alleleedit.Edit, v *variant.Variant, genome effect.Bases,
) (edits []alleleedit.Edit, search effect.Range) {
	for i, a := range v.Each {
		e := alleleedit.Of(&a.Variant)
		e.Extend(genome)
		list = append(list, e)

		own := e.Search()
		if len(a.Ref) != a.End-a.Start+1 { // not bases, but a description such as (CA)12
			own.Start = min(own.Start, a.Start)
		}
		if i == 0 {
			search = own
		}
		search.Start, search.End = min(search.Start, own.Start), max(search.End, own.End)
	}
	return list, search
}

// MatchKnown returns the known variants that yield the same sequence as an allele of v, in the order of the source.
// If failed, it includes those that failed quality control.
func MatchKnown(ctx context.Context, data *source.Data, v *variant.Variant, genome *source.Window, failed bool) (
	list []knownMatch, err error) {
	if !searchesKnown(data, v) {
		return nil, nil
	}

	var buffer [2]alleleedit.Edit
	edits, search := editsOf(buffer[:0], v, genome)
	if genome.Err != nil {
		return nil, genome.Err
	}
	found, err := data.Source.Known(ctx, v.On.Name, search.Start, search.End)
	if err != nil {
		return nil, err
	}

	type pair struct {
		name   string
		allele int
	}
	listed := map[pair]int{} // indexes in list
	for i := range found {
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
		k := &found[i]
		if k.Failed && !failed {
			continue
		}

		// A name is listed again only for another allele. A VCF file may have a line for each.
		shared := match(edits, k)
		fresh := shared[:0]
		for _, s := range shared {
			earlier, isListed := listed[pair{k.Name, s.Index}]
			if isListed {
				list[earlier].merge(k, s)
				continue
			}

			if i < len(found)-1 { // most variants have one record, and then need no map
				listed[pair{k.Name, s.Index}] = len(list)
			}
			fresh = append(fresh, s)
		}
		if len(fresh) > 0 {
			list = append(list, knownMatch{k, fresh})
		}
	}
	return list, nil
}

// merge adds what another record of the same name says about one of m's alleles. dbSNP's file has the frequencies of
// an rsID, and ClinVar's has its significance.
func (m *knownMatch) merge(other *annotation.Known, s sharedAllele) {
	ours := m.Shared[slices.IndexFunc(m.Shared, func(a sharedAllele) bool { return a.Index == s.Index })].Theirs

	k := *m.Known // the source keeps the original
	m.Known = &k
	k.Phenotype = k.Phenotype || other.Phenotype
	if k.MinorAllele == "" && other.Range == k.Range {
		k.MinorAllele, k.MinorFrequency = other.MinorAllele, other.MinorFrequency
	}

	// Of two frequencies in one population the last counts, so those of the first record go to the end.
	var added []annotation.Frequency
	for _, f := range other.Frequencies {
		if f.Allele == s.Theirs {
			f.Allele = ours
			added = append(added, f)
		}
	}
	k.Frequencies = append(added, k.Frequencies...)

	isRepeated := k.ClinicalByAllele == "" && slices.Equal(k.ClinicalSignificance, other.ClinicalSignificance)
	if isRepeated || len(other.ClinicalSignificance) == 0 || other.ClinicalByAllele != "" {
		return
	}

	// The other record's terms are those of one allele.
	var byAllele []string
	if k.ClinicalByAllele != "" {
		byAllele = strings.Split(k.ClinicalByAllele, ";")
	} else {
		for _, a := range m.Shared {
			for _, term := range k.ClinicalSignificance {
				byAllele = append(byAllele, a.Theirs+":"+term)
			}
		}
	}

	for _, term := range other.ClinicalSignificance {
		if !slices.Contains(k.ClinicalSignificance, term) {
			k.ClinicalSignificance = append(slices.Clip(k.ClinicalSignificance), term)
		}
		if !slices.Contains(byAllele, ours+":"+term) {
			byAllele = append(byAllele, ours+":"+term)
		}
	}
	k.ClinicalByAllele = strings.Join(byAllele, ";")
}

// match returns the edits that k has.
func match(edits []alleleedit.Edit, k *annotation.Known) (shared []sharedAllele) {
	ref, alts, ok := strings.Cut(k.Alleles, "/")
	if !ok {
		for i := range edits {
			if edits[i].Fills(k.Range) {
				shared = append(shared, sharedAllele{i, variant.OrDash(k.Alleles)})
			}
		}
		return shared
	}

	for alt := range strings.SplitSeq(alts, "/") {
		stored := alleleedit.Stored(k.Start, k.Strand, ref, alt)
		for i := range edits {
			if edits[i].Same(&stored) {
				shared = append(shared, sharedAllele{i, variant.OrDash(alt)})
			}
		}
	}

	slices.SortStableFunc(shared, func(a, b sharedAllele) int { return a.Index - b.Index })
	return slices.CompactFunc(shared, func(a, b sharedAllele) bool { return a.Index == b.Index })
}

// knownVariants returns the field colocated_variants. It is valid until the next call.
func (an *Annotator) knownVariants(ctx context.Context, v *variant.Variant, genome *source.Window) (
	[]result.Colocated, error) {
	matches, err := MatchKnown(ctx, an.Data, v, genome, an.Options.Failed)
	if len(matches) == 0 {
		return nil, err
	}

	an.keys = frequencyKeys(an.keys, v)
	an.known = slices.Grow(an.known[:0], len(matches))[:len(matches)]

	for i, m := range matches {
		d := &an.known[i]
		d.Reset(describeKnown(m.Known))
		for _, s := range m.Shared {
			d.AddAllele(v.Each[s.Index], an.keys[s.Index], s.Theirs, m.Known)
		}
	}
	return an.known, nil
}

// frequencyKeys overwrites keys with the key of each allele in the field frequencies: its variant_allele. If trimming
// gave two alleles the same text, as it does for two deletions, the keys are the alleles of allele_string.
func frequencyKeys(keys []string, v *variant.Variant) []string {
	keys = keys[:0]
	for _, a := range v.Each {
		keys = append(keys, a.Text)
	}

	if len(keys) == 1 {
		return keys
	}

	distinct := slices.Compact(slices.Sorted(slices.Values(keys)))
	if len(distinct) == len(keys) {
		return keys
	}

	untrimmed := strings.Split(v.Alleles, "/")
	for i, a := range v.Each {
		if a.Number < len(untrimmed) {
			keys[i] = variant.OrDash(untrimmed[a.Number])
		}
	}
	return keys
}

// describeKnown converts the fields of a known variant that do not depend on the allele.
func describeKnown(k *annotation.Known) result.Colocated {
	d := result.Colocated{
		ID: k.Name, Sequence: k.Sequence, Start: k.Start, End: k.End, Strand: k.Strand, Alleles: k.Alleles,
		MinorAllele: result.Scalar(k.MinorAllele), Clinical: result.Scalars(k.ClinicalSignificance),
		ClinicalAllele: k.ClinicalByAllele,
		SomaticClass:   k.ClinicalImpact, PubMed: result.Scalars(k.PubMed),
	}
	if k.MinorAllele != "" {
		d.MinorFrequency = result.NumberOf(k.MinorFrequency)
	}
	if k.Somatic {
		d.Somatic = 1
	}
	if k.Phenotype {
		d.Phenotype = 1
	}

	for source := range strings.SplitSeq(k.Synonyms, "--") {
		if name, list, ok := strings.Cut(source, "::"); ok {
			if d.Synonyms == nil {
				d.Synonyms = map[string][]result.Scalar{}
			}
			d.Synonyms[name] = result.Scalars(strings.Split(list, ","))
		}
	}
	return d
}
