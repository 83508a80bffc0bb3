package vep_test

import (
	"net/http"
	"strings"
	"testing"
	"testing/synctest"

	"mirrornet/pkg/protocol/apispec"
)

func TestErrorValuesOfSpreadsheetsAreReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := fileServer(t)
		const valid = "7\t43810\t.\tC\tA"

		for _, row := range []string{"#N/A\t4711\t.\tC\tA", `"#NV";4711;C;A`, "#REF!", "\t#WERT!\t4711", "7\t#N/A\t.\tC\tA"} {
			_, value, _ := strings.Cut(row, "#")

			for _, lines := range [][]string{{"# a remark", row, valid}, {vcfColumns, valid, "# a remark", row}} {
				for _, c := range []struct{ path, format, want string }{
					{"/vep/human/region", apispec.NDJSON, `"error"`},
					{"/vep/human/region", apispec.VCF, "VEP_ERROR="},
					{"/vep/human/region", apispec.TSV, ""},
					{"/variant_recoder/human", apispec.NDJSON, `"error"`},
					{"/variant_recoder/human", apispec.JSON, "not_annotated"},
				} {
					body := strings.Join(lines, "\n")
					if c.format == apispec.JSON {
						body = batchOf(lines...)
					}

					text := postFile(t, server, c.path, c.format, body)
					hasRemark := c.format != apispec.VCF && strings.Contains(text, "remark")
					if !strings.Contains(text, "#"+value[:2]) || !strings.Contains(text, c.want) || hasRemark {
						t.Errorf("%q to %s as %s: %.2000s", lines, c.path, c.format, text)
					}
				}
			}
		}

		text := postFile(t, server, "/vep/human/region", apispec.JSON, batchOf(valid, "#N/A 4711 C A"))
		if !strings.Contains(text, "not_annotated") {
			t.Errorf("a JSON batch drops the row: %s", text)
		}
	})
}

func TestTablesWithAnEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := fileServer(t)
		rows := map[string]string{
			"7\t43810\t43810\tC\tA\texonic": "7 43810 . C A",
			"7\t43810\t43810\t-\tT":         "7 43810 . C CT",
			"7\t43810\t43811\t-\tT":         "7 43810 . C CT",
			"7\t43811\t43812\tAG\t-":        "7 43810 . CAG C",
			"7\t43810\t4711\tC\tA":          "7 43810 4711 C A",
		}

		for row, want := range rows {
			for _, title := range []string{"", "Chr\tStart\tEnd\tRef\tAlt\n"} {
				if strings.Contains(want, "4711") { // it is no end
					title = strings.Replace(title, "End", "ID", 1)
				}

				records := readVCF(postFile(t, server, "/vep/human/region?strict=1", apispec.VCF, title+row)).records
				if len(records) != 1 || strings.Join(records[0][:5], " ") != want || infoValue(records[0], "CSQ") == "" {
					t.Errorf("%q became %q, want %s", title+row, records, want)
				}
			}
		}

		for row, advice := range map[string]string{"7 43809 43810 C A": "ANNOVAR", "7 43810 - T": "start REF and ALT"} {
			status, text := post(t, server, "/vep/human/region", apispec.JSON, batchOf(row))
			if status != http.StatusBadRequest || !strings.Contains(text, advice) {
				t.Errorf("%q: %d %s", row, status, text)
			}
		}
	})
}

func TestGenomeOrdersAlleles(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := fileServer(t)
		const titles = "chr pos a1 a2\n"

		for row, want := range map[string]string{
			"7 43810 C A": "7 43810 C A", "7 43810 a c": "7 43810 C A", "7 43810 G C": "7 43810 C G",
			"7 43810 CT C": "7 43810 C CT", "7 43810 CAG C": "Both", "7 43810 G T": "Neither",
			"7 999999999 A C": "no known base", "nowhere 1 A C": "chromosome nowhere",
		} {
			for _, path := range []string{"/vep/human/region", "/variant_recoder/human"} {
				proposed := postFile(t, server, path, apispec.NDJSON, titles+row)
				chosen := postFile(t, server, path+"?input_columns=chr=1,pos=2,a1=3,a2=4", apispec.NDJSON, "\n"+row)
				if !strings.Contains(proposed, want) || strings.Contains(proposed, "warning") || chosen != proposed {
					t.Errorf("%q to %s: got %.300s and %.300s, want %s", row, path, proposed, chosen, want)
				}
			}
		}

		for fitting, warns := range map[int]bool{4: true, 20: false} {
			body := titles + strings.Repeat("7 43810 A C\n", fitting) + strings.Repeat("7 43810 G T\n", 3) + "7 43810 A C"
			text := postFile(t, server, "/vep/human/region", apispec.TSV, body)
			if strings.Contains(text, "other_assembly") != warns {
				t.Errorf("3 foreign rows after %d that fit: want a warning: %t", fitting, warns)
			}
		}
	})
}

func TestBatchWarnsOfChosenColumns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := fileServer(t)

		for _, path := range []string{"/vep/human/region", "/variant_recoder/human"} {
			text := postFile(t, server, path+"?input_columns=variant=1", apispec.JSON, batchOf("7 43810 . C A"))
			if !strings.Contains(text, "input_columns") {
				t.Errorf("%s: %.2000s", path, text)
			}
		}
	})
}

func TestWrongResidueIsNamed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := fileServer(t)
		body := `{"hgvs_notations":["BRAF p.Asn775Ser"],"ids":["BRAF p.Asn775Ser"]}`

		for _, path := range []string{"/vep/human/hgvs", "/vep/human/hgvs?ambiguous_hgvs=1", "/variant_recoder/human"} {
			status, text := post(t, server, path, apispec.JSON, body)
			if status != http.StatusBadRequest || !strings.Contains(text, "775 is Ser") || strings.Contains(text, " : ") {
				t.Errorf("%s: %d %s", path, status, text)
			}
		}
	})
}
