package vep_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/test/kit/goldentest"
)

// recode sends a recoder request: a GET if body is empty, otherwise a POST.
func recode(h http.Handler, target, body string) (status int, response string) {
	method := "GET"
	if body != "" {
		method = "POST"
	}
	r := httptest.NewRequest(method, "/variant_recoder/"+target, strings.NewReader(body))
	r.Header.Set("Accept", "application/json")
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return w.Code, strings.TrimSpace(w.Body.String())
}

func TestRecoder(t *testing.T) {
	h := sampleOrigin(t)
	const (
		known = `{"A":{"input":"%s","id":["rs699"],"spdi":["NC_000007.14:43809:C:A"]}}`
		names = `{"hgvsg":"NC_000007.14:g.43810C>A","hgvsc":"ENST00000646891.5:c.2326G>T","hgvsp":"ENSP00000493543.1:p.Val776Phe"}`
	)
	for _, c := range []struct {
		target, body string
		status       int
		want         string
	}{
		{"human/rs699?fields=id,spdi", "", 200, "[" + fmt.Sprintf(known, "rs699") + "]"},
		{"Homo%20sapiens/RS699?fields=SPDI,%20id", "", 200, "[" + fmt.Sprintf(known, "RS699") + "]"},
		{"human/chr7:g.43810C%3EA?fields=id,spdi", "", 200, "[" + fmt.Sprintf(known, "chr7:g.43810C>A") + "]"},
		{"human/NC_000007:43809:1:a?fields=id,spdi", "", 200, "[" + fmt.Sprintf(known, "NC_000007:43809:1:a") + "]"},
		{"human/CA699?fields=id,spdi", "", 200, "[" + fmt.Sprintf(known, "CA699") + "]"},
		{"human/rs699?fields=mane_select", "", 200, `[{"A":{"input":"rs699","mane_select":[` + names + `]}}]`},
		{"human/rs699?fields=wibble&vcf_string=1&var_synonyms=1", "", 200,
			`[{"A":{"input":"rs699","vcf_string":["7-43810-C-A"],"var_synonyms":["dbSNP: rs6990000"]}}]`},
		{"human/7:g.43810C%3EA?fields=wibble&var_synonyms=1", "", 200,
			`[{"A":{"input":"7:g.43810C>A","var_synonyms":["dbSNP: rs6990000"]}}]`},
		{"human/7:43809::GT?fields=wibble&ga4gh_vrs=1", "", 200,
			`[{"GT":{"input":"7:43809::GT","ga4gh_vrs":[{"type":"Allele","location":{"type":"SequenceLocation","sequence_id":"refseq:NC_000007.14",` +
				`"interval":{"type":"SimpleInterval","start":"43809","end":43809}},"state":{"type":"SequenceState","sequence":"GT"}}]}}]`},
		{"human/esv1815690", "", 200, `[{"copy_number_variation":{"input":"esv1815690"}}]`},
		{"human/7:43809:22:?fields=spdi,hgvsg", "", 200,
			`[{"-":{"input":"7:43809:22:","hgvsg":["NC_000007.14:g.43812_43833del"],"spdi":["NC_000007.14:43809:22:"]}}]`},

		// Mixed notations and CRLF line endings.
		{"human?fields=id,spdi",
			`{"ids":["rs699\r\n", " 7 43810 . C A . . . ", "7 43810 43810 C/A +\r\n7:43810-43810:1/A", "# 1", "rs699"]}`,
			200, "[" + fmt.Sprintf(known, "rs699") + "," +
				fmt.Sprintf(known, "7 43810 . C A . . .") + "," + fmt.Sprintf(known, "7 43810 43810 C/A +") + "," +
				fmt.Sprintf(known, "7:43810-43810:1/A") + "]"},
		// The warning for a skipped input is attached to the next result.
		{"human", `{"ids":["rs1","rs699"],"fields":["id","spdi"]}`, 200, "[" +
			strings.TrimSuffix(fmt.Sprintf(known, "rs699"),
				"}") + `,"warning_codes":["input_skipped"],"warnings":["No variant found with ID 'rs1'"]}]`},
		{"human", `{"ids":["wibble","rs699"],"fields":["id","spdi"]}`, 200,
			`[{"input":"wibble","warning_codes":["not_annotated"],"warnings":["No variant found with ID 'wibble'"]},` +
				fmt.Sprintf(known, "rs699") + "]"},
		{"human", `{"ids":["BRAF:c.2326G>T"],"fields":"mane_select"}`, 200,
			`[{"T":{"input":"BRAF:c.2326G>T","mane_select":[` + names + `]},` +
				`"warning_codes":["ambiguous_input"],"warnings":["Possible invalid use of gene or protein identifier 'BRAF' as HGVS reference; BRAF:c.2326G>T may resolve to multiple genomic locations"]}]`},

		{"human/esv1815690?var_synonyms=1", "", 400,
			"a structural variant has no synonyms: remove the var_synonyms parameter"},
		{"human/7:43809:G:A", "", 400,
			"Reference allele extracted from 7:43810-43810 (C) does not match reference allele given by SPDI notation " +
				"7:43809:G:A (G)"},
		{"human/7:43809:C:C", "", 400, "matches alt allele given by SPDI notation"},
		{"human/7:999999:C:A", "", 400, "7 has 420000 bases: write a position before its end"},
		{"human/7:40000:9000:", "", 400,
			"it deletes 9000 bases, but the limit is 5000: write a region with DEL, as in 7:40001-49000:1/DEL"},
		{"human/7:10001-15001:A", "", 400, "more than 5000 bases change: write DEL, INS or DUP for the allele"},
		{"human/wibble:1:C:A", "", 400, "Unable to parse SPDI notation 'wibble:1:C:A': Sequence name wibble not valid"},
		{"human/7:1:C", "", 400, "it does not have four parts"},
		{"human/CA1", "", 400, "No variants found for CAid 'CA1'"},
		{"human", `{"ids":[]}`, 400, "No input data supplied"},
		{"human", `{"ids":["` + strings.Repeat(`\n1`, 1001) + `"]}`, 400,
			"You have submitted 1001 variants but a limit of 1000 is in place"},
		{"mouse/rs1", "", 400, "Species mus_musculus does not have a variation database"},
	} {
		status, got := recode(h, c.target, c.body)
		if status != c.status || status == 200 && got != c.want || !strings.Contains(got, c.want) {
			t.Errorf("%s %s: %d %s\nwant %d %s", c.target, c.body, status, got, c.status, c.want)
		}
	}
}

