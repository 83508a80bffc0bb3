package result

import (
	"slices"
	"strings"

	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/vcffreq"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// knownAllele is what a known variant says about one allele of the request.
type knownAllele struct {
	allele *variant.Allele
	key    string // in [Colocated.Frequencies]
	Theirs string // the known variant's spelling, or its label

	Frequencies []Frequency // one for each population
	overall     float64     // the highest frequency in [vcffreq.Overall]
}

// Frequency is the frequency of an allele in a population.
type Frequency struct {
	Population int            // an index in [Populations], or NotListed
	name       string         // in lower case
	Value      ensembl.Number // of a cohort whose files disagree, the highest
	Lowest     ensembl.Number
}

// NotListed is the Population of a user's own cohort.
const NotListed = -1

// In returns the frequency in one of [Populations].
func (k *knownAllele) In(population int) (value ensembl.Number, isStated bool) {
	for _, f := range k.Frequencies {
		if f.Population == population {
			return f.Value, true
		}
	}
	return 0, false
}

// InCohort returns the frequency in a user's own cohort, whose name is in lower case.
func (k *knownAllele) InCohort(name string) (f Frequency, isStated bool) {
	for _, f := range k.Frequencies {
		if f.name == name {
			return f, true
		}
	}
	return f, false
}

// Of returns what c says about an allele. ok is false if c lacks that allele.
func (c *Colocated) Of(a *variant.Allele) (k knownAllele, ok bool) {
	i, ok := slices.BinarySearchFunc(c.matched, a.Number, func(k knownAllele, n int) int { return k.allele.Number - n })
	if !ok {
		return knownAllele{}, false
	}
	return c.matched[i], true
}

// Reset sets c to a variant without alleles. It keeps the memory of those that c had.
func (c *Colocated) Reset(to Colocated) {
	to.matched = c.matched[:0]
	*c = to
}

// AddAllele records that k has an allele. key is the allele's name in [Colocated.Frequencies].
func (c *Colocated) AddAllele(a *variant.Allele, key, theirs string, k *annotation.Known) {
	c.matched = slices.Grow(c.matched, 1)[:len(c.matched)+1]
	match := &c.matched[len(c.matched)-1]
	*match = knownAllele{allele: a, key: key, Theirs: theirs, Frequencies: match.Frequencies[:0]}

	for _, stated := range k.Frequencies {
		if stated.Allele != theirs {
			continue
		}
		if stated.Population == vcffreq.Overall {
			match.overall = max(match.overall, stated.Frequency)
			continue
		}

		f, isReported := reported(stated)
		if !isReported {
			continue
		}

		// Of two frequencies in one population, the last counts. But no order makes one file of a cohort the right one.
		if stated.IsCohort {
			if earlier, isStated := match.InCohort(f.name); isStated {
				f.Value, f.Lowest = max(f.Value, earlier.Value), min(f.Lowest, earlier.Lowest)
			}
		}
		others := slices.DeleteFunc(match.Frequencies, func(earlier Frequency) bool { return earlier.name == f.name })
		match.Frequencies = append(others, f)
	}
}

// reported converts a frequency, if results show its population.
func reported(stated annotation.Frequency) (f Frequency, ok bool) {
	value := ensembl.Number(stated.Frequency)
	if stated.IsCohort {
		return Frequency{NotListed, strings.ToLower(stated.Population), value, value}, true
	}

	f, ok = listed[stated.Population]
	f.Value, f.Lowest = value, value
	return f, ok
}

// listed has a Frequency without a value for each of [Populations].
var listed = func() map[string]Frequency {
	all := map[string]Frequency{}
	for i, name := range Populations {
		all[name] = Frequency{Population: i, name: strings.ToLower(name)}
	}
	return all
}()

// SetFrequencies fills the field Frequencies. Its maps are costly, and the columns of VCF and TSV do not need them.
func (c *Colocated) SetFrequencies() {
	for _, match := range c.matched {
		if len(match.Frequencies) == 0 {
			continue
		}

		byPopulation := make(map[string]any, len(match.Frequencies))
		for _, f := range match.Frequencies {
			byPopulation[f.name] = f.Value
			if f.Lowest < f.Value {
				byPopulation[f.name+vcffreq.Lowest] = f.Lowest
			}
		}

		if c.Frequencies == nil {
			c.Frequencies = map[string]map[string]any{}
		}
		c.Frequencies[match.key] = byPopulation
	}
}

// Populations lists the populations whose frequencies are reported. AF is the global 1000 Genomes frequency.
var Populations = strings.Fields(`AF AFR AMR ASN EAS EUR SAS
	gnomADe gnomADe_AFR gnomADe_AMR gnomADe_ASJ gnomADe_EAS gnomADe_FIN gnomADe_MID
	gnomADe_NFE gnomADe_REMAINING gnomADe_SAS
	gnomADg gnomADg_AFR gnomADg_AMI gnomADg_AMR gnomADg_ASJ gnomADg_EAS gnomADg_FIN gnomADg_MID
	gnomADg_NFE gnomADg_REMAINING gnomADg_SAS`)

// GlobalFrequency returns the frequency of an allele in the 1000 Genomes Project. If c does not tell it, the result is
// that in the whole of a VCF file's samples, or 0.
func (c *Colocated) GlobalFrequency(a *variant.Allele) ensembl.Number {
	match, hasAllele := c.Of(a)
	frequency, isStated := match.In(listed["AF"].Population)

	isMinor := hasAllele && c.MinorFrequency != nil && match.Theirs == string(c.MinorAllele)
	switch {
	case isStated:
		return frequency
	case isMinor:
		return *c.MinorFrequency
	}
	return ensembl.Number(match.overall)
}
