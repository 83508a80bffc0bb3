package vcfstore

import (
	"bytes"
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
)

// Frequency is the frequency of an allele in a population.
type Frequency struct {
	Population *Population
	Allele     int // an index in Variant.Alleles, or -1 for an ALT that the variant lacks, such as *
	Value      float64
}

// HasAF reports whether the record has the field AF.
func (v *Variant) HasAF() bool { return infoValue(v.info, "AF=") != "" }

// HasManySamples is false if AN says that one observation is a frequency of 1 % or more. The AF of one person's file
// is 0.5 or 1.
func (v *Variant) HasManySamples() bool {
	stated := infoValue(v.info, "AN=")
	if stated == "" {
		return true
	}

	chromosomes, err := strconv.Atoi(stated)
	return err != nil || chromosomes > 100
}

// addFrequencies reads an INFO field, if it states frequencies.
func (d *Details) addFrequencies(v *Variant, populations map[string]*Population, key, value string) {
	switch key {
	case "CAF":
		d.addValues(v, allOfThousandGenomes, strings.Trim(value, "[]"), true)

	case "FREQ": // 1000Genomes:0.9996,.,0.0004|TOPMED:…
		for entry := range strings.SplitSeq(value, "|") {
			study, values, _ := strings.Cut(entry, ":")
			p := studies[study]
			if p == nil {
				p = &Population{Name: study}
			}
			d.addValues(v, p, values, true)
		}

	default:
		p := populations[key]
		if p != nil {
			d.addValues(v, p, value, false)
		}
	}
}

// namesPopulation reports whether a record has a field from which [Variant.Details] may read a frequency in a wanted
// population. MAF counts as a field of the population that decides on minor alleles.
func namesPopulation(record []byte, byKey map[string]*Population, isWanted func(*Population) bool) bool {
	const infoColumn = 7
	for range infoColumn {
		record = record[min(columnEnd(record, 0)+1, len(record)):]
	}
	info, _, _ := bytes.Cut(record, []byte("\t"))

	for field := range bytes.SplitSeq(info, []byte(";")) {
		key, value, _ := bytes.Cut(field, []byte("="))

		switch string(key) {
		case "CAF", "MAF":
			if isWanted(allOfThousandGenomes) {
				return true
			}
		case "FREQ":
			for entry := range bytes.SplitSeq(value, []byte("|")) {
				study, _, _ := bytes.Cut(entry, []byte(":"))
				if p := studies[string(study)]; p != nil && isWanted(p) {
					return true
				}
			}
		default:
			if p := byKey[string(key)]; p != nil && isWanted(p) {
				return true
			}
		}
	}
	return false
}

// addValues reads a list with a value for each ALT, which may follow one for REF. A list of another length is ignored,
// because it does not tell whose values it has.
func (d *Details) addValues(v *Variant, p *Population, list string, startsWithRef bool) {
	alt := 0
	if startsWithRef {
		alt = -1
	}
	if alt+strings.Count(list, ",")+1 != len(v.alts) {
		return
	}

	kept := 0 // the ALTs so far that are among the variant's alleles
	for text := range strings.SplitSeq(list, ",") {
		allele := -1
		switch {
		case alt < 0:
			allele = 0
		case isBases(strings.ToUpper(v.alts[alt])) && !strings.EqualFold(v.alts[alt], v.ref):
			kept++
			allele = kept
		}
		alt++

		if text == "." {
			continue
		}
		x, err := strconv.ParseFloat(text, 64)
		if err == nil && x >= 0 && x <= 1 {
			d.Frequencies = append(d.Frequencies, Frequency{p, allele, x})
		}
	}
}

// Remainder returns the frequency of a reference allele from the sum of the others.
func Remainder(sum float64) float64 { return max(0, math.Round((1-sum)*1e9)/1e9) }

// MinorPopulation returns the name of the population that decides which allele is the minor one.
func MinorPopulation() string { return allOfThousandGenomes.Name }

// findMinorAllele sets the second most frequent allele in the 1000 Genomes Project, which is Ensembl's minor allele.
func (d *Details) findMinorAllele(v *Variant) {
	var seen []Frequency
	sum, hasRef := 0.0, false

	for _, f := range d.Frequencies {
		isRepeated := slices.ContainsFunc(seen, func(s Frequency) bool { return s.Allele == f.Allele })
		if f.Population != allOfThousandGenomes || isRepeated {
			continue
		}

		sum, hasRef = sum+f.Value, hasRef || f.Allele == 0
		if f.Allele >= 0 {
			seen = append(seen, f)
		}
	}
	if len(seen) > 0 && !hasRef {
		seen = slices.Insert(seen, 0, Frequency{Value: Remainder(sum)})
	}

	slices.SortStableFunc(seen, func(a, b Frequency) int { return cmp.Compare(b.Value, a.Value) })
	if len(seen) > 1 && seen[1].Value > 0 {
		d.MinorAllele, d.MinorFrequency = new(v.Alleles[seen[1].Allele]), new(seen[1].Value)
		d.MinorIsDerived = true
	}
}
