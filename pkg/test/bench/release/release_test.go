//go:build linux

package main

import (
	"errors"
	"fmt"
	"io"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/test/bench/internal/dumps"
	"mirrornet/pkg/test/e2e"
	"mirrornet/pkg/test/kit/sharedtest"
)

// The rows run on the smallest data, and all their answers are right. Times are not judged. The row many-species is
// left out, because it is the row species with more to load.
func TestTinyRun(t *testing.T) {
	if testing.Short() {
		t.Skip("benchmark: builds the origin, and loads and serves generated data")
	}
	for _, program := range []string{"bcftools", "sqlite3", "curl"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skipf("%[1]s is missing; install it (Debian, Ubuntu: apt-get install %[1]s)", program)
		}
	}

	from := sharedtest.Path(t, "ensembl/test-genome-DBs")
	t.Setenv("MIRRORNET_MARIADB", "off") // filling it takes seconds

	selected := strings.Replace(rowNames(), "many-species,", "", 1)
	wanted := []string{"scattered variants", "against bcftools", "HGVS and known", "two cores", "ready with 3 species",
		"idle memory", "unknown ID", "memory under all", "a suggestion", "table of transcripts",
		"conversion of IDs",
		"IDs through the mart", "transcripts through the mart", "uniqueRows", "a long gene", "new keys", "disk for",
		"request, against its bytes", "Entrez IDs, against the baseline",
		"whole core, elapsed", "all exons, elapsed", "eight clients"}

	o := options{origin: filepath.Join(t.TempDir(), "origin"), dir: t.TempDir(), from: from,
		scale: 0.001, rows: selected, keys: 2, starts: 1, rounds: 1, siteRate: usualSiteRate,
		matching: "pmcid|variantannotations"} // the row memory asks the other endpoints
	e2e.Build(t, e2e.Root(t), filepath.Dir(o.origin))
	o.baseline = filepath.Dir(o.origin)

	var tables strings.Builder
	if err := run(t.Context(), o, &tables, io.Discard); err != nil {
		t.Fatalf("%v\n%s", err, &tables)
	}

	_, goals, _ := strings.Cut(tables.String(), "### Goals")
	for _, name := range wanted {
		if !strings.Contains(goals, name) {
			t.Errorf("no goal has %q:%s", name, goals)
		}
	}
	if strings.Contains(tables.String(), "NaN") || strings.Contains(tables.String(), "Inf ") {
		t.Errorf("a figure was divided by zero:\n%s", &tables)
	}
}

func TestBadFlags(t *testing.T) {
	for want, change := range map[string]func(*options){
		"-scale 2":       func(o *options) { o.scale = 2 },
		"-keys":          func(o *options) { o.keys = 1 },
		`-rows "genome"`: func(o *options) { o.rows = "sizing,genome" },
		"-rounds":        func(o *options) { o.rounds = 0 },
		"-site-rate":     func(o *options) { o.siteRate = -1 },
		"-endpoints":     func(o *options) { o.matching = "(" },
		"-requests":      func(o *options) { o.requests = "(" },
		"-baseline":      func(o *options) { o.baseline = o.from },
		"-from":          func(*options) {},
	} {
		o := options{from: t.TempDir(), scale: 1, rows: rowNames(), keys: 2, starts: 1, rounds: 1}
		change(&o)

		if _, err := o.check(); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("got %v, want an error about %s", err, want)
		}
	}
}

func TestKeepReusesWhatIsStillValid(t *testing.T) {
	b, builds := &bench{dir: t.TempDir(), progress: io.Discard}, 0

	for _, step := range []struct {
		name, recipe, origin string
		keepLoaded, fails    bool
		want                 int
	}{
		{name: "first", recipe: "a", origin: "x", want: 1},
		{name: "unchanged", recipe: "a", origin: "x", want: 1},
		{name: "another program, kept", recipe: "a", origin: "y", keepLoaded: true, want: 1},
		{name: "another program", recipe: "a", origin: "y", want: 2},
		{name: "another scale, which fails", recipe: "b", origin: "y", keepLoaded: true, fails: true, want: 3},
		{name: "the old scale after the failure", recipe: "a", origin: "y", want: 4},
	} {
		b.keepLoaded = step.keepLoaded
		got, err := keep(b, "data", stamp[int]{Recipe: step.recipe, Origin: step.origin}, func(dir string) (int, error) {
			builds++
			if step.fails {
				return builds, errors.New("the disk is full")
			}
			return builds, os.Mkdir(filepath.Join(dir, "new"), 0o755) // fails unless dir was emptied
		})

		if got != step.want || (err != nil) != step.fails {
			t.Errorf("%s: got build %d and %v, want build %d", step.name, got, err, step.want)
		}
	}
}

