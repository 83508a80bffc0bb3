package roster

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/gossip"
)

// network replaces gossip with views that a test controls. The tests of cmd/edge use the real one.
type network struct {
	t       *testing.T
	folder  string
	mu      sync.Mutex // guards the network and its nodes
	running map[string]*testNode
}

type testNode struct {
	*Roster // nil for an older version
	net     *network
	name    string
	view    map[string]gossip.Node
	digest  []byte
	frozen  bool
	end     func()
}

func inNetwork(t *testing.T, test func(*testing.T, *network)) {
	folder := t.TempDir()
	synctest.Test(t, func(t *testing.T) { test(t, &network{t: t, folder: folder, running: map[string]*testNode{}}) })
}

func alive(name string) gossip.Node {
	return gossip.Node{Name: name, Region: "asia", Advertise: "http://" + name, State: gossip.Alive, Since: time.Now(),
		Addr: netip.MustParseAddrPort("127.0.0.1:7946")}
}

// join adds a node to gossip. Without a roster, it is an older version.
func (w *network) join(n *testNode) *testNode {
	w.mu.Lock()
	defer w.mu.Unlock()

	self := alive(n.name)
	self.Self = true
	n.net, n.view = w, map[string]gossip.Node{n.name: self}
	for _, other := range w.running {
		if !other.frozen {
			n.view[other.name], other.view[n.name] = alive(other.name), alive(n.name)
		}
	}
	w.running[n.name] = n
	return n
}

func (w *network) start(name string) *testNode { return w.startIn(filepath.Join(w.folder, name), name) }

func (w *network) startIn(state, name string) *testNode {
	n := &testNode{name: name}
	n.Roster = Open(Config{Node: name, Gossip: n, State: state, Logger: slog.New(slog.DiscardHandler)})
	w.join(n)

	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { n.Run(ctx) })
	n.end = func() { cancel(); running.Wait() }
	w.t.Cleanup(n.end)
	return n
}

// stop ends a node, and shows it in a state to all nodes that are not frozen.
func (n *testNode) stop(state gossip.State, returning bool) {
	if n.end != nil {
		n.end()
	}

	n.net.mu.Lock()
	defer n.net.mu.Unlock()

	delete(n.net.running, n.name)
	seen := alive(n.name)
	seen.State, seen.Returning = state, returning
	for _, other := range n.net.running {
		if !other.frozen {
			other.view[n.name] = seen
		}
	}
}

func (n *testNode) freeze(frozen bool) {
	n.net.mu.Lock()
	defer n.net.mu.Unlock()
	n.frozen = frozen
}

// reach returns another node if both can talk. The caller holds the lock.
func (n *testNode) reach(name string) *testNode {
	other := n.net.running[name]
	if other == nil || other.frozen || n.frozen {
		return nil
	}
	return other
}

func (n *testNode) Nodes() []gossip.Node {
	n.net.mu.Lock()
	defer n.net.mu.Unlock()
	return slices.Collect(maps.Values(n.view))
}

func (n *testNode) LastAck(name string) time.Time {
	n.net.mu.Lock()
	defer n.net.mu.Unlock()

	if n.reach(name) == nil {
		return time.Time{}
	}
	return time.Now().Truncate(2 * time.Second)
}

func (n *testNode) Share(_, _ string, value []byte, _ time.Duration) error {
	n.net.mu.Lock()
	defer n.net.mu.Unlock()

	n.digest = value
	return nil
}

func (n *testNode) Statements(string) (list []gossip.Statement) {
	n.net.mu.Lock()
	defer n.net.mu.Unlock()

	for name, other := range n.net.running {
		if other.digest != nil {
			list = append(list, gossip.Statement{Subject: name, Writer: name, Value: other.digest})
		}
	}
	return list
}

func (n *testNode) Exchange(_ context.Context, name, _ string, request []byte) ([]byte, error) {
	n.net.mu.Lock()
	other := n.reach(name)
	n.net.mu.Unlock()
	if other == nil {
		return nil, errors.New("no response")
	}
	return other.Respond(n.name, request), nil
}

func settle() { time.Sleep(5 * time.Second) }

// expect checks the members. An absent one is written in brackets.
func (n *testNode) expect(want string) {
	n.net.t.Helper()

	var got []string
	for _, m := range n.Members() {
		if m.Absent {
			m.Name = "(" + m.Name + ")"
		}
		got = append(got, m.Name)
	}
	if strings.Join(got, " ") != want {
		n.net.t.Errorf("%s knows %v, want %s", n.name, got, want)
	}
}

