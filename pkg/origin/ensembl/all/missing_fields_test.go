package all_test

import (
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/kit/fixture"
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
		"outage":           {Genome: ensembls, Upstream: down},
	} {
		t.Run(name, func(t *testing.T) {
			cfg.Modules = quickModules()
			server := newOrigin(t, cfg)
			if cfg.Upstream != nil {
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
		q.header[header.Elements] = elements.Whole
	}

	w := q.ask(server)
	if missing := w.Header().Get(header.Missing); w.Code != http.StatusOK || !strings.Contains(missing, lack) {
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
	cfg.Upstream = newOrigin(t, cfg)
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

func TestARefSeqNameTellsThatItNeedsOtherFeatures(t *testing.T) {
	file := fixture.Sample(t, filepath.Join(t.TempDir(), "full.sqlite"))
	lacking := newOrigin(t, origin.Config{Modules: quickModules(), Genome: openWithout(t, file, "kind = 'otherfeatures'")})

	for _, name := range []string{"NM_999999.1:c.2del", "NR_999999:n.2del", "NP_999999.1:p.Ala2Ser",
		"BRAF(NM_999999.1):c.2del"} {
		both := `["7:g.43810del","` + name + `"]}`

		for _, tt := range []struct {
			question
			status   int
			inHeader bool
		}{
			{questionOf("/vep/human/hgvs/" + name), 400, false},
			{questionOf("/variant_recoder/human/" + name), 400, false},
			{questionOf(`/vep/human/hgvs?strict=1 {"hgvs_notations":` + both), 400, false},
			{questionOf(`/vep/human/hgvs {"hgvs_notations":` + both), 200, true},
			{questionOf(`/variant_recoder/human {"ids":` + both), 200, true},
			{postLines("/vep/human/hgvs", name+"\n7:g.43810del\n"), 200, false},
			{postLines("/variant_recoder/human", name+"\n7:g.43810del\n"), 200, false},
		} {
			w := tt.ask(lacking)
			told := w.Body.String()
			if tt.inHeader {
				told = w.Header().Get(header.Missing)
			}

			if w.Code != tt.status || !strings.Contains(told, "otherfeatures") {
				t.Errorf("%s gives %d %.300q, want %d and otherfeatures", tt.question, w.Code, told, tt.status)
			}
		}
	}

	other := questionOf(`/vep/human/hgvs {"hgvs_notations":["7:g.43810del","NOGENE:c.2del"]}`)
	if missing := other.ask(lacking).Header().Get(header.Missing); missing != "" {
		t.Errorf("%s lacks %q, want nothing", other, missing)
	}
}

func TestKnownVariantsWithoutFrequenciesAreMarked(t *testing.T) {
	for info, want := range map[string]string{".": "frequencies, funcgen", "AF=0.5": "funcgen"} {
		genome := fromGTF(t, "GRCh38", vcfHeader+"1\t131\trs3\tA\tC\t.\t.\t"+info+"\n", "")
		server := newOrigin(t, origin.Config{Modules: quickModules(), Genome: genome})

		w := questionOf("/vep/human/region/1:131/C?strict=1").ask(server)
		if got := w.Header().Get(header.Missing); w.Code != http.StatusOK || got != want {
			t.Errorf("INFO %s gives %d and lacks %q, want 200 and %q", info, w.Code, got, want)
		}
	}
}
