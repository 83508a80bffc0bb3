package origin

import (
	"context"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/replica"
	"mirrornet/pkg/util/limit/ratelimit"
)

// withArchives returns a handler with the archives a and b. change may be nil.
func withArchives(t *testing.T, change func(*Config)) (*Handler, *Archives) {
	dir := t.TempDir()
	_, err := load.Run(t.Context(), load.Config{From: "testdata/dump", DB: dir})

	for _, name := range []string{"a", "b"} {
		_, archiveErr := replica.Archive(t.Context(), dir, name, 0)
		err = errors.Join(err, archiveErr)
	}
	if err != nil {
		t.Fatal(err)
	}

	archives := &Archives{Dir: dir, Modules: []ensembl.Module{testModule()},
		Open: func(ctx context.Context, dir string) (*genomedb.Registry, error) {
			return genomedb.Open(ctx, genomedb.Config{SQLite: dir})
		}}
	t.Cleanup(archives.Close)

	return newHandler(t, func(cfg *Config) {
		cfg.Archives = archives
		if change != nil {
			change(cfg)
		}
	}), archives
}

func wantStatus(t *testing.T, h *Handler, target string, want int) {
	t.Helper()
	if w := request(h, http.MethodGet, target, ""); w.Code != want {
		t.Errorf("%s gives %d, want %d: %s", target, w.Code, want, w.Body)
	}
}

func TestOneRateLimitCoversAllArchives(t *testing.T) {
	now := time.Now()
	limiter, err := ratelimit.New(ratelimit.Config{Windows: ratelimit.Ensembl(3, 0), Now: func() time.Time { return now }})
	if err != nil {
		t.Fatal(err)
	}
	h, _ := withArchives(t, func(cfg *Config) { cfg.Rate.Limiter = limiter })

	prefixes := []string{"", "/datasets/a", "/datasets/b"}
	for _, want := range []int{http.StatusOK, http.StatusTooManyRequests} {
		for _, prefix := range prefixes {
			wantStatus(t, h, prefix+"/thing/a", want)
		}
	}
}

func TestOnlyAnArchivesNameIsServed(t *testing.T) {
	h, _ := withArchives(t, nil)
	for _, prefix := range []string{"/datasets/c", "/datasets/default", "/datasets/..", "/datasets/a%2F.", "/datasets/",
		"/%64atasets/a"} {
		wantStatus(t, h, prefix+"/thing/a", http.StatusMisdirectedRequest)
	}

	wantStatus(t, newHandler(t, nil), "/datasets/a/thing/a", http.StatusMisdirectedRequest)
}

func TestHalfCopiedArchiveIsTriedAgain(t *testing.T) {
	h, archives := withArchives(t, nil)
	databases, aside := filepath.Join(folder.ArchiveDir(archives.Dir, "a"), "databases"), filepath.Join(archives.Dir, "x")

	if err := os.Rename(databases, aside); err != nil {
		t.Fatal(err)
	}
	wantStatus(t, h, "/datasets/a/thing/a", http.StatusServiceUnavailable)

	if err := os.Rename(aside, databases); err != nil {
		t.Fatal(err)
	}
	wantStatus(t, h, "/datasets/a/thing/a", http.StatusOK)
}

func TestRemovedArchiveClosesAfterItsLastRequest(t *testing.T) {
	h, archives := withArchives(t, nil)
	wantStatus(t, h, "/datasets/a/thing/a", http.StatusOK)

	running := archives.enter("a")
	genome := running.handler.cfg.Genome
	if err := genome.Ping(t.Context()); err != nil {
		t.Fatal(err)
	}

	if _, err := replica.RemoveArchive(t.Context(), archives.Dir, "a"); err != nil {
		t.Fatal(err)
	}
	wantStatus(t, h, "/datasets/a/thing/a", http.StatusMisdirectedRequest)
	if err := genome.Ping(t.Context()); err != nil {
		t.Errorf("the running request has lost its data: %v", err)
	}

	running.requests.Done()
	archives.closing.Wait()
	if genome.Ping(t.Context()) == nil {
		t.Error("the archive stays open")
	}
}