func (n *testNode) forgets(name string) {
	n.net.t.Helper()
	if err := n.Forget(name); err != nil {
		n.net.t.Fatal(err)
	}
}

func TestDepartures(t *testing.T) {
	for _, tt := range []struct {
		state         gossip.State
		returning     bool
		want, absence string
	}{
		{gossip.Dead, false, "(b)", "unreachable since 2000-01-01 00:00 UTC; if it will not return"},
		{gossip.Left, true, "(b)", "stopped since"},
		{gossip.Left, false, "", ""},
	} {
		inNetwork(t, func(t *testing.T, w *network) {
			a, b := w.start("a"), w.start("b")
			settle()
			b.stop(tt.state, tt.returning)
			a.expect(tt.want)

			a.stop(gossip.Dead, false)
			time.Sleep(40 * 24 * time.Hour)
			a = w.start("a")
			a.expect(tt.want)

			settle()
			newcomer := w.start("c")
			newcomer.Learn(t.Context())
			newcomer.expect(strings.TrimSpace("a " + tt.want))

			for _, m := range newcomer.Members() {
				if m.Absent && (!strings.HasPrefix(m.Absence(), tt.absence) || m.URL != "http://b" || m.Region != "asia") {
					t.Errorf("%+v: %s", m, m.Absence())
				}
			}
		})
	}
}

func TestForgetReachesNodesThatAreAway(t *testing.T) {
	inNetwork(t, func(t *testing.T, w *network) {
		a, stopped, frozen, x := w.start("a"), w.start("stopped"), w.start("frozen"), w.start("x")
		settle()
		stopped.stop(gossip.Left, true)
		frozen.freeze(true)
		x.stop(gossip.Dead, false)

		a.forgets("x")
		a.forgets("x")
		waiting, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if behind := a.Spread(waiting); !slices.Equal(behind, []string{"frozen"}) {
			t.Errorf("behind: %v", behind)
		}

		frozen.freeze(false) // it still believes that x is alive
		stopped = w.start("stopped")
		settle()
		a.expect("frozen stopped")
		stopped.expect("a frozen")
		if !frozen.Removed("x") {
			t.Error("the frozen node has not forgotten x")
		}
	})
}

func TestForgottenNodeReturns(t *testing.T) {
	for name, restart := range map[string]func(*network) *testNode{
		"with its state":    func(w *network) *testNode { return w.start("x") },
		"without its state": func(w *network) *testNode { return w.startIn("", "x") },
		"older version":     func(w *network) *testNode { return w.join(&testNode{name: "x"}) },
	} {
		t.Run(name, func(t *testing.T) {
			inNetwork(t, func(t *testing.T, w *network) {
				a, b, x := w.start("a"), w.start("b"), restart(w)
				settle()
				x.stop(gossip.Dead, false)
				a.forgets("x")
				a.stop(gossip.Left, true) // b has not heard of it

				settle()
				x = restart(w)
				if x.Roster == nil { // only a node that knows of the removal can undo it for an older version
					a = w.start("a")
					settle()
					a.stop(gossip.Left, true)
				}
				settle()
				x.stop(gossip.Dead, false)

				a = w.start("a")
				settle()
				a.expect("b (x)")
				b.expect("a (x)")
			})
		})
	}
}

func TestRecalledNameIsAbsentUntilItStarts(t *testing.T) {
	for _, state := range []gossip.State{gossip.Dead, gossip.Left} {
		inNetwork(t, func(t *testing.T, w *network) {
			a, b, c := w.start("a"), w.start("b"), w.start("c")
			settle()
			c.stop(state, false)
			a.forgets("c")
			settle()

			a.Recall("c")
			a.Recall("unknown")
			settle()
			b.expect("a (c)")

			b.forgets("c")
			settle()
			a.expect("b")

			a.Recall("c")
			w.startIn(t.TempDir(), "c")
			settle()
			a.expect("b c")
			b.expect("a c")
		})
	}
}

func TestForgetRefusals(t *testing.T) {
	inNetwork(t, func(t *testing.T, w *network) {
		a := w.start("a")
		w.start("b")
		w.start("c").stop(gossip.Dead, false)
		w.start("d").stop(gossip.Suspect, false)

		for name, want := range map[string]string{
			"a": "edge members leave", "b": "b is alive", "d": "not yet known to be dead", "C": "the absent nodes are c",
		} {
			if err := a.Forget(name); !strings.Contains(fmt.Sprint(err), want) {
				t.Errorf("%s: got %v, want %q", name, err, want)
			}
		}
		a.expect("b (c) d")
	})
}

