package e2e

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"mirrornet/pkg/test/kit/testproc"
)

// A diskDay is a way in which a disk goes bad. A disk that hangs needs a block device, which a user's namespace cannot
// mount, so the tests of packages store and spill play that day themselves.
type diskDay struct {
	name       string
	begin, end func(*diskScene)
	isFull     bool // so deleting a file helps
}

var diskDays = []diskDay{
	{name: "no space", isFull: true, end: (*diskScene).removeOthers, begin: func(s *diskScene) {
		s.fill(make([]byte, 1<<20))
	}},
	{name: "no inodes", isFull: true, end: (*diskScene).removeOthers, begin: func(s *diskScene) { s.fill(nil) }},
	{name: "read-only",
		begin: func(s *diskScene) { s.must(syscall.Mount("", s.disk, "", syscall.MS_REMOUNT|syscall.MS_RDONLY, "")) },
		end:   func(s *diskScene) { s.must(syscall.Mount("", s.disk, "", syscall.MS_REMOUNT, "")) }},
}

// diskUses are the ways in which the programs keep something on a disk. A new way in the product needs a row.
var diskUses = []struct {
	name string
	play func(*diskScene, diskDay)
}{
	{"a mirror's answers", mirrorKeepsItsAnswers},
	{"a mirror's batches", mirrorKeepsItsBatches},
	{"an edge's state", edgeKeepsItsFiles},
	{"a data folder", folderStaysWhole},
	{"a folder's history", folderGoesBack},
	{"the result of annotate", annotateKeepsTheOldResult},
}

func TestBadDaysOfTheDisk(t *testing.T) {
	if isolate(t) == "" {
		return
	}

	for _, use := range diskUses {
		for _, day := range diskDays {
			t.Run(use.name+"/"+day.name, func(t *testing.T) { use.play(newDiskScene(t, "size=8m,nr_inodes=400"), day) })
		}
	}

	for _, size := range []string{"size=1m", "size=64m,nr_inodes=400"} {
		t.Run("a mirror's own disk/"+size, func(t *testing.T) { mirrorGoesOnLearning(newDiskScene(t, size)) })
		t.Run("a mirror's own disk with batches/"+size, func(t *testing.T) {
			mirrorGoesOnLearningBatches(newDiskScene(t, size))
		})
	}
}

func mirrorKeepsItsAnswers(s *diskScene, day diskDay) {
	mirror := s.startMirror("--upstream", s.source)
	s.wantAnswers("at first", "/lookup/id/", 0, 30)

	day.begin(s)
	s.wantAnswers("on the bad day", "/lookup/id/", 100, 160)
	if _, metrics := s.get(s.admin, "/metrics"); !strings.Contains(metrics, "\nmirrornet_disk_failing 1") {
		s.Errorf("the metrics do not tell of the disk:\n%s", mirror.LogTail())
	}
	day.end(s)

	s.wantAnswers("on the next day", "/lookup/id/", 200, 205)
	mirror.Stop()

	s.startMirror("--offline")
	s.wantAnswers("of the first", "/lookup/id/", 0, 30)
	s.wantAnswers("of the next day", "/lookup/id/", 200, 205)
}

func mirrorKeepsItsBatches(s *diskScene, day diskDay) {
	mirror := s.startMirror("--upstream", s.source)
	s.wantBatch("at first", 0, 500)
	if packs, _ := filepath.Glob(s.disk + "/cache/responses-v1/9a/9ac4ed5e7a01*"); len(packs) == 0 {
		s.Fatal("the folder has no pack")
	}

	day.begin(s)
	s.wantBatch("on the bad day", 400, 700)
	if _, metrics := s.get(s.admin, "/metrics"); !strings.Contains(metrics, "\nmirrornet_disk_failing 1") {
		s.Errorf("the metrics do not tell of the disk:\n%s", mirror.LogTail())
	}
	day.end(s)

	s.wantBatch("on the next day", 1000, 1100)
	mirror.Stop()

	s.startMirror("--offline")
	s.wantBatch("of the first", 0, 500)
	s.wantBatch("of the next day", 1000, 1100)
}

// mirrorGoesOnLearningBatches stores more IDs than its disk has blocks or inodes.
func mirrorGoesOnLearningBatches(s *diskScene) {
	mirror := s.startMirror("--upstream", s.source)
	for first := 0; first < 6000; first += 200 {
		s.wantBatch("at first", first, first+200)
	}
	mirror.Stop()

	s.startMirror("--offline")
	s.wantBatch("of the latest", 5400, 6000)
}

