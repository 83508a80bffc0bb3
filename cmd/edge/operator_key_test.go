package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"mirrornet/pkg/edge/admin/admintoken"
	"mirrornet/pkg/gossip/revision"
	"mirrornet/pkg/protocol/region"
)

// A signedNetwork has two revisions, which title asia First and Second. Each node has its own operator.pub.
type signedNetwork struct {
	operator
	nodes []*testNode
}

func newSignedNetwork(t *testing.T, regions ...region.Name) signedNetwork {
	f, w := newFleet(t), signedNetwork{operator: newOperator(t)}
	files := map[string]string{"network.yaml": networkFile, "europe.yaml": europeFile, "asia.yaml": asiaFile}

	for _, name := range regions {
		n := f.prepare(t, name, files)
		n.config.OperatorPublicKeyFile = filepath.Join(t.TempDir(), "operator.pub")
		w.copy(w.file("operator.pub"), n.config.OperatorPublicKeyFile)
		n.run()
	}
	w.nodes = f.nodes

	for name, text := range files {
		w.write(name, text)
	}
	w.write("asia.yaml", asiaFile+"title: First\n")
	w.expect(w.revise(w.nodes[0], "apply", w.at), "(revision 1-")
	w.write("asia.yaml", asiaFile+"title: Second\n")
	w.expect(w.revise(w.nodes[0], "apply", w.at), "(revision 2-")

	awaitTitle("Second", w.nodes...)
	return w
}

// titleOf returns the title of the node's first region, which is asia.
func titleOf(n *testNode) string { return n.status().Regions[0].Title }

func awaitTitle(want string, nodes ...*testNode) {
	for _, n := range nodes {
		n.t.Helper()
		n.eventually("the title", func() error { return contains(titleOf(n), want) })
	}
}

func (o operator) file(name string) string { return filepath.Join(o.keys, name) }

func (o operator) copy(from, to string) {
	o.t.Helper()
	text, err := os.ReadFile(from)
	must(o.t, errors.Join(err, os.WriteFile(to, text, 0o600)))
}

// twin returns an operator with a copy of the present key.
func (o operator) twin() operator {
	twin := operator{o.t, o.t.TempDir(), o.at}
	o.copy(o.file("operator.key"), twin.file("operator.key"))
	return twin
}

func (o operator) rotate(n *testNode, flags ...string) string {
	args := []string{"keys", "rotate", "operator", "--yes", "--operator-key-file", o.file("operator.key")}
	return n.command(append(args, flags...)...)
}

// finishRotation runs the command until no node's confirmation is outstanding.
func (o operator) finishRotation(n *testNode) {
	o.t.Helper()
	n.eventually("the rotation ends", func() error {
		var result struct{ Finished bool }

		out := o.rotate(n, "--output", "json")
		if strings.Contains(out, `"unconfirmed"`) {
			return errors.New(out)
		}
		if json.Unmarshal([]byte(out), &result) != nil || !result.Finished {
			o.t.Fatalf("the rotation is not finished: %s", out)
		}
		return nil
	})
}

// wantSoleKey fails unless the nodes trust the operator's key file alone, and operator.pub matches it.
func (o operator) wantSoleKey(nodes ...*testNode) {
	o.t.Helper()
	key, err := revision.ReadPrivateKey(o.file("operator.key"))
	must(o.t, err)

	want := revision.Keys{revision.PublicKey(key)}
	if got, err := revision.ReadPublicKeys(o.file("operator.pub")); !got.Same(want) {
		o.t.Errorf("operator.pub has %s, want %s: %v", got, want, err)
	}
	for _, n := range nodes {
		if got, err := revision.ParsePublicKeys([]byte(n.command("keys", "operator", "show"))); !got.Same(want) {
			o.t.Errorf("%s trusts %s, want %s: %v", n.config.Node, got, want, err)
		}
	}
}

func TestRotateOperatorKey(t *testing.T) {
	parallelWithoutDetector(t)
	w := newSignedNetwork(t, "europe", "asia")
	europe, asia, old := w.nodes[0], w.nodes[1], w.twin()
	europe.eventually("both are members", func() error {
		return contains(w.revise(europe, "apply", w.at), "Confirmed by 2 of 2")
	})
	history := europe.command("regions", "history")

	asia.stop()
	w.expect(w.rotate(europe), "exit 1", "asia-1 did not confirm", "old key stays accepted")
	w.expect(old.revise(europe, "apply", w.at), "(revision 2-")

	asia.run()
	for _, n := range w.nodes {
		n.expectRotation("operator", 1)
		n.shows("/readyz?verbose", "the rotation of the operator's key is unfinished")
	}

	w.finishRotation(europe)
	for _, n := range w.nodes {
		n.expectRotation("operator", 0)
	}
	restartTogether(w.nodes...)
	w.wantSoleKey(europe, asia)

	for _, n := range w.nodes {
		w.expect(n.command("regions", "history"), history)
		w.expect(titleOf(n), "Second")
		w.expect(old.revise(n, "rollback"), "exit 1", "not this network's key")
		w.expect(old.rotate(n), "exit 1", "not this network's key")
	}

	w.expect(w.revise(asia, "rollback", "1"), "(revision 3-")
	awaitTitle("First", europe, asia)
}

