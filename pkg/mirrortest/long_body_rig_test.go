package mirrortest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/internal/logtest"
)

// pattern repeats in each long file. Its length is prime, so a block in the wrong place differs.
var pattern = sync.OnceValue(func() []byte {
	b := make([]byte, 1_000_003)
	rand.NewChaCha8([32]byte{}).Read(b)
	return b
})

func patternAt(offset int64) []byte { return pattern()[offset%int64(len(pattern())):] }

// downloadSite serves one long file under many paths, as a web server does. Paths below /short/ have short files.
type downloadSite struct {
	*httptest.Server
	size        int64
	sent, short atomic.Int64 // bytes of the long file; requests for short ones
	gate        atomic.Pointer[chan struct{}]
}

func newDownloadSite(t *testing.T, size int64) *downloadSite {
	s := &downloadSite{size: size}
	modified := time.Now().AddDate(-1, 0, 0)

	s.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case strings.HasPrefix(r.URL.Path, "/short/"):
			s.short.Add(1)
			http.ServeContent(w, r, "", modified, strings.NewReader("short"))
		case strings.HasPrefix(r.URL.Path, "/pub/"), strings.HasPrefix(r.URL.Path, "/sequence/"):
			w.Header().Set("Content-Type", "text/plain")
			w.Header().Set("ETag", `"1"`)
			http.ServeContent(w, r, "", modified, io.NewSectionReader(s, 0, size))
		default:
			w.Header().Set("Content-Type", "application/json")
			io.WriteString(w, `{"releases":[115],"ping":1}`)
		}
	}))
	t.Cleanup(s.Close)
	return s
}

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
		n += copy(p[n:], patternAt(offset+int64(n)))
	}
	s.sent.Add(int64(len(p)))
	return len(p), nil
}

// fileServer is an edge or a mirror with a disk tier.
type fileServer struct {
	url, disk string
	host      string // of its region
	args      []string
	ready     string // a path
	cmd       *exec.Cmd
	log       logtest.Buffer
}

func (s *fileServer) start(t *testing.T) {
	s.cmd = exec.Command(s.args[0], s.args[1:]...)
	s.cmd.Stderr, s.cmd.Env = &s.log, []string{}
	if err := s.cmd.Start(); err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() {
		s.kill()
		if t.Failed() {
			t.Logf("log of %s:\n%s", s.url, s.log.String())
		}
	})
	Within(t, time.Minute, "the start of "+s.url, func() error { return s.touch(s.ready) })
}

func (s *fileServer) kill() {
	s.cmd.Process.Kill()
	s.cmd.Wait()
}

// files returns the long bodies in the disk tier: the finished ones, or the unfinished ones.
func (s *fileServer) files(finished bool) []string {
	prefix := map[bool]string{false: "b0d1e500*", true: "b0d1e501*"}[finished]
	files, _ := filepath.Glob(filepath.Join(s.disk, "responses-v1", "b0", prefix))
	return files
}

// awaitStored waits until the record of a path has left the queue for the disk.
func (s *fileServer) awaitStored(t *testing.T, path string) {
	t.Helper()

	Within(t, time.Minute, "the record of "+path, func() error {
		records, _ := filepath.Glob(filepath.Join(s.disk, "responses-v1", "??", "[0-9a-f]*"))
		for _, record := range records {
			if strings.Contains(record, "/b0d1e5") {
				continue
			}
			if text, _ := os.ReadFile(record); bytes.Contains(text, []byte(path)) {
				return nil
			}
		}
		return errors.New("it is not on disk")
	})
}

// peakMemory returns the largest resident size so far, or zero if the system does not tell it.
func (s *fileServer) peakMemory() (bytes int64) {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", s.cmd.Process.Pid))
	_, value, _ := strings.Cut(string(status), "VmHWM:")
	fmt.Sscan(value, &bytes)
	return bytes << 10
}

