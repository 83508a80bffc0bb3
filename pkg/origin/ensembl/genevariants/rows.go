package genevariants

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/vcfstore"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/util/lists"
)

// row is one alternative allele, on the forward strand and without padding.
type row struct {
	ID       string   `json:"id"`
	OtherIDs []string `json:"other_ids,omitempty"`
	Start    int      `json:"start"`
	End      int      `json:"end"`
	Ref      string   `json:"ref,omitempty"`
	Alt      string   `json:"alt,omitempty"`

	Consequence string `json:"consequence"`
	Transcript  string `json:"transcript_id,omitempty"`
	HGVSc       string `json:"hgvsc,omitempty"`
	HGVSp       string `json:"hgvsp,omitempty"`

	Frequency   *float64 `json:"frequency,omitempty"`
	FrequencyIn string   `json:"frequency_in,omitempty"`
	Clinical    []string `json:"clinical_significance,omitempty"`

	hasBases bool // false for a description such as HGMD_MUTATION or (CA)12
}

// unknownConsequence is the consequence of an allele whose bases are unknown.
const unknownConsequence = "sequence_variant"

// allele returns the allele of a row that has bases.
func (r *row) allele() effect.Variant {
	return effect.Variant{Start: r.Start, End: r.End, Ref: strings.Trim(r.Ref, "-"),
		Alt: strings.Trim(r.Alt, "-")}
}

// alleleKey is the same for equal alleles. Those without bases are equal only within a variant.
type alleleKey struct {
	start          int
	ref, alt, name string
}

// rowSet makes rows of known variants.
type rowSet struct {
	geneID string
	// leftmost, if set, moves an insertion or deletion to the start of its repeat.
	leftmost func(effect.Variant) (effect.Variant, error)

	byAllele map[alleleKey]*row
	rows     []*row
}

// add adds the alternative alleles of a variant. New rows get the given consequence.
func (s *rowSet) add(k *annotation.Known, consequence string) error {
	ref, alts, hasAlleles := strings.Cut(k.Alleles, "/")
	if !hasAlleles {
		ref, alts = "", k.Alleles
	}

	for alt := range strings.SplitSeq(alts, "/") {
		if hasAlleles && (alt == ref || alt == "*") {
			continue
		}

		r, err := s.rowOf(newRow(k, ref, alt, consequence))
		if err != nil {
			return err
		}
		r.addFrequency(k, alt)
		r.addClinical(k, alt)
	}

	if len(s.rows) > maxRows {
		return ensembl.BadRequest("The exons of %s have more than %d known alleles, which is the limit. Request them in "+
			"parts from /overlap/region", s.geneID, maxRows)
	}
	return nil
}

func newRow(k *annotation.Known, ref, alt, consequence string) *row {
	r := &row{ID: k.Name, Start: k.Start, End: k.End, Ref: ref, Alt: alt, Consequence: consequence}
	if !isBases(ref) || !isBases(alt) {
		return r
	}

	v := effect.Variant{Range: k.Range, Ref: forward(ref, k.Strand), Alt: forward(alt, k.Strand)}
	if len(v.Ref) != v.End-v.Start+1 {
		return r
	}

	v = v.Trim()
	r.Start, r.End = v.Start, v.End
	r.Ref, r.Alt = cmp.Or(v.Ref, "-"), cmp.Or(v.Alt, "-")
	r.hasBases = true
	return r
}

func isBases(allele string) bool {
	return allele == "-" || (allele != "" && strings.Trim(allele, "ACGTNRYKMSWBDHVacgtn") == "")
}

// forward returns the bases of a stored allele on the forward strand.
func forward(allele string, strand int) string {
	bases := strings.ToUpper(strings.Trim(allele, "-"))
	if strand < 0 {
		return string(bio.ReverseComplement([]byte(bases)))
	}
	return bases
}

