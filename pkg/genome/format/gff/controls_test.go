package gff

import (
	"strings"
	"testing"
)

func TestControlCharactersBecomeSpaces(t *testing.T) {
	for _, control := range []string{"%0A", "%09", "%0d", "%1B", "%00", "%7F", "%C2%9B", "%C2%85", "\a"} {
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

func TestOtherEncodingIsReported(t *testing.T) {
	for written, want := range map[string]string{"M\xfcller": "M\uFFFDller", "M%FCller": "M\uFFFDller", "Müller": "Müller"} {
		text := "# caf\xe9\n1\ts\tgene\t1\t9\t.\t+\t.\tID=g;biotype=ncRNA;description=" + written + "\n"

		a, err := Read(t.Context(), strings.NewReader(text), "a.gff3")
		if err != nil {
			t.Fatal(err)
		}

		isReported := len(a.Warnings) == 1 && a.Warnings[0].Code == OtherEncoding && a.Warnings[0].FirstLine == 2
		if got := a.Genes[0].Description; got != want || isReported != (written != want) {
			t.Errorf("%q gives %q and the warnings %v", written, got, a.Warnings)
		}
	}
}
