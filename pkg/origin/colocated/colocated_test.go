package colocated_test

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/origin/colocated"
)

const (
	snv = `"seq_region_name":22,"start":100,"end":100,"strand":1,"allele_string":"A/G"`

	// These are the beginnings of known variants.
	theirSNV      = `{"id":"rs55","start":100,"strand":1,"allele_string":"A/G/T"`
	ownSNV        = `{"id":"rs55","start":100,"strand":1,"allele_string":"A/G"`
	theirDeletion = `{"id":"rs9","start":104,"strand":1,"allele_string":"TTT/TT/TTTT"`
)

func parse(t *testing.T, body string) *colocated.Answer {
	a, err := colocated.Parse([]byte(body))
	if err != nil {
		t.Fatal(err)
	}
	return a
}

// add gives the answer's line at a position the lab's known variants.
func add(t *testing.T, a *colocated.Answer, line int, known string) {
	id := strings.Fields(a.Lines()[line])[5]

	err := a.Add([]byte(`[{"id":"` + id + `","most_severe_consequence":"x","colocated_variants":[` + known + `]}]`))
	if err != nil {
		t.Fatal(err)
	}
}

func decoded(t *testing.T, text string) (value any) {
	if err := json.Unmarshal([]byte(text), &value); err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return value
}

func TestKnownVariantsOfBothSides(t *testing.T) {
	for _, c := range []struct{ name, theirs, ours, want string }{
		{"a variant that only the lab knows", ``, `{"id":"lab1"}`, `{"id":"lab1"}`},
		{"another ID comes last", `{"id":"rs1"}`, `{"id":"lab1"}`, `{"id":"rs1"},{"id":"lab1"}`},
		{"no ID is no match", `{"start":1}`, `{"start":2}`, `{"start":1},{"start":2}`},
		{"an ID as a number", `{"id":123}`, `{"id":"123"}`, `{"id":123}`},
		{
			"any population is added, and none is replaced",
			theirSNV + `,"pubmed":[1],"frequencies":{"G":{"gnomade":0.31},"T":{"af":0.1}}}`,
			ownSNV + `,"frequencies":{"G":{"gnomade":0.5,"cases":0.2,"cases_min":0.1}}}`,
			theirSNV + `,"pubmed":[1],"frequencies":{"G":{"gnomade":0.31,"cases":0.2,"cases_min":0.1},"T":{"af":0.1}}}`,
		},
		{
			"conflicting verdicts",
			theirSNV + `,"clin_sig":["pathogenic"],"clin_sig_allele":"G:pathogenic"}`,
			ownSNV + `,"clin_sig":["benign","pathogenic"]}`,
			theirSNV + `,"clin_sig":["pathogenic","benign"],"clin_sig_allele":"G:pathogenic;G:benign"}`,
		},
		{
			"the server's terms for all alleles are not hidden by a pair",
			theirSNV + `,"clin_sig":["pathogenic"]}`,
			ownSNV + `,"clin_sig":["benign"]}`,
			theirSNV + `,"clin_sig":["pathogenic","benign"]}`,
		},
		{
			"each of the lab's records speaks of its own allele",
			theirSNV + `}`,
			ownSNV + `,"clin_sig":["benign"]},{"id":"rs55","start":100,"allele_string":"A/C","clin_sig":["other"]}`,
			theirSNV + `,"clin_sig":["benign","other"],"clin_sig_allele":"G:benign;C:other"}`,
		},
		{
			"the lab names the alleles of its terms",
			theirSNV + `}`,
			theirSNV + `,"clin_sig":["benign"],"clin_sig_allele":"T:benign"}`,
			theirSNV + `,"clin_sig":["benign"],"clin_sig_allele":"T:benign"}`,
		},
		{
			"an indel is written with its whole repeat",
			theirDeletion + `}`,
			`{"id":"rs9","start":104,"strand":1,"allele_string":"T/-","clin_sig":["pathogenic"]}`,
			theirDeletion + `,"clin_sig":["pathogenic"],"clin_sig_allele":"TT:pathogenic"}`,
		},
		{
			"the insertion of TT is not the server's deletion TT",
			theirDeletion + `}`,
			`{"id":"rs9","start":104,"strand":1,"allele_string":"-/TT","clin_sig":["pathogenic"]}`,
			theirDeletion + `,"clin_sig":["pathogenic"]}`,
		},
		{
			"the server has the variant on the reverse strand",
			`{"id":"rs55","start":100,"strand":-1,"allele_string":"T/G/C"}`,
			ownSNV + `,"clin_sig":["benign"]}`,
			`{"id":"rs55","start":100,"strand":-1,"allele_string":"T/G/C","clin_sig":["benign"],"clin_sig_allele":"C:benign"}`,
		},
	} {
		answerWith := func(known string) string { return `[{` + snv + `,"colocated_variants":[` + known + `]}]` }

		a := parse(t, answerWith(c.theirs))
		add(t, a, 0, c.ours)
		if got, want := string(a.JSON()), answerWith(c.want); !reflect.DeepEqual(decoded(t, got), decoded(t, want)) {
			t.Errorf("%s: got\n%s\nwant\n%s", c.name, got, want)
		}
	}
}

