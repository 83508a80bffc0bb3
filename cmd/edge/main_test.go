package main

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"mirrornet/pkg/edge/admin"
	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/edge/node"
	"mirrornet/pkg/gossip/keyrotation"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route/drain"
	"mirrornet/pkg/route/rtt"
	"mirrornet/pkg/transport/reqguard"
	"mirrornet/pkg/util/cli"
)

func TestMain(m *testing.M) {
	keyrotation.MemberTimeout = 25 * time.Second // a command waits 30 seconds for a step

	// Nodes that share one thread can miss probes for seconds. They would then distrust each other for minutes.
	if raced {
		node.ProbeFailures, node.ProbeSuccesses = 50, 4
	}

	// Nodes probe the URLs of other regions. No query for those made-up names may leave the machine.
	net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		return nil, errors.New("the tests have no name server")
	}}

	testscript.Main(withOwnUserState{m}, map[string]func(){
		"edge": func() { os.Exit(runPatiently(os.Args[1:], os.Stdout, os.Stderr)) },
	})
}

// withOwnUserState keeps the admin tokens of the tests' nodes out of the real home folder.
type withOwnUserState struct{ *testing.M }

func (m withOwnUserState) Run() int {
	folder, err := os.MkdirTemp("", "user-state")
	if err != nil {
		panic(err)
	}
	defer os.RemoveAll(folder)

	os.Setenv("XDG_STATE_HOME", folder)
	return m.M.Run()
}

// runPatiently is like run. Its deadline replaces the three seconds that a command waits for a node.
func runPatiently(args []string, stdout, stderr io.Writer) int {
	if len(args) > 0 && args[0] == "serve" {
		return run(args, stdout, stderr)
	}

	ctx, cancel := context.WithTimeout(context.Background(), stepLimit)
	defer cancel()
	return cli.Run(ctx, rootCommand(), args, stdout, stderr)
}

// raced is true if the race detector is on.
var raced bool

// watchedTests limits the parallel tests under the race detector. Their nodes are slow, and may share one thread.
var watchedTests = make(chan struct{}, 2)

// parallel is t.Parallel, within the limit of watchedTests. The test must have no parallel subtests, which might
// never get their turn.
func parallel(t *testing.T) {
	t.Parallel()
	if raced {
		watchedTests <- struct{}{}
		t.Cleanup(func() { <-watchedTests })
	}
}

// parallelWithoutDetector is like parallel, but a short run with the race detector skips the test. Nodes are costly
// there, so that run is for tests that change a running node or use one of its further protocols.
func parallelWithoutDetector(t *testing.T) {
	if raced && testing.Short() {
		t.Skip("the run without the race detector has this test")
	}
	parallel(t)
}

// TestScripts runs the real binary. It adds these commands to those of testscript:
//
//	exits CODE ARGS…  run edge; its output goes to the files out and err
//	node              start a fake admin listener; $ADMIN is its address
func TestScripts(t *testing.T) {
	if raced && testing.Short() {
		t.Skip("the run without the race detector has this test")
	}

	testscript.Run(t, testscript.Params{
		Dir: "testdata/script",
		Setup: func(env *testscript.Env) error {
			env.Setenv("NO_PROXY", "*")
			env.Setenv("XDG_STATE_HOME", os.Getenv("XDG_STATE_HOME"))
			log, err := os.ReadFile(filepath.Join(env.WorkDir, "access.log"))
			if err != nil {
				return nil
			}
			var z bytes.Buffer
			w := gzip.NewWriter(&z)
			w.Write(log)
			return errors.Join(w.Close(), os.WriteFile(filepath.Join(env.WorkDir, "access.log.gz"), z.Bytes(), 0o644))
		},
		Cmds: map[string]func(ts *testscript.TestScript, neg bool, args []string){
			"exits": exitsScript, "node": nodeScript,
		},
	})
}

func exitsScript(ts *testscript.TestScript, _ bool, args []string) {
	path, err := exec.LookPath("edge") // testscript puts it first on PATH
	ts.Check(err)
	c := exec.Command(path, args[1:]...)
	c.Dir = ts.MkAbs(".")
	for _, v := range os.Environ() { // ignore the developer's own settings
		if !strings.HasPrefix(v, "EDGE_") {
			c.Env = append(c.Env, v)
		}
	}
	for _, name := range []string{"EDGE_CONFIG", "EDGE_NODE", "EDGE_REGION"} {
		if v := ts.Getenv(name); v != "" {
			c.Env = append(c.Env, name+"="+v)
		}
	}
	var out, stderr strings.Builder
	c.Stdout, c.Stderr = &out, &stderr
	c.Run()
	ts.Check(os.WriteFile(ts.MkAbs("out"), []byte(out.String()), 0o644))
	ts.Check(os.WriteFile(ts.MkAbs("err"), []byte(stderr.String()), 0o644))
	if got := strconv.Itoa(c.ProcessState.ExitCode()); got != args[0] {
		ts.Fatalf("edge %s: exit %s, want %s\n%s%s", strings.Join(args[1:], " "), got, args[0], out.String(), stderr.String())
	}
}

