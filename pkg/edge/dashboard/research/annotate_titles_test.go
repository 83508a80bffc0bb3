package research

import "testing"

func TestNameBeforeAVariantIsNotSent(t *testing.T) {
	checkSent(t, [][2]string{
		{"Smith\tNM_004333.6:c.1799T>A", "NM_004333.6:c.1799T>A"},
		{"Smith,7-43810-C-A,tumour", "7-43810-C-A"},
		{"Smith;BRAF;rs699", "rs699"},
		{"BRAF\tc.1799T>A", "BRAF c.1799T>A"},
		{"7\t43810:C>A", "7 43810:C>A"},
		{"Smith rs1\nJones rs2", "rs1|rs2"},
		{"FAM1 TP53 c.1A>G het\nFAM2 TP53 c.2A>G hom", "asks for variant"},
		{"S1\t7\t100\tA\tG", "asks for variant"},
		{"rs1\nrs2\nrs3\nFAM1\tARSA\tc.1A>G\thet\nSmith,7-100-A-C", "rs1|rs2|rs3|!|!"},
		{"note,chr,pos,ref,alt\na,7,100,A,C\nAnn_Lee\nLee,Ann,7,100,A,C", "7 100 A C|!|!"},
		{"Cohort_A\nchr,pos,ref,alt\n7,100,A,C", "7 100 A C"},
		{"chr7-43,810-c-a", "chr7-43,810-c-a"},
	})
}
