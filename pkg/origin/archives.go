package origin

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/protocol/martquery"
	"mirrornet/pkg/util/wake"
)

const (
	// datasetsPrefix is the path below which each archive is served under its name.
	datasetsPrefix = "/datasets/"

	// archivesInterval is how often an origin looks for new and removed archives. A request looks for its own.
	archivesInterval = 500 * time.Millisecond
)

// Archives serves the archives of a data folder. It opens each on its first request. It is safe for concurrent use.
type Archives struct {
	Dir     string
	Modules []ensembl.Module // without scores
	// Open opens the folder of an archive with the connections of the origin's own data.
	Open func(ctx context.Context, dir string) (*genomedb.Registry, error)

	mu      sync.Mutex
	byName  map[string]*archive
	listed  []string       // by the latest catalogue
	closing sync.WaitGroup // removed archives that still have requests
}

// An archive is one state of an archive's folder.
type archive struct {
	stamp    archiveStamp
	requests sync.WaitGroup // added to only while Archives.byName has the archive

	mu      sync.Mutex // held while it is opened
	handler *Handler   // nil until it is open
	failure string     // of the last attempt, as it was logged
}

// An archiveStamp tells one state from the next. A name can be removed and given again between two looks, a replica's
// selection can change, and a publication adds the key by which edges match an archive with its replicas.
type archiveStamp struct{ manifest, signature os.FileInfo }

// stampOf returns false if the folder has no such archive.
func (a *Archives) stampOf(name string) (s archiveStamp, exists bool) {
	if !folder.HasArchive(a.Dir, name) {
		return s, false
	}

	dir := folder.ArchiveDir(a.Dir, name)
	s.manifest, _ = os.Stat(filepath.Join(dir, manifest.Name))
	s.signature, _ = os.Stat(filepath.Join(dir, manifest.SignatureName))
	return s, s.manifest != nil
}

func (s archiveStamp) equals(other archiveStamp) bool {
	isSame := func(a, b os.FileInfo) bool {
		if a == nil || b == nil {
			return a == nil && b == nil
		}
		return os.SameFile(a, b) && a.ModTime().Equal(b.ModTime())
	}
	return isSame(s.manifest, other.manifest) && isSame(s.signature, other.signature)
}

// list returns the names for a new catalogue. a may be nil.
func (a *Archives) list() []string {
	if a == nil {
		return nil
	}

	a.mu.Lock()
	defer a.mu.Unlock()

	a.listed = folder.ArchiveNames(a.Dir)
	return a.listed
}

// enter returns the archive of a name, or nil. The caller marks its request as done. a may be nil.
func (a *Archives) enter(name string) *archive {
	if a == nil {
		return nil
	}

	a.mu.Lock()
	defer a.mu.Unlock()

	current := a.current(name)
	if current != nil {
		current.requests.Add(1)
	}
	return current
}

// current returns the present state of an archive, or nil, and closes an earlier one. The caller holds a.mu.
func (a *Archives) current(name string) *archive {
	stamp, exists := a.stampOf(name)

	known := a.byName[name]
	if known != nil && exists && known.stamp.equals(stamp) {
		return known
	}

	if known != nil {
		delete(a.byName, name)
		a.closing.Go(known.close)
	}
	if !exists {
		return nil
	}

	if a.byName == nil {
		a.byName = map[string]*archive{}
	}
	a.byName[name] = &archive{stamp: stamp}
	return a.byName[name]
}

// close waits for the last request.
func (one *archive) close() {
	one.requests.Wait()
	if one.handler != nil {
		_ = one.handler.cfg.Genome.Close() // it was only read
	}
}

// Run closes removed archives until ctx is done, which frees their disk space. It calls changed when the catalogue
// needs another list.
func (a *Archives) Run(ctx context.Context, changed func(names []string)) {
	for wake.After(ctx, archivesInterval) {
		a.mu.Lock()
		for name := range a.byName {
			a.current(name)
		}
		before := a.listed
		a.mu.Unlock()

		if now := a.list(); !slices.Equal(now, before) {
			changed(now)
		}
	}
}

// Close closes all archives. Call it after the last request.
func (a *Archives) Close() {
	a.mu.Lock()
	defer a.mu.Unlock()

	for name, one := range a.byName {
		delete(a.byName, name)
		a.closing.Go(one.close)
	}
	a.closing.Wait()
}

