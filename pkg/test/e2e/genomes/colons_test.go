package genomes

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"mirrornet/pkg/protocol/apispec"
)

// The first 100 bases of the cassette are C, and ATG follows.
const (
	fitsFromOne  = "1:101:A:G\n"
	fitsFromZero = "1:100:A:G\n"
)

// refused is how a line with an error reads as a placed.
const refused = "0 []"

// placed is the start of a result and its warnings.
type placed struct {
	Input string
	Start int
	Codes []string `json:"warning_codes"`
}

func (p placed) String() string { return fmt.Sprint(p.Start, p.Codes) }

func serveCassette(t *testing.T) server {
	return serveRows(t, geneRows("chr1", 0, "g", "t", ""), "chr1", "NC_000099.1")
}

// stream returns a response in NDJSON. The handler gets the bytes of the body as the reader gives them.
func (s server) stream(target string, body io.Reader) string {
	r := httptest.NewRequest(http.MethodPost, target, body)
	r.Header.Set("Accept", apispec.NDJSON)

	w := httptest.NewRecorder()
	s.Config.Handler.ServeHTTP(w, r)
	return w.Body.String()
}

func TestColonsFollowTheirList(t *testing.T) {
	s := serveCassette(t)
	others := func(n int) string { return strings.Repeat("1 101 . A G\n", n) }
	const target = vep + "/region?input_assembly=Test1" // the misfits must not raise a doubt about the assembly

	for name, c := range map[string]struct{ before, line, after, want string }{
		"alone":               {"", "1:50:C:T", "", refused},
		"alone with chr":      {"", "chr1:50:C:T", "", "50 [ambiguous_input]"},
		"chr does not move":   {"", "chr1:100:A:C", "", refused},
		"split":               {fitsFromZero, "Chr1:50:C:T", fitsFromOne, refused},
		"beside a split":      {fitsFromZero, "1:101:A:T", "", "101 []"},
		"against two":         {fitsFromOne, "1:100:A:T", fitsFromOne, refused},
		"SPDI with chr":       {"chr" + fitsFromZero, "chr1:50:C:T", "chr" + fitsFromZero, "51 [ambiguous_input]"},
		"chr among SPDI":      {fitsFromZero, "chr1:50:C:T", fitsFromZero, "50 [ambiguous_input]"},
		"bare among chr":      {"chr" + fitsFromOne, "1:50:C:T", "chr" + fitsFromOne, refused},
		"among many with chr": {"", "1:50:C:T", strings.Repeat("chr"+fitsFromOne, 20), "50 [ambiguous_input]"},
		"one vote with chr":   {"", "chr1:50:C:T", fitsFromZero, "50 [ambiguous_input]"},
		"first of many":       {"", "1:100:A:C", strings.Repeat(fitsFromOne, 20), refused},
		"beside a swap":       {"1:100:A:C\n", "1:50:C:T", strings.Repeat(fitsFromOne, 20), "50 []"},
		"swapped from 0":      {"##counts-from=0\n", "1:101:A:T", "", refused},
		"swapped lines vote":  {"", "1:50:C:T", strings.Repeat("1:101:G:A\n", 3), "50 [ambiguous_input]"},
		"two misfits abstain": {"", "chr1:50:C:T", strings.Repeat("1:100:G:A\n", 2), "50 [ambiguous_input]"},
		"deletions in a run":  {"1:50:C:\n1:50:C:\n", "1:50:C:T", fitsFromOne, "50 [ambiguous_input]"},
		"accession":           {fitsFromOne, "NC_000099.1:50:C:T", "", "51 []"},
		"accessions vote":     {strings.Repeat("NC_000099.1:101:A:G\n", 2), "NC_000099.1:50:C:T", "", "50 [ambiguous_input]"},
		"beside accessions":   {"NC_000099.1:100:A:G\n", "chr1:50:C:T", "", "50 [ambiguous_input]"},
		"beside faults":       {"9:1:A:G\n1:50:G:T\n", "1:50:C:T", fitsFromOne, "50 [ambiguous_input]"},
		"last vote":           {"", "1:50:C:T", others(998) + "# note\n\n" + fitsFromOne, "50 [ambiguous_input]"},
		"vote comes late":     {"", "1:50:C:T", others(999) + fitsFromOne, refused},
		"after the vote":      {fitsFromOne + others(999) + fitsFromZero, "1:50:C:T", fitsFromZero, "50 [ambiguous_input]"},
		"stated":              {"##counts-from=1\n", "1:50:C:T", fitsFromZero, "50 []"},
		"stated as unknown":   {"##counts-from=unknown\n", "1:50:C:T", fitsFromOne, refused},
		"JSON batch":          {`{"variants": ["1:101:A:G", "`, "1:50:C:T", `"]}`, "50 [ambiguous_input]"},
	} {
		end := "\n"
		if strings.HasPrefix(c.before, "{") {
			end = ""
		}
		body := c.before + c.line + end + c.after

		whole := s.stream(target, strings.NewReader(body))
		if s.stream(target, iotest.OneByteReader(strings.NewReader(body))) != whole {
			t.Errorf("%s: the response changes if the bytes arrive one by one", name)
		}

		var got placed
		from := max(strings.Index(whole, `{"input":"`+c.line), 0)
		if err := json.NewDecoder(strings.NewReader(whole[from:])).Decode(&got); err != nil || got.String() != c.want {
			t.Errorf("%s: %s gives %v, want %s: %v in %.200s", name, c.line, got, c.want, err, whole[from:])
		}
	}
}

