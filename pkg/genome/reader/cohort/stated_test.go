package cohort

import (
	"math"
	"slices"
	"testing"

	"mirrornet/pkg/genome/reader/vcf"
)

// Any INFO columns of a variant's two records give frequencies that JSON can express, and no negative count.
func FuzzStatedFrequencies(f *testing.F) {
	f.Add("AC=1,2;AN=10", "AF=0.25")
	f.Add("AC=1,2,7;GTS=CC,A1R,TA2;GTC=1,2,3", "AF=.,nan")
	f.Add("AC=1,1;AN=1e-320", "AF=0.5")
	f.Add("AF=9e15,0;AN=9e15", "")

	collection := &vcf.Collection{}
	collection.InfoPopulations = []vcf.InfoPopulation{{Name: "all"}}

	f.Fuzz(func(t *testing.T, first, second string) {
		header := &vcf.Header{}
		records := []*record{
			{vcf.Record{Header: header, Ref: "C", Alts: []string{"T", "G"}, Info: first}, []string{"T", ""}},
			{vcf.Record{Header: header, Ref: "C", Alts: []string{"A"}, Info: second}, []string{"A"}},
		}

		var stated Frequencies
		stated.add(collection, records, "C")

		for _, x := range slices.Concat(stated.Alleles, stated.Genotypes) {
			if math.IsNaN(x.Frequency) || math.IsInf(x.Frequency, 0) {
				t.Errorf("%s has the frequency %v", x.Of, x.Frequency)
			}
			if x.Count != nil && *x.Count < 0 {
				t.Errorf("%s has the count %d", x.Of, *x.Count)
			}
		}
	})
}
