package spelling

import (
	"strings"
	"testing"
)

func TestRowsWithAnEnd(t *testing.T) {
	const maf = "BRAF\t673\tcentre\tGRCh38\t7\t"

	for line, want := range map[string]string{
		"7 100 100 C G":                        "7 100 100 C/G",
		"7,100,101,CT,-,exonic,BRAF,.":         "7 100 101 CT/-",
		"7\t100\t100\t-\tT\thet\t.\t30":        "7 101 100 -/T",
		"7\t100\t101\t-\tT\t.\t.\t.":           "7 101 100 -/T",
		"7 101 100 - T":                        "7 101 100 -/T",
		`"7";"1,000";"1,000";"C";"CT"`:         "7 1000 1000 C/CT",
		"7,100,100,C,C,G":                      "7 100 100 C/G",
		"7 100 101 - - T":                      "7 101 100 -/T",
		maf + "100\t101\t+\tx\tINS\t-\t-\tT":   "7 101 100 -/T",
		maf + "100\t100\t+\tx\tSNP\tC\tG\tC\t": "7 100 100 C/G",

		maf + "100\t100\t+\tx\tSNP\tC\tG\t\tx": "7 100 100 C/G",
		"7 100 100 C G . 50 PASS":              "7 100 100 C/G",
		"7 100 100 - T -":                      "7 101 100 -/T",

		"7 100 200 C G":   "fault",
		"7 100 900 0 T":   "fault",
		"7 100 100 C 0":   "fault",
		"7 99 100 C G":    "fault",
		"7 100 105 0 -":   "fault",
		"7 100 900 - T":   "fault",
		"7 100 100 - C G": "fault",
		"7 100 100 C C":   "fault",

		"7 x 100 - G":              "VCF",
		"7 100 201 C G":            "VCF",
		"7 100 100 C .":            "VCF",
		"7 100 12345 C G":          "VCF",
		"7 100 100 C G 50 PASS DB": "VCF",
		"7 100 150 N <DEL>":        "VCF",

		"Chr\tStart\tEnd\tRef\tAlt":   "nothing",
		"Hugo_Symbol\tEntrez_Gene_Id": "nothing",
	} {
		e := Recognise(line, Unknown)
		got := map[Format]string{Default: strings.Join(e.Fields, " "), Faulty: "fault", VCF: "VCF", Nothing: "nothing"}
		if got[e.Format] != want {
			t.Errorf("%q is %+v, want %s", line, e, want)
		}
	}
}

func TestEachVariantTypeOfMAF(t *testing.T) {
	for _, kind := range []string{"SNP", "DNP", "TNP", "ONP", "INS", "DEL"} {
		for _, separator := range []string{"\t", ";", ","} {
			line := strings.ReplaceAll("BRAF 673 centre GRCh38 7 100 101 + x "+kind+" CA CA TG", " ", separator)
			if e := Recognise(line, Unknown); strings.Join(e.Fields, " ") != "7 100 101 CA/TG" {
				t.Errorf("%q is %+v", line, e)
			}
		}
	}
}
