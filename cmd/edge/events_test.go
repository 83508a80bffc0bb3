package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"net/http"
	"strings"
	"sync"
	"testing"

	"mirrornet/pkg/protocol/status"
)

// watcher follows a node's stream of events.
type watcher struct {
	header http.Header
	mu     sync.Mutex // guards the fields below
	last   status.Report
	text   strings.Builder
	ended  chan struct{}
}

func (r *testNode) watch(at string) *watcher {
	r.t.Helper()
	resp, err := oneShot.Get("http://" + at + "/-/events")
	if err != nil || resp.StatusCode != 200 {
		r.t.Fatalf("%s: %v %v", r.config.Node, resp, err)
	}
	r.t.Cleanup(func() { resp.Body.Close() })
	w := &watcher{header: resp.Header, ended: make(chan struct{})}
	go func() {
		defer close(w.ended)
		lines := bufio.NewReader(resp.Body)
		for {
			line, err := lines.ReadString('\n')
			if err != nil {
				return
			}
			w.mu.Lock()
			w.text.WriteString(line)
			if data, ok := strings.CutPrefix(line, "data: "); ok {
				json.Unmarshal([]byte(data), &w.last)
			}
			w.mu.Unlock()
		}
	}()
	return w
}

// received returns an error unless the stream has an event of that kind that contains text.
func (w *watcher) received(kind status.EventKind, text string) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, e := range w.last.Events {
		if e.Kind == kind && strings.Contains(e.Text, text) {
			return nil
		}
	}
	return errors.New("no such event: " + string(kind) + " " + text)
}

func (w *watcher) output() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.text.String()
}

// The event stream reports changes to nodes and configuration. Only the admin stream has private details. An open
// stream does not delay shutdown.
func TestEventStream(t *testing.T) {
	parallel(t)
	f := newFleet(t)
	europe, asia := f.start(t, "europe", twoRegionFiles), f.start(t, "asia", twoRegionFiles)
	awaitRegions("asia serving, europe serving", europe, asia)

	public := europe.watch(europe.config.HTTP)
	if public.header.Get("Content-Type") != "text/event-stream" ||
		public.header.Get("Access-Control-Allow-Origin") != "*" {
		t.Errorf("%v", public.header)
	}
	// The status has the figures of both nodes.
	for range 20 {
		europe.get(europe.config.HTTP, "/thing")
	}
	europe.eventually("figures of both", func() error {
		r := europe.status()
		for _, n := range r.Nodes {
			f := n.Figures
			if f == nil || f.Memory == nil || f.Memory.Limit != 8<<20 || len(f.Origins) != 1 {
				return errors.New("no figures of " + n.Name)
			}
			if n.Self && (f.Requests == 0 || f.Hits["lane"]+f.Hits["memory"] < 0.9 || len(f.Decisions) != 1 ||
				f.Decisions[0].Reason != "named by the client's hostname") {
				return errors.New("not counted yet")
			}
			if !n.Self && f.Requests != 0 {
				t.Errorf("%s counts another node's requests: %+v", n.Name, f)
			}
		}
		return nil
	})
	// Requests for the edge's own pages do not count as client requests.
	if text := europe.get(europe.config.Admin, "/metrics"); strings.Contains(text,
		`mirrornet_request_duration_seconds_count{cache="",`) {
		t.Error("status requests are in the histogram")
	}
	own := europe.get(europe.config.HTTP, "/-/status.json?own")
	var r status.Report
	if err := json.Unmarshal([]byte(own), &r); err != nil || len(r.Nodes) != 1 || r.Nodes[0].Figures == nil ||
		len(r.Regions)+len(r.Nearest)+len(r.Events) != 0 {
		t.Errorf("%v: %s", err, own)
	}
	// A mistake in a region file, and a drain.
	europe.write("asia.yaml", asiaFile+"flavour: blue\n")
	if err := contains(europe.command("drain", "asia", "--for", "2h", "--why", "new disks"),
		"is drained until"); err != nil {
		t.Fatal(err)
	}
	europe.eventually("both events arrive", func() error {
		return errors.Join(public.received(status.ConfigRefused, "europe-1 rejected its region files (1 error)"),
			public.received(status.Drained, "asia is drained until"))
	})
	operators := europe.get(europe.config.Admin, "/status.json")
	secrets := []string{"flavour", "new disks", "UTC, by europe-1", europe.config.Regions, asia.config.Advertise,
		f.origin.Host, asia.config.Gossip.String()}
	page := europe.get(europe.config.HTTP, "/-/network") // without a catalogue, /network belongs to the API
	inside := europe.watch(europe.config.Admin)
	insidePage := europe.get(europe.config.Admin, "/") // redirects to /network
	for _, s := range secrets {
		for where, text := range map[string]string{"stream": public.output(),
			"report": europe.get(europe.config.HTTP, "/-/status.json"), "own report": own, "page": page} {
			if strings.Contains(text, s) {
				t.Errorf("the public %s reveals %q:\n%s", where, s, text)
			}
		}
		if !strings.Contains(operators, s) {
			t.Errorf("the admin status lacks %q:\n%s", s, operators)
		}
	}
	if inside.header.Get("Access-Control-Allow-Origin") != "" {
		t.Error("other sites can read the admin events")
	}
	europe.eventually("the admin stream has the details", func() error {
		text := inside.output()
		return errors.Join(contains(text, "flavour"), contains(text, "new disks"), contains(text, asia.config.Advertise),
			contains(text, "UTC, by europe-1"))
	})
	if err := errors.Join(contains(page, "europe-1"), contains(insidePage, "flavour"),
		contains(insidePage, "new disks"), contains(insidePage, asia.config.Advertise)); err != nil {
		t.Error(err)
	}
	// A node leaves.
	europe.write("asia.yaml", asiaFile)
	asiaWatched := asia.watch(asia.config.HTTP)
	asia.stop()
	if strings.Contains(asia.log.String(), "aborted requests in flight") {
		t.Error("the node waited for its watcher until the timeout, want it to end the stream")
	}
	<-asiaWatched.ended
	if asiaWatched.last.State != "draining" {
		t.Errorf("last reported state is %s, want draining", asiaWatched.last.State)
	}
	europe.eventually("it left", func() error { return public.received(status.Left, "asia-1 left") })
	europe.eventually("its files are taken", func() error {
		return public.received(status.ConfigRefused, "loaded its corrected region files")
	})
}
