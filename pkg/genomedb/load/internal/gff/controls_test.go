package gff

import (
	"strings"
	"testing"
)

func TestControlCharactersBecomeSpaces(t *testing.T) {
	for _, control := range []string{"%0A", "%09", "%0d", "%1B", "%00", "%7F", "%9B", "%C2%85", "\a"} {
		text := strings.ReplaceAll("1\ts\tgene\t1\t9\t.\t+\t.\tID=g;Name=a@b;biotype=c@d\n", "@", control)

		a, err := Read(t.Context(), strings.NewReader(text), "a.gff3")
		if err != nil {
			t.Fatal(err)
		}
		if gene := a.Genes[0]; gene.Symbol != "a b" || gene.Biotype != "c d" {
			t.Errorf("%q gives the name %q and the biotype %q", control, gene.Symbol, gene.Biotype)
		}
	}
}
