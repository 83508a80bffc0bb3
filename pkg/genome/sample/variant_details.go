package sample

import (
	"encoding/binary"
	"fmt"
	"strings"
)

// documented maps generated variant names to the names used in the API documentation.
var documented = map[string]string{
	"rs900000003": "rs56116432", "rs900000024": "rs699", "COSV90000015": "COSM476", "esv9000001": "esv1815690",
}

const (
	everyone    = 1     // population_id of SAMPLE:all
	individuals = 5_000 // people in it
)

// known adds synonyms, alleles, genotypes, genotyping chips, failure reasons and publications.
func (v *variations) known() {
	for _, t := range []struct{ table, column string }{{"variation", "name"}, {"variation_feature", "variation_name"},
		{"structural_variation", "variation_name"}, {"structural_variation_feature", "variation_name"}} {
		at := v.columns(t.table, t.column)[0]
		for _, row := range v.values[t.table] {
			if name := documented[row[at].(string)]; name != "" {
				row[at] = name
			}
		}
	}
	chips := v.add("variation_set", "name", "Genotyping chip variants", "description", "Made up: variants on chips")
	chip := v.add("variation_set", "name", "Sample chip", "description", "Made up: a chip")
	v.add("variation_set_structure", "variation_set_super", chips, "variation_set_sub", chip)
	why := v.add("failed_description", "description", "None of the variant alleles match the reference allele")
	paper := v.add("publication", "title", "Sample variants", "authors", "Nobody N.", "pmid", 26318936, "pmcid",
		"PMC5002951", "year", 2026)
	survey := v.add("publication", "title", "All frequent sample variants", "authors", "Nobody N.", "pmid", 1, "year",
		2026)

	at := v.columns("variation_feature", "variation_id", "variation_name", "allele_string", "minor_allele_freq",
		"display", "evidence_attribs")
	evidence := v.columns("variation", "evidence_attribs")[0]
	for _, row := range v.values["variation_feature"] {
		id, name := row[at[0]], row[at[1]].(string)
		if row[at[4]].(int64) == 0 {
			v.add("failed_variation", "variation_id", id, "failed_description_id", why)
		}
		if frequency, ok := row[at[3]].(float64); ok {
			v.frequencies(id, strings.Split(row[at[2]].(string), "/"), frequency)
			v.add("variation_set_variation", "variation_id", id, "variation_set_id", chip)
			v.add("variation_citation", "variation_id", id, "publication_id", survey)
		}
		if strings.HasPrefix(name, "rs") && len(name) < len("rs900000000") { // the documented ones
			v.add("variation_synonym", "variation_id", id, "source_id", dbSNP, "name", name+"0000")
			v.add("variation_citation", "variation_id", id, "publication_id", paper)
			row[at[5]] = "1,2" // Frequency and Cited
			v.values["variation"][id.(int64)-1][evidence] = row[at[5]]
		}
	}
	v.supporting()
}

// frequencies adds alleles and genotypes in a population where mating is random,
// and the genotypes of two people.
func (v *variations) frequencies(id any, alleles []string, minor float64) {
	codes := []int{v.allele(alleles[0]), v.allele(alleles[1])}
	for i, f := range []float64{1 - minor, minor} {
		v.add("allele", "variation_id", id, "allele_code_id", codes[i], "population_id", everyone, "frequency",
			rounded(f), "count", int(2*f*individuals+0.5))
	}
	var packed []byte
	left := individuals
	for i, pair := range [][2]int{{0, 0}, {0, 1}, {1, 1}} {
		n := left
		switch i {
		case 0:
			n = int((1 - minor) * (1 - minor) * individuals)
		case 1:
			n = int(2 * minor * (1 - minor) * individuals)
		}
		left -= n
		genotype := v.genotype(codes[pair[0]], codes[pair[1]])
		v.add("population_genotype", "variation_id", id, "genotype_code_id", genotype, "population_id", everyone,
			"frequency", rounded(float64(n)/individuals), "count", n)
		if i < len(v.values["sample"]) {
			packed = appendPacked(appendPacked(packed, uint64(i+1)), uint64(genotype))
		}
	}
	v.add("compressed_genotype_var", "variation_id", id, "genotypes", packed)
}

// rounded rounds x to the precision of a FLOAT column.
func rounded(x float64) float64 {
	var y float64
	fmt.Sscan(fmt.Sprintf("%.4f", x), &y)
	return y
}

// appendPacked appends a number in base 128, with the highest digit first and the
// upper bit set in all bytes but the last.
func appendPacked(b []byte, n uint64) []byte {
	low := binary.AppendUvarint(nil, n) // the lowest digit first
	for i := len(low) - 1; i >= 0; i-- {
		c := low[i] & 0x7F
		if i > 0 {
			c |= 0x80
		}
		b = append(b, c)
	}
	return b
}

// allele returns the code of an allele.
func (v *variations) allele(bases string) int {
	for i, row := range v.values["allele_code"] {
		if row[1] == bases {
			return i + 1
		}
	}
	return v.add("allele_code", "allele", bases)
}

// genotype returns the code of a pair of alleles.
func (v *variations) genotype(a, b int) int {
	code := a<<8 | b
	for _, row := range v.values["genotype_code"] {
		if row[0] == int64(code) {
			return code
		}
	}
	v.add("genotype_code", "genotype_code_id", code, "allele_code_id", a, "haplotype_id", 1)
	v.add("genotype_code", "genotype_code_id", code, "allele_code_id", b, "haplotype_id", 2)
	return code
}

// supporting makes each structural variant that was seen in a sample the evidence for
// the one before it.
func (v *variations) supporting() {
	evidence := v.columns("structural_variation", "is_evidence")[0]
	for i, row := range v.values["structural_variation"] {
		if row[evidence] == int64(1) {
			v.add("structural_variation_association", "structural_variation_id", i, "supporting_structural_variation_id", i+1)
		}
	}
}

// registered returns the documented variants numbers in ClinGen's Allele Registry: rs699
// has CA699.
func (v *variations) registered(a *annotator) {
	accessions := map[any]string{}
	for _, c := range a.chromosomes {
		accessions[int64(a.regions[c.name])] = c.synonym[1]
	}
	at := v.columns("variation_feature", "variation_id", "variation_name", "seq_region_id", "seq_region_start",
		"allele_string")
	for _, row := range v.values["variation_feature"] {
		number, ok := strings.CutPrefix(row[at[1]].(string), "rs")
		if !ok || len(number) >= len("900000000") {
			continue
		}
		change := strings.Replace(row[at[4]].(string), "/", ">", 1)
		v.add("allele_synonym", "variation_id", row[at[0]], "name", "CA"+number, "hgvs_genomic",
			fmt.Sprintf("%s:g.%d%s", accessions[row[at[2]]], row[at[3]], change))
	}
}
