package e2e

import (
	"bytes"
	"compress/gzip"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// fileKind says what a long file holds, and how its clients read it.
type fileKind string

const (
	archive   fileKind = "archive" // random bytes, which no server compresses
	gzipText  fileKind = "gzip"    // rows, which the site sends as gzip to a client that accepts it and wants no range
	plainText fileKind = "plain"   // rows, which a mirror compresses because the site does not
	byRanges  fileKind = "ranges"  // random bytes, for which every client sends Range
)

func (k fileKind) isText() bool { return k == gzipText || k == plainText }

func (k fileKind) path() string {
	if k.isText() {
		return "/pub/variants.vcf"
	}
	return "/pub/genome.fa.gz"
}

// patternLength is prime, so a block in the wrong place differs.
const patternLength = 1_000_003

// pattern returns the bytes that repeat in a long file.
func (k fileKind) pattern() []byte {
	source := rand.NewChaCha8([32]byte{})
	b := make([]byte, patternLength)
	if !k.isText() {
		source.Read(b)
		return b
	}

	for b = b[:0]; len(b) < patternLength; {
		n := source.Uint64()
		b = fmt.Appendf(b, "1\t%d\trs%d\t%c\tN\t.\tPASS\tAC=%d\n", len(b), n>>36, "ACGT"[n%4], n%5000)
	}
	return b[:patternLength]
}

// downloadSite serves one long file under many paths, as a web server does. Paths below /short/ have short files.
type downloadSite struct {
	*httptest.Server
	kind        fileKind
	pattern     []byte
	size        int64
	sent, short atomic.Int64 // bytes of the long file's content; requests for short ones
	gate        atomic.Pointer[chan struct{}]
}

func newDownloadSite(t *testing.T, kind fileKind, size int64) *downloadSite {
	s := &downloadSite{kind: kind, pattern: kind.pattern(), size: size}
	modified := time.Now().AddDate(-1, 0, 0)

	s.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case strings.HasPrefix(r.URL.Path, "/short/"):
			s.short.Add(1)
			http.ServeContent(w, r, "", modified, strings.NewReader("short"))
		case strings.HasPrefix(r.URL.Path, "/pub/"), strings.HasPrefix(r.URL.Path, "/sequence/"):
			s.serveFile(w, r, modified)
		default:
			w.Header().Set("Content-Type", "application/json")
			io.WriteString(w, `{"releases":[115],"ping":1}`)
		}
	}))
	t.Cleanup(s.Close)
	return s
}

// serveFile compresses as Apache does: while it sends, and with another ETag.
func (s *downloadSite) serveFile(w http.ResponseWriter, r *http.Request, modified time.Time) {
	h, content := w.Header(), io.NewSectionReader(s, 0, s.size)
	h.Set("Content-Type", "text/plain")
	h.Set("ETag", `"1"`)
	if s.kind == gzipText {
		h.Set("Vary", "Accept-Encoding")
	}
	if s.kind == archive && strings.HasPrefix(r.URL.Path, "/sequence/") {
		h.Set("Cache-Control", "no-transform")
	}

	wantsGzip := strings.Contains(r.Header.Get("Accept-Encoding"), "gzip") && r.Header["Range"] == nil
	if s.kind != gzipText || !wantsGzip {
		http.ServeContent(w, r, "", modified, content)
		return
	}

	h.Set("Accept-Ranges", "bytes")
	h.Set("Content-Encoding", "gzip")
	h.Set("ETag", `"1-gzip"`)
	h.Set("Last-Modified", modified.UTC().Format(http.TimeFormat))

	coded, _ := gzip.NewWriterLevel(w, gzip.BestSpeed)
	io.Copy(coded, content)
	coded.Close()
}

func (s *downloadSite) patternAt(offset int64) []byte { return s.pattern[offset%patternLength:] }

// hold stops all downloads after three quarters of the file, until release is called.
func (s *downloadSite) hold(t *testing.T) (release func()) {
	gate := make(chan struct{})
	s.gate.Store(&gate)

	release = sync.OnceFunc(func() { close(gate) })
	t.Cleanup(release)
	return release
}

