package vcfstore

import (
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/reader/vcf"
)

// Details holds what the INFO fields say about a variant. Unknown values are nil.
type Details struct {
	Ancestral, MinorAllele *string
	MinorFrequency         *float64
	MinorCount             *int64
	MinorIsDerived         bool // from Frequencies, because the record states no minor allele
	Clinical, Evidence     []string
	Frequencies            []Frequency
}

// evidence maps INFO flags to the names in a variation database.
var evidence = map[string]string{
	"E_Freq": "Frequency", "E_1000G": "1000Genomes", "E_Hapmap": "HapMap", "E_Cited": "Cited", "E_ESP": "ESP",
	"E_ExAC": "ExAC", "E_TOPMed": "TOPMed", "E_gnomAD": "gnomAD", "E_Multiple_observations": "Multiple_observations",
	"E_Phenotype_or_Disease": "Phenotype_or_Disease",
}

// Details parses the variant's INFO column.
func (v *Variant) Details() (d Details) {
	var populations map[string]*Population // by key
	hasFrequencies := v.File != nil && v.File.project != "" && !v.Structural()
	if hasFrequencies {
		populations = v.File.populations
	}

	record := vcf.Record{Info: v.info}
	for key, value := range record.InfoFields() {
		if value == "." {
			continue
		}

		switch {
		case key == "AA":
			d.Ancestral = allele(value)
		case key == "MA":
			d.MinorAllele = allele(value)
		case key == "MAF":
			x, err := strconv.ParseFloat(value, 64)
			if err == nil && x >= 0 && x <= 1 {
				d.MinorFrequency = &x
			}
		case key == "MAC":
			if n, err := strconv.ParseInt(value, 10, 64); err == nil {
				d.MinorCount = &n
			}
		case key == "CLNSIG":
			d.addClinical(value)
		case strings.HasPrefix(key, "CLIN_") && value == "":
			d.addClinical(strings.TrimPrefix(key, "CLIN_"))
		case strings.HasPrefix(key, "E_") && evidence[key] != "": // gnomAD has hundreds of other keys
			d.Evidence = append(d.Evidence, evidence[key])
		case hasFrequencies:
			d.addFrequencies(v, populations, key, value)
		}
	}

	if d.MinorFrequency == nil && d.MinorAllele == nil {
		d.findMinorAllele(v)
	}
	return d
}

// allele returns the bases in a field, or nil. The 1000 Genomes Project adds more values after a bar.
func allele(value string) *string {
	bases, _, _ := strings.Cut(strings.ToUpper(value), "|")
	if bases != "-" && !isBases(bases) {
		return nil
	}
	return &bases
}

func (d *Details) addClinical(list string) {
	isSeparator := func(c rune) bool { return c == '/' || c == '|' || c == ',' }

	for term := range strings.FieldsFuncSeq(list, isSeparator) {
		term = strings.TrimSpace(strings.ToLower(strings.ReplaceAll(term, "_", " ")))
		isCode := strings.Trim(term, ".0123456789") == "" // dbSNP numbers its terms
		if !isCode && !slices.Contains(d.Clinical, term) {
			d.Clinical = append(d.Clinical, term)
		}
	}
}
