package vep_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"testing/synctest"

	"mirrornet/pkg/protocol/apispec"
)

// In the sample genome, 7:43806-43819 is TTGACAGAATTGCT. The C at 43810 is rs699.

// reading holds the fields of a result that show how its input was read.
type reading struct {
	Input, Error string
	Start, End   int
	Alleles      string `json:"allele_string"`
	Severe       string `json:"most_severe_consequence"`
	Class        string `json:"variant_class"`
	VCF          any    `json:"vcf_string"`
	Warnings     []string
	Codes        []string `json:"warning_codes"`
}

func (r reading) String() string {
	if r.Error != "" {
		return "error: " + r.Error
	}
	return strings.TrimSpace(fmt.Sprintf("%d-%d %s %s", r.Start, r.End, r.Alleles, strings.Join(r.Codes, " ")))
}

// readings sends a request and decodes its JSON or NDJSON. An error is one reading.
func readings(t *testing.T, h http.Handler, target, accept, body string) (list []reading) {
	t.Helper()
	r := httptest.NewRequest(http.MethodPost, target, strings.NewReader(body))
	if body == "" {
		r.Method = http.MethodGet
	}
	r.Header.Set("Accept", accept)
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)

	text := strings.TrimSpace(w.Body.String())
	if !strings.HasPrefix(text, "[") {
		text = "[" + strings.ReplaceAll(text, "\n", ",") + "]"
	}
	if err := json.Unmarshal([]byte(text), &list); err != nil {
		t.Fatalf("%s %q: %v in %s", target, body, err, text)
	}
	return list
}

func listOf(field string, items ...string) string {
	b, _ := json.Marshal(map[string][]string{field: items})
	return string(b)
}

var listFields = map[string]string{"region": "variants", "id": "ids", "hgvs": "hgvs_notations"}

// Every route reads every format, alone and mixed, in input order and without a warning.
func TestEveryRouteReadsEveryFormat(t *testing.T) {
	h := sampleOrigin(t)
	lines := []string{
		"7-43810-C-A", "rs699", "7 43810 . C A", "chr7_43810_c_a", "7:g.43810C>A", "rs699\t6", "7 43810 43810 C/A +",
		"chr7:43,810 C>A", "CA699", "7:43809:C:A", "7:43810:C:A", "7:43810-43810:1/A", `"7","43810.0","C","A"`,
		"7\t43810\t.\tC\tA,<NON_REF>\t50\t.\tDP=30", "7:g.43810C>A\t6",
	}
	const want = "43810-43810 C/A"

	for route, field := range listFields {
		path := "/vep/human/" + route
		var single []reading
		for _, line := range lines {
			single = append(single, readings(t, h, path+"/"+url.PathEscape(line), apispec.JSON, "")...)
		}

		batch := append([]string{"CHROM\tPOS\tID\tREF\tALT", "7 43800 . T <*> . . END=43809"}, lines...)
		for how, got := range map[string][]reading{
			"GET":    single,
			"POST":   readings(t, h, path, apispec.JSON, listOf(field, batch...)),
			"stream": readings(t, h, path+"?strict=1", apispec.NDJSON, strings.Join(batch, "\r\n")),
		} {
			if len(got) != len(lines) {
				t.Errorf("%s %s: %d results for %d lines: %v", how, route, len(got), len(lines), got)
				continue
			}
			for i, r := range got {
				repeatsLine := strings.HasPrefix(strings.ReplaceAll(lines[i], "\t", " "), r.Input)
				if r.String() != want || (how != "GET" && !repeatsLine) {
					t.Errorf("%s %s: %q is %q: %s", how, route, lines[i], r.Input, r)
				}
			}
		}
	}

	for _, line := range lines {
		status, got := recode(h, "human?fields=spdi&strict=1", listOf("ids", "variant", line))
		if status != http.StatusOK || !strings.Contains(got, `"spdi":["NC_000007.14:43809:C:A"]`) {
			t.Errorf("the recoder reads %q as %s", line, got)
		}
	}
}