func (s *downloadSite) ReadAt(p []byte, offset int64) (int, error) {
	if gate := s.gate.Load(); gate != nil && offset >= s.size*3/4 {
		<-*gate
	}

	for n := 0; n < len(p); {
		n += copy(p[n:], s.patternAt(offset+int64(n)))
	}
	s.sent.Add(int64(len(p)))
	return len(p), nil
}

// download is a client's request for a long file.
type download struct {
	t       *testing.T
	site    *downloadSite
	name    string // describes the request
	resp    *http.Response
	content io.Reader // nil until the first read
	at, end int64
}

// beginDownload asks for the bytes from start to end. It uses Range unless they are the whole file, and the file is not
// read by ranges.
func beginDownload(t *testing.T, site *downloadSite, url string, start, end int64) *download {
	t.Helper()
	return beginAccepting(t, site, url, start, end, "")
}

// beginAccepting is beginDownload for a client that accepts a coding, unless that is "".
func beginAccepting(t *testing.T, site *downloadSite, url string, start, end int64, coding string) *download {
	t.Helper()

	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute+time.Duration(site.size>>20)*time.Second/8)
	t.Cleanup(cancel)

	r, _ := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	status := http.StatusOK
	if coding != "" {
		r.Header.Set("Accept-Encoding", coding)
	}
	if end-start < site.size || site.kind == byRanges {
		r.Header.Set("Range", fmt.Sprintf("bytes=%d-%d", start, end-1))
		status = http.StatusPartialContent
	}
	if end == site.size && site.kind == byRanges {
		r.Header.Set("Range", fmt.Sprintf("bytes=%d-", start))
	}
	name := fmt.Sprint(url, " with ", r.Header)

	resp, err := client.Transport.RoundTrip(r)
	if err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	t.Cleanup(func() { resp.Body.Close() })

	if resp.StatusCode != status {
		t.Fatalf("%s: %s, want %d; the header is %v", name, resp.Status, status, resp.Header)
	}

	if !site.kind.isText() || status != http.StatusOK {
		coding = ""
	}
	if got := resp.Header.Get("Content-Encoding"); got != coding {
		t.Fatalf("%s: Content-Encoding is %q, want %q", name, got, coding)
	}
	return &download{t: t, site: site, name: name, resp: resp, at: start, end: end}
}

// Read reads the content.
func (d *download) Read(p []byte) (int, error) {
	switch {
	case d.content != nil:
	case d.resp.Header.Get("Content-Encoding") == "":
		d.content = d.resp.Body
	default:
		unpacked, err := gzip.NewReader(d.resp.Body)
		if err != nil {
			return 0, err
		}
		d.content = unpacked
	}
	return d.content.Read(p)
}

// readTo reads up to an offset. It returns an error if the response is aborted. Wrong bytes fail the test.
func (d *download) readTo(offset int64) error {
	buffer := make([]byte, 256<<10)

	for d.at < offset {
		want := d.site.patternAt(d.at)
		n, err := d.Read(buffer[:min(len(buffer), len(want))])
		if !bytes.Equal(buffer[:n], want[:n]) {
			d.t.Errorf("%s: wrong bytes after %d", d.name, d.at)
			return nil
		}

		d.at += int64(n)
		if err == io.EOF && d.at != d.end {
			d.t.Errorf("%s: the response looks complete at %d, want %d", d.name, d.at, d.end)
			return nil
		}
		if err != nil && err != io.EOF {
			return err
		}
	}
	return nil
}

// mustReach is readTo for a response that must not be aborted.
func (d *download) mustReach(offset int64) {
	if err := d.readTo(offset); err != nil {
		d.t.Errorf("%s: %v at %d, want to reach %d", d.name, err, d.at, offset)
	}
}

// finish also reads the end of the response, where gzip has its checksum.
func (d *download) finish() {
	d.mustReach(d.end)
	if d.at < d.end {
		return
	}

	if n, err := io.Copy(io.Discard, d); d.at+n != d.end || err != nil {
		d.t.Errorf("%s: the response ends at %d with the error %v, want a clean end at %d", d.name, d.at+n, err, d.end)
	}
}

// inParallel calls do for all downloads at once.
func inParallel(downloads []*download, do func(*download)) {
	var clients sync.WaitGroup
	for _, d := range downloads {
		clients.Go(func() { do(d) })
	}
	clients.Wait()
}
