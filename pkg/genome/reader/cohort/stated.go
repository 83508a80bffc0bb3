package cohort

import (
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/genome/reader/vcf"
)

// add appends the frequencies that the INFO column states for the populations of a collection. ref is the variant's
// reference allele.
func (f *Frequencies) add(c *vcf.Collection, records []*record, ref string) {
	if len(c.InfoPopulations) == 0 {
		return
	}

	infos := make([]info, len(records))
	for i, rec := range records {
		infos[i] = info{record: rec, collection: c, fields: map[string]string{}}
		maps.Insert(infos[i].fields, rec.InfoFields())
	}

	for _, p := range c.InfoPopulations {
		alleles := statedAlleles{population: p, ref: ref}
		for _, in := range infos {
			alleles.read(in)
			f.Genotypes = append(f.Genotypes, in.genotypes(p, ref)...)
		}
		f.Alleles = append(f.Alleles, alleles.frequencies()...)
	}
}

// info is the INFO column of a record.
type info struct {
	*record
	collection *vcf.Collection
	fields     map[string]string
}

// numbers returns the values of the first key that the record has, and that key. A missing value is NaN. If all are
// missing, the list is nil.
func (in info) numbers(keys ...string) (list []float64, key string) {
	i := slices.IndexFunc(keys, func(key string) bool { return in.fields[key] != "" })
	if i < 0 {
		return nil, ""
	}

	valid := false
	for text := range strings.SplitSeq(in.fields[keys[i]], ",") {
		x, err := strconv.ParseFloat(text, 64)
		if err != nil || !(x >= 0 && x < 1<<53) {
			x = math.NaN()
		}
		list, valid = append(list, x), valid || !math.IsNaN(x)
	}
	if !valid {
		return nil, ""
	}
	return list, keys[i]
}

// perAllele returns a field's values for the alternative alleles, and that for the reference allele or NaN.
func (in info) perAllele(keys ...string) (alts []float64, ref float64) {
	list, key := in.numbers(keys...)
	if len(list) <= len(in.Alts) {
		return list, math.NaN()
	}

	at := len(list) - 1 // as in the files of ESP
	switch c := in.collection; {
	case c.HasRefIndex && c.RefIndex >= 0:
		at = min(c.RefIndex, at)
	case slices.ContainsFunc(in.Header.Meta, func(m vcf.Meta) bool {
		return m.Key == "INFO" && m.Fields["ID"] == key && m.Fields["Number"] == "R"
	}):
		at = 0
	}

	ref = list[at]
	return slices.Delete(list, at, at+1)[:len(in.Alts)], ref
}

// statedAlleles collects the allele frequencies of one population from the records of a variant.
type statedAlleles struct {
	population vcf.InfoPopulation
	ref        string

	alts       []variation.Frequency
	stated     *variation.Frequency // of the reference allele, if a record states it
	found      bool
	fromCounts bool
	total      float64 // AN, or 0
	others     float64 // the count or frequency of all alternative alleles, also of those that the variant lacks
}

// read adds a record. Counts come before frequencies, which files round.
func (s *statedAlleles) read(in info) {
	p := s.population
	total := 0.0
	if list, _ := in.numbers("AN"+p.Suffix, p.TotalKey); len(list) == 1 {
		total = list[0]
	}

	values, ref := in.perAllele("AC"+p.Suffix, p.CountKey)
	if total == 0 && !math.IsNaN(ref) {
		total = ref + sum(values)
	}

	if total < 1 { // it counts no allele, and a division by it could overflow
		total = 0
	}

	fromCounts := values != nil && total > 0
	if !fromCounts {
		values, ref = in.perAllele("AF"+p.Suffix, p.FrequencyKey)
	}
	if values == nil {
		return
	}

	// The sum is kept in the unit of the last record.
	switch {
	case s.found && s.fromCounts && !fromCounts:
		s.others /= s.total
	case s.found && !s.fromCounts && fromCounts:
		s.others *= total
	}

	s.found = true
	s.fromCounts = fromCounts
	s.total = total
	s.others += sum(values)

	for i, x := range values {
		if in.own[i] != "" && !math.IsNaN(x) {
			s.alts = append(s.alts, s.frequency(in.own[i], x))
		}
	}
	if !math.IsNaN(ref) {
		s.stated = new(s.frequency(s.ref, ref))
	}
}

func sum(list []float64) (total float64) {
	for _, x := range list {
		if !math.IsNaN(x) {
			total += x
		}
	}
	return total
}

// frequency converts a value of the last record.
func (s *statedAlleles) frequency(allele string, value float64) variation.Frequency {
	f := variation.Frequency{Population: s.population.Name, Of: allele, Frequency: rounded(value, perlDigits)}
	switch {
	case s.fromCounts:
		f.Frequency, f.Count = rounded(value/s.total, infoDigits), new(int64(math.Round(value)))
	case s.total > 0 && value <= 1: // a higher frequency could overflow the count
		f.Count = new(int64(math.Round(value * s.total)))
	}
	return f
}

// frequencies returns the result. Unless a record states it, the reference allele has what the others leave.
func (s *statedAlleles) frequencies() []variation.Frequency {
	if !s.found {
		return nil
	}

	ref := s.frequency(s.ref, 1-rounded(s.others, perlDigits))
	switch {
	case s.stated != nil:
		ref = *s.stated
	case s.fromCounts:
		ref = s.frequency(s.ref, s.total-s.others)
	}

	all := append([]variation.Frequency{ref}, s.alts...)
	return slices.DeleteFunc(all, func(f variation.Frequency) bool { return f.Frequency <= 0 })
}

// genotypes returns a population's genotype frequencies from the fields that ESP defines: GTS lists the genotypes, and
// a field such as EA_GTC counts them.
func (in info) genotypes(p vcf.InfoPopulation, ref string) (list []variation.Frequency) {
	counts, _ := in.numbers(strings.TrimPrefix(p.Suffix+"_GTC", "_"))
	names := strings.Split(in.fields["GTS"], ",")
	if len(counts) != len(names) {
		return nil
	}

	total := sum(counts)
	for i, n := range counts {
		alleles := in.allelesOf(names[i], ref)
		if n > 0 && alleles != nil {
			list = append(list, variation.Frequency{Population: p.Name, Of: unordered(alleles),
				Frequency: rounded(n/total, infoDigits), Count: new(int64(n))})
		}
	}
	return list
}

// genotypeAllele matches one allele of a genotype in GTS: an alternative allele by number, R for REF, or a base.
var genotypeAllele = regexp.MustCompile(`A[0-9]+|[RACGT]`)

// allelesOf reads a genotype of GTS, such as CT or A1R. An allele that the variant lacks keeps the file's spelling.
func (in info) allelesOf(genotype, ref string) (alleles []string) {
	for _, text := range genotypeAllele.FindAllString(strings.ToUpper(genotype), -1) {
		at := slices.Index(in.Alts, text)
		if len(text) > 1 {
			number, _ := strconv.Atoi(text[1:])
			at = number - 1
		}

		switch {
		case text == "R" || text == in.Ref:
			alleles = append(alleles, ref)
		case at < 0 || at >= len(in.Alts):
			return nil
		case in.own[at] == "":
			alleles = append(alleles, in.Alts[at])
		default:
			alleles = append(alleles, in.own[at])
		}
	}
	return alleles
}

// unordered writes a genotype without its phase.
func unordered(alleles []string) string {
	return strings.Join(slices.Sorted(slices.Values(alleles)), "|")
}