// mirrorGoesOnLearning fills a disk that is smaller than the mirror's size.
func mirrorGoesOnLearning(s *diskScene) {
	mirror := s.startMirror("--upstream", s.source)
	s.wantAnswers("at first", "/lookup/id/", 0, 400)
	mirror.Stop()

	s.startMirror("--offline")
	s.wantAnswers("of the latest", "/lookup/id/", 395, 400)
}

func edgeKeepsItsFiles(s *diskScene, day diskDay) {
	cache := s.TempDir()
	start := func() *testproc.Process {
		return s.start("/-/healthz", "edge", "serve", "--listen-http", s.address, "--admin-listen=", "--files", s.source,
			"--state", s.disk+"/state", "--cache-disk", cache)
	}

	edge := start()
	s.wantAnswers("at first", "/pub/", 0, 5)
	edge.Stop()

	day.begin(s)
	start().Stop()
	day.end(s)

	s.isDown.Store(true)
	start()
	s.wantAnswers("in an outage", "/pub/", 0, 5)
}

func folderStaysWhole(s *diskScene, day diskDay) {
	db := s.disk + "/data/"
	s.must(s.load(db, "ape"))
	s.must(s.load(db, "yeti"))

	day.begin(s)
	if s.load(db, "troll") == nil {
		s.Error("a load has succeeded")
	}
	removeErr := testproc.Do(s.Context(), "origin", "data", "remove", "ape", "--db", db)
	day.end(s)

	s.must(testproc.Do(s.Context(), "origin", "data", "verify", "--db", db))
	_, list, err := testproc.Run(s.Context(), testproc.Command{Args: []string{"origin", "data", "list", "--db", db}})
	s.must(err)

	isRemoved := removeErr == nil && !strings.Contains(list, "ape_core")
	if isRemoved != day.isFull || !strings.Contains(list, "yeti_core") {
		s.Errorf("the removal gives %v, and leaves:\n%s", removeErr, list)
	}
}

func folderGoesBack(s *diskScene, day diskDay) {
	db := s.disk + "/data/"
	signed := []string{"--db", db, "--key-file", s.TempDir() + "/key"}
	for _, species := range []string{"ape", "yeti"} {
		s.must(s.load(db, species))
		s.must(testproc.Do(s.Context(), append([]string{"origin", "publish"}, signed...)...))
	}

	day.begin(s)
	rollbackErr := testproc.Do(s.Context(), append([]string{"origin", "data", "rollback"}, signed...)...)
	day.end(s)

	s.must(testproc.Do(s.Context(), "origin", "data", "verify", "--db", db))
	_, history, err := testproc.Run(s.Context(), testproc.Command{Args: []string{"origin", "data", "history", "--db", db}})
	s.must(err)

	if (rollbackErr == nil) != day.isFull || strings.Contains(history, "withdrawn") != day.isFull {
		s.Errorf("the rollback gives %v, and leaves:\n%s", rollbackErr, history)
	}
}

func annotateKeepsTheOldResult(s *diskScene, day diskDay) {
	db, input, result := s.TempDir()+"/data/", s.TempDir()+"/in.txt", s.disk+"/out.tsv"
	s.must(s.load(db, "ape"))
	s.must(os.WriteFile(input, []byte("chr1 1 1 N/A\n"), 0o644))

	annotate := []string{"origin", "annotate", "--db", db, input, "-o", result}
	s.must(testproc.Do(s.Context(), annotate...))
	s.must(os.WriteFile(result, []byte("old"), 0o644))

	day.begin(s)
	err := testproc.Do(s.Context(), annotate...)
	day.end(s)

	if text, _ := os.ReadFile(result); err == nil || string(text) != "old" {
		s.Errorf("annotate gives %v, and leaves %q", err, text)
	}
}

// A diskScene has a small disk, a source that answers each path with that path, and the addresses for one server.
type diskScene struct {
	*testing.T
	disk, source   string
	address, admin string
	isDown         atomic.Bool
}

