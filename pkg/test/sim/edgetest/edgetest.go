// Package edgetest has what several subjects of pkg/edge/tests need beyond package rig: origins and sites with
// a certain behaviour, options of an edge, and small checks. A helper that only one subject needs stays with that.
package edgetest

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"runtime"
	"strconv"
	"strings"
	"testing"

	"mirrornet/pkg/cache/cachekey"
	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/sim/rig"
	"mirrornet/pkg/util/rendezvous"
)

// Sink discards a response.
type Sink struct {
	H        http.Header
	Received int
}

func (s *Sink) Header() http.Header { return s.H }

func (s *Sink) Write(b []byte) (int, error) {
	s.Received += len(b)
	return len(b), nil
}

func (s *Sink) WriteHeader(int) {}

func LiveHeap() int64 {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

const StayCookie = "redirect_mirror"

// Reaches reports whether the edge can fetch from a region. Only such a region has a round-trip time.
func Reaches(e *rig.Edge, name region.Name) bool {
	_, ok := e.World().RTT[name]
	return ok
}

// Noise has a prime length, so that a lost or repeated buffer changes the checksum.
var Noise = func() []byte {
	b := make([]byte, 1048573)
	rand.NewChaCha8([32]byte{}).Read(b)
	return b
}()

func MustPurge(t *testing.T, e *rig.Edge, r purge.Request) {
	t.Helper()
	if receipt, err := e.Purge(t.Context(), r); err != nil || !receipt.Complete() {
		t.Fatal(receipt, err)
	}
}

// HasAge reports whether Age is the given number of seconds.
func HasAge(h http.Header, seconds int) bool { return h.Get("Age") == strconv.Itoa(seconds) }

func WithMode(mode edge.Mode) rig.Option { return func(c *rig.Config) { c.Catalogue = mode } }

var Cacheable = rig.Respond(200, "body", "Cache-Control", "max-age=60")

// Tagged is an origin whose ETag is its body.
func Tagged(answer func(*http.Request) (status int, body string)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		status, body := answer(r)

		tag := strconv.Quote(body)
		if r.Header.Get("If-None-Match") == tag {
			status, body = http.StatusNotModified, ""
		}
		rig.Respond(status, body, "Content-Type", apispec.JSON, "Etag", tag)(w, r)
	}
}

// SendRaw responds with bytes that need not be HTTP.
func SendRaw(text string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		conn, _, _ := http.NewResponseController(w).Hijack()
		io.WriteString(conn, text)
		conn.Close()
	}
}

// CacheStatus gets /thing/x, and returns the status, the body and Cache-Status without the node's name.
func CacheStatus(e *rig.Edge, fields ...string) string {
	w := e.Get("/thing/x", fields...)
	return fmt.Sprint(w.Status, " ", w.Body, " ", strings.TrimPrefix(w.CacheStatus(), "europe-1; "))
}

// Outsider is a client that is no trusted proxy.
const Outsider = "203.0.113.4"

// ReadMatching reads r to its end without storing it. It returns how many bytes match the start of want, and an error
// if r holds other bytes.
func ReadMatching(r io.Reader, want []byte) (int, error) {
	n, piece := 0, make([]byte, 64<<10)
	for {
		k, err := r.Read(piece)
		if !bytes.HasPrefix(want[n:], piece[:k]) {
			return n, fmt.Errorf("wrong bytes between offsets %d and %d", n, n+k)
		}
		n += k

		switch {
		case err == io.EOF:
			return n, nil
		case err != nil:
			return n, err
		}
	}
}

func Content(n int) []byte {
	b := make([]byte, n)

	const period = 64
	for i := range min(n, period) {
		b[i] = "ACGT"[i*i>>5&3]
	}
	for filled := period; filled < n; filled *= 2 {
		copy(b[filled:], b[:filled])
	}
	return b
}

// OpenDisk opens a disk tier until the test ends.
func OpenDisk(t *testing.T, c disk.Config) *disk.Store {
	diskTier, err := disk.Open(c)
	if err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() { diskTier.Close() })
	return diskTier
}

// Flushing sends each write at once.
type Flushing struct{ http.ResponseWriter }

func (w Flushing) Write(p []byte) (int, error) {
	defer http.NewResponseController(w.ResponseWriter).Flush()
	return w.ResponseWriter.Write(p)
}

// OwnedBy generates targets under /thing that the node owns.
func OwnedBy(t *testing.T, n *rig.Network, node string) func() string {
	index, err := apispec.NewIndex(n.Node(node).Visit(netip.Addr{}).Catalogue)
	if err != nil {
		t.Fatal(err)
	}

	var local []string
	for _, e := range n.Nodes() {
		if e.Region == rig.RegionOf(node) {
			local = append(local, e.Name)
		}
	}

	keys, next := cachekey.New(index), 0
	return func() string {
		for {
			next++
			target := fmt.Sprintf("/thing/o%d", next)
			r := httptest.NewRequest("GET", target, nil)
			c, ok := keys.Canonical(r, nil)
			if !ok {
				t.Fatal(target)
			}
			if owner, _ := rendezvous.Pick(c.Key, local); owner == node {
				return target
			}
		}
	}
}
