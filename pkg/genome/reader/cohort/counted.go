package cohort

import (
	"context"
	"maps"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/genome/reader/vcf"
)

// In a sample's genotype, these stand for an allele that was not called and for one that the variant lacks.
const (
	notCalled   = "."
	otherAllele = ""
)

// addSamples adds the genotypes of a file's samples to o and to counts. ref is the variant's reference allele.
func (r *Reader) addSamples(ctx context.Context, s Source, records []*record, ref string, o *Observed,
	counts *sampleCounts) error {
	if len(s.File.Samples) == 0 {
		return nil
	}
	people, err := r.people(ctx, s)
	if err != nil {
		return err
	}

	for i := range people {
		p := &people[i]
		alleles := genotypeOf(records, i, ref)
		if len(alleles) > 0 && !slices.Contains(alleles, notCalled) && !slices.Contains(alleles, otherAllele) {
			o.Genotypes = append(o.Genotypes, variation.Genotype{Sample: &p.name, Gender: p.gender, Alleles: alleles})
		}

		counts.add(p, alleles)
		if s.Collection.SamplePopulations != nil {
			for _, name := range p.populations {
				o.Assigned[name] = true
			}
		}
	}
	return nil
}

// genotypeOf returns a sample's alleles. A file may have one record for each alternative allele. In such a record, 0
// also stands for the alleles of the others.
func genotypeOf(records []*record, sample int, ref string) (alleles []string) {
	var buffer [2]int
	for _, rec := range records {
		indexes, _ := rec.Genotype(buffer[:0], sample)
		for len(alleles) < len(indexes) {
			alleles = append(alleles, notCalled)
		}

		for i, index := range indexes {
			if index == 0 && alleles[i] == notCalled {
				alleles[i] = ref
			}
		}
		for i, index := range indexes {
			if index <= 0 {
				continue
			}

			isFree := func(allele string) bool { return allele == ref || allele == notCalled }
			if !isFree(alleles[i]) { // without phase, both records say 0/1
				i = slices.IndexFunc(alleles, isFree)
			}
			if i >= 0 {
				alleles[i] = rec.own[index-1]
			}
		}
	}
	return alleles
}

// person is a sample of a file.
type person struct {
	name        string // with the collection's prefix
	gender      *string
	populations []string // those whose frequencies are counted from genotypes
}

// people returns the samples of a file in column order. The caller must not modify them.
func (r *Reader) people(ctx context.Context, s Source) ([]person, error) {
	type peopleOf struct{ file *vcf.File }
	return cached(ctx, r, peopleOf{s.File}, func(ctx context.Context) ([]person, int, error) {
		names := make([]string, len(s.File.Samples))
		for i, sample := range s.File.Samples {
			names[i] = s.Collection.SamplePrefix + sample
		}
		genders, err := r.genders(ctx, names)
		if err != nil {
			return nil, 0, err
		}

		list := make([]person, len(names))
		for i, name := range names {
			list[i] = person{name: name, gender: genders[name]}
		}

		members, err := r.countedPopulations(ctx, s)
		for _, population := range slices.Sorted(maps.Keys(members)) {
			for _, i := range members[population] {
				list[i].populations = append(list[i].populations, population)
			}
		}
		return list, 200 * len(list), err
	})
}

// genders returns the gender of the samples that the database has, by name.
func (r *Reader) genders(ctx context.Context, samples []string) (map[string]*string, error) {
	db, bySample := r.Variation.DB, map[string]*string{}
	if !db.HasTable("sample") || !db.HasTable("individual") {
		return nil, nil
	}

	return bySample, genomedb.EachOf(ctx, db, `SELECT s.name, i.gender FROM {sample} s
		JOIN {individual} i ON i.individual_id = s.individual_id WHERE s.name IN (%s)`, nil, samples,
		func(scan func(...any) error) error {
			var sample string
			var gender *string
			err := scan(&sample, &gender)
			bySample[sample] = gender
			return err
		})
}

// countedPopulations is [Reader.Populations] without those whose frequencies the database stores.
func (r *Reader) countedPopulations(ctx context.Context, s Source) (map[string][]int, error) {
	members, err := r.Populations(ctx, s.Collection, &s.File.Header)
	if err != nil || s.Collection.SamplePopulations != nil || len(members) == 0 {
		return members, err
	}

	counted := map[string][]int{}
	return counted, genomedb.EachOf(ctx, r.Variation.DB,
		"SELECT name FROM {population} WHERE freqs_from_gts = 1 AND name IN (%s)", nil,
		slices.Sorted(maps.Keys(members)), func(scan func(...any) error) error {
			var name string
			err := scan(&name)
			counted[name] = members[name]
			return err
		})
}

// sampleCounts counts alleles and genotypes by population. The zero value is empty.
type sampleCounts struct {
	populations map[string]*populationCounts
}

type populationCounts struct {
	samples            map[string]bool // a sample of several collections counts once
	alleles, genotypes map[string]int64
}

func (c *sampleCounts) add(p *person, alleles []string) {
	if !slices.ContainsFunc(alleles, func(allele string) bool { return allele != notCalled }) {
		return
	}

	genotype := otherAllele
	if !slices.Contains(alleles, otherAllele) {
		genotype = unordered(alleles)
	}

	for _, name := range p.populations {
		counts := c.of(name)
		if counts.samples[p.name] {
			continue
		}
		counts.samples[p.name] = true

		for _, allele := range alleles {
			if allele != notCalled {
				counts.alleles[allele]++
			}
		}
		if !slices.Contains(alleles, notCalled) {
			counts.genotypes[genotype]++
		}
	}
}

func (c *sampleCounts) of(population string) *populationCounts {
	if c.populations == nil {
		c.populations = map[string]*populationCounts{}
	}
	if c.populations[population] == nil {
		c.populations[population] = &populationCounts{map[string]bool{}, map[string]int64{}, map[string]int64{}}
	}
	return c.populations[population]
}

// frequencies returns the frequencies of the populations for which stated has none, sorted by name.
func (c *sampleCounts) frequencies(stated Frequencies) (f Frequencies) {
	for _, name := range slices.Sorted(maps.Keys(c.populations)) {
		isOwn := func(x variation.Frequency) bool { return x.Population == name }
		if !slices.ContainsFunc(stated.Alleles, isOwn) {
			f.Alleles = append(f.Alleles, shares(name, c.populations[name].alleles)...)
		}
		if !slices.ContainsFunc(stated.Genotypes, isOwn) {
			f.Genotypes = append(f.Genotypes, shares(name, c.populations[name].genotypes)...)
		}
	}
	return f
}

// shares converts counts to frequencies. The count of otherAllele adds only to the total.
func shares(population string, counts map[string]int64) (list []variation.Frequency) {
	total := int64(0)
	for _, n := range counts {
		total += n
	}

	for _, of := range slices.Sorted(maps.Keys(counts)) {
		if of != otherAllele {
			list = append(list, variation.Frequency{Population: population, Of: of, Count: new(counts[of]),
				Frequency: rounded(float64(counts[of])/float64(total), perlDigits)})
		}
	}
	return list
}