// startEdges starts a network without a catalogue. Each name begins with its region. disks is their parent folder.
func startEdges(t *testing.T, bin, disks string, site *downloadSite, names ...string) (edges []*fileServer) {
	offset, regions := freeOffset(t), t.TempDir()

	for name, text := range map[string]string{
		"network.yaml": "canonical: [http://files.localhost]\nhome: europe\n",
		"europe.yaml":  "url: http://europe.localhost\nlocation: {lat: 52, lon: 0.2, country: GB}\n",
		"asia.yaml":    "url: http://asia.localhost\nlocation: {lat: 1, lon: 104, country: SG}\n",
	} {
		if err := os.WriteFile(filepath.Join(regions, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	for i, name := range names {
		region, _, _ := strings.Cut(name, "-")
		listen := fmt.Sprint("127.0.0.1:", offset+8081+i)

		e := &fileServer{url: "http://" + listen, disk: filepath.Join(disks, name), ready: "/-/healthz"}
		e.host = region + ".localhost"
		e.args = []string{filepath.Join(bin, "edge"), "serve", "--node", name, "--region", region, "--regions", regions,
			"--catalogue=none", "--origins", site.URL, "--listen-http", listen, "--advertise", e.url, "--admin-listen=",
			"--gossip-listen", fmt.Sprint("127.0.0.1:", offset+7941+i), "--cache-disk", e.disk, "--cache-memory=16MiB",
			"--cache-warm-time=0", "--cache-spill=0", "--timeouts-body=10m", "--timeouts-send=10m"}
		if i > 0 {
			e.args = append(e.args, "--gossip-join", fmt.Sprint("127.0.0.1:", offset+7941))
		}

		e.start(t)
		edges = append(edges, e)
	}
	return edges
}

// touch asks for a short file, under the hostname that other edges use.
func (s *fileServer) touch(path string) error {
	r, _ := http.NewRequest(http.MethodGet, s.url+path, nil)
	r.Host = s.host

	resp, err := client.Do(r)
	if err != nil {
		return err
	}
	defer resp.Body.Close()

	if resp.StatusCode != http.StatusOK {
		return errors.New(resp.Status)
	}
	_, err = io.Copy(io.Discard, resp.Body)
	return err
}

// download is a client's request for a long file.
type download struct {
	t       *testing.T
	resp    *http.Response
	at, end int64
}

// beginDownload asks for the bytes from start to end. It uses Range unless they are the whole file.
func beginDownload(t *testing.T, site *downloadSite, url string, start, end int64) *download {
	t.Helper()

	ctx, cancel := context.WithTimeout(t.Context(), 40*time.Second+time.Duration(site.size>>20)*time.Second/8)
	t.Cleanup(cancel)

	r, _ := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	status := http.StatusOK
	if end-start < site.size {
		r.Header.Set("Range", fmt.Sprintf("bytes=%d-%d", start, end-1))
		status = http.StatusPartialContent
	}

	resp, err := client.Transport.RoundTrip(r)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { resp.Body.Close() })

	if resp.StatusCode != status {
		t.Fatalf("%s: %s, %v", url, resp.Status, resp.Header)
	}
	return &download{t, resp, start, end}
}

// readTo reads up to an offset. It returns an error if the response is aborted. Wrong bytes fail the test.
func (d *download) readTo(offset int64) error {
	buffer := make([]byte, 256<<10)

	for d.at < offset {
		want := patternAt(d.at)
		n, err := d.resp.Body.Read(buffer[:min(len(buffer), len(want))])
		if !bytes.Equal(buffer[:n], want[:n]) {
			d.t.Errorf("%s: wrong bytes after %d", d.resp.Request.URL, d.at)
			return nil
		}

		d.at += int64(n)
		if err == io.EOF && d.at != d.end {
			d.t.Errorf("%s: the response looks complete at %d", d.resp.Request.URL, d.at)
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
		d.t.Errorf("%s: %v at %d", d.resp.Request.URL, err, d.at)
	}
}

func (d *download) finish() { d.mustReach(d.end) }

// inParallel calls do for all downloads at once.
func inParallel(downloads []*download, do func(*download)) {
	var clients sync.WaitGroup
	for _, d := range downloads {
		clients.Go(func() { do(d) })
	}
	clients.Wait()
}