func TestUnusableFile(t *testing.T) {
	const good = `{"name": "b", "region": "asia", "gossip": "127.0.0.1:1", "url": "http://b"}`
	for text, want := range map[string]string{
		``:                        "",
		"\x00\x00\x00":            "",
		`{"version": 1, "nodes":`: "",
		`{"version": 2, "nodes": [` + good + `]}`:                  "",
		`{"version": 1, "nodes": [{"name": "x y"}, ` + good + `]}`: "(b)",
		"\ufeff" + `{"version": 1, "nodes": [` + good + "]}\r\n":   "(b)",
	} {
		inNetwork(t, func(t *testing.T, w *network) {
			file := filepath.Join(w.folder, fileName)
			if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}

			a := w.startIn(w.folder, "a")
			a.expect(want)
			settle()
			if a.Lost() != (want == "") {
				t.Errorf("%q: Lost returns %v", text, a.Lost())
			}

			w.startIn("", "c")
			settle()
			if a.Lost() {
				t.Errorf("%q: the list is still lost after a node has joined", text)
			}

			saved, _ := os.ReadFile(file)
			if _, err := decode(saved); err != nil {
				t.Errorf("%q was not replaced: %v", text, err)
			}
		})
	}
}

func TestSaveIsRetried(t *testing.T) {
	inNetwork(t, func(t *testing.T, w *network) {
		obstacle := filepath.Join(w.folder, "a", fileName)
		if err := os.MkdirAll(obstacle, 0o755); err != nil {
			t.Fatal(err)
		}

		a := w.start("a")
		settle()
		if a.SaveError() == nil {
			t.Error("no error")
		}

		os.Remove(obstacle)
		settle()
		if err := a.SaveError(); err != nil {
			t.Error(err)
		}
	})
}

// The roster exceeds a writer's 256 statements, and the limit for removals.
func TestLargeRoster(t *testing.T) {
	inNetwork(t, func(t *testing.T, w *network) {
		var records []record
		for i := range 300 {
			records = append(records, recordOf(alive(fmt.Sprintf("absent-%057d", i))))
		}
		for i := range maxRemovals + 10 {
			records = append(records, record{Name: fmt.Sprintf("removed-%d", i), Removed: int64(i + 1)})
		}

		a, b := w.startIn("", "a"), w.startIn("", "b")
		if err := a.merge(encode(records)); err != nil {
			t.Fatal(err)
		}
		settle()

		if got := len(AbsentNames(b.Members())); got != 300 || b.Removed("removed-9") || !b.Removed("removed-10") {
			t.Errorf("b knows %d absent nodes, or the wrong removals", got)
		}
		if _, differing := a.compare(); len(differing) > 0 {
			t.Errorf("the rosters differ: %v", differing)
		}
	})
}

func FuzzDecode(f *testing.F) {
	f.Add(encode([]record{recordOf(alive("a")), {Name: "b", Generation: 3, Removed: 5}}))
	f.Add([]byte(`{"version": 1, "nodes": [{"name": "a", "absent_since": "2026-01-01T00:00:00Z"}, null]}`))

	f.Fuzz(func(t *testing.T, data []byte) {
		d, _ := decode(data)
		again, err := decode(encode(d.Nodes))
		same := func(a, b record) bool { return a.Name == b.Name && a.compare(&b) == 0 }
		if err != nil || !slices.EqualFunc(d.Nodes, again.Nodes, same) {
			t.Errorf("%q does not survive saving: %v", data, err)
		}
	})
}

// unheard is the gossip of a node whose requests get no response.
type unheard struct{ *testNode }

func (unheard) Exchange(context.Context, string, string, []byte) ([]byte, error) {
	return nil, context.DeadlineExceeded
}

func TestNewcomerKnowsWhetherItHasLearned(t *testing.T) {
	inNetwork(t, func(t *testing.T, w *network) {
		learns := func(r *Roster) bool {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			return r.Learn(ctx)
		}

		if first := w.start("first"); !learns(first.Roster) {
			t.Error("the only node waits for a list, want it to be content")
		}
		absent := w.start("absent")
		time.Sleep(time.Second)
		absent.stop(gossip.Dead, false)

		deaf := w.join(&testNode{name: "deaf"})
		if learns(Open(Config{Node: "deaf", Gossip: unheard{deaf}, Logger: slog.New(slog.DiscardHandler)})) {
			t.Error("a newcomer that got no list reports that it has learned")
		}

		newcomer := w.start("newcomer")
		if !learns(newcomer.Roster) || !newcomer.Knows("absent") {
			t.Errorf("a newcomer has %+v, want it to have learned of the absent node", newcomer.Members())
		}
	})
}
