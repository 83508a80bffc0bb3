package beacon

import (
	"fmt"
	"strings"
	"testing"

	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/scores"
	"mirrornet/pkg/genome/reader/variation"
)

// parseWords parses a query of chromosome 1, whose other parameters are words such as start=5.
func parseWords(words string) (query, string) {
	p := parameters{"assemblyId": "GRCh38", "referenceName": "1", "referenceBases": "N"}
	for word := range strings.FieldsSeq(words) {
		name, value, _ := strings.Cut(word, "=")
		p[name] = value
	}
	return p.parse(sourceDatasets)
}

func TestInvalidValues(t *testing.T) {
	for words, want := range map[string]string{
		"start=1 alternateBases=A referenceBases=AN":          "Invalid referenceBases",
		"start=1 alternateBases=U":                            "Invalid alternateBases",
		"start=1 alternateBases=A referenceName=23":           "Invalid referenceName",
		"start=1 alternateBases=A includeResultsetResponses=": "Invalid includeResultsetResponses",
		"start=1 end=2 variantType=BND":                       "Invalid variantType",
		"start=1 variantType=DEL":                             "Missing mandatory parameter end",
		"start=1 end=2 datasetIds=a,b,dbsnp":                  "Invalid datasetId 'b'",
		"start=2,1 end=5":                                     "Invalid start",
		"start=0,x end=5":                                     "Invalid start",
		"start=1 end=x":                                       "Invalid end",
		"start=20 end=9":                                      "Invalid end",
		"start=20 end=10":                                     "",
	} {
		_, problem := parseWords(words)
		if got, _, _ := strings.Cut(problem, "."); got != want {
			t.Errorf("%s: %q, want %q", words, problem, want)
		}
	}
}

func TestTrim(t *testing.T) {
	for _, c := range [][4]string{
		{"A", "C", "A", "C"}, {"AC", "A", "C", "-"}, {"A", "ACA", "-", "CA"}, {"CAT", "GT", "CA", "G"},
		{"T", "GT", "-", "G"}, {"GT", "T", "G", "-"}, {"AACGG", "AATGG", "C", "T"},
	} {
		if a, b := trim(c[0], c[1]); a != c[2] || b != c[3] {
			t.Errorf("%s/%s: %s/%s, want %s/%s", c[0], c[1], a, b, c[2], c[3])
		}
	}
}

// A query is 0-based, and a variant is written as its 1-based start and end, its strand, and its alleles or class.
func TestMatches(t *testing.T) {
	for words, variants := range map[string]map[string]bool{
		"start=9 referenceBases=ac alternateBases=a": {
			"10 10 1 C/-": true, "10 10 1 c/G/-": true, "10 10 -1 C/-": false, "10 10 1 C/G": false,
			"10 10 1 G/-": false, "9 10 1 AC/A": true, "9 9 1 C/-": false, "11 11 1 C/-": true},
		"start=8 referenceBases=GTC alternateBases=G": {
			"10 11 1 TC/-": true, "10 13 1 TCTC/TC": true, "9 11 1 GTC/G": true, "10 11 -1 GA/-": true,
			"10 13 1 TCTC/-": false, "10 11 1 TA/-": false, "10 13 1 TCTC/TCTCTC": false, "13 14 1 TC/-": false},
		"start=9 referenceBases=AC alternateBases=GT": {"10 11 1 AC/GT": true, "10 11 1 AC/GG": false},
		"start=9 referenceBases=A alternateBases=AT":  {"10 9 1 -/T": true, "11 10 1 -/T": true, "9 8 1 -/T": false},
		"start=9 end=19 referenceBases=A": {
			"9 9 1 A/C": false, "10 10 1 A/C": true, "20 20 1 A/T": true, "21 21 1 A/C": false, "15 15 1 G/C": false},
		"start=9 end=19 variantType=DEL": {
			"10 20 1 deletion": true, "9 20 1 deletion": false, "10 21 1 deletion": false, "19 20 1 deletion": true,
			"20 20 1 deletion": false, "10 11 1 deletion": true, "10 10 1 deletion": false, "10 20 1 inversion": false},
		"start=9,11 end=17,19 variantType=CNV": {
			"12 18 1 duplication": true, "13 18 1 duplication": false, "12 17 1 duplication": false,
			"10 20 1 copy_number_loss": true},
		"start=9 end=17,19 variantType=INV": {"10 18 1 inversion": true, "11 18 1 inversion": false},
		"start=9,11 end=19 variantType=INV": {"12 20 1 inversion": true, "12 19 1 inversion": false},
	} {
		q, problem := parseWords(words)

		for text, want := range variants {
			var at assembly.Located
			var kind string
			fmt.Sscan(text, &at.Start, &at.End, &at.Strand, &kind)
			alleles := strings.Split(kind, "/")

			site := &variation.Site{Located: at, Class: kind, Reference: alleles[0], Alternatives: alleles[1:]}
			if got := q.matches(site); got != want || problem != "" {
				t.Errorf("%s matches %s: %v %s", words, text, got, problem)
			}
		}
	}
}

func TestAllelesForPrediction(t *testing.T) {
	h := &hit{Site: &variation.Site{Reference: "A", Alternatives: []string{"C", "G"}}}

	for want, asked := range map[string][]string{"A/C": nil, "A/G": {"G"}, "A/N": {"T"}} {
		s := search{query: query{alternatives: asked}}
		if got := s.alleles(h); got != want {
			t.Errorf("%v: %s, want %s", asked, got, want)
		}
	}
}

func TestScoreIsAFiniteNumber(t *testing.T) {
	var values []scores.Value
	for _, text := range []string{"-", "NaN", "-Inf", "2.5", "3"} {
		values = append(values, scores.Value{Name: "raw", Text: text})
	}

	if got := score(values, "raw"); got == nil || *got != 2.5 || score(values, "phred") != nil {
		t.Errorf("got %v, want 2.5", got)
	}
}
