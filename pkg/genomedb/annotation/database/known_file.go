package database

import (
	"context"
	"slices"
	"strings"
	"unsafe"

	"mirrornet/pkg/effect"
	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/genomedb/annotation"
	"mirrornet/pkg/genomedb/assembly"
	"mirrornet/pkg/genomedb/internal/vcfstore"
	"mirrornet/pkg/genomedb/variation"
	"mirrornet/pkg/internal/genomics/vcffreq"
)

// Variants returns a reader for a variation database of reg. If the variants come from a VCF file, the reader predicts
// their consequences with the cache's transcripts.
func (c *Cache) Variants(ctx context.Context, reg *genomedb.Registry, db *genomedb.Database,
	a *assembly.Assembly) (*variation.Reader, error) {
	r := &variation.Reader{DB: db, Assembly: a}
	species, ok := reg.Resolve(db.Owner)
	if !ok || !vcfstore.Holds(db) {
		return r, nil
	}

	source, err := c.Source(ctx, reg, species, annotation.Ensembl)
	if err != nil {
		return nil, err
	}
	r.Transcripts, r.Rules = preparedTranscripts{source.Only(Details{})}, effect.RulesOf(source.core.Release())
	return r, nil
}

// preparedTranscripts implements [variation.Transcripts].
type preparedTranscripts struct{ source *Source }

func (p preparedTranscripts) Overlapping(ctx context.Context, sequence string, start, end int) ([]*effect.Prepared,
	error) {
	found, err := p.source.Transcripts(ctx, sequence, start, end)

	list := make([]*effect.Prepared, len(found))
	for i, t := range found {
		list[i] = t.Prepared
	}
	return list, err
}

func (p preparedTranscripts) WithID(ctx context.Context, id string) (*effect.Prepared, string, error) {
	found, err := p.source.Named(ctx, id)
	for _, t := range found {
		if t.ID == id {
			return t.Prepared, t.Sequence, nil
		}
	}
	return nil, "", err
}

// loadFromVCF loads the known variants of an interval from a VCF file. It copies all text, so that the cache does not
// keep whole records.
func (s *shared) loadFromVCF(ctx context.Context, at assembly.Slice) (*features[*annotation.Known], int64, error) {
	f := &features[*annotation.Known]{}
	size := int64(0)

	err := vcfstore.Of(s.known, s.assembly).Each(ctx, at.On, at.Start, at.End, func(v *vcfstore.Variant) error {
		if v.Structural() {
			return nil
		}

		k := &annotation.Known{Name: strings.Clone(v.Names[0]), Strand: 1, Alleles: v.AlleleString(),
			Failed: v.Failed != ""}
		k.Start, k.End = int(v.Start), int(v.End)

		details := v.Details()
		k.Phenotype = slices.Contains(details.Evidence, "Phenotype_or_Disease")
		if details.MinorAllele != nil && details.MinorFrequency != nil {
			k.MinorAllele, k.MinorFrequency = strings.Clone(*details.MinorAllele), *details.MinorFrequency
		}
		for _, term := range details.Clinical {
			k.ClinicalSignificance = append(k.ClinicalSignificance, strings.Clone(strings.ReplaceAll(term, " ", "_")))
		}

		k.Frequencies = frequenciesForVEP(v, k.Alleles, details.Frequencies)

		f.add(k, placeOf(k.Start, k.End, v.ID))
		size += int64(unsafe.Sizeof(*k)) + int64(len(k.Name)+len(k.Alleles)+40*len(details.Clinical)) + 40
		size += int64(cap(k.Frequencies)) * int64(unsafe.Sizeof(annotation.Frequency{}))
		return nil
	})
	return f, size, err
}

// frequenciesForVEP returns the frequencies of the alternative alleles in the populations that VEP names. They share
// their text with alleles, the variant's allele string.
func frequenciesForVEP(v *vcfstore.Variant, alleles string, stated []vcfstore.Frequency) (list []annotation.Frequency) {
	if len(stated) == 0 {
		return nil
	}
	texts := strings.Split(alleles, "/")

	for _, f := range stated {
		name := f.Population.InVEP
		if name == "" || f.Allele <= 0 {
			continue
		}

		reported := annotation.Frequency{Population: name, Allele: texts[f.Allele], Frequency: f.Value}
		list = append(list, reported)

		if f.Population.TellsCommon && v.HasManySamples() {
			reported.Population = vcffreq.Overall
			list = append(list, reported)
		}
	}
	return list
}
