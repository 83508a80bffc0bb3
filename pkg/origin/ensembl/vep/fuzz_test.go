package vep_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/test/kit/goldentest"
)

// No combination of variant and options may cause a 5xx or invalid JSON.

func FuzzHGVS(f *testing.F) {
	for _, name := range []string{"ENST00000288602:c.1799del", "7:g.43810_43812delinsTA", "BRAF:p.Leu68Pro",
		"ENSP00000288602.1:p.Val600_Lys601insGlu",
		"ENST00000288602:c.203+2_203+5dup", "ENST00000288602.5:c.-12_*7inv", "7:g.43810=", "ENST00000469930:n.279T>C",
		"7:g.(43810_?)del", "MT:m.100A>G", "BRAF V776F", "braf p.E7X", "chr7(hg38):g.43810-43812del3",
		"BRAF(ENST00000646891.1):c.2326G>T (p.Val776Phe)", "NC_000007.13(ENST00000646891):c.88\u20131dupGA",
		"7:g.43810C[3]", "7:g.43000_46000inv", "BRAF:p.Leu68_Val776del", "7:g.43810del (p.V776fs)", "BRAF:n.*5_*9999dup",
		"ENST00000646891:c.-999999_1del", "NC_000024(BRAF):m.0_1insA"} {
		f.Add(name, uint64(0))
		f.Add(name, ^uint64(0))
	}
	if !testing.Short() {
		f.Add("7:g.1_419000inv", uint64(0))
		f.Add("7:g.1_419000inv", ^uint64(0))
	}
	posts(f, "hgvs", "hgvs_notations")
}

func FuzzVCF(f *testing.F) {
	for _, line := range []string{"7 43810 . C A . . .", "7\t43815\trs1\tCT\tC,CTT,*\t.\t.\tAC=1",
		"7 43000 . N <DEL> . . SVTYPE=DEL;END=44000", "7 43810 . N N[X:30000[ . . SVTYPE=BND",
		"7 43810 . N <CN0> . . SVLEN=-50;CHR2=X;END2=5", "X 30000 . A AT", "7 43811 43810 -/C 1", "7 43810 43812 DUP -",
		"7:43811-43810:1/C", "NC_000007.14:43810:1:A", "chr7-43,810-c-a", `"7","43810.0","C","A,G"`, "7:43810:C:A",
		"7 43810 . C <*>,A,<NON_REF>", "7 43810 . N <INS> . . SVLEN=9223372036854775807", "7 43810 43812 CTG/C/CT -",
		"CHROM POS\nrs699\t6\rCA699", "7 -5 . C TRUE", "7 43810 C A ."} {
		f.Add(line, uint64(0))
		f.Add(line, ^uint64(0))
	}
	posts(f, "region", "variants")
}

// switches lists the options that the bits of the fuzzed number enable. Conflicting options are omitted.
var switches = []string{"hgvs", "shift_3prime", "shift_genomic", "minimal", "pick", "per_gene", "pick_allele",
	"flag_pick_allele_gene", "vcf_string", "variant_class",
	"ambiguity", "numbers", "domains", "protein", "ambiguous_hgvs", "merged", "failed", "mirna", "uniprot", "mane"}

// posts fuzzes a POST with the fuzzed variant followed by a valid one.
func posts(f *testing.F, kind, list string) {
	h := goldentest.Sample(f, vep.Module())
	f.Fuzz(func(t *testing.T, text string, on uint64) {
		body := map[string]any{list: []string{text, "7 43810 . C A . . ."}}
		for i, name := range switches {
			if on>>i&1 == 1 {
				body[name] = 1
			}
		}
		b, err := json.Marshal(body)
		if err != nil {
			t.Fatal(err)
		}
		r := httptest.NewRequest("POST", "/vep/human/"+kind, strings.NewReader(string(b)))
		r.Header.Set("Content-Type", "application/json")
		checkResponse(t, h.ServeHTTP, r)
	})
}

func FuzzRegion(f *testing.F) {
	for _, c := range [][3]string{{"7:43811-43810:1", "C", "hgvs=1"}, {"7:42000-43000", "DUP", "pick_order=rank"},
		{"chr7:43,810..43,812:-1", "-", "distance=10,0"}, {"7:1-9223372036854775807", "DEL", "distance=5000000"}} {
		f.Add(c[0], c[1], c[2])
	}
	h := goldentest.Sample(f, vep.Module())
	f.Fuzz(func(t *testing.T, region, allele, query string) {
		target := "/vep/human/region/" + url.PathEscape(region) + "/" + url.PathEscape(allele)
		if _, err := url.ParseRequestURI(target + "?" + query); err != nil || strings.ContainsAny(query, " \r\n#") {
			return
		}
		r := httptest.NewRequest("GET", "/", nil)
		r.URL, _ = url.ParseRequestURI(target + "?" + query)
		r.Header.Set("Accept", "application/json")
		checkResponse(t, h.ServeHTTP, r)
	})
}

func checkResponse(t *testing.T, serve http.HandlerFunc, r *http.Request) {
	t.Helper()
	w := httptest.NewRecorder()
	serve(w, r)
	if kind := w.Header().Get("Content-Type"); w.Code >= 500 || strings.HasPrefix(kind, "application/json") &&
		!json.Valid(w.Body.Bytes()) {
		t.Errorf("%d %s: %.500s", w.Code, kind, w.Body)
	}
}
