package assembly_test

import (
	"strings"
	"testing"

	"mirrornet/pkg/genome/reader/assembly"
)

func TestNamesOfOneAssembly(t *testing.T) {
	groups := []string{
		"GRCh38 hg38 GRCh38.p14", "GRCh37 hg19 b37", "NCBI36 hg18", "NCBI35 hg17", "NCBI34 hg16",
		"T2T-CHM13v2.0 T2T-CHM13v2 T2T-CHM13 T2T CHM13v2.0 CHM13v2 CHM13 hs1",
		"GRCm39 mm39", "GRCm38 mm10 GRCm38.p6", "NCBIM37 mm9", "mRatBN7.2 rn7", "Rnor_6.0 rn6",
		"GRCz11 danRer11", "GRCz10 danRer10", "WBcel235 ce11", "R64-1-1 sacCer3", "Other1 OTHER1", "GRCh38.p",
	}

	for i, group := range groups {
		for name := range strings.FieldsSeq(group) {
			for j, other := range groups {
				usual := strings.Fields(other)[0]
				if got := assembly.Same(name, usual); got != (i == j) {
					t.Errorf("%s is %s: %t", name, usual, got)
				}
			}
		}
	}
}
