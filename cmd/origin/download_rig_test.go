package main

import (
	"bufio"
	"cmp"
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

// A downloadRig is a download site and an empty cache.
type downloadRig struct {
	*testing.T
	site        *httptest.Server
	from, cache string
	env         []string
	user        user // of the next jobs

	// onGenes sees the requests for a table of genes, and reports whether it has answered.
	onGenes atomic.Pointer[func(http.ResponseWriter, *http.Request) bool]
	watched atomic.Value // the name of that file, or of one in its place

	mu      sync.Mutex
	fetched map[string]int // by path
}

func newDownloadRig(t *testing.T, root string) *downloadRig {
	d := &downloadRig{T: t, cache: t.TempDir(), fetched: map[string]int{}}
	d.watched.Store("gene.txt")

	d.site = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if on := d.onGenes.Load(); on != nil && path.Base(r.URL.Path) == d.watched.Load() && (*on)(w, r) {
			return
		}
		if r.Method == http.MethodGet {
			d.mu.Lock()
			d.fetched[r.URL.Path]++
			d.mu.Unlock()
		}
		http.FileServer(http.Dir(root)).ServeHTTP(w, r)
	}))
	t.Cleanup(d.site.Close)

	d.from = d.site.URL + "/pub"
	d.env = append(thriftyVariables(), "PATH="+os.Getenv("PATH"), "HOME="+t.TempDir(), "TMPDIR="+t.TempDir(),
		"MIRRORNET_CACHE="+d.cache)
	return d
}

// hold keeps loads from ending until release is called.
func (d *downloadRig) hold() (release func()) {
	released := make(chan struct{})

	d.onGenes.Store(new(func(_ http.ResponseWriter, r *http.Request) bool {
		if r.Method == http.MethodGet {
			select {
			case <-released:
			case <-r.Context().Done():
			}
		}
		return false
	}))
	return func() { close(released) }
}

// wantFetched checks the most downloads that any file with part in its path has had.
func (d *downloadRig) wantFetched(part string, want int) {
	d.Helper()
	d.mu.Lock()
	defer d.mu.Unlock()

	var most int
	for name, n := range d.fetched {
		if strings.Contains(name, part) && !strings.HasSuffix(name, "/") {
			most = max(most, n)
		}
	}
	if most != want {
		d.Errorf("files with %q were fetched up to %d times, want %d: %v", part, most, want, d.fetched)
	}
}

func (d *downloadRig) origin(args ...string) string {
	d.Helper()
	c := exec.Command("origin", args...)
	c.Env = d.env

	out, err := c.CombinedOutput()
	if err != nil {
		d.Fatalf("origin %q: %v\n%s", args, err, out)
	}
	return string(out)
}

// A job is origin run --download. Its command only lends its proxy to the test, and outlives Ctrl-C.
type job struct {
	*testing.T
	process *exec.Cmd
	stdin   io.Closer
	stderr  *bufio.Scanner
	said    string
	client  http.Client
}

func (d *downloadRig) start(flags ...string) *job {
	ctx, cancel := context.WithTimeout(d.Context(), 5*time.Minute)
	d.Cleanup(cancel)

	if d.from != "" {
		flags = append([]string{"--from", d.from}, flags...)
	}

	const run = `exec origin run --strict --download "$@" -- sh -c 'trap "" INT; echo $http_proxy; exec cat'`
	script := "umask " + cmp.Or(d.user.umask, "022") + "; " + run
	c := exec.CommandContext(ctx, "sh", append([]string{"-c", script, "sh"}, flags...)...)
	c.Env, c.SysProcAttr = d.env, &syscall.SysProcAttr{Setpgid: true}

	if id := d.user.id; id != 0 {
		c.Dir = "/"
		c.SysProcAttr.Credential = &syscall.Credential{Uid: id, Gid: id, Groups: []uint32{labGroup}}
	}

	stdin, _ := c.StdinPipe()
	stdout, _ := c.StdoutPipe()
	stderr, _ := c.StderrPipe()
	must(d.T, c.Start())
	j := &job{T: d.T, process: c, stdin: stdin, stderr: bufio.NewScanner(stderr)}

	line, _ := bufio.NewReader(stdout).ReadString('\n')
	proxy, err := url.Parse(strings.TrimSpace(line))
	if err != nil || proxy.Host == "" {
		j.end(0)
		d.FailNow()
	}

	j.client.Transport = &http.Transport{Proxy: http.ProxyURL(proxy)}
	return j
}

// send takes "METHOD URL [BODY]", and returns the status and the body, or the error.
func (j *job) send(ctx context.Context, request string) string {
	answer, _ := j.exchange(ctx, request)
	return answer
}

// exchange is like send, and also returns the header Ensembl-Missing.
func (j *job) exchange(ctx context.Context, request string) (answer, missing string) {
	parts := append(strings.SplitN(request, " ", 3), "")
	r, _ := http.NewRequestWithContext(ctx, parts[0], parts[1], strings.NewReader(parts[2]))

	r.Header.Set("Content-Type", "application/json")
	if strings.HasPrefix(parts[2], "query=") {
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	if strings.HasSuffix(parts[2], "\n") { // the lines of a stream
		r.Header = http.Header{"Accept": {"application/x-ndjson"}, "Content-Type": {"text/plain"}}
	}

	resp, err := j.client.Do(r)
	if err != nil {
		return err.Error(), ""
	}
	defer resp.Body.Close()

	body, _ := io.ReadAll(resp.Body)
	return resp.Status + " " + string(body), resp.Header.Get("Ensembl-Missing")
}

func (j *job) ask(request string, want ...string) {
	j.Helper()
	wantParts(j.T, request, j.send(j.Context(), request), want...)
}

func (j *job) awaitLine(part string) {
	j.Helper()

	for !strings.Contains(j.said, part) {
		if !j.stderr.Scan() {
			j.Fatalf("origin run has not said %q:\n%s", part, j.said)
		}
		j.said += j.stderr.Text() + "\n"
	}
}

// end ends the command, and checks the exit code and the messages.
func (j *job) end(code int, want ...string) {
	j.Helper()
	j.stdin.Close()

	for j.stderr.Scan() {
		j.said += j.stderr.Text() + "\n"
	}
	j.process.Wait()
	j.Log(j.said)

	if got := j.process.ProcessState.ExitCode(); got != code {
		j.Errorf("got exit code %d, want %d", got, code)
	}
	wantParts(j.T, "origin run", j.said, want...)
}

func wantParts(t *testing.T, subject, got string, want ...string) {
	t.Helper()

	for _, part := range want {
		if !strings.Contains(got, part) {
			t.Errorf("%.200s: got %.2000s\nwant %q in it", subject, got, part)
		}
	}
}

// skipCostly skips a short test that starts too many loads for the race detector.
func skipCostly(t *testing.T) {
	if hasRaceDetector && testing.Short() {
		t.Skip("size: many loads under the race detector")
	}
}
