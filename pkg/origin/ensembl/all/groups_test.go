package all_test

import (
	"bytes"
	"database/sql"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/schema/coregroup"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/test/kit/fixture"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/kit/sharedtest"
)

func loadGroups(t *testing.T, from, db string, groups ...string) *genomedb.Registry {
	t.Helper()

	config := load.Config{From: from, DB: db, Kinds: []string{"core"}, Groups: groups, SkipTracks: true}
	if _, err := load.Run(t.Context(), config); err != nil {
		t.Fatal(err)
	}
	return fixture.Open(t, db)
}

func sampleDumps(t *testing.T) string {
	dir, path := t.TempDir(), fixture.Sample(t, t.TempDir()+"/sample.sqlite")
	file, err := sql.Open("sqlite", path)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()

	for _, d := range fixture.Open(t, path).Databases() {
		fixture.ExportDump(t, file, d.Name, filepath.Join(dir, d.Name))
	}
	return dir
}

func pinnedQuestions(t *testing.T, pattern string) (questions []question) {
	for _, file := range answerFiles(t, pattern) {
		for _, x := range readExchanges(t, file) {
			r, body := x.request(t)
			header := map[string]string{"Accept": r.Header.Get("Accept"), "Content-Type": r.Header.Get("Content-Type")}
			questions = append(questions, question{r.Method, r.RequestURI, body, header})
		}
	}
	return questions
}

func TestPinnedAnswersDoNotDependOnGroups(t *testing.T) {
	race.SkipCostly(t)
	t.Parallel()

	compareGroups(t, sampleDumps(t), append(pinnedQuestions(t, "sample/*.txt"), martQuestions()...))
}

func TestRecordedAnswersDoNotDependOnGroups(t *testing.T) {
	if testing.Short() {
		t.Skip("size: Ensembl's test databases, once for each group")
	}
	compareGroups(t, sharedtest.Path(t, "ensembl/test-genome-DBs"), someRecordedQuestions(t))
}

// compareGroups asks the smallest folder of each group, and one that has what /vep needs. Each gives the answer of a
// whole load, or names groups that it lacks.
func compareGroups(t *testing.T, dumps string, questions []question) {
	others := t.TempDir()
	config := load.Config{From: dumps, DB: others, Groups: []string{"genes"}, SkipTracks: true}
	if _, err := load.Run(t.Context(), config); err != nil {
		t.Fatal(err)
	}

	serve := func(groups ...string) http.Handler {
		dir := t.TempDir()
		if err := os.CopyFS(dir, os.DirFS(others)); err != nil {
			t.Fatal(err)
		}
		if groups == nil {
			config := load.Config{From: dumps, DB: dir, Replace: true, SkipTracks: true}
			if _, err := load.Run(t.Context(), config); err != nil {
				t.Fatal(err)
			}
			return newOrigin(t, origin.Config{Modules: quickModules(), Genome: fixture.Open(t, dir)})
		}
		return newOrigin(t, origin.Config{Modules: quickModules(), Genome: loadGroups(t, dumps, dir, groups...)})
	}

	whole, folders := serve(), map[string]http.Handler{}
	sets := append(coregroup.All(), "dna exons", "exons xrefs", "dna exons xrefs")
	reflect.Swapper(sets)(0, slices.Index(sets, "genes")) // its refusal is needed first
	for _, groups := range sets {
		folders[groups] = serve(strings.Fields(groups)...)
	}

	var asked, answered int
	for i, q := range questions {
		want, lacking := q.ask(whole), map[string]string{}

		for _, groups := range sets {
			isInShortRun := groups == "genes" || groups == lacking["genes"] || groups == sets[i%len(sets)]
			if testing.Short() && !isInShortRun {
				continue
			}

			asked++
			got := q.ask(folders[groups])
			if refusal := advice.ParseRefusal(got.Header().Get("Ensembl-Refusal")); refusal != nil {
				lacking[groups] = strings.Join(refusal.Missing[0].Groups, " ")
			}

			isLoaded := func(group string) bool { return slices.Contains(strings.Fields(groups), group) }
			switch {
			case slices.ContainsFunc(strings.Fields(lacking[groups]), isLoaded):
				t.Errorf("%s: a folder with %s asks for %s", q, groups, lacking[groups])
			case lacking[groups] != "":
			case isWholeAnswer(q, got, want):
				answered++
			default:
				t.Errorf("%s with %s:\ngot  %d %.300s\nwant %d %.300s", q, groups, got.Code, got.Body, want.Code, want.Body)
			}
		}

		if first := lacking["genes"]; lacking[first] != "" && !q.matches(needsFollowTheData) {
			t.Errorf("%.200s: the refusal names %s, and the next one %s", q, first, lacking[first])
		}
	}

	if answered < asked/3 {
		t.Errorf("only %d of %d requests were answered", answered, asked)
	}
}

