package compat_test

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/test/e2e"
)

// siteFile is a file of a [site]. The site sends it as gzip if it has that form.
type siteFile struct{ content, gzip []byte }

// siteFiles returns a short text, a text that is too long for a record, and an archive.
var siteFiles = sync.OnceValue(func() map[string]siteFile {
	text := func(size int) siteFile {
		var content []byte
		for i := 0; len(content) < size; i++ {
			content = fmt.Appendf(content, ">%d\n%s\n", i, strings.Repeat("GATTACA", 20+i%50))
		}

		var coded bytes.Buffer
		w, _ := gzip.NewWriterLevel(&coded, gzip.BestSpeed)
		w.Write(content)
		w.Close()
		return siteFile{content, coded.Bytes()}
	}

	archive := make([]byte, 17<<20)
	rand.NewChaCha8([32]byte{}).Read(archive)
	return map[string]siteFile{"short": text(100_000), "long": text(17 << 20), "archive": {content: archive}}
})

// site serves siteFiles, by the last segment of a path. Other paths let a mirror take it for an API.
func site(w http.ResponseWriter, r *http.Request) {
	h := w.Header()
	file, found := siteFiles()[filepath.Base(r.URL.Path)]
	if !found {
		h.Set("Content-Type", "application/json")
		io.WriteString(w, `{"releases":[115],"ping":1}`)
		return
	}

	body := file.content
	h.Set("Content-Type", "application/octet-stream")
	h.Set("ETag", `"1"`)
	if file.gzip != nil {
		h.Set("Content-Type", "text/plain")
		h.Set("Vary", "Accept-Encoding")
	}
	if file.gzip != nil && strings.Contains(r.Header.Get("Accept-Encoding"), "gzip") && r.Header["Range"] == nil {
		body = file.gzip
		h.Set("Content-Encoding", "gzip")
		h.Set("ETag", `"1-gzip"`)
	}
	http.ServeContent(w, r, "", time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC), bytes.NewReader(body))
}

// startServer serves a handler until stop is called.
func startServer(t *testing.T, address string, handler http.HandlerFunc) (stop func()) {
	listener, err := net.Listen("tcp", address)
	must(t, err)

	server := &http.Server{Handler: handler}
	go server.Serve(listener)

	stop = func() { server.Close() }
	t.Cleanup(stop)
	return stop
}

// fileRequest asks for a file of the site, or for a range of it if end is not zero.
type fileRequest struct {
	file       string
	coding     string // that the client accepts
	start, end int
}

// fileCache is an edge or a mirror in front of the site.
type fileCache struct {
	*machine
	url   string // of a file, with %s for its name
	serve func(version) (stop func())
}

func newFileEdge(t *testing.T, siteAddress string) *fileCache {
	m := newMembers(t, siteAddress, "europe-1")[0]
	serve := func(v version) (stop func()) { return m.startEdge(v, append(diskFlags, "--catalogue=none")...) }

	return &fileCache{m.machine, "http://" + m.edge + "/pub/%s", serve}
}

// ask returns a response's Cache-Status. An error means an error status. A wrong or aborted body fails the test.
func (c *fileCache) ask(who string, q fileRequest) (cacheStatus string, err error) {
	c.t.Helper()
	want, status := siteFiles()[q.file].content, http.StatusOK

	r, _ := http.NewRequest(http.MethodGet, fmt.Sprintf(c.url, q.file), nil)
	r.Host = "europe.localhost" // keeps the port out of the cache's keys
	r.Header.Set("Accept-Encoding", q.coding)
	if q.end > 0 {
		r.Header.Set("Range", fmt.Sprintf("bytes=%d-%d", q.start, q.end-1))
	}

	resp, err := client.Do(r)
	if err != nil {
		c.t.Fatalf("%s: %+v: %v", who, q, err)
	}
	defer resp.Body.Close()

	if resp.StatusCode >= http.StatusInternalServerError {
		reason, _ := io.ReadAll(resp.Body)
		return "", fmt.Errorf("%s: %+v gives %s and %q, want the file", who, q, resp.Status, reason)
	}
	if q.end > 0 && resp.StatusCode != http.StatusOK { // a server may ignore a range
		want, status = want[q.start:q.end], http.StatusPartialContent
	}

	got, err := io.ReadAll(resp.Body)
	if err == nil && q.coding == "gzip" && resp.Header.Get("Content-Encoding") == "gzip" {
		got, err = gunzip(got)
	}
	if err != nil || resp.StatusCode != status || !bytes.Equal(got, want) {
		c.t.Errorf("%s: %+v gives %d with %d bytes %.30q and the error %v, want %d with %d bytes %.30q", who, q,
			resp.StatusCode, len(got), got, err, status, len(want), want)
	}
	return strings.Join(resp.Header["Cache-Status"], ", "), nil
}

func gunzip(coded []byte) ([]byte, error) {
	r, err := gzip.NewReader(bytes.NewReader(coded))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(r)
}

func (c *fileCache) wantAll(who string, requests []fileRequest) {
	c.t.Helper()
	for _, q := range requests {
		if _, err := c.ask(who, q); err != nil {
			c.t.Error(err)
		}
	}
}

// awaitHits waits until each request is a hit.
func (c *fileCache) awaitHits(who string, requests []fileRequest) {
	for _, q := range requests {
		e2e.Within(c.t, time.Minute, fmt.Sprintf("a hit for %+v", q), func() error {
			status, err := c.ask(who, q)
			if err == nil && !strings.Contains(status, "; hit") {
				err = fmt.Errorf("Cache-Status is %q", status)
			}
			return err
		})
	}
}

// storedFiles returns the records and the long bodies in the folder.
func (c *fileCache) storedFiles() []string {
	files, _ := filepath.Glob(filepath.Join(c.dir, "cache", "responses-v1", "??", "[0-9a-f]*"))
	return files
}

// textRequests read both texts in every way.
var textRequests = []fileRequest{
	{"short", "gzip", 0, 0}, {"short", "identity", 0, 0},
	{"long", "gzip", 0, 0}, {"long", "identity", 0, 0}, {"long", "identity", 9_000_000, 9_070_000},
}
