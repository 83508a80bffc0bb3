package edge_test

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/testkit/rig"
	"mirrornet/pkg/store"
)

func withTimeout(d time.Duration) rig.Option { return func(c *edge.Config) { c.Timeout = d } }

func withMode(mode edge.Mode) rig.Option { return func(c *edge.Config) { c.Catalogue = mode } }

func withoutSavedFiles(c *edge.Config) { c.Copies = nil }

// withOnlyAPeer starts an edge without a catalogue. Its origin is down, and a handler plays the node of asia.
func withOnlyAPeer(n *rig.Network, asia http.HandlerFunc) *rig.Edge {
	n.Origin("origin", nil)
	n.Peer("asia-1", asia)
	return n.Edge("europe-1", rig.NoCatalogue)
}

// reachBy sets the scheme by which an edge reaches other nodes. Only https carries credentials.
func reachBy(e *rig.Edge, scheme string, nodes ...string) {
	for _, name := range nodes {
		e.ChangeMember(name, func(m *edge.Member) { m.Advertise = scheme + "://" + name })
	}
}

var cacheable = rig.Respond(200, "body", "Cache-Control", "max-age=60")

// tagged is an origin whose ETag is its body.
func tagged(answer func(*http.Request) (status int, body string)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		status, body := answer(r)

		tag := strconv.Quote(body)
		if r.Header.Get("If-None-Match") == tag {
			status, body = http.StatusNotModified, ""
		}
		rig.Respond(status, body, "Content-Type", apispec.JSON, "Etag", tag)(w, r)
	}
}

// sendRaw responds with bytes that need not be HTTP.
func sendRaw(text string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		conn, _, _ := http.NewResponseController(w).Hijack()
		io.WriteString(conn, text)
		conn.Close()
	}
}

// cacheStatus gets /thing/x, and returns the status, the body and Cache-Status without the node's name.
func cacheStatus(e *rig.Edge, fields ...string) string {
	w := e.Get("/thing/x", fields...)
	return fmt.Sprint(w.Status, " ", w.Body, " ", strings.TrimPrefix(w.CacheStatus(), "europe-1; "))
}

// wantRequests checks the method, the target and any Range of a server's requests since the last call.
func wantRequests(t *testing.T, server *rig.Server, want ...string) {
	t.Helper()
	synctest.Wait()

	var got []string
	for _, r := range server.Requests() {
		got = append(got, strings.TrimSpace(r.Method+" "+r.Target+" "+r.Header.Get("Range")))
	}
	if !slices.Equal(got, want) {
		t.Errorf("%s got %q, want %q", server.Name, got, want)
	}
}

// outsider is a client that is no trusted proxy.
const outsider = "203.0.113.4"

// readMatching reads r to its end without storing it. It returns how many bytes match the start of want, and an error
// if r holds other bytes.
func readMatching(r io.Reader, want []byte) (int, error) {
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

func content(n int) []byte {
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

// openDisk opens a disk tier until the test ends.
func openDisk(t *testing.T, c store.DiskConfig) *store.Disk {
	disk, err := store.OpenDisk(c)
	if err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() { disk.Close() })
	return disk
}

// flushing sends each write at once.
type flushing struct{ http.ResponseWriter }

func (w flushing) Write(p []byte) (int, error) {
	defer http.NewResponseController(w.ResponseWriter).Flush()
	return w.ResponseWriter.Write(p)
}

func withHopKeys(keys *fetch.HopKeys) rig.Option {
	return func(c *edge.Config) { c.HopKeys = func() *fetch.HopKeys { return keys } }
}
