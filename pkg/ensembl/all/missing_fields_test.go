package all_test

import (
	"net/http"
	"strings"
	"testing"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/internal/cache/elements"
	"mirrornet/pkg/origin"
)

// askingForFields returns requests whose options only add a field, by the value of Ensembl-Missing without its data.
func askingForFields() map[string][]question {
	byLack := map[string][]question{
		"variation": questionsOf([]string{"/variant_recoder/human/1:g.131A%3EC?var_synonyms=1",
			`/variant_recoder/human?minimal=1 {"ids":["1:g.131A>C"],"fields":["ID","spdi"]}`}),
		"mane": questionsOf([]string{"/variant_recoder/human/1:g.131A%3EC?fields=spdi,mane_select",
			"/lookup/id/G1?expand=1&mane=1", "/lookup/symbol/human/alpha?expand=1&mane=1",
			`/lookup/id?expand=1&mane=1 {"ids":["G1"]}`}),
	}

	for option, lack := range map[string]string{"CADD": "option:CADD", "LoF": "option:LoF", "mane": "mane",
		"appris": "appris", "ccds": "xrefs:CCDS", "uniprot": "xrefs:UniProt", "xref_refseq": "xrefs:RefSeq",
		"domains": "domains", "mirna": "rna-structures"} {
		byLack[lack] = append(byLack[lack], questionOf("/vep/human/region/1:131/C?"+option+"=1"),
			questionOf(`/vep/human/region?hgvs=1 {"variants":["1 131 . A C"],"`+option+`":1}`))

		for _, format := range []string{apispec.NDJSON, apispec.VCF, apispec.TSV} {
			q := postLines("/vep/human/region?"+option+"=1", "1 131 . A C\n")
			q.header["Accept"] = format
			byLack[lack] = append(byLack[lack], q)
		}
	}
	return byLack
}

func TestAnEmptyFieldNeverCostsTheAnswer(t *testing.T) {
	ensembls := fromGTF(t, "GRCh38", "", "")
	down := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusServiceUnavailable) })

	for name, cfg := range map[string]origin.Config{
		"Ensembl's genome": {Genome: ensembls},
		"own genome":       {Genome: fromGTF(t, "Lab1", "", "")},
		"outage":           {Genome: ensembls, Fallback: down},
	} {
		t.Run(name, func(t *testing.T) {
			cfg.Modules = quickModules()
			server := newOrigin(t, cfg)
			if cfg.Fallback != nil {
				server.SetFallbackRelease("115", "", nil)
			}

			for lack, questions := range askingForFields() {
				for _, q := range questions {
					checkEmptyField(t, server, q, lack)
				}
			}
		})
	}
}

func checkEmptyField(t *testing.T, server http.Handler, q question, lack string) {
	if q.matches(`^POST /lookup`) {
		q.header[elements.Field] = elements.Whole
	}

	w := q.ask(server)
	if missing := w.Header().Get(origin.MissingField); w.Code != http.StatusOK || !strings.Contains(missing, lack) {
		t.Errorf("%s gives %d %.200q and lacks %q, want 200 and %s", q, w.Code, w.Body, missing, lack)
	}
	if q.matches(`/lookup`) { // it has neither warnings nor strict
		return
	}

	if !strings.Contains(w.Body.String(), "option_ignored") {
		t.Errorf("%s gives %.200q, want a warning", q, w.Body)
	}

	q.target += "&strict=1"
	if w := q.ask(server); w.Code == http.StatusOK {
		t.Errorf("%s gives %.200q, want an error", q, w.Body)
	}
}

func TestFieldsWithoutDataAreForwarded(t *testing.T) {
	cfg := origin.Config{Modules: quickModules(), Genome: fromGTF(t, "GRCh38", "", "")}
	cfg.Fallback = newOrigin(t, cfg)
	beside := &site{Handler: newOrigin(t, cfg)}
	beside.SetFallbackRelease("115", "", nil)

	for _, questions := range askingForFields() {
		for _, q := range questions {
			if isStream := strings.HasSuffix(q.body, "\n"); !isStream {
				beside.expect(t, q, http.StatusOK, "upstream")
			}
		}
	}
}