func newDiskScene(t *testing.T, size string) *diskScene {
	s := &diskScene{T: t, disk: t.TempDir()}
	s.must(syscall.Mount("tmpfs", s.disk, "tmpfs", 0, size))
	t.Cleanup(func() { syscall.Unmount(s.disk, syscall.MNT_DETACH) })
	s.must(testproc.FreeAddrs(&s.address, &s.admin))

	info := map[string]string{"/info/data": `{"releases":[115]}`, "/info/software": `{"release":115}`,
		"/info/ping": `{"ping":1}`}

	source := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case s.isDown.Load():
			w.WriteHeader(http.StatusServiceUnavailable)
		case strings.HasPrefix(r.URL.Path, "/-/"):
			w.WriteHeader(http.StatusNotFound)
		case r.Method == http.MethodPost:
			lookUpBatch(w, r)
		default:
			w.Header().Set("Content-Type", "application/json")
			w.Header().Set("Last-Modified", "Mon, 01 Jan 2024 00:00:00 GMT")
			io.WriteString(w, cmp.Or(info[r.URL.Path], fmt.Sprintf(`{"id":%q}`, r.URL.Path)))
		}
	}))
	t.Cleanup(source.Close)

	s.source = source.URL
	return s
}

func lookUpBatch(w http.ResponseWriter, r *http.Request) {
	var batch struct{ IDs []string }
	json.NewDecoder(r.Body).Decode(&batch)

	answers := map[string]any{}
	for _, id := range batch.IDs {
		answers[id] = map[string]string{"id": "/lookup/id/" + id}
	}
	w.Header().Set("Content-Type", "application/json")
	json.NewEncoder(w).Encode(answers)
}

func (s *diskScene) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

// fill plays another program, which writes files until the disk refuses one.
func (s *diskScene) fill(content []byte) {
	s.must(os.Mkdir(s.disk+"/others", 0o755))
	for i := 0; os.WriteFile(fmt.Sprint(s.disk, "/others/", i), content, 0o644) == nil; i++ {
	}
}

func (s *diskScene) removeOthers() { s.must(os.RemoveAll(s.disk + "/others")) }

func (s *diskScene) load(db, species string) error {
	files := filepath.Join(Root(s), "cmd/origin/testdata/genome")
	return testproc.Do(s.Context(), "origin", "load", "--annotation", files+"/genes.gff3", "--fasta", files+"/genome.fa",
		"--species", species, "--assembly", "v1", "--skip-disk-check", "--db", db)
}

func (s *diskScene) start(readyPath string, args ...string) *testproc.Process {
	p, err := testproc.Start(s.Context(), testproc.Command{Args: args})
	s.must(err)
	s.Cleanup(p.Kill)

	s.must(p.Await(s.Context(), testproc.Answers("http://"+s.address+readyPath)))
	return p
}

func (s *diskScene) startMirror(flags ...string) *testproc.Process {
	args := []string{"origin", "serve", "--listen", s.address, "--admin", s.admin, "--cache-dir", s.disk + "/cache"}
	if flags[0] == "--upstream" {
		args = append(args, "--upstream-per-second", "5000")
	}
	return s.start("/info/ping?content-type=application/json", append(args, flags...)...)
}

func (s *diskScene) get(address, path string) (status int, body string) {
	return s.send(http.MethodGet, address, path, nil)
}

func (s *diskScene) send(method, address, path string, content []byte) (status int, body string) {
	r, err := http.NewRequestWithContext(s.Context(), method, "http://"+address+path, bytes.NewReader(content))
	s.must(err)
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("Accept", "application/json")
	r.Close = true // the server may restart

	response, err := http.DefaultClient.Do(r)
	s.must(err)
	defer response.Body.Close()

	text, err := io.ReadAll(response.Body)
	s.must(err)
	return response.StatusCode, string(text)
}

// wantBatch looks up the numbered IDs from first to before end in one request.
func (s *diskScene) wantBatch(when string, first, end int) {
	s.Helper()

	var ids []string
	for n := first; n < end; n++ {
		ids = append(ids, fmt.Sprintf("ENSG%011d", n))
	}
	batch, _ := json.Marshal(map[string]any{"ids": ids})

	status, body := s.send(http.MethodPost, s.address, "/lookup/id", batch)
	for _, id := range ids {
		if status != http.StatusOK || !strings.Contains(body, fmt.Sprintf(`%q:{"id":"/lookup/id/%s"}`, id, id)) {
			s.Fatalf("%s: %s gets %d %.300s", when, id, status, body)
		}
	}
}

// wantAnswers asks for the numbered paths from first to before end.
func (s *diskScene) wantAnswers(when, prefix string, first, end int) {
	s.Helper()

	for n := first; n < end; n++ {
		path := fmt.Sprintf("%sENSG%011d", prefix, n)
		if status, body := s.get(s.address, path); status != http.StatusOK || !strings.Contains(body, path) {
			s.Fatalf("%s: %s gets %d %s", when, path, status, body)
		}
	}
}