func TestConnectionsShareTheRateOfTheSite(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "file"), make([]byte, 2_500_000), 0o600); err != nil {
		t.Fatal(err)
	}

	synctest.Test(t, func(t *testing.T) {
		site := newMeteredSite(dir, 5)
		start := time.Now()

		var downloads sync.WaitGroup
		for range 4 {
			downloads.Go(func() { site.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("GET", "/file", nil)) })
		}
		downloads.Wait()

		took := time.Since(start).Round(100 * time.Millisecond)
		if site.bytes() != 10_000_000 || took != 2*time.Second {
			t.Errorf("%d bytes took %v, want 10 MB in 2 s", site.bytes(), took)
		}
	})
}

func TestWrongAnswers(t *testing.T) {
	r := request{path: "/lookup/id/G", want: []string{`"end":5`}}
	if r.check(200, []byte(`{"end":5}`)) != nil {
		t.Error("a right answer fails")
	}
	if r.check(200, []byte(`{"end":6}`)) == nil || r.check(503, []byte(`{"end":5}`)) == nil {
		t.Error("a wrong answer passes")
	}

	const variant = "1\t5\t.\tA\tC\t50\tPASS\tRS=7;"
	const right = variant + "CSQ=C|missense_variant|MODERATE|S|G|Transcript|T|T.1:c.4A>C|rs7\n"
	theirs := records(variant + "BCSQ=missense|S|T|protein_coding\n")
	complete := annotation{stage: withVariants, hgvs: true}

	if n, err := complete.compare(records(right), theirs); n != 1 || err != nil {
		t.Errorf("a right line: %d compared, %v", n, err)
	}
	for part, wrong := range map[string]string{"missense": "synonymous", "rs7": "", "T.1:c.4A>C": "", "\t5\t": "\t6\t",
		right: ""} {
		if _, err := complete.compare(records(strings.Replace(right, part, wrong, 1)), theirs); err == nil {
			t.Errorf("a line with %q instead of %q passes", wrong, part)
		}
	}
}

func TestSampleOfADumpHasDifferentWholeRows(t *testing.T) {
	const rows = 50
	dir := t.TempDir()
	definition := "CREATE TABLE gene (gene_id int AUTO_INCREMENT, name text, source text DEFAULT 'havana', note text);"
	if err := os.WriteFile(filepath.Join(dir, "table.sql"), []byte(definition), 0o600); err != nil {
		t.Fatal(err)
	}
	schema, err := dumps.ReadSchema(dir)
	if err != nil {
		t.Fatal(err)
	}

	w := dumps.Create(dir, schema)
	for i := range rows {
		w.Add("gene", "name", fmt.Sprint("G", i+1))
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}

	for _, n := range []int{1, 7, 30, 1000} {
		sample, err := dumps.Sample(dir, "gene", n)

		seen := map[string]bool{}
		for _, row := range sample {
			if len(row) == 3 && row["name"] == "G"+row["gene_id"] && row["source"] == "havana" {
				seen[row["name"]] = true
			}
		}
		if err != nil || len(seen) != len(sample) || len(sample) != min(n, rows) {
			t.Errorf("a sample of %d: %v, %v", n, sample, err)
		}
	}
}

func TestReferenceHasTheSameSize(t *testing.T) {
	var answers []answer
	for _, size := range []int{10, 100, 1000, 1000, 10_000, 100_000} {
		answers = append(answers, answer{cost{CPU: time.Duration(50 + size)}, make([]byte, size)})
	}

	reference, size := mean(nearest(answers, 2000))
	if got := scaled(reference.CPU, 50, 2000/size); size != 1000 || got != 2050 {
		t.Errorf("got %d ns from answers of %g bytes, want 2050 from 1000", got, size)
	}
}
