package revision

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/rollout"
)

const label = "mirrornet"

var discard = slog.New(slog.DiscardHandler)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func newKey() ed25519.PrivateKey {
	_, key, _ := ed25519.GenerateKey(nil)
	return key
}

func regionFile(name string) string {
	return fmt.Sprintf("# %s\nurl: http://%[1]s.example.test\nlocation: {lat: 1, lon: %d}\n", name, len(name))
}

func firstFiles() Files {
	return Files{networkFile: "canonical: [http://rest.example.test]\nhome: europe\n",
		"europe.yaml": regionFile("europe"), "asia.yaml": regionFile("asia")}
}

// titled returns a copy of files in which europe has another title.
func titled(files Files, title string) Files {
	files = maps.Clone(files)
	files["europe.yaml"] = regionFile("europe") + "title: " + title + "\n"
	return files
}

func writeFolder(t testing.TB, dir string, files Files) string {
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// A network connects stores in memory. Nodes on different sides cannot reach each other.
type network struct {
	t     *testing.T
	key   ed25519.PrivateKey
	nodes []*node

	mu sync.Mutex // guards the nodes' sides and stores
}

type node struct {
	*Store   // nil while the node is down
	net      *network
	config   Config
	side     int
	unlisted string
	stop     func()
	watcher  *region.Watcher
}

func inNetwork(t *testing.T, size int, test func(*testing.T, *network)) {
	synctest.Test(t, func(t *testing.T) {
		w := &network{t: t, key: newKey()}
		for i := range size {
			dir := writeFolder(t, t.TempDir(), firstFiles())
			n := &node{net: w, watcher: must(region.NewWatcher(region.Config{Dir: dir, Logger: discard}))}

			n.config = Config{Self: rollout.Peer{Node: fmt.Sprint("node-", i), Region: []string{"europe", "asia"}[i%2]},
				Trust: Trust{label, Keys{PublicKey(w.key)}}, State: t.TempDir(), Folder: n.watcher, Dir: dir, Network: n,
				Frozen: func() error { return nil }, OnChange: func() {}, Accept: acceptAll, Remarks: noRemarks, Logger: discard}
			w.nodes = append(w.nodes, n)
		}

		for _, n := range w.nodes {
			n.start()
			defer n.kill()
		}
		test(t, w)
	})
}

// settle lets the nodes catch up.
func (*network) settle() {
	synctest.Sleep(time.Minute)
}

func (n *node) start() {
	store := Open(n.config)
	ctx, cancel := context.WithCancel(n.net.t.Context())

	var running sync.WaitGroup
	n.net.mu.Lock()
	n.Store, n.stop = store, func() { cancel(); running.Wait() }
	n.net.mu.Unlock()

	running.Go(func() { store.Run(ctx) })
}

func (n *node) kill() {
	n.stop()

	n.net.mu.Lock()
	defer n.net.mu.Unlock()
	n.Store = nil
}

func (n *node) moveTo(side int) {
	n.net.mu.Lock()
	defer n.net.mu.Unlock()
	n.side = side
}

func (n *node) reachable() map[string]*Store {
	n.net.mu.Lock()
	defer n.net.mu.Unlock()

	others := map[string]*Store{}
	for _, other := range n.net.nodes {
		if other != n && other.side == n.side && other.Store != nil {
			others[other.config.Self.Node] = other.Store
		}
	}
	return others
}

func (n *node) Peers() (peers []rollout.Peer) {
	for _, other := range n.net.nodes {
		if other != n {
			peers = append(peers, other.config.Self)
		}
	}
	return peers
}

func (n *node) Unlisted() string { return n.unlisted }

func (n *node) Digests() map[string]string {
	digests := map[string]string{}
	for name, other := range n.reachable() {
		digests[name] = other.Digest()
	}
	return digests
}

func (n *node) Exchange(ctx context.Context, name string, request []byte) ([]byte, error) {
	other := n.reachable()[name]
	if other == nil {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	return other.Respond(n.config.Self.Node, request), nil
}

func (n *node) base() *Base {
	o := n.Overview(n.Map())
	return must(o.Verify(o.Verifier()))
}

func (n *node) sign(key ed25519.PrivateKey, files Files) []Signed {
	return must(n.base().Sign(key, Draft{Files: files, Author: "operator", Time: time.Now()}))
}

func (n *node) apply(files Files) rollout.Receipt {
	return must(n.Apply(n.net.t.Context(), n.sign(n.net.key, files)))
}

func (n *node) admit(name string) (rollout.Receipt, error) {
	grant := must(NewGrant(n.net.key, label, region.Name(name), time.Now()))
	return n.Admit(n.net.t.Context(), grant, []byte(regionFile(name)))
}

func (n *node) has(name region.Name) bool {
	_, ok := n.Map().Region(name)
	return ok
}

func states(r rollout.Receipt) string {
	var list []rollout.State
	for _, n := range r.Nodes {
		list = append(list, n.State)
	}
	return fmt.Sprint(list)
}

func acceptAll(region.Defaults) error { return nil }

func noRemarks() string { return "" }