func nodeScript(ts *testscript.TestScript, _ bool, _ []string) {
	mux := http.NewServeMux()
	drains, err := drain.New(drain.Config{Node: "asia-1"})
	ts.Check(err)
	token := func() (string, error) { return "a long random text", nil }
	drainRoutes := admin.New(reqguard.Guard{Token: token, TokenFile: "its.token"})
	drainRoutes.Drains(drains, nil, nil)
	mux.Handle("/drains/", drainRoutes)
	mux.Handle("/drains", drainRoutes)
	report := status.Report{
		Node:     "asia-1",
		Revision: "r1",
		Nodes: []status.Node{{Name: "asia-1", Region: "asia", Membership: "alive", State: "serving", Revision: "r1",
			Version: "v2.1", Self: true},
			{Name: "europe-1", Region: "europe", Membership: "suspect", State: "unreachable", Revision: "r0", RTT: 161.25}},
		Regions: []status.Region{{Name: "asia", State: "serving", Nodes: 1, URL: "http://asia.example.org",
			Why: "1 of its nodes serving"}},
	}
	mux.HandleFunc("/status.json", func(w http.ResponseWriter, _ *http.Request) {
		json.NewEncoder(w).Encode(adminapi.Status{
			Report: report,
			Drains: drains.List(),
			Announcements: []region.Outcome{{Node: "africa-1", Region: "africa", Digest: "0123456789ab", Use: region.Refused,
				Notes: []string{"url matches none"}}},
			Keys: []adminapi.KeyHolder{{Node: "asia-1", Keys: []string{"aaaaaaaa"}},
				{Node: "europe-1", Keys: []string{"bbbbbbbb", "aaaaaaaa"}}},
		})
	})
	guarded := admin.New(reqguard.Guard{Token: token, TokenFile: "its.token", Reads: true})
	guarded.Status(func() any { return report }, func(context.Context) {})
	mux.Handle("/guarded/", http.StripPrefix("/guarded", guarded))
	serveJSON := func(path string, v any) {
		mux.HandleFunc(path, func(w http.ResponseWriter, _ *http.Request) { json.NewEncoder(w).Encode(v) })
	}
	serveJSON("/same/status.json", status.Report{Node: "asia-1", Revision: "r1",
		Nodes: []status.Node{{Name: "asia-1", Membership: "alive", Revision: "r1", Self: true}}})
	mux.HandleFunc("/route", func(w http.ResponseWriter, r *http.Request) {
		km := 5315.4
		q := r.URL.Query()
		if q.Has("countries") {
			json.NewEncoder(w).Encode([]status.CountryRoute{
				{Country: "IL", Name: "Israel", First: "europe", Second: "asia", ExpectedRTT: 58,
					Reason: "chosen by the expected round trip, 58 ms against 179 ms of asia"},
				{Country: "JP", Name: "Japan", First: "asia", Second: "europe", ExpectedRTT: 72,
					Reason: "chosen by the expected round trip, 72 ms against 228 ms of europe"},
				{Country: "KR", Name: "South Korea", First: "asia", Second: "europe", Rule: "country KR",
					Reason: "chosen by its rule country KR"}})
			return
		}
		if many := q["addr"]; len(many) > 1 {
			list := []status.Routed{}
			for _, addr := range many {
				list = append(list, status.Routed{
					Client: addr, Action: "serve", Region: "asia", Nearest: "asia", Reason: "as asked",
				})
			}
			json.NewEncoder(w).Encode(list)
			return
		}
		json.NewEncoder(w).Encode(status.Explanation{
			Client:     q.Get("addr"),
			Host:       q.Get("host"),
			Navigation: q.Get("navigate") == "1",
			Action:     "redirect",
			Region:     "asia",
			Nearest:    region.Name("asia"),
			Place:      status.Place{City: "Tokyo", Country: "JP"},
			Candidates: []status.Candidate{{Region: "asia", Serving: true, Chosen: true, DistanceKm: &km, Reason: "as asked"}},
		})
	})
	mux.HandleFunc("/map", func(w http.ResponseWriter, _ *http.Request) {
		before, err := region.Load(ts.MkAbs("regions"))
		ts.Check(err)
		m := adminapi.Map{Revision: before.Revision(), Network: before.Network().Text(), Regions: map[region.Name]string{}}
		for _, r := range before.Regions() {
			m.Regions[r.Name] = r.Text()
		}
		for name, trip := range map[region.Name]time.Duration{
			"asia": 200 * time.Millisecond, "europe": 212 * time.Millisecond,
		} {
			trips := rtt.NewTable(rtt.Config{})
			for range 10 {
				trips.Observe(netip.MustParseAddr("192.0.2.1"), trip, time.Now())
			}
			for _, digest := range trips.Digest(time.Now()) {
				m.RoundTrips = append(m.RoundTrips, adminapi.RoundTrips{Region: name, Digest: digest})
			}
		}
		json.NewEncoder(w).Encode(m)
	})
	mux.HandleFunc("/broken/status.json", func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "not today", http.StatusTeapot)
	})
	mux.HandleFunc("/html/status.json", func(w http.ResponseWriter, _ *http.Request) {
		w.Write([]byte("<p>another server"))
	})
	mux.HandleFunc("/ok", func(http.ResponseWriter, *http.Request) {})
	s := httptest.NewServer(mux)
	ts.Defer(s.Close)
	ts.Setenv("ADMIN", strings.TrimPrefix(s.URL, "http://"))
}
