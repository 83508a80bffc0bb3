package mirror

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/origin/upstream"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/sim/standin"
)

const (
	serverURL  = "https://server.invalid"
	lifetime   = time.Minute           // of a response; it may be stale for as long again
	usualDelay = 50 * time.Millisecond // of the server; GETs that arrive meanwhile are combined
	// unknownID is the only ID that the server does not have.
	unknownID = "ENSG99999999999"
)

func TestMain(m *testing.M) {
	flag.Parse()

	// Each case of a property runs a mirror with a real folder. With -short, rapid draws a fifth of this number.
	if testing.Short() {
		flag.Set("rapid.checks", "125")
	}

	// A full disk also fails the writes to the file in which go test notes what a test has opened.
	flag.Set("test.testlogfile", "")

	m.Run()
}

// catalogue has short lifetimes, because each simulated second costs a round of the disk's writer.
var catalogue = sync.OnceValues(func() (*apispec.Index, error) {
	spec, err := origin.Catalogue(origin.Config{Modules: all.Modules()})
	if err != nil {
		return nil, err
	}

	for i := range spec.Endpoints {
		fresh := &spec.Endpoints[i].Freshness
		for _, seconds := range []*int{&fresh.MaxAge, &fresh.StaleIfError, &fresh.StaleWhileRevalidate, &fresh.Negative} {
			*seconds = min(*seconds, int(lifetime.Seconds()))
		}
	}
	return apispec.NewIndex(spec)
})

// tester is a *testing.T or a *rapid.T.
type tester interface {
	Helper()
	Fatalf(format string, args ...any)
}

// A rig is a server, and a mirror with a real folder. It runs in simulated time.
type rig struct {
	t      tester
	dir    string
	server *standin.Server
	mirror *Mirror
	stop   func() // ends the mirror; nil while it is stopped

	release   atomic.Int64           // of the server
	following atomic.Pointer[Mirror] // the mirror, unless it is pinned
	room      syscall.Rlimit

	dropsPackets atomic.Bool // no connection to the server comes about
}

// A gene is the server's answer for an ID. It tells where it comes from.
type gene struct {
	ID      string `json:"id"`
	Release string
	// Believed is the release that a mirror without a pin served when the answer was made.
	Believed string
}

func newRig(t tester) *rig {
	r := &rig{t: t}
	parent, err := os.MkdirTemp("", "mirror")
	r.must(err)
	r.must(syscall.Getrlimit(syscall.RLIMIT_FSIZE, &r.room))
	r.dir = filepath.Join(parent, "cache")

	r.server = standin.New(standin.Config{Origin: http.HandlerFunc(r.answer), Delay: usualDelay})
	r.setRelease(115)
	return r
}

func (r *rig) close() {
	r.setFull(false)
	r.server.SetState(standin.Down)
	r.shutDown()

	time.Sleep(time.Hour) // abandoned fetches end
	os.RemoveAll(filepath.Dir(r.dir))
}

func inRig(t *testing.T, test func(*rig)) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		defer r.close()
		test(r)
	})
}

func (r *rig) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatalf("%v", err)
	}
}

// answer is the server's application.
func (r *rig) answer(w http.ResponseWriter, request *http.Request) {
	find := func(id string) *gene {
		if id == unknownID {
			return nil
		}
		return &gene{id, fmt.Sprint(r.release.Load()), r.believed()}
	}

	w.Header().Set("Content-Type", apispec.JSON)
	id := path.Base(request.URL.Path)

	switch {
	case request.Method == http.MethodPost:
		var batch struct{ IDs []string }
		json.NewDecoder(request.Body).Decode(&batch)

		genes := map[string]*gene{}
		for _, id := range batch.IDs {
			genes[id] = find(id)
		}
		json.NewEncoder(w).Encode(genes)
	case id == "ping":
		fmt.Fprint(w, `{"ping":1}`)
	case id == unknownID:
		w.WriteHeader(http.StatusBadRequest)
		fmt.Fprintf(w, `{"error":"ID '%s' not found"}`, id)
	default:
		json.NewEncoder(w).Encode(find(id))
	}
}

func (r *rig) believed() string {
	m := r.following.Load()
	if m == nil {
		return ""
	}
	return m.Release().Name
}

func (r *rig) setRelease(release int) {
	r.release.Store(int64(release))
	r.server.SetRelease(release, nil)
}

