package compat_test

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/test/e2e"
	"mirrornet/pkg/test/kit/testproc"
)

var client = &http.Client{Timeout: time.Minute, Transport: &http.Transport{DisableKeepAlives: true}}

// machine is an installation of an origin and an edge. Its programs can be replaced while its files stay.
type machine struct {
	t                   *testing.T
	dir                 string
	env                 []string // further variables for commands
	origin, edge, admin string   // addresses
}

// newMachine returns an empty folder with an address for an origin.
func newMachine(t *testing.T) *machine {
	return &machine{t: t, dir: t.TempDir(), origin: freeAddress(t)}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func freeAddress(t *testing.T) (address string) {
	must(t, testproc.FreeAddrs(&address))
	return address
}

func readFile(t *testing.T, path string) string {
	content, err := os.ReadFile(path)
	must(t, err)
	return string(content)
}

func (m *machine) read(name string) string { return readFile(m.t, filepath.Join(m.dir, name)) }

func (m *machine) put(name, text string) {
	file := filepath.Join(m.dir, name)
	must(m.t, os.MkdirAll(filepath.Dir(file), 0o755))
	must(m.t, os.WriteFile(file, []byte(text), 0o600))
}

// output runs a program in the folder, and returns its standard output.
func (m *machine) output(program string, args ...string) (string, error) {
	var out strings.Builder
	_, _, err := testproc.Run(m.t.Context(), testproc.Command{Args: append([]string{program}, args...), Dir: m.dir,
		Env: append(os.Environ(), m.env...), UserState: m.dir, Stdout: &out})
	if err != nil {
		err = fmt.Errorf("%w%s", err, &out)
	}
	return out.String(), err
}

// execute is output for a program that must succeed.
func (m *machine) execute(program string, args ...string) string {
	m.t.Helper()

	out, err := m.output(program, args...)
	must(m.t, err)
	return out
}

// start runs a program until stop is called, and waits until url answers 200.
func (m *machine) start(url, program string, args ...string) (stop func()) {
	m.t.Helper()

	p, err := testproc.Start(m.t.Context(), testproc.Command{Args: append([]string{program}, args...), Dir: m.dir,
		UserState: m.dir, Log: filepath.Join(m.dir, filepath.Base(program)+".log")})
	must(m.t, err)
	m.t.Cleanup(p.Kill)

	ticks, answers := time.Tick(100*time.Millisecond), testproc.Answers(url)
	must(m.t, p.Await(m.t.Context(), func() bool {
		<-ticks
		return answers()
	}))
	return func() { p.StopWithin(time.Minute) }
}

func (m *machine) startOrigin(v version, flags ...string) (stop func()) {
	m.t.Helper()

	args := append([]string{"serve", "--listen", m.origin}, flags...)
	return m.start("http://"+m.origin+"/-/healthz", v.origin, args...)
}

// startSample starts an origin on its release's sample genome. This version gets that of the latest release, because
// making its own takes seconds.
func (m *machine) startSample(v version) (stop func()) {
	m.unpack(cmp.Or(v.release, latestRelease(m.t)), sampleArchive)
	return m.startOrigin(v, "--db", "genome.sqlite")
}

// diskFlags give an edge a disk tier.
var diskFlags = []string{"--cache-disk=cache", "--cache-disk-size=256MiB"}

func (m *machine) startEdge(v version, flags ...string) (stop func()) {
	m.t.Helper()

	args := append([]string{"serve", "--config", "edge.yaml"}, flags...)
	return m.start("http://"+m.edge+"/-/healthz", v.edge, args...)
}

// send makes a request to a URL without its scheme, and reads the response. It does not read a stream of events.
func (m *machine) send(method, url, content string) (resp *http.Response, body string) {
	m.t.Helper()

	req, err := http.NewRequest(method, "http://"+url, strings.NewReader(content))
	must(m.t, err)
	if content != "" {
		req.Header.Set("Content-Type", "application/json")
	}

	// A release may have made no token.
	token, err := os.ReadFile(filepath.Join(m.dir, "mirrornet", "admin", m.admin+".token"))
	if err == nil && strings.HasPrefix(url, m.admin+"/") {
		req.Header.Set("Authorization", "Bearer "+strings.TrimSpace(string(token)))
	}

	resp, err = client.Do(req)
	must(m.t, err)
	defer resp.Body.Close()

	if strings.HasPrefix(resp.Header.Get("Content-Type"), "text/event-stream") {
		return resp, ""
	}
	received, err := io.ReadAll(resp.Body)
	must(m.t, err)
	return resp, string(received)
}

func (m *machine) get(url string) (body string) {
	m.t.Helper()

	resp, body := m.send(http.MethodGet, url, "")
	if resp.StatusCode != http.StatusOK {
		m.t.Fatalf("%s gives %s, want 200\n%s", url, resp.Status, body)
	}
	return body
}

// bodies returns the origin's responses, by target.
func (m *machine) bodies(targets ...string) map[string]string {
	all := map[string]string{}
	for _, target := range targets {
		all[target] = m.get(m.origin + target)
	}
	return all
}

// wantBodies checks the origin's responses.
func (m *machine) wantBodies(want map[string]string) {
	m.t.Helper()

	for target, body := range want {
		if got := m.get(m.origin + target); got != body {
			m.t.Errorf("%s gives\n%.2000s\nwant\n%.2000s", target, got, body)
		}
	}
}

// wantHits waits until each target is a hit at the edge. Every response with status 200 must have the right body.
func (m *machine) wantHits(want map[string]string) {
	m.t.Helper()

	for target, body := range want {
		e2e.Within(m.t, time.Minute, target+" is a hit", func() error {
			resp, got := m.send(http.MethodGet, m.edge+target, "")
			if resp.StatusCode == http.StatusOK && got != body {
				m.t.Fatalf("%s gives\n%.2000s\nwant\n%.2000s", target, got, body)
			}

			status := resp.Header.Get("Cache-Status")
			if resp.StatusCode != http.StatusOK || !strings.Contains(status, "; hit") {
				return fmt.Errorf("%s with Cache-Status %q", resp.Status, status)
			}
			return nil
		})
	}
}
