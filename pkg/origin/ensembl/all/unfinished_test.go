package all_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/test/kit/mariadbtest"
	"mirrornet/pkg/test/kit/sharedtest"
)

// While a table is empty, a request gets the answer of the whole database, or 503 if it needs that table.
func TestRequestsDuringAnImport(t *testing.T) {
	const (
		core      = "homo_sapiens_core_116_37"
		variation = "homo_sapiens_variation_116_37"
		chicken   = "gallus_gallus_core_116_1"
	)

	s := mariadbtest.Start(t)
	for name, dir := range map[string]string{
		core: "homo_sapiens/core", variation: "homo_sapiens/variation", chicken: "gallus_gallus/core",
	} {
		if err := s.Load(t.Context(), name, sharedtest.Path(t, "ensembl/test-genome-DBs/"+dir)); err != nil {
			t.Fatal(err)
		}
	}

	needs := map[string]string{
		"/info/assembly/human":                                        "",
		"/sequence/region/human/6:1102327-1102337":                    "",
		"/overlap/region/human/7:86442400-86442410?feature=variation": "",
		"/lookup/id/ENSG00000176515":                                  "transcript",
		"/vep/human/region/6:1102327-1102327:1/C":                     "transcript translation",
		`/vep/human/region {"variants":["6 1102327 1102327 G/C 1"]}`:  "transcript translation",
		"/lookup/id/ENST00000314040":                                  "transcript translation",
		`/sequence/id {"ids":["ENSP00000320396"]}`:                    "transcript translation",
		`/lookup/id {"ids":["unknown"]}`:                              "transcript translation chicken",
		"/variation/human/rs2299222":                                  "variation",
		`/variation/human {"ids":["rs2299222"]}`:                      "variation",
		`/vep/human/id {"ids":["rs2299222"]}`:                         "variation",
		`/variant_recoder/human {"ids":["rs2299222"]}`:                "variation",
	}

	ask := func() map[string]*httptest.ResponseRecorder {
		genome, err := genomedb.Open(t.Context(), genomedb.Config{DSN: s.DSN()})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { genome.Close() })
		h := newOrigin(t, origin.Config{Modules: quickModules(), Genome: genome})

		answers := map[string]*httptest.ResponseRecorder{}
		for request := range needs {
			method := http.MethodGet
			target, body, hasBody := strings.Cut(request, " ")
			if hasBody {
				method = http.MethodPost
			}

			r := httptest.NewRequest(method, target, strings.NewReader(body))
			r.Header.Set("Content-Type", "application/json")
			answers[request] = httptest.NewRecorder()
			h.ServeHTTP(answers[request], r)
		}
		return answers
	}
	whole := ask()

	for name, table := range map[string]string{
		"transcript": core + ".transcript", "translation": core + ".translation", "variation": variation + ".variation",
		"chicken": chicken + ".transcript",
	} {
		run := func(statements string) {
			if err := s.Exec(t.Context(), core, strings.ReplaceAll(statements, "$T", table)); err != nil {
				t.Fatal(err)
			}
		}
		run("RENAME TABLE $T TO kept; CREATE TABLE $T LIKE kept")

		for request, got := range ask() {
			want := whole[request]
			isRight := want.Code == http.StatusOK && got.Code == want.Code && got.Body.String() == want.Body.String()
			isRefused := got.Code == http.StatusServiceUnavailable && got.Header().Get("Cache-Control") == "no-store" &&
				strings.Contains(got.Body.String(), "SIGHUP")

			isNeeded := strings.Contains(needs[request], name)
			if (isNeeded && !isRefused) || (!isNeeded && !isRight) {
				t.Errorf("%s without %s: got %d %.200s, want 503: %t", request, table, got.Code, got.Body, isNeeded)
			}
		}
		run("DROP TABLE $T; RENAME TABLE kept TO $T")
	}
}
