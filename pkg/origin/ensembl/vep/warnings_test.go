package vep_test

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"mirrornet/pkg/protocol/apispec"
)

// The sample genome has C at this position.
const (
	rightRefLine = "7 43810 . C A . . ."
	wrongRefLine = "7 43810 . G A . . ."
)

// warned is the part of a result that tells of doubts.
type warned struct {
	Error    string
	Warnings []string
	Codes    []string `json:"warning_codes"`
}

// postList sends a JSON POST of lines to /vep or the recoder.
func postList(t *testing.T, server *testServer, path string, lines ...string) (int, []warned) {
	t.Helper()
	field := "variants"
	if strings.HasPrefix(path, "/variant_recoder") {
		field = "ids"
	}

	body, _ := json.Marshal(map[string][]string{field: lines})
	status, response := post(t, server, path, apispec.JSON, string(body))
	if status != http.StatusOK {
		response = "[" + response + "]"
	}

	var results []warned
	if err := json.Unmarshal([]byte(response), &results); err != nil {
		t.Fatal(err)
	}
	return status, results
}

func postStream(t *testing.T, server *testServer, path string, lines ...string) (results []warned) {
	t.Helper()
	_, response := post(t, server, path, apispec.NDJSON, strings.Join(lines, "\n"))

	for line := range strings.Lines(response) {
		var result warned
		if err := json.Unmarshal([]byte(line), &result); err != nil {
			t.Fatal(err)
		}
		results = append(results, result)
	}

	if len(results) != len(lines) {
		t.Fatalf("%d results for %d lines", len(results), len(lines))
	}
	return results
}

func TestWarningsAndStrict(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := fileServer(t)
		const alsoRight = "7 43811 . A C" // two fits outweigh a misfit

		for _, path := range []string{"/vep/human/region", "/variant_recoder/human"} {
			_, results := postList(t, server, path, rightRefLine, wrongRefLine, alsoRight)
			if len(results) != 3 || results[0].Warnings != nil || results[0].Codes != nil {
				t.Fatalf("%s: %+v, want a clean result and two others", path, results)
			}
			if !slices.Equal(results[1].Codes, []string{"ref_mismatch", "not_annotated"}) {
				t.Errorf("%s: a wrong REF gives %+v", path, results[1])
			}

			strict := path + "?strict=1"
			if status, _ := postList(t, server, strict, rightRefLine); status != http.StatusOK {
				t.Errorf("%s: a clean request gets %d", strict, status)
			}

			for line, want := range map[string]string{wrongRefLine: "is given as", "wibble 5 . C A . . .": "wibble"} {
				status, results := postList(t, server, strict, rightRefLine, line, alsoRight)
				if status != http.StatusBadRequest || !strings.Contains(results[0].Error, want) {
					t.Errorf("%s: a list with %q gives %d %+v", strict, line, status, results)
				}

				results = postStream(t, server, strict, line, rightRefLine, alsoRight)
				if !strings.Contains(results[0].Error, want) || results[1].Error != "" {
					t.Errorf("%s: a stream with %q gives %+v", strict, line, results)
				}
			}
		}
	})
}

func TestTwoDonors(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const region = "/vep/homo_sapiens/region?hgvs=1"

		for _, strand := range []int{1, -1} {
			l := serveLoci(t, strand, locus{name: "a", bases: map[int]string{351: "GTAAGT"}})
			twice := func(start, end int) string { return l.change("a", start, start-1, l.bases["a"][start-1:end]) }

			for _, line := range []string{twice(330, 360), twice(345, 380), twice(351, 352)} {
				for _, path := range []string{region, region + "&pick=1", "/variant_recoder/homo_sapiens?fields=hgvsp"} {
					_, results := postList(t, l.testServer, path, line, twice(330, 340))
					if len(results) != 2 || !slices.Equal(results[0].Codes, []string{"two_donors"}) || results[1].Codes != nil {
						t.Errorf("%s, %s: %+v, want two_donors and then no warning", path, line, results)
					}
					if got := postStream(t, l.testServer, path+"&strict=1", line); !strings.Contains(got[0].Error, "two_donors") {
						t.Errorf("%s, %s: strict=1 gives %+v", path, line, got)
					}
				}

				for _, format := range []string{apispec.NDJSON, "text/x-vcf", "text/tab-separated-values"} {
					_, text := post(t, l.testServer, region, format, line)
					if !strings.Contains(text, "two_donors") || strings.Contains(text, ":p.") {
						t.Errorf("%s as %s: want the warning and no protein name in %s", line, format, text)
					}
				}
			}
		}
	})
}