func TestResultsKeepTheirOrderAndText(t *testing.T) {
	const deletion = `{"seq_region_name":"22","start":1,"end":900,"allele_string":"deletion"}`
	const reverse = `{"input":"T1:c.1T>G","seq_region_name":"X","start":7,"end":7,"strand":-1,"allele_string":"T/G",` +
		`"score":1.50e-07}`
	const body = "[" + deletion + ",{" + snv + "}," + reverse + "]"

	a := parse(t, body)
	if want := []string{"22 100 100 A/G 1 result1", "X 7 7 T/G -1 result2"}; !slices.Equal(a.Lines(), want) {
		t.Fatalf("the lines are %q, want %q", a.Lines(), want)
	}

	add(t, a, 0, ``)
	if got := string(a.JSON()); got != body || a.IsWhole() {
		t.Errorf("after one novel variant, got %s (whole: %t), want the same text, and not whole", got, a.IsWhole())
	}

	add(t, a, 1, `{"id":"lab1"}`)
	gained, isInOrder := strings.CutPrefix(string(a.JSON()), "["+deletion+",{"+snv+"},")
	for _, part := range []string{"lab1", "c.1T>G", "1.50e-07"} {
		if !isInOrder || !strings.Contains(gained, part) || !a.IsWhole() {
			t.Errorf("got %s (whole: %t), want %s in the last result, and whole", a.JSON(), a.IsWhole(), part)
		}
	}
}

func TestResultWithoutAPlaceIsUnchecked(t *testing.T) {
	for _, body := range []string{`[{"input":"?"}]`, `[null]`, `[7]`, `[{"seq_region_name":"1","start":"x"}]`} {
		if a := parse(t, body); a.IsWhole() || len(a.Lines()) > 0 {
			t.Errorf("%s gives the lines %q (whole: %t), want none, and not whole", body, a.Lines(), a.IsWhole())
		}
	}
}

func FuzzAnswer(f *testing.F) {
	f.Add(`[{`+snv+`,"colocated_variants":[`+theirDeletion+`,"frequencies":{"-":null}}]}]`,
		`[{"id":"result0","most_severe_consequence":"x","colocated_variants":[{"id":"rs9","start":104,`+
			`"allele_string":"T/-","clin_sig":["benign"],"frequencies":{"-":{"cohort":0.1}}}]}]`)

	f.Fuzz(func(t *testing.T, theirs, ours string) {
		a, err := colocated.Parse([]byte(theirs))
		if err != nil || a.Add([]byte(ours)) != nil {
			return
		}

		if again := parse(t, string(a.JSON())); len(again.Lines()) != len(a.Lines()) {
			t.Errorf("%s has become %s", theirs, a.JSON())
		}
	})
}
