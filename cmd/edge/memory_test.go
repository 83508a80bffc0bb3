package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/edge/node"
	"mirrornet/pkg/edge/settings"
)

// TestMemoryOfManyLongResponses has 500 clients fetch different long responses at once. The edge must stay below the
// memory limit in docs/deploy.md, and no request may fail. The latency of small responses depends on the machine, so
// it is only logged.
func TestMemoryOfManyLongResponses(t *testing.T) {
	if testing.Short() {
		t.Skip("size: 500 responses of 10 MB")
	}
	if raced {
		t.Skip("the race detector takes memory of its own; make test-all runs this without it")
	}
	if _, err := os.Stat("/proc/self/status"); err != nil {
		t.Skip("the peak of a process's memory is read from /proc: ", err)
	}

	// Either variable would turn off the edge's own limit.
	t.Setenv("GOGC", "")
	t.Setenv("GOMEMLIMIT", "")

	const clients, length = 500, 10_000_000

	long := make([]byte, length)
	random := rand.New(rand.NewPCG(1, 2))
	for i := range long {
		long[i] = "ACGT"[random.IntN(4)]
	}
	small := []byte(`{"id":"ENSG00000157764","description":"` + strings.Repeat("B-Raf proto-oncogene ", 60) + `"}`)
	for _, c := range []struct {
		name          string
		memory        int64 // MiB
		https, length bool
	}{
		{"64 MiB", 64, false, true},
		{"256 MiB", 256, false, true},
		{"HTTP2", 64, true, true},
		{"without Content-Length", 64, false, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			origin := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set("Cache-Control", "public, max-age=3600")
				if strings.HasPrefix(r.URL.Path, "/small/") {
					w.Header().Set("Content-Type", "application/json")
					w.Write(small)
					return
				}
				w.Header().Set("Content-Type", "text/plain")
				if c.length {
					w.Header().Set("Content-Length", strconv.Itoa(length))
				}
				w.Write(long)
			}))
			defer origin.Close()
			log, edgeLog, err := os.Pipe()
			must(t, err)
			defer log.Close()
			more := []string{fmt.Sprintf("--cache-memory=%dMiB", c.memory)}
			transport := &http.Transport{DisableCompression: true, MaxIdleConnsPerHost: clients}
			defer transport.CloseIdleConnections()
			if c.https {
				var files settings.Config
				transport.TLSClientConfig, transport.ForceAttemptHTTP2 = addCertificate(t, &files), true
				more = append(more, "--listen-https-listen=127.0.0.1:0", "--listen-https-cert-file="+files.CertFile,
					"--listen-https-key-file="+files.CertKeyFile)
			}
			edge := &exec.Cmd{Stdout: edgeLog, Stderr: edgeLog}
			startEdge(t, edge, origin.URL, more...)
			edgeLog.Close()
			at, encrypted := servingAt(t, log)
			if at = "http://" + at; c.https {
				at = "https://" + encrypted
			}
			var output bytes.Buffer
			logged := make(chan struct{})
			go func() { defer close(logged); io.Copy(&output, log) }()

			get := func(path string, want []byte) error {
				r, err := http.NewRequestWithContext(t.Context(), "GET", at+path, nil)
				if err != nil {
					return err
				}
				resp, err := transport.RoundTrip(r)
				if err != nil {
					return err
				}
				defer resp.Body.Close()
				if resp.StatusCode != http.StatusOK {
					body, _ := io.ReadAll(resp.Body)
					return fmt.Errorf("%s: %s %s", path, resp.Status, body)
				}
				rest := expected(want)
				if _, err := io.Copy(&rest, resp.Body); err != nil || len(rest) > 0 {
					return fmt.Errorf("%s: %d bytes are missing, %v", path, len(rest), err)
				}
				return nil
			}
			began := time.Now()
			failed := make(chan error, clients)
			var all sync.WaitGroup
			for i := range clients {
				all.Go(func() { failed <- get("/long/"+strconv.Itoa(i), long) })
			}
			ended := make(chan struct{})
			go func() { defer close(ended); all.Wait() }()
			var took []time.Duration
			for i, more := 0, true; more; i++ {
				asked := time.Now()
				if err := get("/small/"+strconv.Itoa(i), small); err != nil {
					t.Error(err)
				}
				took = append(took, time.Since(asked))
				select {
				case <-ended:
					more = false
				case <-time.After(100 * time.Millisecond):
				}
			}
			failures := 0
			for range clients {
				if err := <-failed; err != nil {
					if failures++; failures <= 3 {
						t.Error(err)
					}
				}
			}
			if failures > 0 {
				t.Errorf("%d of %d clients failed", failures, clients)
			}
			slices.Sort(took)
			peak := peakMemory(t, edge.Process.Pid)
			t.Logf("%.1f s; peak %d MiB; %d small responses: median %v, longest %v",
				time.Since(began).Seconds(), peak>>20, len(took), took[len(took)/2], took[len(took)-1])
			if limit := node.MemoryLimit(c.memory<<20, func(string) string { return "" }); peak > limit {
				t.Errorf("the edge took %d MiB; the limit is %d", peak>>20, limit>>20)
			}
			edge.Process.Kill()
			edge.Wait()
			<-logged
			if t.Failed() {
				for line := range strings.Lines(output.String()) {
					if !strings.Contains(line, `"status":200`) {
						t.Log(line)
					}
				}
			}
		})
	}
}

// expected is a writer that accepts only the bytes it holds, in order.
type expected []byte

func (e *expected) Write(b []byte) (int, error) {
	if !bytes.HasPrefix(*e, b) {
		return 0, errors.New("the body differs from the origin's")
	}
	*e = (*e)[len(b):]
	return len(b), nil
}

// peakMemory returns the peak resident memory of a process in bytes.
func peakMemory(t *testing.T, pid int) int64 {
	t.Helper()
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	must(t, err)
	found := regexp.MustCompile(`VmHWM:\s+(\d+) kB`).FindSubmatch(status)
	if found == nil {
		t.Skip("this kernel does not report peak memory")
	}
	kB, _ := strconv.ParseInt(string(found[1]), 10, 64)
	return kB << 10
}