func TestInputIsChecked(t *testing.T) {
	h := sampleOrigin(t)
	for _, c := range []struct{ line, want, sentence string }{
		{"7 43810 . A C", "error: The reference allele", "given as A, but GRCh38 has C at 7:43810. The genome has the alt"},
		{"7-43810-G-T", "error: The reference allele", "other strand"},
		{"7 43810 . T TA", "error: The reference allele", "given as T"},
		{"7 43810 . CAT C,CT", "error: The reference allele", "has CAG at 7:43810-43812"},
		{"7 43810 43811 CA/T -", "error: The reference allele", "has TG"},
		{"7 43810 . G <DEL> . . END=43900", "43811-43900 <DEL> ref_mismatch other_assembly", "given as G"},
		{"7 43810 43811 TG/A -", "43810-43811 TG/A", ""},
		{"7 43810 . N A", "43810-43810 N/A", ""},
		{"7 420001 . C A", "error: The variant is at", "1 to 420000"},
		{"7 0 . C A", "error: The variant is at", ""},
		{"7:419000-421000:1/DEL", "419000-421000 deletion outside_sequence", ""},
		{"7 420001 420000 -/A +", "420001-420000 -/A", ""},

		{"7:43813:A:G", "error: variant skipped", "Write 7-43813-A-G"},
		{"NC_000007.14:43810:C:A", "error: The reference allele", "write NC_000007.14-43810-C-A"},
		{"NC_000007.14-43810-C-A", "43810-43810 C/A", ""},
		{"7:430000-431000:1/DEL", "error: The variant is at", ""},
		{"7:43810:T:G", "error: Unable to parse SPDI", ""},
		{"rs699 13", "43810-43810 C/A ambiguous_input", "not the '13'"},
		{"7 43810 . C R", "43810-43810 C/R ambiguous_input", "several bases"},
		{"7 43810 . C NA", "error: variant skipped", "missing value"},
		{"7 43810 . NA C", "error: variant skipped", "missing value"},
		{"7 43810 . NA NA", "error: variant skipped", "missing value"},
		{"7 43810 43810 C/NaN +", "error: variant skipped", "missing value"},
		{"7:43810-43810:1/NA", "error: variant skipped", "missing value"},
		{"chr7:43810:C:NA", "error: variant skipped", "missing value"},
		{"NC_000007.14:43809:C:NA", "error: variant skipped", "missing value"},
		{"7 43810 . N NA", "43811-43810 -/A", ""},
		{"rs699, rs700", "error: variant skipped", "one variant a line"},
		{"7-43810-C-A chr7_43810_C_A", "43810-43810 C/A ambiguous_input", "one variant a line"},
		{"7-43810-C-A,7-83414-C-A", "43810-43810 C/A ambiguous_input", "one variant a line"},
		{"7 43810 43900 wibble", "43810-43900 wibble ambiguous_input", "no known type"},
		{"7 43810 43900 del", "43810-43900 deletion", ""},

		{"7\t43810\t.\tC\t\"A,G\"\t.", "43810-43810 C/A/G", ""},
		{"7 43810 . C TRUE", "error: variant skipped", "made of T"},
		{"7 43810 . C 0", "error: variant skipped", "'0' is not bases"},
		{"7 43810 . C 50.", "error: variant skipped", "is not bases"},
		{"7 43810 43810 C/TRUE +", "error: variant skipped", "made of T"},
		{"7\t43810\t.\tC\t\t.\t.", "error: variant skipped", "is empty"},
		{"7 43810 . C A,", "error: variant skipped", "is empty"},
		{"7 43810 . C", "error: variant skipped", "is empty"},
		{"7\t43810\t.\t\tA\t.\t.", "error: variant skipped", "reference allele is missing"},
		{"7 43810 . **C** A", "error: variant skipped", "is not bases"},
		{"7 43810 C A 50.5 PASS", "error: variant skipped", "ID column"},
		{"7 43810 C A . PASS", "error: variant skipped", "ID column"},
		{"7 4.38E+04 . C A", "error: variant skipped", "all its digits"},
		{"7 here", "error: ERROR: Can't detect input format", ""},

		{"7 43810 . C <INS> . . SVLEN=6000", "43811-43810 <INS>", ""},
		{"7 43810 . C <INS:ME:ALU> . . END=44110;SVLEN=300", "43811-43810 <INS:ME:ALU>", ""},
		{"7 43810 . C <INS> . . END=43830;SVLEN=300", "43811-43830 <INS>", ""},
		{"7 43810 . C <DUP> . . SVLEN=300", "43811-44110 <DUP>", ""},
	} {
		got := readings(t, h, "/vep/human/region", apispec.NDJSON, c.line)
		if len(got) != 1 {
			t.Errorf("%q has the results %v", c.line, got)
			continue
		}

		r := got[0]
		matches := r.String() == c.want || (r.Error != "" && strings.HasPrefix(r.String(), c.want))
		if !matches || !strings.Contains(r.Error+strings.Join(r.Warnings, ""), c.sentence) {
			t.Errorf("%q is %s %q, want %s and %q", c.line, r, r.Warnings, c.want, c.sentence)
		}
	}
}