// The command loses its node before and after each of its requests. That leaves what a kill would.
func TestInterruptedRotationOfOperatorKey(t *testing.T) {
	parallelWithoutDetector(t)
	w := newSignedNetwork(t, "europe")
	n := w.nodes[0]

	token, err := admintoken.Read(admintoken.InState(n.config.State))
	must(t, err)

	var left atomic.Int32 // each request uses two: one to arrive, and one to be answered
	forward := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: n.config.Admin})
	proxy := httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
		r.Host = n.config.Admin
		r.Header.Set("Authorization", "Bearer "+token) // the command sends it only to the node's own address

		switch after := left.Add(-2); {
		case after >= 0:
			forward.ServeHTTP(out, r)
			return
		case after == -1:
			forward.ServeHTTP(httptest.NewRecorder(), r)
		}
		panic(http.ErrAbortHandler)
	}))
	defer proxy.Close()

	behindProxy := *n
	behindProxy.config.Admin = proxy.URL

	for steps := int32(0); ; steps++ {
		left.Store(steps)
		if !strings.HasPrefix(w.rotate(&behindProxy), "exit") {
			break
		}
		if steps > 100 {
			t.Fatal("the rotation never ends")
		}

		w.expect(w.revise(n, "rollback", "--dry-run"), "dry run")
		w.expect(w.revise(n, "remove", "nowhere"), "has no region") // it got past the keys and the signatures

		w.finishRotation(n)
		w.wantSoleKey(n)
	}

	restartTogether(w.nodes...)
	w.wantSoleKey(n)
	w.expect(w.revise(n, "rollback"), "(revision 3-")
	awaitTitle("First", n)
}

func TestNewOperatorKeyInAnotherFile(t *testing.T) {
	parallelWithoutDetector(t)
	w := newSignedNetwork(t, "europe")
	n, next := w.nodes[0], operator{t, t.TempDir(), w.at}

	w.expect(n.command("keys", "rotate", "operator", "--operator-key-file", w.file("operator.key")), "exit 2", "--yes")
	w.expect(w.rotate(n, "--new-key-file", w.file("operator.key")), "exit 1", "used before")

	for range 2 {
		w.expect(w.rotate(n, "--new-key-file", next.file("operator.key")), "signs nothing new")
	}
	w.expect(next.rotate(n, "--new-key-file", w.file("operator.key")), "exit 1", "used before")

	w.expect(w.revise(n, "rollback"), "exit 1", "not this network's key")
	w.expect(next.revise(n, "rollback"), "(revision 3-")
}

func TestLostOperatorKey(t *testing.T) {
	parallelWithoutDetector(t)
	w, next := newSignedNetwork(t, "europe"), newOperator(t)
	n := w.nodes[0]
	trust := func(state string) string {
		return n.command("keys", "operator", "trust", next.file("operator.pub"), "--state", state)
	}

	w.expect(trust(filepath.Join(t.TempDir(), "absent")), "exit 1", "state:")
	w.expect(trust(t.TempDir()), "exit 1", "is its state folder")
	w.expect(trust(n.config.State), "trusts only")

	restartTogether(w.nodes...)
	next.wantSoleKey(n)
	w.expect(titleOf(n), "Second")
	w.expect(w.revise(n, "rollback"), "exit 1", "not this network's key")

	// Only the node says that the old key was the network's. That is not enough for a signature.
	w.expect(next.revise(n, "rollback"), "exit 1", "--operator-public-key-file")
	w.expect(next.revise(n, "rollback", "--state", n.config.State), "(revision 3-")
	awaitTitle("First", n)

	w.expect(next.revise(n, "rollback", "2"), "(revision 4-")
	awaitTitle("Second", n)

	warnings := n.get(n.config.Admin, "/readyz?verbose")
	if strings.Contains(warnings, "operator") {
		t.Errorf("a warning remains: %s", warnings)
	}
}

func TestChangedOperatorKeyFileKeepsTheRevision(t *testing.T) {
	parallelWithoutDetector(t)
	w := newSignedNetwork(t, "europe")
	n, file := w.nodes[0], w.nodes[0].config.OperatorPublicKeyFile

	for name, change := range map[string]func() error{
		"replaced": func() error { return os.Rename(newOperator(t).file("operator.pub"), file) },
		"emptied":  func() error { return os.Truncate(file, 0) },
		"cut off":  func() error { return os.Truncate(file, 60) },
		"deleted":  func() error { return os.Remove(file) },
	} {
		for _, running := range []bool{true, false} {
			t.Log(name, "while the node runs:", running)
			if !running {
				n.stop()
			}
			must(t, change())

			if running {
				w.expect(n.command("reload"), "operator.pub")
			} else {
				n.run()
			}

			w.expect(titleOf(n), "Second")
			w.expect(n.get(n.config.Admin, "/readyz?verbose"), "operator.pub")
			w.expect(fmt.Sprint(revision.KeyWarnings(n.config.State, n.config.Label, file)), "operator.pub")

			w.copy(w.file("operator.pub"), file)
			if out := n.command("reload"); strings.Contains(out, "operator.pub") {
				t.Errorf("with the right file: %s", out)
			}
		}
	}
}