// needsFollowTheData matches requests that do not declare all their groups, because these depend on what they find.
const needsFollowTheData = `/ga4gh/features/|/variation/\w+/gene/|/overlap/.*feature=gene`

var listedName = regexp.MustCompile(`(?m)^\w+\t|internalName="\w+"`)

// isWholeAnswer lets the mart list further names, because only the deferred tables can rule them out.
func isWholeAnswer(q question, got, want *httptest.ResponseRecorder) bool {
	if got.Code != want.Code || got.Header().Get("Ensembl-Missing") != want.Header().Get("Ensembl-Missing") {
		return false
	}
	if q.matches(`/documentation/`) { // a page shows the examples that work
		return true
	}
	if !q.matches(`type=(attributes|filters|configuration)`) {
		return pinnedBody(got) == pinnedBody(want)
	}

	listed := listedName.FindAllString(got.Body.String(), -1)
	isUnlisted := func(name string) bool { return !slices.Contains(listed, name) }
	return !slices.ContainsFunc(listedName.FindAllString(want.Body.String(), -1), isUnlisted)
}

func TestAnyOrderOfGroupsEndsWhole(t *testing.T) {
	race.SkipCostly(t)
	t.Parallel()

	dump := sampleDumps(t) + "/homo_sapiens_core_115_38"
	want := loadGroups(t, dump, t.TempDir()).Databases()[0]
	wantFiles, _ := want.Sources()

	orders := uint64(20)
	if testing.Short() {
		orders = 2
	}

	for seed := range orders {
		groups, dir := coregroup.All(), t.TempDir()
		if seed > 0 {
			rand.New(rand.NewPCG(seed, 0)).Shuffle(len(groups), reflect.Swapper(groups))
		}

		var got *genomedb.Database
		for _, group := range groups {
			config := load.Config{From: dump, DB: dir, Groups: []string{group}, SkipTracks: true}
			report, err := load.Run(t.Context(), config)
			if err != nil || len(report.Notes) > 0 {
				t.Fatalf("%s of %v: %v, %q", group, groups, err, report.Notes)
			}
			genome := fixture.Open(t, dir)
			got = genome.Databases()[0]

			var check string
			if err := got.QueryRow(t.Context(), "PRAGMA integrity_check").Scan(&check); check != "ok" {
				t.Fatalf("%s of %v: the file is damaged: %s %v", group, groups, check, err)
			}

			content, _ := os.ReadFile(filepath.Join(dir, manifest.Name))
			isWhole := len(genome.Incomplete()) == 0
			if bytes.Contains(content, []byte(`"version":4`)) == isWhole {
				t.Errorf("%s of %v: whole is %t, and the manifest begins %.20q", group, groups, isWhole, content)
			}
		}

		if files, _ := got.Sources(); got.Fingerprint() != want.Fingerprint() || !reflect.DeepEqual(files, wantFiles) {
			t.Errorf("%v: got %s from %v, want %s from %v", groups, got.Fingerprint(), files, want.Fingerprint(), wantFiles)
		}
	}
}
