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
	allele      *variant.Allele
	Theirs      string         // the known variant's spelling, or its label
	Frequencies map[string]any // by population in lower case; may be nil
	overall     float64        // the highest frequency in [vcffreq.Overall]
}

// Of returns what c says about an allele. ok is false if c lacks that allele.
func (c *Colocated) Of(a *variant.Allele) (k knownAllele, ok bool) {
	i, ok := slices.BinarySearchFunc(c.matched, a.Number, func(k knownAllele, n int) int { return k.allele.Number - n })
	if !ok {
		return knownAllele{}, false
	}
	return c.matched[i], true
}

// AddAllele records that k has an allele, and adds its frequencies under key.
func (c *Colocated) AddAllele(a *variant.Allele, key, theirs string, k *annotation.Known) {
	var frequencies map[string]any
	var overall float64
	for _, f := range k.Frequencies {
		if f.Allele != theirs {
			continue
		}
		if f.Population == vcffreq.Overall {
			overall = max(overall, f.Frequency)
		}
		if !slices.Contains(Populations, f.Population) && !strings.HasPrefix(f.Population, vcffreq.Cohort) {
			continue
		}

		if frequencies == nil {
			frequencies = map[string]any{}
		}
		frequencies[strings.ToLower(f.Population)] = ensembl.Number(f.Frequency)
	}
	c.matched = append(c.matched, knownAllele{a, theirs, frequencies, overall})

	if frequencies == nil {
		return
	}
	if c.Frequencies == nil {
		c.Frequencies = map[string]map[string]any{}
	}
	c.Frequencies[key] = frequencies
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
	frequency, isStated := match.Frequencies["af"].(ensembl.Number)

	isMinor := hasAllele && c.MinorFrequency != nil && match.Theirs == string(c.MinorAllele)
	switch {
	case isStated:
		return frequency
	case isMinor:
		return *c.MinorFrequency
	}
	return ensembl.Number(match.overall)
}