// A line with a wrong ALT keeps its place in a JSON batch.
func TestRefusedLineKeepsItsPlace(t *testing.T) {
	h := sampleOrigin(t)
	got := readings(t, h, "/vep/human/region", apispec.JSON, listOf("variants", "7 43810 . C TRUE", "rs699"))
	if fmt.Sprint(got) != "[0-0  not_annotated 43810-43810 C/A]" {
		t.Errorf("got %v", got)
	}
}

// Without a variation database, an ID does not spoil the other lines.
func TestIDWithoutDatabase(t *testing.T) {
	h := sampleOrigin(t)
	got := readings(t, h, "/vep/mouse/region", apispec.NDJSON, "rs699\nwibble-1-A-C\n")
	if len(got) != 2 || !strings.Contains(got[0].Error, "variation database") ||
		!strings.Contains(got[1].Error, "wibble") {
		t.Errorf("got %v", got)
	}
}

// An allele on the reverse strand is the same change as its complement on the forward strand.
func TestReverseStrand(t *testing.T) {
	h := sampleOrigin(t)
	for reverse, forward := range map[string]string{
		"7:43810-43810:-1/T":           "7-43810-C-A",
		"7:43810-43811:-1/-":           "7-43808-GAC-G",
		"7:43811-43810:-1/GA":          "7-43809-A-ACT",
		"7:43810-43812:-1/C":           "7-43808-GAC-G",
		"7 43810 43812 CTG/ATG -":      "7-43812-G-T",
		"7 43810 43811 TG/ATG -":       "7-43811-A-AT",
		"7 43810 43812 CTG/CTGAA -1 x": "7-43809-A-ATT",
	} {
		target := "/vep/human/region/" + url.PathEscape(reverse)
		if !strings.Contains(reverse, " ") {
			target = "/vep/human/region/" + reverse
		}

		got := readings(t, h, target+"?vcf_string=1&minimal=1", apispec.JSON, "")[0]
		want := readings(t, h, "/vep/human/region", apispec.NDJSON, forward)[0]
		if got.VCF != forward || got.Severe != want.Severe || got.Codes != nil {
			t.Errorf("%s is %v, %s, %s; want %s, %s", reverse, got.VCF, got.Severe, got, forward, want.Severe)
		}
	}
}

func TestClassOfTrimmedAlleles(t *testing.T) {
	h := sampleOrigin(t)
	for query, want := range map[string]string{"minimal=0": "sequence_alteration", "minimal=1": "deletion"} {
		got := readings(t, h, "/vep/human/region?variant_class=1&"+query, apispec.NDJSON, "7 43810 . CA C,CAA")
		if got[0].Class != want {
			t.Errorf("with %s the class is %s, want %s", query, got[0].Class, want)
		}
	}
}

// In VCF, the allele * gets no anchor base.
func TestSpanningDeletionInVCF(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := fileServer(t)
		got := readings(t, server.Handler, "/vep/human/region?vcf_string=1", apispec.NDJSON, "7 43810 . CA C,*")
		if want := "[7-43810-CA-C 7-43810-CA-*]"; fmt.Sprint(got[0].VCF) != want {
			t.Errorf("vcf_string is %v, want %s", got[0].VCF, want)
		}

		text := postFile(t, server, "/vep/human/region", apispec.VCF, "7 43811 43811 A/-/* +\n7 1 1 N/-/* +\n")
		records := readVCF(text).records
		if len(records) != 2 || records[0][4] != "C,*" || records[1][4] != records[1][3][1:]+",*" {
			t.Errorf("the records are %.12q", records)
		}
	})
}

func TestVCFStringIsLeftAlignedForEachKindOfInput(t *testing.T) {
	h := sampleOrigin(t)
	for want, inputs := range map[string][]string{
		"7-43812-GA-G": {"7 43813 . AA A", "7 43813 . AAT AT", "7-43813-AA-A", "7 43814 43814 A/- +",
			"7 43814 43814 T/- -", "7:43814-43814:1/-", "7:g.43814del", "7:43813:A:"},
		"7-43814-A-AT": {"7 43816 . T TT", "7 43817 43816 -/A -", "7:43817-43816:-1/A", "7:g.43816dup", "7:43816::T"},
	} {
		for _, input := range inputs {
			got := readings(t, h, "/vep/human/region?vcf_string=1", apispec.NDJSON, input)[0]
			if got.VCF != want {
				t.Errorf("%s has the vcf_string %v, want %s", input, got.VCF, want)
			}

			_, body := recode(h, "human?vcf_string=1", listOf("ids", input))
			if !strings.Contains(body, `"vcf_string":["`+want+`"]`) {
				t.Errorf("%s is recoded as %s, want the vcf_string %s", input, body, want)
			}
		}
	}
}
