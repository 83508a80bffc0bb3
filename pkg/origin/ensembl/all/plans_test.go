package all_test

import (
	"database/sql"
	"fmt"
	"maps"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/sqlwatch"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/fixture"
	"mirrornet/pkg/test/kit/goldentest"
)

// TestQueryPlans fails if a statement would scan a table that grows with the data. It sends the examples, the recorded
// requests and some more, and has SQLite plan their statements for tables of a release's size. It then checks that
// these statements include each SQL text of the serving code. A short run lacks the recorded requests and that check.
//
// It is not parallel, because it watches the whole process.
func TestQueryPlans(t *testing.T) {
	w := &watched{t: t}
	rare := questionsOf(rareRequests)

	w.ask(goldentest.SampleGenome(t), examples())
	w.ask(goldentest.SampleGenome(t), rare)
	w.ask(goldentest.SampleGenome(t), questionsOf(paralogueRequests))
	w.ask(w.open(sampleWithHomologyFiles(t)), questionsOf(paralogueRequests))
	annotated := newVCFGenome(t, vcfRecords())
	w.ask(w.open(annotated.DB), append(questionsOf(slices.Sorted(maps.Keys(vcfAnswers))), rare...))
	w.ask(w.open(loadDumps(t, metadataDump(t), t.TempDir())), rare)

	if testing.Short() {
		w.checkPlans(t)
		return
	}

	file, folder := fixture.Databases(t, filepath.Join(t.TempDir(), "single.sqlite")), t.TempDir()
	addRareRows(t, file)
	if _, err := load.Convert(t.Context(), load.ConvertConfig{From: file, DB: folder}); err != nil {
		t.Fatal(err)
	}

	questions := slices.Concat(recordedQuestions(t), examples(), rare)

	w.ask(w.open(file), questions)
	w.ask(w.open(folder), questions)

	used := w.checkPlans(t)
	for _, x := range allowedScans {
		if !used[x.query] {
			t.Errorf("no statement needs the allowed scan %q: remove it", x.query)
		}
	}
	checkReach(t, w.queries())
}

func loadDumps(t *testing.T, from, db string) string {
	if _, err := load.Run(t.Context(), load.Config{From: from, DB: db}); err != nil {
		t.Fatal(err)
	}
	return db
}

func recordedQuestions(t *testing.T) (questions []question) {
	for _, rec := range goldentest.Records(t) {
		if _, err := url.ParseRequestURI(rec.Path); err != nil {
			continue
		}

		q := question{method: rec.Method, target: rec.Path, header: rec.Headers}
		if rec.Body != nil {
			q.body = *rec.Body
		}
		questions = append(questions, q)
	}
	return questions
}

// questionsOf converts requests such as "/path" and "/path body".
func questionsOf(requests []string) (questions []question) {
	for _, request := range requests {
		q := question{method: "GET", header: map[string]string{"Content-Type": apispec.JSON}}

		var hasBody bool
		if q.target, q.body, hasBody = strings.Cut(request, " "); hasBody {
			q.method = "POST"
		}
		questions = append(questions, q)
	}
	return questions
}

// watched collects statements. Each run on a genome adds each of its texts once.
type watched struct {
	t *testing.T

	mu         sync.Mutex
	statements []statement
}

// watch collects the statements until stop is called.
func (w *watched) watch() (stop func()) {
	seen := map[string]bool{}

	return sqlwatch.Start(func(s sqlwatch.Statement) {
		key := s.Text
		if strings.Contains(s.Text, "LIKE ?") { // the plan depends on the pattern
			key += fmt.Sprint(s.Args)
		}

		w.mu.Lock()
		defer w.mu.Unlock()
		if !seen[key] {
			seen[key] = true
			w.statements = append(w.statements, withSchema(w.t, s))
		}
	})
}

func (w *watched) open(db string) *genomedb.Registry {
	defer w.watch()()

	genome, err := genomedb.Open(w.t.Context(), genomedb.Config{SQLite: db})
	if err != nil {
		w.t.Fatal(err)
	}
	w.t.Cleanup(func() { genome.Close() })
	return genome
}

func (w *watched) ask(genome *genomedb.Registry, questions []question) {
	cfg := origin.Config{Modules: all.Modules(), Genome: genome}
	if _, hasVariantFiles := genome.Database("ontology"); hasVariantFiles { // the sample and the test databases
		cfg = goldentest.Config(w.t, cfg.Modules, genome)
	}
	cfg.Limits = goldentest.Limits()

	defer w.watch()()
	h := newOrigin(w.t, cfg)
	for _, q := range questions {
		q.ask(h)
	}
}

func (w *watched) queries() (queries []string) {
	for _, s := range w.statements {
		queries = append(queries, oneLine(s.Query))
	}
	return slices.Compact(slices.Sorted(slices.Values(queries)))
}

func oneLine(query string) string { return strings.Join(strings.Fields(query), " ") }

// checkPlans reports each scan that is not allowed. It returns the allowed scans that it met.
func (w *watched) checkPlans(t *testing.T) (used map[string]bool) {
	used = map[string]bool{}
	reported := map[string]bool{}
	models := releaseModels{t: t, bySchema: map[string]*sql.DB{}}

	for _, s := range w.statements {
		for _, step := range scansOf(t, models.of(s), s) {
			query := oneLine(valueList.ReplaceAllString(s.Query, "IN (?)"))

			allowed := slices.IndexFunc(allowedScans, func(x allowedScan) bool { return x.covers(query, step, s.Args) })
			if allowed >= 0 {
				used[allowedScans[allowed].query] = true
			} else if !reported[query] {
				reported[query] = true
				t.Errorf("%s: %s\nin %s %.100v\nAdd an index in load/extra_keys.go, or list the table in boundedTables.",
					s.Database, step, query, fmt.Sprint(s.Args))
			}
		}
	}

	t.Logf("%d statements were planned", len(w.statements))
	return used
}

// The check itself must see each kind of scan.
func TestQueryPlansFindScans(t *testing.T) {
	human, _ := goldentest.SampleGenome(t).Resolve("human")
	models := releaseModels{t: t, bySchema: map[string]*sql.DB{}}

	var last statement
	defer sqlwatch.Start(func(s sqlwatch.Statement) { last = withSchema(t, s) })()

	for query, scans := range map[string]bool{
		"SELECT 1 FROM {gene} WHERE stable_id = 'x'":                                        false,
		"SELECT 1 FROM {gene} WHERE seq_region_id = 1 AND seq_region_start BETWEEN 1 AND 2": false,
		"SELECT 1 FROM {analysis}":                                                          false,
		"SELECT 1 FROM {gene}":                                                              true,
		"SELECT 1 FROM {analysis} a JOIN {gene} g ON g.description = a.logic_name":          true,
		"SELECT 1 FROM {gene} WHERE biotype = 'x'":                                          true,
		"SELECT 1 FROM {gene} WHERE seq_region_id = 1 AND seq_region_start < 2":             true,
		"SELECT 1 FROM {gene} WHERE stable_id LIKE '%x'":                                    true,
		"SELECT 1 FROM {meta} WHERE meta_id IN (SELECT version FROM {transcript})":          true,
	} {
		if err := human.Core().Each(t.Context(), query, nil, func(func(...any) error) error { return nil }); err != nil {
			t.Fatal(err)
		}

		found := scansOf(t, models.of(last), last)
		if (len(found) > 0) != scans {
			t.Errorf("%s: the scans are %q", query, found)
		}
	}
}
