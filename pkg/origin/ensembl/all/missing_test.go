package all_test

import (
	"database/sql"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/kit/fixture"
	"mirrornet/pkg/test/kit/goldentest"
)

// featureTypes are the values of the parameter feature, for intervals and for proteins.
var featureTypes = strings.Fields(`band gene transcript cds exon repeat simple misc mane variation somatic_variation
	structural_variation somatic_structural_variation constrained regulatory motif
	protein_feature residue_overlap translation_exon transcript_variation somatic_transcript_variation`)

// everyQuestion returns the examples of each endpoint, and the first one with each value of each of its parameters.
func everyQuestion(c *apispec.Catalogue) (questions []question) {
	for _, e := range c.Endpoints {
		for i, x := range e.Examples {
			q := question{e.Method, x.Target, x.Body, map[string]string{"Accept": x.ContentType}}
			if x.Body != "" {
				q.header["Content-Type"] = apispec.JSON
			}

			questions = append(questions, q)
			if i == 0 {
				questions = append(questions, withEachParameter(q, e.Params)...)
			}
		}
	}
	return questions
}

func withEachParameter(base question, params []apispec.Param) (questions []question) {
	path, query, _ := strings.Cut(base.target, "?")

	for _, p := range params {
		values := p.Examples
		switch {
		case p.In != apispec.InQuery:
			continue
		case p.Type == apispec.Boolean:
			values = []string{"1"}
		case p.Name == "feature":
			values = slices.Concat(values, featureTypes)
		}

		others := strings.FieldsFunc(query, func(r rune) bool { return r == ';' || r == '&' })
		others = slices.DeleteFunc(others, func(pair string) bool { return strings.HasPrefix(pair, p.Name+"=") })

		for _, value := range values {
			q := base
			q.target = path + "?" + strings.Join(append(others, p.Name+"="+url.QueryEscape(value)), "&")
			questions = append(questions, q)
		}
	}
	return questions
}

func (q question) String() string { return strings.TrimSpace(q.method + " " + q.target + " " + q.body) }

func (q question) matches(pattern string) bool {
	compiled, isKnown := patterns.Load(pattern)
	if !isKnown {
		compiled, _ = patterns.LoadOrStore(pattern, regexp.MustCompile(pattern))
	}
	return pattern != "" && compiled.(*regexp.Regexp).MatchString(q.String())
}

var patterns sync.Map // of *regexp.Regexp, by its text

// isRefusal reports whether a response refuses its request, and tells what to load.
func isRefusal(w *httptest.ResponseRecorder) bool {
	refusal := advice.ParseRefusal(w.Header().Get(header.Refusal))
	hasAdvice := refusal != nil && refusal.Remedy != ""
	return w.Code == http.StatusBadRequest && hasAdvice
}

// lack is a kind of data that a server lacks. The patterns match the requests that may show it.
type lack struct {
	name, databases string // see openWithout
	refused, marked string
}

var lacks = []lack{
	{"variation", "kind = 'variation'",
		`variation|/phenotype/|phenotypes=1|/ld/|/transcript_haplotypes/|/ga4gh/(beacon|variant)|rs\d|COS[MV]\d|` +
			`/vep/\w+/id|fields=id`, `/vep/|/variant_recoder/|/search/`},
	{"funcgen", "kind = 'funcgen'", `feature=(regulatory|motif)|binding_matrix`, `/vep/`},
	{"otherfeatures", "kind = 'otherfeatures'", `db_type=otherfeatures|[?&](refseq|merged)=1`, ""},
	{"compara", "kind = 'compara'", `/(homology|genetree|alignment|taxonomy|compara)/|feature=constrained`, ""},
	{"ontology", "kind = 'ontology'", `/ontology/|so_term=|/phenotype/term/|include_children=1`, `/ga4gh/features/`},
	{"stable_ids", "kind = 'stable_ids'", "", ""},
	{"human", "owner = 'homo_sapiens'", `human|homo_sapiens|hsapiens|ENS[GTPE]\d|/ga4gh/`, `^POST /ga4gh/.*ENS[GTPE]\d`},

	// The length of a protein depends on whether its last codon is a stop. SIFT's scores are stored by its sequence.
	{"dna", "", `/sequence|/vep/|/variant_recoder/|/transcript_haplotypes/|/alignment/|/bases|/variation/\w+/gene/|` +
		`/lookup/.*(expand=1|ENSP)|feature=(residue_overlap|\w*transcript_variation)`, ""},
}

