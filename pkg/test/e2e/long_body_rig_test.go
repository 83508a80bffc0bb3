package e2e

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/test/kit/logtest"
)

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

// records returns the files of the disk tier's records for a path. Those of its parts are apart from the others.
func (s *fileServer) records(path string) (ofParts, others []string) {
	files, _ := filepath.Glob(filepath.Join(s.disk, "responses-v1", "??", "[0-9a-f]*"))

	for _, name := range files {
		start := startOfFile(name)

		switch {
		case strings.Contains(name, "/b0d1e5"), !bytes.Contains(start, []byte(path)):
		case bytes.Contains(start, []byte("part 1 ")):
			ofParts = append(ofParts, name)
		default:
			others = append(others, name)
		}
	}
	return ofParts, others
}

// startOfFile returns enough of a record to hold its key, or nil if the file has gone.
func startOfFile(name string) []byte {
	file, err := os.Open(name)
	if err != nil {
		return nil
	}
	defer file.Close()

	start, _ := io.ReadAll(io.LimitReader(file, 4096))
	return start
}

// awaitStored waits until the record of a path has left the queue for the disk.
func (s *fileServer) awaitStored(t *testing.T, path string) {
	t.Helper()

	Within(t, time.Minute, "the record of "+path, func() error {
		if _, others := s.records(path); len(others) == 0 {
			return errors.New("it is not on disk")
		}
		return nil
	})
}

// awaitParts waits until the header of a file and all its parts are on disk. It returns the files of the parts.
func (s *fileServer) awaitParts(t *testing.T, path string, size int64) (files []string) {
	t.Helper()
	s.awaitStored(t, path)
	want := int((size + partSize - 1) / partSize)

	Within(t, time.Minute, "the parts of "+path, func() error {
		if files, _ = s.records(path); len(files) != want {
			return fmt.Errorf("%s has %d parts, want %d", s.url, len(files), want)
		}
		return nil
	})
	return files
}

// peakMemory returns the largest resident size so far, or zero if the system does not tell it.
func (s *fileServer) peakMemory() (bytes int64) {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", s.cmd.Process.Pid))
	_, value, _ := strings.Cut(string(status), "VmHWM:")
	fmt.Sscan(value, &bytes)
	return bytes << 10
}

// wantBoundedMemory checks the peak memory of edges.
func wantBoundedMemory(t *testing.T, edges []*fileServer) {
	for _, e := range edges {
		peak := e.peakMemory()
		t.Logf("%s: peak memory %d MiB", e.url, peak>>20)
		if peak > edgeMemory {
			t.Errorf("%s took %d MiB, want at most %d MiB", e.url, peak>>20, edgeMemory>>20)
		}
	}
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
