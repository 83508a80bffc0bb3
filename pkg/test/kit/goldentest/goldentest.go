// Package goldentest compares modules with recorded responses of the Perl server. It loads that server's test databases
// and replays the recorded requests against an origin.
//
// # Decisions
//
// The records are not in the repository, because they are ten megabytes of another project's output. If they are
// missing (see package sharedtest), the tests are skipped.
//
// Each record gets a verdict. A deliberate difference (docs/ensembl-differences.md) has a rule in deliberate.go or
// corrections_*.go, and a list in random order has one in hash_order.go. pkg/test/e2e/recorded pins the number of
// records that need each rule, so that a rule cannot hide a new difference.
package goldentest

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/annotation/cached"
	"mirrornet/pkg/genome/reader/vepcache"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/fixture"
	"mirrornet/pkg/test/kit/sharedtest"
)

// Limits returns the limits that the Perl server had during the recording.
func Limits() ensembl.Limits {
	return ensembl.Limits{Sequence: 30_000, Overlap: 1_100_000, Post: 1000, PostSequence: 1000, PostVEP: 10,
		Alignment: 1_000_000}
}

// GFF3Source is the default GFF3 source that the Perl server had during the recording.
const GFF3Source = "wibble"

// Record is a recorded request and its response.
type Record struct {
	ID        string            `json:"id"`
	Group     string            `json:"group"`
	Method    string            `json:"method"`
	Path      string            `json:"path"` // with query
	Headers   map[string]string `json:"headers"`
	Body      *string           `json:"body"`
	Status    int               `json:"status"`
	Response  map[string]string `json:"response_headers"` // names in lower case
	Stability string            `json:"stability"`
	Text      *string           `json:"response_body"`
	Bytes     []byte            `json:"response_body_b64"`
	Note      string            `json:"note"`
}

func (r *Record) responseBody() []byte {
	if r.Text != nil {
		return []byte(*r.Text)
	}
	return r.Bytes
}

func (r *Record) mediaType() string {
	mediaType, _, _ := strings.Cut(r.Response["content-type"], ";")
	return mediaType
}

// empty matches response bodies without data.
var empty = regexp.MustCompile(`^(?:\[\]|\{\}|\{"data":\[\]\}|null|<opt></opt>|<opt />)?$`)

// hasContent reports whether the recorded response is successful and not empty.
func (r *Record) hasContent() bool {
	return r.Status == http.StatusOK && !empty.Match(bytes.Join(bytes.Fields(r.responseBody()), nil))
}

// Run replays the records that filter selects, and logs a table and the first differences. Differences on SQLite do not
// fail t. If the reference data is missing, Run skips t.
//
// The subtest MariaDB then requires that every record that matched on SQLite also matches on MariaDB.
func Run(t *testing.T, modules []ensembl.Module, filter func(Record) bool) Report {
	t.Helper()
	rep := OnFile(t, modules, filter)
	t.Run("MariaDB", func(t *testing.T) {
		other := run(t, modules, fixture.LoadIntoMariaDB(t), filter)
		failed := map[string]bool{}
		for _, d := range rep.Diffs {
			failed[d.Record.ID] = true
		}
		shown := 0
		for _, d := range other.Diffs {
			if failed[d.Record.ID] {
				continue
			}
			shown++
			if shown <= maxDiffs() {
				t.Errorf("%s %s %s matches only on SQLite: %s", d.Record.ID, d.Record.Method, d.Record.Path, d.Why)
			}
		}
		if shown > 0 || other.Held < rep.Held || other.Strict < rep.Strict {
			t.Errorf("held %d and %d strictly of %d; on SQLite %d and %d", other.Held, other.Strict, other.Total, rep.Held,
				rep.Strict)
		}
	})
	return rep
}

// OnFile is like Run, but uses only SQLite.
func OnFile(t *testing.T, modules []ensembl.Module, filter func(Record) bool) Report {
	t.Helper()
	return run(t, modules, Genome(t), filter)
}

// InFolder is like OnFile, but uses a data folder.
func InFolder(t *testing.T, modules []ensembl.Module, filter func(Record) bool) Report {
	t.Helper()
	return run(t, modules, GenomeInFolder(t), filter)
}

// catalogueFingerprints cover the stored tables, which differ between a folder and a single file.
var catalogueFingerprints = regexp.MustCompile(`"fingerprints":\{[^}]*\}`)

// CheckSameAnswers fails t unless two runs got the same status and the same bytes for every record, apart from the
// catalogue's fingerprints.
func CheckSameAnswers(t *testing.T, a, b Report) {
	t.Helper()
	if len(a.answers) != len(b.answers) {
		t.Fatalf("the runs have %d and %d answers", len(a.answers), len(b.answers))
	}

	for i, first := range a.answers {
		second := b.answers[i]
		first.text = catalogueFingerprints.ReplaceAllString(first.text, "")
		second.text = catalogueFingerprints.ReplaceAllString(second.text, "")
		if first == second {
			continue
		}

		same := 0
		for same < min(len(first.text), len(second.text)) && first.text[same] == second.text[same] {
			same++
		}
		from := max(same-60, 0)
		t.Errorf("%s differs at byte %d:\n%.160s\n%.160s", first.record, same, first.text[from:], second.text[from:])
	}
}