// servesArchive takes a request below /datasets/. It reports whether it has responded.
func (h *Handler) servesArchive(w http.ResponseWriter, r *http.Request) bool {
	if !strings.HasPrefix(r.URL.Path, datasetsPrefix) {
		return false
	}
	name, inner := cutArchivePrefix(r)

	one := h.cfg.Archives.enter(name)
	switch {
	// The upstream server may be a network with such a dataset.
	case one == nil && h.cfg.Upstream != nil:
		return false

	// An edge then tries its next origin. It would store a 404.
	case one == nil:
		refuseArchive(w, r, &ensembl.Error{Status: http.StatusMisdirectedRequest, Message: "This origin has no archive of " +
			"that name. origin data archive makes one, and a replica needs --archives to hold it."})
		return true
	}
	defer one.requests.Done()

	handler, err := one.open(h, name)
	if err != nil {
		w.Header().Set("Retry-After", "5")
		refuseArchive(w, r, unavailable("This origin's copy of the archive is incomplete or damaged. Its log has the cause."))
		return true
	}

	// The links of pages must stay in the archive. An edge tells by itself which prefix its clients use.
	if r.Header["Cdn-Loop"] == nil {
		inner.Header.Set(header.Dataset, name)
	}

	handler.state.Load().markData(w.Header())
	handler.serveNamedData(w, inner)
	return true
}

func refuseArchive(w http.ResponseWriter, r *http.Request, e *ensembl.Error) {
	w.Header().Set("Cache-Control", "no-store")
	writeOwnError(w, r, e)
}

// cutArchivePrefix returns the name in a path below /datasets/, and a copy of the request without that prefix. The rest
// keeps the client's spelling. An escaped prefix yields a name that no archive has.
func cutArchivePrefix(r *http.Request) (name string, inner *http.Request) {
	sent := cmp.Or(r.URL.RawPath, r.URL.EscapedPath())
	name, sent, _ = strings.Cut(strings.TrimPrefix(sent, datasetsPrefix), "/")
	name, sent = martquery.MovePort(name, "/"+sent)

	inner = r.Clone(r.Context())
	inner.URL.Path, _ = url.PathUnescape(sent) // the server has decoded the whole path
	if inner.URL.RawPath != "" {
		inner.URL.RawPath = sent
	}

	inner.RequestURI = inner.URL.RequestURI()
	return name, inner
}

// open returns the archive's handler. It remembers no failure, because a copy from another machine may be under way.
func (one *archive) open(home *Handler, name string) (_ *Handler, err error) {
	one.mu.Lock()
	defer one.mu.Unlock()

	if one.handler == nil {
		one.handler, err = home.openArchive(name)
	}

	if err != nil && err.Error() != one.failure {
		one.failure = err.Error()
		home.cfg.Logger.Error("cannot serve an archive", "archive", name, "err", err)
	}
	return one.handler, err
}

// openArchive returns a handler that shares the capacity and the rate limit of h. It gets no upstream server and no
// data files, because those can change.
func (h *Handler) openArchive(name string) (*Handler, error) {
	archives := h.cfg.Archives

	// A registry opens without its VCF files, and would then read those of the user.
	found := folder.ReadArchive(archives.Dir, name)
	if found.Err != nil {
		return nil, found.Err
	}
	if err := found.CheckFiles(found.Held); err != nil {
		return nil, err
	}

	genome, err := archives.Open(context.Background(), found.Dir) // other requests wait for it too
	if err != nil {
		return nil, err
	}

	c := &h.cfg
	cfg := Config{Modules: archives.Modules, Genome: genome, Title: c.Title, Limits: c.Limits, GFF3Source: c.GFF3Source,
		ProgramVersion: c.ProgramVersion, Workers: c.Workers, MaxConcurrent: c.MaxConcurrent, Budget: c.Budget,
		MemoryShort: c.MemoryShort, Timeout: c.Timeout, Logger: c.Logger.With("archive", name), Access: c.Access,
		Metrics: c.Metrics, Tracer: c.Tracer, archive: name}
	if c.Site != "" { // its examples must not call the current release
		cfg.Site = strings.TrimSuffix(c.Site, "/") + datasetsPrefix + name
	}

	handler, err := newBeside(cfg, h)
	if err != nil {
		return nil, errors.Join(err, genome.Close())
	}
	return handler, nil
}
