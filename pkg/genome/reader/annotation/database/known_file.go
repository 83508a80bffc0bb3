package database

import (
	"context"
	"slices"
	"strings"
	"unsafe"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/genome/reader/vcffreq"
	"mirrornet/pkg/genome/reader/vcfstore"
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

// FilesOmit reports whether the known variants come from VCF files, and none of those has a record on a sequence.
func (s *Source) FilesOmit(ctx context.Context, on *assembly.Sequence) (bool, error) {
	if !vcfstore.Holds(s.known) {
		return false, nil
	}

	isCovered, err := vcfstore.Of(s.known, s.assembly).Covers(ctx, on)
	return !isCovered, err
}

// knownInVCF returns the known variants of a VCF file that touch an interval. It parses no others, because the file may
// have hundreds between two variants of a person.
func (s *Source) knownInVCF(ctx context.Context, sequence string, start, end int) ([]annotation.Known, error) {
	chunks, err := readTouching(ctx, s, &s.recent.vcfChunks, sequence, start, end)
	if len(chunks) == 0 || err != nil {
		return nil, err
	}
	on, err := s.sequence(ctx, sequence)
	if err != nil {
		return nil, err
	}

	var found []*vcfstore.Variant
	from, to := clip(on, start, end)
	for _, chunk := range chunks {
		variants, err := vcfstore.Of(s.known, s.assembly).Short(ctx, chunk, from, to)
		if err != nil {
			return nil, err
		}

		if found == nil {
			found = variants
		} else {
			found = append(found, variants...)
		}
	}
	if len(found) == 0 {
		return nil, nil
	}

	slices.SortFunc(found, func(a, b *vcfstore.Variant) int { return placeOfVariant(a).compare(placeOfVariant(b)) })
	list := make([]annotation.Known, len(found))
	for i, v := range found {
		list[i] = knownOf(v)
	}
	return list, nil
}

func placeOfVariant(v *vcfstore.Variant) place { return placeOf(int(v.Start), int(v.End), v.ID) }

// loadChunks finds the chunks of the VCF files in an interval, without reading them.
func (s *shared) loadChunks(ctx context.Context, at assembly.Slice) (*features[vcfstore.Place], int64, error) {
	chunks, err := vcfstore.Of(s.known, s.assembly).ChunksOn(ctx, at.On, at.Start, at.End)

	f := &features[vcfstore.Place]{}
	for _, chunk := range chunks {
		f.add(chunk, placeOf(int(chunk.First), int(chunk.Last), chunk.ID))
	}
	return f, int64(cap(f.list)) * int64(unsafe.Sizeof(vcfstore.Place{})+unsafe.Sizeof(place{})), err
}

// loadFromVCF loads all known variants of an interval from a VCF file.
func (s *shared) loadFromVCF(ctx context.Context, at assembly.Slice) (*features[*annotation.Known], int64, error) {
	f := &features[*annotation.Known]{}
	size := int64(0)

	err := vcfstore.Of(s.known, s.assembly).Each(ctx, at.On, at.Start, at.End, func(v *vcfstore.Variant) error {
		if v.Structural() {
			return nil
		}

		k := knownOf(v)
		f.add(&k, placeOfVariant(v))
		size += int64(unsafe.Sizeof(k)) + int64(len(k.Name)+len(k.Alleles)+40*len(k.ClinicalSignificance)) + 40
		size += int64(cap(k.Frequencies)) * int64(unsafe.Sizeof(annotation.Frequency{}))
		return nil
	})
	return f, size, err
}

// knownOf converts a short variant. It copies all text, so that the result does not keep the whole record.
func knownOf(v *vcfstore.Variant) annotation.Known {
	k := annotation.Known{Name: strings.Clone(v.Names[0]), Strand: 1, Alleles: v.AlleleString(), Failed: v.Failed != ""}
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
	return k
}

// frequenciesForVEP returns the frequencies of the alternative alleles in the populations that VEP names. They share
// their text with alleles, the variant's allele string.
func frequenciesForVEP(v *vcfstore.Variant, alleles string, stated []vcfstore.Frequency) (list []annotation.Frequency) {
	if len(stated) == 0 {
		return nil
	}
	texts := slices.AppendSeq(make([]string, 0, 4), strings.SplitSeq(alleles, "/"))

	for _, f := range stated {
		name := f.Population.InVEP
		if name == "" || f.Allele <= 0 {
			continue
		}

		if list == nil {
			list = make([]annotation.Frequency, 0, len(stated)+1) // one more for the overall frequency
		}

		reported := annotation.Frequency{Population: name, Allele: texts[f.Allele], Frequency: f.Value,
			IsCohort: f.Population.IsCohort, IsGroup: f.Population.IsCohort && !f.Population.TellsCommon}
		list = append(list, reported)

		if f.Population.TellsCommon && v.HasManySamples() {
			reported.Population, reported.IsCohort = vcffreq.Overall, false
			list = append(list, reported)
		}
	}
	return list
}