func run(t *testing.T, modules []ensembl.Module, genome *genomedb.Registry, filter func(Record) bool) Report {
	t.Helper()
	return runWithCache(t, modules, genome, sharedtest.Path(t, cacheFolder), filter)
}

func runWithCache(t *testing.T, modules []ensembl.Module, genome *genomedb.Registry, vep string,
	filter func(Record) bool) Report {
	t.Helper()
	records := Records(t)
	var logged bytes.Buffer // explains a 500
	caches, err := cached.Open(vep, vepcache.Options{})
	if err == nil {
		err = caches.ReadFASTA(filepath.Join(vep, "7.fa.gz"), nil)
	}
	if err != nil {
		t.Fatal(err)
	}

	cfg := Config(t, modules, genome)
	cfg.Limits = Limits()
	cfg.GFF3Source = GFF3Source
	cfg.VEPCache = caches
	cfg.Logger = slog.New(slog.NewTextHandler(&logged, nil))

	h, err := recordedOrigin(cfg)
	if err != nil {
		t.Fatal(err)
	}
	index, err := apispec.NewIndex(h.Catalogue())
	if err != nil {
		t.Fatal(err)
	}
	rep := Report{Endpoints: map[string]*Count{}, Formats: map[string]*Count{}, Groups: map[string]*Count{},
		HashOrders: map[string]*Count{}}
	for _, rec := range records {
		if !filter(rec) {
			continue
		}
		id := "(none)"
		logged.Reset()
		req, got := replay(h, rec)
		if req != nil {
			r, _, ok := index.Resolve(req.Method, req.URL.EscapedPath(), req.URL.RawQuery, req.Header)
			if ok {
				id = r.Endpoint.ID
			}
		}
		rep.answers = append(rep.answers, answer{record: rec.ID, text: fmt.Sprint(got.Code, " ", got.Body)})

		res := compare(rec, req, got)
		if got.Code >= 500 {
			res.why += " " + logged.String()
		}
		rep.record(rec, id, res)
	}
	t.Logf("\n%s", rep)
	for i, d := range rep.Diffs {
		if i == maxDiffs() {
			t.Logf("… and %d more; MIRRORNET_GOLDEN_DIFFS=N shows N", len(rep.Diffs)-i)
			break
		}
		t.Logf("%s %s %s %s %v: %s", d.Record.ID, d.Endpoint, d.Record.Method, d.Record.Path, d.Record.Headers, d.Why)
	}
	return rep
}

func maxDiffs() int {
	n := 10
	fmt.Sscan(os.Getenv("MIRRORNET_GOLDEN_DIFFS"), &n)
	return n
}

// replay sends a record's request to h. If net/http cannot parse it, replay returns a nil request and a 400.
func replay(h http.Handler, rec Record) (*http.Request, *httptest.ResponseRecorder) {
	w := httptest.NewRecorder()
	u, err := url.ParseRequestURI(rec.Path)
	if err != nil {
		http.Error(w, "400 Bad Request", http.StatusBadRequest)
		return nil, w
	}

	body := ""
	if rec.Body != nil {
		body = *rec.Body
	}

	req, err := http.NewRequest(rec.Method, "http://origin.test/", strings.NewReader(body))
	if err != nil {
		http.Error(w, "400 Bad Request", http.StatusBadRequest)
		return nil, w
	}
	req.URL = u
	req.RequestURI = rec.Path
	req.RemoteAddr = "192.0.2.1:1"
	for k, v := range rec.Headers {
		req.Header.Set(k, v)
	}

	h.ServeHTTP(w, req)
	if w.Header().Get("Content-Encoding") == "gzip" { // the records are not compressed
		if plain, err := gzip.NewReader(w.Body); err == nil {
			var body bytes.Buffer
			if _, err := body.ReadFrom(plain); err == nil {
				w.Body = &body
			}
		}
	}
	return req, w
}

// recorded lists the files of records.
var recorded = []string{"golden.jsonl", "golden_part2.jsonl"}

// parsed holds the records of each file that this process has read.
var parsed = struct {
	sync.Mutex
	byPath map[string][]Record
}{byPath: map[string][]Record{}}

// Records returns a copy of all records, or skips t.
func Records(t testing.TB) (all []Record) {
	t.Helper()
	parsed.Lock()
	defer parsed.Unlock()

	for _, name := range recorded {
		path := sharedtest.Path(t, "ensembl/"+name)
		if parsed.byPath[path] == nil {
			parsed.byPath[path] = readRecords(t, path)
		}

		for _, r := range parsed.byPath[path] {
			all = append(all, r.clone())
		}
	}
	return all
}

func readRecords(t testing.TB, path string) (records []Record) {
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}

	for line := range bytes.Lines(text) {
		var r Record
		if err := json.Unmarshal(line, &r); err != nil {
			t.Fatalf("%s: record %d: %v", path, len(records)+1, err)
		}
		records = append(records, r)
	}
	return records
}

func (r *Record) clone() Record {
	c := *r
	c.Headers, c.Response = maps.Clone(r.Headers), maps.Clone(r.Response)
	c.Bytes = bytes.Clone(r.Bytes)

	if r.Body != nil {
		c.Body = new(*r.Body)
	}
	if r.Text != nil {
		c.Text = new(*r.Text)
	}
	return c
}