// The lines of a second list must not follow the vote of the first.
func TestListJoinedAfterTheVote(t *testing.T) {
	body := strings.Repeat(fitsFromOne, 1500) + strings.Repeat(fitsFromZero, 8) + "1:50:C:T\n"
	lines := strings.Split(serveCassette(t).stream(vep+"/region", strings.NewReader(body)), "\n")

	if !strings.Contains(lines[1499], `"start":101`) || !strings.Contains(lines[1508], `"error"`) {
		t.Errorf("got %.200s and %.200s, want a result of the first list and an error", lines[1499], lines[1508])
	}
}

func TestColonsVoteInJSON(t *testing.T) {
	s := serveCassette(t)

	for route, list := range map[string]string{"/region": "variants", "/hgvs": "hgvs_notations"} {
		for names, want := range map[string]string{
			"1:101:A:G 1:50:C:T chr1:50:C:T": "[101 [] 50 [ambiguous_input] 50 []]",
			"1:100:A:G 1:50:C:T":             "[101 [] 51 [ambiguous_input]]",
			"1:100:A:G 1:50:C:T 1:101:A:G":   "[101 [] 0 [not_annotated] 101 []]",
		} {
			if got := fmt.Sprint(post[[]placed](t, s, vep+route, list, strings.Fields(names))); got != want {
				t.Errorf("%s to %s: got %s, want %s", names, route, got, want)
			}
		}
	}

	s.expect(t, vep+"/region/1:50:C:T", 400, "1-50-C-T")
	s.expect(t, "/search/"+species+"?q=chr1:50:C:T", 200, "Position and alleles")
	s.expect(t, "/search/"+species+"?q=NC_000099.1:50:C:T", 200, "SPDI notation")
}

func TestRecodedSPDILeadsBack(t *testing.T) {
	s := serveCassette(t)
	const recoder = "/variant_recoder/" + species

	type names struct{ SPDI, HGVSg []string }
	recode := func(text string) (only names) {
		for _, only = range get[[]map[string]names](t, s, recoder+"/"+text+"?strict=1")[0] {
			break
		}
		return only
	}

	for _, change := range []string{"1-C-T", "50-C-T", "50-CC-TG", "50-CCC-TG", "50-CC-C", "50-C-CA", "101-A-G"} {
		want := recode("chr1-" + change)
		if got := recode(want.SPDI[0]); !slices.Equal(got.HGVSg, want.HGVSg) {
			t.Errorf("%s leads to %v, want %v", want.SPDI[0], got.HGVSg, want.HGVSg)
		}
	}

	got := s.stream(recoder, strings.NewReader("1:50:C:T\n"+fitsFromOne))
	if !strings.Contains(got, `"spdi":["chr1:49:1:T"]`) || !strings.Contains(got, `"spdi":["chr1:100:1:G"]`) {
		t.Errorf("a stream that counts from 1 gives %s, want the bases 50 and 101", got)
	}
}

// Lines that wait for the vote stay in memory, so long ones end it.
func TestLongLinesEndTheVote(t *testing.T) {
	wide := "1\t101\t.\tA\tG\t.\t.\t.\t" + strings.Repeat("x", 600_000) + "\n"
	got := serveCassette(t).stream(vep+"/region", strings.NewReader("1:50:C:T\n"+wide+wide+fitsFromOne))

	first, _, _ := strings.Cut(got, "\n")
	if !strings.Contains(first, `"error"`) || strings.Count(got, `"start":101`) != 3 {
		t.Errorf("got %.1000s, want an error and three more results", got)
	}
}