// rowOf returns the row of an allele. If there is one already, that gets the name. The row is spelled as the variant
// whose name it has, and an rsID comes first.
func (s *rowSet) rowOf(fresh *row) (*row, error) {
	key, err := s.keyOf(fresh)
	if err != nil {
		return nil, err
	}

	r := s.byAllele[key]
	isRS := func(r *row) bool { return strings.HasPrefix(r.ID, "rs") }

	switch {
	case r == nil:
		s.byAllele[key], s.rows = fresh, append(s.rows, fresh)
		return fresh, nil
	case fresh.ID == r.ID || slices.Contains(r.OtherIDs, fresh.ID):
		return r, nil
	case isRS(fresh) && !isRS(r):
		fresh.OtherIDs = append(r.OtherIDs, r.ID)
		fresh.Frequency = r.Frequency
		fresh.FrequencyIn = r.FrequencyIn
		fresh.Clinical = r.Clinical
		*r = *fresh
	default:
		r.OtherIDs = append(r.OtherIDs, fresh.ID)
	}
	return r, nil
}

func (s *rowSet) keyOf(r *row) (key alleleKey, err error) {
	if !r.hasBases {
		return alleleKey{r.Start, r.Ref, r.Alt, r.ID}, nil
	}

	v := r.allele()
	isIndel := v.Ref == "" || v.Alt == ""
	if isIndel && s.leftmost != nil {
		v, err = s.leftmost(v)
	}
	return alleleKey{start: v.Start, ref: v.Ref, alt: v.Alt}, err
}

// sorted returns the rows by position.
func (s *rowSet) sorted() []*row {
	slices.SortStableFunc(s.rows, func(a, b *row) int {
		if a.Start != b.Start {
			return cmp.Compare(a.Start, b.Start)
		}
		return cmp.Or(cmp.Compare(a.End, b.End), cmp.Compare(a.Alt, b.Alt))
	})
	return s.rows
}

func newRowSet(geneID string) *rowSet {
	return &rowSet{geneID: geneID, byAllele: map[alleleKey]*row{}, rows: []*row{}}
}

// projects are the groups of samples whose frequency a row may have, in the order and with the names of /vep. The first
// is the 1000 Genomes Project. The user's own cohorts follow them.
var projects = []string{"af", "gnomade", "gnomadg"}

// addFrequency takes the frequency of an allele of k, unless the row has that of an earlier project or cohort.
func (r *row) addFrequency(k *annotation.Known, alt string) {
	for _, project := range projects {
		if project == r.FrequencyIn {
			return
		}

		frequency, known := frequencyIn(project, k, alt)
		if known {
			r.Frequency, r.FrequencyIn = new(frequency), project
			return
		}
	}

	for _, f := range k.Frequencies {
		if !f.IsCohort || f.IsGroup || f.Allele != alt {
			continue
		}

		// Where the files of a cohort disagree, the highest counts, as in /vep.
		order := vcfstore.CompareCohorts(f.Population, r.FrequencyIn)
		if r.Frequency == nil || order < 0 || (order == 0 && f.Frequency > *r.Frequency) {
			r.Frequency, r.FrequencyIn = new(f.Frequency), strings.ToLower(f.Population)
		}
	}
}

func frequencyIn(project string, k *annotation.Known, alt string) (frequency float64, known bool) {
	for _, f := range slices.Backward(k.Frequencies) { // the last one counts, as in /vep
		if f.Allele == alt && strings.EqualFold(f.Population, project) {
			return f.Frequency, true
		}
	}

	// The minor allele is that of the 1000 Genomes Project. It may be the reference allele.
	switch {
	case project != projects[0] || k.MinorAllele == "" || k.MinorFrequency == 0:
		return 0, false
	case k.MinorAllele == alt:
		return k.MinorFrequency, true
	}
	return math.Round((1-k.MinorFrequency)*1e6) / 1e6, k.Alleles == k.MinorAllele+"/"+alt
}

// addClinical adds the clinical significance of an allele of k. That may be the same for all its alleles.
func (r *row) addClinical(k *annotation.Known, alt string) {
	terms := k.ClinicalSignificance

	if k.ClinicalByAllele != "" {
		terms = nil
		for entry := range strings.SplitSeq(k.ClinicalByAllele, ";") {
			allele, list, _ := strings.Cut(entry, ":")
			if allele == alt {
				terms = append(terms, strings.FieldsFunc(list, func(c rune) bool { return c == '/' || c == ',' })...)
			}
		}
	}

	for _, term := range terms {
		term = strings.Trim(strings.ReplaceAll(term, " ", "_"), "_")
		r.Clinical = lists.AppendNew(r.Clinical, term)
	}
}