// Every name that the recoder returns resolves to the same variant.
func TestRecoderRoundTrip(t *testing.T) {
	h := sampleOrigin(t)
	// namesOf returns the names of all alleles, by field.
	namesOf := func(t *rapid.T, name, fields string) map[string][]string {
		status, body := recode(h, "human/"+url.PathEscape(name)+"?vcf_string=1&fields="+fields, "")
		var all []map[string]any
		if err := json.Unmarshal([]byte(body), &all); status != 200 || err != nil || len(all) != 1 {
			t.Fatalf("%s: %d %s", name, status, body)
		}
		if strings.Contains(body, `"warning_codes":["ambiguous_input"]`) && strings.Count(name, ":") == 3 {
			delete(all[0], "warnings") // the SPDI name also fits if it counts from 1
			delete(all[0], "warning_codes")
		}
		if len(all[0]) != 1 {
			t.Fatalf("%s: %s", name, body)
		}

		out := map[string][]string{}
		for _, allele := range all[0] {
			for field, value := range allele.(map[string]any) {
				if list, ok := value.([]any); ok {
					for _, x := range list {
						out[field] = append(out[field], x.(string))
					}
				}
			}
		}
		return out
	}
	rapid.Check(t, func(t *rapid.T) {
		// The interval covers exons, introns and both ends of a reverse-strand gene.
		at := rapid.IntRange(40_000, 60_000).Draw(t, "position")
		deleted := rapid.IntRange(0, 25).Draw(t, "deleted")
		inserted := rapid.StringMatching("[ACGT]{0,6}").Draw(t, "inserted")
		name := fmt.Sprintf("7:%d:%d:%s", at, deleted, inserted)
		if status, body := recode(h, "human/"+name, ""); status == 400 && (strings.Contains(body, "matches alt") ||
			strings.Contains(body, "deletes nothing")) {
			t.Skip("nothing changes")
		}
		first := namesOf(t, name, "hgvsg,hgvsc,spdi")
		if len(first["hgvsg"]) != 1 || len(first["spdi"]) != 1 {
			t.Fatalf("%s is named %v", name, first)
		}
		if again := namesOf(t, first["spdi"][0], "hgvsg,hgvsc,spdi"); !maps.EqualFunc(first, again, slices.Equal) {
			t.Fatalf("%s is named %v, and %s %v", name, first, first["spdi"][0], again)
		}
		for _, n := range append(first["hgvsg"], first["hgvsc"]...) {
			if got := namesOf(t, n, "hgvsg,hgvsc"); !slices.Equal(got["hgvsg"], first["hgvsg"]) {
				t.Fatalf("%s is named %v, and %s %v", name, first, n, got)
			}
		}
	})
}

// No recoder input may cause a 5xx or invalid JSON.
func FuzzRecoder(f *testing.F) {
	for _, text := range []string{"rs699", "7:43809:C:A", "NC_000007.14:43809:22:", "7:0::A", "7:419999::AC",
		"7:g.43810_43812delinsTA", "BRAF:p.Leu68Pro", "CA699",
		"7\t43815\trs1\tCT\tC,CTT,*", "7 43000 . N <DEL> . . END=44000", "7 43811 43810 -/C/CC -1", "7:43811-43810:1/C",
		"esv1815690", "MT:100::A\r\n#\n7:1:N:A"} {
		f.Add(text, uint64(0))
		f.Add(text, ^uint64(0))
	}
	h := goldentest.Sample(f, vep.Module())
	options := []string{"vcf_string", "var_synonyms", "ga4gh_vrs", "minimal", "failed", "gencode_basic"}
	f.Fuzz(func(t *testing.T, text string, on uint64) {
		body := map[string]any{"ids": []string{text, "rs699"}, "fields": "id,hgvsg,hgvsc,hgvsp,spdi,mane_select"}
		for i, name := range options {
			body[name] = on >> i & 1
		}
		b, err := json.Marshal(body)
		if err != nil {
			t.Fatal(err)
		}
		r := httptest.NewRequest("POST", "/variant_recoder/human", strings.NewReader(string(b)))
		r.Header.Set("Content-Type", "application/json")
		r.Header.Set("Accept", "application/json")
		checkResponse(t, h.ServeHTTP, r)
	})
}
