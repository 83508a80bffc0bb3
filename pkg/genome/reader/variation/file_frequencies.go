package variation

import (
	"cmp"
	"slices"
	"strings"

	"mirrornet/pkg/genome/reader/vcfstore"
)

// frequencyTable joins the frequencies in the records of one variant. A file may have a record for each allele, and
// two files may state the same population.
type frequencyTable []populationRow

// populationRow holds the frequencies of one population. They are those of the first place that has any.
type populationRow struct {
	name    string
	first   *vcfstore.Variant
	alleles []Frequency
	sum     float64 // includes the ALTs that the variant lacks
}

func (t *frequencyTable) add(v *vcfstore.Variant, stated []vcfstore.Frequency) {
	for _, f := range stated {
		name := f.Population.Name
		if strings.HasPrefix(name, ":") {
			name = v.File.Name + name
		}

		i := slices.IndexFunc(*t, func(row populationRow) bool { return row.name == name })
		if i < 0 {
			i, *t = len(*t), append(*t, populationRow{name: name, first: v})
		}

		row := &(*t)[i]
		samePlace := v.On.ID == row.first.On.ID && v.Start == row.first.Start
		if !samePlace {
			continue
		}

		if f.Allele < 0 {
			row.sum += f.Value
			continue
		}

		allele := v.Alleles[f.Allele]
		earlier := row.index(allele)

		switch {
		case earlier < 0:
			row.sum += f.Value
			row.alleles = append(row.alleles, Frequency{Population: name, Of: allele, Frequency: f.Value})

		// The files of a cohort disagree. /vep gives the highest too.
		case f.Population.IsCohort && f.Value > row.alleles[earlier].Frequency:
			row.sum += f.Value - row.alleles[earlier].Frequency
			row.alleles[earlier].Frequency = f.Value
		}
	}
}

func (row *populationRow) index(allele string) int {
	return slices.IndexFunc(row.alleles, func(f Frequency) bool { return f.Of == allele })
}

// list returns the frequencies above zero. A reference allele without a stated frequency gets the remainder.
func (t frequencyTable) list() (all []Frequency) {
	for _, row := range t {
		ref := row.first.Alleles[0]
		if len(row.alleles) > 0 && row.index(ref) < 0 {
			all = append(all, Frequency{Population: row.name, Of: ref, Frequency: vcfstore.Remainder(row.sum)})
		}
		all = append(all, row.alleles...)
	}
	return slices.DeleteFunc(all, func(f Frequency) bool { return f.Frequency == 0 })
}

// minorAllele returns the second most frequent allele in the 1000 Genomes Project and its frequency, or nil.
func minorAllele(all []Frequency) (*string, *float64) {
	isOther := func(f Frequency) bool { return f.Population != vcfstore.MinorPopulation() }
	alleles := slices.DeleteFunc(slices.Clone(all), isOther)
	if len(alleles) < 2 {
		return nil, nil
	}

	slices.SortStableFunc(alleles, func(a, b Frequency) int { return cmp.Compare(b.Frequency, a.Frequency) })
	return &alleles[1].Of, &alleles[1].Frequency
}