// setFull makes every write of data fail, in the whole process.
func (r *rig) setFull(full bool) {
	limit := r.room
	if full {
		limit.Cur = 0
	}
	r.must(syscall.Setrlimit(syscall.RLIMIT_FSIZE, &limit))
}

// open returns a further mirror of the rig's server and folder.
func (r *rig) open(c Config) (*Mirror, error) {
	index, err := catalogue()
	r.must(err)

	if c.URL == "" && !c.Offline {
		c.URL = serverURL
	}
	c.Dir, c.Memory = r.dir, 1<<20
	c.Upstream = upstream.Config{Base: network{r}, Catalogue: index, Timeout: 4 * lifetime,
		Logger: slog.New(slog.DiscardHandler)}
	return Open(context.Background(), c)
}

// start replaces the rig's mirror.
func (r *rig) start(c Config) {
	r.t.Helper()
	r.shutDown()
	r.following.Store(nil)

	m, err := r.open(c)
	r.must(err)

	if c.Pinned == "" {
		r.following.Store(m)
	}

	ctx, cancel := context.WithCancel(context.Background())
	go m.Follow(ctx)
	r.mirror, r.stop = m, func() {
		cancel()
		m.Close()
	}
}

func (r *rig) shutDown() {
	if r.stop != nil {
		r.stop()
		r.stop = nil
	}
}

// kill stops the mirror like SIGKILL: the folder keeps nothing that the mirror writes from now on.
func (r *rig) kill() {
	synctest.Wait()

	var limit syscall.Rlimit
	r.must(syscall.Getrlimit(syscall.RLIMIT_FSIZE, &limit))
	r.setFull(false)

	r.must(os.CopyFS(r.dir+".killed", os.DirFS(r.dir)))
	r.shutDown()
	r.must(os.RemoveAll(r.dir))
	r.must(os.Rename(r.dir+".killed", r.dir))

	r.must(syscall.Setrlimit(syscall.RLIMIT_FSIZE, &limit))
}

// remove deletes the files of the folder that match a pattern.
func (r *rig) remove(pattern string) {
	synctest.Wait()

	paths, err := filepath.Glob(filepath.Join(r.dir, pattern))
	r.must(err)
	for _, path := range paths {
		r.must(os.RemoveAll(path))
	}
}

// ask sends a GET for one ID, or a batch for several.
func ask(m *Mirror, cacheControl string, ids ...string) *httptest.ResponseRecorder {
	request := httptest.NewRequest(http.MethodGet, "/lookup/id/"+ids[0], nil)
	if len(ids) > 1 {
		body := `{"ids":["` + strings.Join(ids, `","`) + `"]}`
		request = httptest.NewRequest(http.MethodPost, "/lookup/id", strings.NewReader(body))
		request.Header.Set("Content-Type", apispec.JSON)
	}

	request.Header.Set("Accept", apispec.JSON)
	if cacheControl != "" {
		request.Header.Set("Cache-Control", cacheControl)
	}

	w := httptest.NewRecorder()
	defer func() {
		if cause := recover(); cause == http.ErrAbortHandler {
			w.Code = http.StatusBadGateway
		} else if cause != nil {
			panic(cause)
		}
	}()
	m.ServeHTTP(w, request)
	return w
}

// want checks from which release the rig's mirror has an ID. "" means that the request fails.
func (r *rig) want(id, release string) {
	r.t.Helper()

	var got gene
	w := ask(r.mirror, "", id)
	json.Unmarshal(w.Body.Bytes(), &got)

	failed := w.Code >= http.StatusInternalServerError
	if got.Release != release || failed != (release == "") {
		r.t.Fatalf("%s: want release %q, got %d %s", id, release, w.Code, w.Body)
	}
}

// wantBatch is like want, for a batch.
func (r *rig) wantBatch(release string, ids ...string) {
	r.t.Helper()

	var got map[string]gene
	w := ask(r.mirror, "", ids...)
	json.Unmarshal(w.Body.Bytes(), &got)

	for _, id := range ids {
		if got[id].Release != release {
			r.t.Fatalf("%s in a batch: want release %q, got %d %s", id, release, w.Code, w.Body)
		}
	}
}

// moveTo changes the server's release after the mirror's next check, and waits until the mirror has followed.
func (r *rig) moveTo(release int) {
	r.mirror.Check(context.Background())
	r.setRelease(release)
	time.Sleep(2 * time.Minute)
}
