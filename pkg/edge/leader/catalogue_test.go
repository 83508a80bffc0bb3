package leader_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"log/slog"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/edge/leader"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/logtest"
	"mirrornet/pkg/test/sim/simnet"
	"mirrornet/pkg/transport/fetch"
)

func text(t *testing.T, release string) []byte {
	b, err := json.Marshal(apispec.Catalogue{Title: "test", Version: "1", Release: release,
		Endpoints: []apispec.Endpoint{{ID: "ping", Group: "G", Method: "GET", Path: "/ping",
			Formats: []string{apispec.JSON}, Canaries: []string{"/ping"}}}})
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// node is a Keeper with an in-memory origin, peer and blob store.
type node struct {
	*leader.Keeper
	file   string
	log    logtest.Buffer
	served sync.Map       // catalogue text by host
	blobs  sync.Map       // by name
	events logtest.Buffer // responses and calls of Changed
}

func (n *node) record(event ...any) { fmt.Fprint(&n.events, fmt.Sprint(event...), ", ") }
func (n *node) recorded() string    { return strings.TrimSuffix(n.events.String(), ", ") }

func newNode(t *testing.T) *node {
	state := t.TempDir()
	n := &node{file: filepath.Join(state, "catalogue.json")}
	source := func(host string, kind fetch.Kind) func() []fetch.Source {
		return func() []fetch.Source {
			return []fetch.Source{{Kind: kind, Name: host, URL: &url.URL{Scheme: "http", Host: host}}}
		}
	}

	network := simnet.New(t)
	network.Host("origin").Serve(n)
	network.Host("peer").Serve(n)

	n.Keeper = leader.New(leader.Config{
		State: state, Logger: slog.New(slog.NewTextHandler(&n.log, nil)),
		Now:      time.Now,
		Settings: func() leader.Settings { return leader.Settings{Copies: n} },
		Fetcher:  fetch.New(fetch.Config{Node: "test", Transport: network.Host("edge").Transport()}),
		Origins:  source("origin", fetch.Origin), Peers: source("peer", fetch.Region),
		Reachable: source("origin", fetch.Origin), Promotion: func() []byte { return nil }, RolesChanged: func() {},
		Changed: func() { n.record("release ", n.Current().Summary().Release) },
	})
	return n
}

func (n *node) GetBlob(_ context.Context, name string) ([]byte, bool) {
	b := load(&n.blobs, name)
	return b, b != nil
}

func (n *node) PutBlob(_ context.Context, name string, b []byte) { n.blobs.Store(name, b) }

func load(m *sync.Map, key string) []byte {
	value, _ := m.Load(key)
	b, _ := value.([]byte)
	return b
}

func (n *node) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, status := load(&n.served, r.Host), http.StatusNotFound
	if body != nil {
		etag := strconv.Quote(tag(body))
		w.Header().Set("ETag", etag)

		status = http.StatusOK
		if r.Header.Get("If-None-Match") == etag {
			status = http.StatusNotModified
		}
	}

	n.record(r.Host, " ", status)
	w.WriteHeader(status)
	w.Write(body)
}

func tag(text []byte) string { return fmt.Sprint(crc32.ChecksumIEEE(text)) }

func TestPolling(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, one, two := newNode(t), text(t, "1"), text(t, "2")
		const interval, moment = 5 * time.Second, 100 * time.Millisecond
		for _, step := range []struct {
			name string
			act  func()
			wait time.Duration
			want string
		}{
			{"no source", func() { go n.Run(t.Context()) }, 0, "origin 404, peer 404"},
			{"peer", func() { n.served.Store("peer", one) }, 5 * moment, "origin 404, peer 200, release 1"},
			{"peer is not needed", func() {}, interval, "origin 404"},
			{"once on each connection", func() { n.served.Store("origin", one) }, interval, "origin 200, origin 200"},
			{"conditional request", func() {}, interval, "origin 304"},
			{"known tag", func() { n.Notice(tag(one)); n.Notice("") }, moment, ""},
			{"new tag", func() { n.served.Store("origin", two); n.Notice(tag(two)) }, 0, "origin 200, release 2"},
			{"too soon", n.PollNow, moment - 1, ""},
			{"invalid text", func() { n.served.Store("origin", []byte("{")) }, 1, "origin 200"},
		} {
			n.events.Reset()
			step.act()
			synctest.Wait()
			synctest.Sleep(step.wait)
			if got := n.recorded(); got != step.want {
				t.Errorf("%s: got %q, want %q", step.name, got, step.want)
			}
		}
		saved, _ := os.ReadFile(n.file)
		blob := load(&n.blobs, "catalogue.json")
		for place, got := range map[string][]byte{"memory": n.Current().Text, "file": saved, "blob": blob} {
			if !bytes.Equal(got, two) {
				t.Errorf("%s holds %s, want release 2", place, got)
			}
		}
	})
}

func TestRestore(t *testing.T) {
	for name, tt := range map[string]struct {
		file, blob []byte
		want       string
		warnings   int
	}{
		"nothing saved": {},
		"file first":    {text(t, "1"), text(t, "2"), "release 1", 0},
		"no file":       {nil, text(t, "2"), "release 2", 0},
		"invalid file":  {[]byte("{"), text(t, "2"), "release 2", 1},
		"both invalid":  {[]byte("{"), []byte("{"), "", 2},
	} {
		n := newNode(t)
		n.blobs.Store("catalogue.json", tt.blob)
		if tt.file != nil {
			if err := os.WriteFile(n.file, tt.file, 0o644); err != nil {
				t.Fatal(err)
			}
		}
		n.Restore()
		if got := n.recorded(); got != tt.want || strings.Count(n.log.String(), "WARN") != tt.warnings {
			t.Errorf("%s: got %q, want %q and %d warnings; log:\n%s", name, got, tt.want, tt.warnings, &n.log)
		}
		if found := tt.want != ""; (n.Keys() != nil) != found || (len(n.Canaries()) == 1) != found {
			t.Errorf("%s: keys %v, canaries %v", name, n.Keys(), n.Canaries())
		}
	}
}