// inventories match the requests that ask what a server holds.
const inventories = `/info/(species|comparas|analysis|biotypes|genomes|divisions|data)|sources=1|martservice/metadata`

// A server that lacks one kind of data gives the full server's answer, refuses, or names what it does not add.
func TestMissingDataIsNeverEmpty(t *testing.T) {
	t.Run("sample", func(t *testing.T) {
		full := compareLackingServers(t, fixture.Sample(t, filepath.Join(t.TempDir(), "full.sqlite")))

		for _, m := range all.Modules() {
			for _, e := range m.Endpoints {
				isAsked := func(x apispec.Endpoint) bool { return x.ID == e.Spec.ID && len(x.Examples) > 0 && !x.NoData }
				if !slices.ContainsFunc(full.Endpoints, isAsked) {
					t.Errorf("%s needs an example that finds data in the sample", e.Spec.ID)
				}
			}
		}
	})

	t.Run("test databases", func(t *testing.T) {
		compareLackingServers(t, fixture.Databases(t, filepath.Join(t.TempDir(), "full.sqlite")))
	})
}

// compareLackingServers returns the catalogue of the full server.
func compareLackingServers(t *testing.T, file string) *apispec.Catalogue {
	genome := openWithout(t, file, "0")
	cfg := goldentest.Config(t, all.Modules(), genome)
	full := newOrigin(t, cfg)

	var questions []question
	var answers []*httptest.ResponseRecorder
	for _, q := range everyQuestion(full.Catalogue()) {
		w := q.ask(full)
		if missing := w.Header().Get(header.Missing); missing != "" {
			t.Errorf("%s: the full server lacks %s", q, missing)
		}
		if w.Code == http.StatusOK {
			questions, answers = append(questions, q), append(answers, w)
		}
	}
	t.Logf("the full server answers %d requests", len(questions))

	cfg.Modules = quickModules()
	for _, l := range lacks {
		if l.databases == "" {
			cfg.Genome = withoutDNA(t, file, genome)
		} else {
			cfg.Genome = openWithout(t, file, l.databases)
		}
		server := newOrigin(t, cfg)

		for i, q := range questions {
			got := q.ask(server)
			if fault := l.judge(q, got, answers[i]); fault != "" {
				t.Errorf("without %s, %s: %.200s gives %d %.200q", l.name, fault, q, got.Code, got.Body)
			}
		}
	}
	return full.Catalogue()
}

// judge returns what is wrong with the answer of a server that has the lack, or "".
func (l lack) judge(q question, got, full *httptest.ResponseRecorder) string {
	isMarked := got.Header().Get(header.Missing) != ""

	switch {
	case isMarked && !q.matches(l.marked):
		return "only a header tells"
	case isMarked && got.Header().Get("Cache-Control") == "no-store":
		return "no cache may keep the answer"
	case isMarked, got.Code == full.Code && got.Body.String() == full.Body.String(), q.matches(inventories):
		return ""

	case got.Code == http.StatusOK:
		return "the answer differs in silence"
	case !isRefusal(got):
		return "the error has no advice"
	case !q.matches(l.refused):
		return "the refusal is needless"
	}
	return ""
}

// withoutDNA empties the human table dna of a file, and opens it.
func withoutDNA(t *testing.T, file string, genome *genomedb.Registry) *genomedb.Registry {
	human, _ := genome.Resolve("homo_sapiens")

	db, err := sql.Open("sqlite", file)
	if err != nil {
		t.Fatal(err)
	}
	_, err = db.Exec("DELETE FROM " + genomedb.Physical(human.Core().Name, "dna"))
	if db.Close(); err != nil {
		t.Fatal(err)
	}
	return fixture.Open(t, file)
}
