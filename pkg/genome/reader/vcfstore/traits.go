package vcfstore

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strconv"

	"mirrornet/pkg/genome/genomedb"
)

// TraitsKey is the meta key whose value lists the [Traits] of all files in JSON. It is absent if no file has any.
const TraitsKey = "mirrornet.vcf_traits.v1"

// Traits is what a load keeps of a file's header, and what else it knows of the whole file.
type Traits struct {
	EarlyInsertions bool   `json:"early_insertions,omitempty"` // see [MoveInsertions]
	Realigned       bool   `json:"-"`                          // bcftools norm has moved such insertions further
	ClinVar         bool   `json:"clinvar,omitempty"`
	Date            string `json:"date,omitempty"`  // only of ClinVar
	DbSNP           string `json:"dbsnp,omitempty"` // the build, if the file is dbSNP's

	Source string `json:"source,omitempty"` // the name that the user has given its data
	HasAF  bool   `json:"af,omitempty"`     // it is a cohort's, and has that field; not every version records this
}

// ReadTraits returns the traits of each file of a database.
func ReadTraits(db *genomedb.Database) ([]Traits, error) {
	traits := make([]Traits, len(db.VariantFiles()))
	stored := db.MetaFirst(TraitsKey)
	if stored == "" {
		return traits, nil
	}

	err := json.Unmarshal([]byte(stored), &traits)
	if err != nil || len(traits) != len(db.VariantFiles()) {
		return nil, fmt.Errorf("the list of VCF files in %s is damaged: load the genome again", db.Name)
	}
	return traits, nil
}

// Traits returns those of the lines so far.
func (c *Clues) Traits() Traits {
	traits := Traits{EarlyInsertions: c.earlyInsertions, Realigned: c.earlyInsertions && c.realigned, ClinVar: c.clinVar,
		DbSNP: c.dbSNP}
	if c.clinVar {
		traits.Date = c.date
	}
	return traits
}

var ensemblSource = regexp.MustCompile(`^##source=ensembl;version=(\d+)`)

// hasEarlyInsertions reports whether a line of a header names a release of Ensembl whose files need [MoveInsertions].
func hasEarlyInsertions(line string) bool {
	match := ensemblSource.FindStringSubmatch(line)
	if match == nil {
		return false
	}

	release, _ := strconv.Atoi(match[1])
	return release <= 90 || (release >= 99 && release <= 116)
}

// MoveInsertions gives the insertions of one of Ensembl's files the place that they have in its database. Ensembl's
// dump_gvf.pl writes the base before an insertion as its start, and gvf2vcf.pl takes the base before that as the anchor.
//
// A longer repeat, such as A/AA, has the same form in VCF and the right place. Only its class in TSA tells it apart.
func MoveInsertions(variants []Variant) {
	for i := range variants {
		v := &variants[i]

		isInsertion := !v.Structural() && v.Alleles[0] == "-" && infoValue(v.info, "TSA=") == "insertion"
		if isInsertion && v.End < v.On.Length {
			v.Start++
			v.End++
		}
	}
}
