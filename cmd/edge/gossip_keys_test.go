package main

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/gossip/keyrotation"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/rollout"
	"mirrornet/pkg/test/kit/edgefiles"
	"mirrornet/pkg/util/keyfile"
)

var firstGossipKey = bytes.Repeat([]byte("first key"), 4)[:32]

// gossipKeyFile returns a new file with firstGossipKey.
func gossipKeyFile(t *testing.T) string {
	file := filepath.Join(t.TempDir(), "gossip.key")
	edgefiles.WriteFile(t, file, []byte(base64.StdEncoding.EncodeToString(firstGossipKey)))
	return file
}

const allThreeConfirm = "africa-1=confirmed asia-1=confirmed europe-1=confirmed"

// startKeyed starts three nodes that share a key file.
func startKeyed(t *testing.T) (f *fleet, europe, asia, africa *testNode) {
	f = newFleet(t)
	f.keyFile = gossipKeyFile(t)

	for _, name := range []region.Name{"europe", "asia", "africa"} {
		f.start(t, name, threeRegionFiles)
	}
	f.expectWhole()
	return f, f.nodes[0], f.nodes[1], f.nodes[2]
}

// expectWhole waits until all nodes gossip and accept each other's signatures.
func (f *fleet) expectWhole() {
	for _, n := range f.nodes {
		n.expectAlive(3)
		n.expectReceipt(allThreeConfirm)
	}
}

// expectOnlyKey waits until each node reports one key.
func (f *fleet) expectOnlyKey(fingerprint string) {
	for _, n := range f.nodes {
		n.eventually("it has only key "+fingerprint, func() error {
			for _, h := range n.status().Keys {
				if h.Node == n.config.Node && slices.Equal(h.Keys, []string{fingerprint}) {
					return nil
				}
			}
			return fmt.Errorf("%+v", n.status().Keys)
		})
	}
}

// rotateGossip runs the command, which must succeed.
func (r *testNode) rotateGossip() (p keyrotation.Progress) {
	r.t.Helper()
	out := r.command("keys", "rotate", "gossip", "--yes", "--output", "json")
	if json.Unmarshal([]byte(out), &p) != nil || !p.Finished || len(p.Nodes) != 3 {
		r.t.Errorf("the rotation through %s: %s", r.config.Node, out)
	}
	return p
}

// advance takes one step, as a command does that is then killed.
func (r *testNode) advance(begin bool) (p keyrotation.Progress) {
	r.t.Helper()
	response, err := r.post("/keys/gossip/rotate", fmt.Sprintf(`{"begin": %t}`, begin))
	must(r.t, err)
	defer response.Body.Close()

	if err := json.NewDecoder(response.Body).Decode(&p); err != nil || len(p.Nodes) != 3 || !p.Complete() {
		r.t.Fatalf("%+v, %v", p, err)
	}
	return p
}

// expectHeldUp runs the command, which must fail and name a node and the cause.
func (r *testNode) expectHeldUp(node, cause string) {
	r.t.Helper()
	out := r.command("keys", "rotate", "gossip", "--yes")
	for _, want := range []string{"exit 1", node + " did not confirm", cause} {
		must(r.t, contains(out, want))
	}
}

// expectNoRefusal purges a tag. Each of three nodes must confirm that, or be too slow for the receipt.
func (r *testNode) expectNoRefusal() {
	refuses := func(n rollout.NodeResult) bool {
		return n.State != rollout.Confirmed && n.Detail != "no response in time"
	}

	if results := r.purge(); len(results) != 3 || slices.ContainsFunc(results, refuses) {
		r.t.Errorf("a purge got %+v, want three nodes to accept it", results)
	}
}

// exportKeys runs edge keys export with the node's files.
func (r *testNode) exportKeys(to string) {
	r.t.Helper()
	settings := filepath.Join(r.t.TempDir(), "edge.yaml")
	edgefiles.WriteFile(r.t, settings, fmt.Appendf(nil, "node: a\nregion: europe\nregions: %s\nstate: %s\n"+
		"listen: {http: 127.0.0.1:1}\norigins: [http://127.0.0.1:2]\ngossip: {listen: 127.0.0.1:3, key_file: %s}\n",
		r.config.Regions, r.config.State, r.config.GossipKeyFile))

	var out bytes.Buffer
	if runPatiently([]string{"keys", "export", to, "--config", settings}, &out, &out) != 0 {
		r.t.Fatal(out.String())
	}
}

func TestExportWarnsOfAFileThatAllCanRead(t *testing.T) {
	parallelWithoutDetector(t)
	dir := t.TempDir()
	settings, to := filepath.Join(dir, "edge.yaml"), filepath.Join(dir, "copy.key")
	edgefiles.WriteFile(t, filepath.Join(dir, "gossip.key"), []byte(base64.StdEncoding.EncodeToString(firstGossipKey)))
	edgefiles.WriteFile(t, settings, []byte("node: a\nregion: europe\nregions: .\nstate: .\nlisten: {http: 127.0.0.1:1}\n"+
		"origins: [http://127.0.0.1:2]\ngossip: {listen: 127.0.0.1:3, key_file: gossip.key}\n"))
	edgefiles.WriteFile(t, to, nil)

	for mode, warns := range map[os.FileMode]bool{0o600: false, 0o640: false, 0o644: true} {
		must(t, os.Chmod(to, mode))

		var stderr bytes.Buffer
		exit := runPatiently([]string{"keys", "export", to, "--config", settings}, io.Discard, &stderr)
		if exit != 0 || strings.Contains(stderr.String(), "chmod") != warns {
			t.Errorf("mode %o: exit %d, %s", mode, exit, &stderr)
		}
	}
}

func TestGossipKeyRotates(t *testing.T) {
	parallel(t)
	f, europe, asia, africa := startKeyed(t)
	asia.expectOutput("give --yes", "keys", "rotate", "gossip")

	var first keyrotation.Progress
	rotated := make(chan struct{})
	go func() {
		defer close(rotated)
		first = asia.rotateGossip()
	}()
	for busy := true; busy; {
		select {
		case <-rotated:
			busy = false
		case <-time.After(100 * time.Millisecond):
			europe.expectNoRefusal()
		}
	}
	if first.Resumed || first.ID == keyfile.Fingerprint(firstGossipKey) {
		t.Fatalf("no new key: %+v", first)
	}

	// The key file still has the first key, which proves the right to invite.
	if out := europe.command("invite", "--region", "asia"); !strings.Contains(out, "mnjoin") {
		t.Errorf("edge invite: %s", out)
	}

	restartTogether(f.nodes...)
	f.expectOnlyKey(first.ID)

	// A node without its state folder starts with the exported key.
	africa.stop()
	africa.config.State, africa.config.GossipKeyFile = t.TempDir(), filepath.Join(t.TempDir(), "gossip.key")
	europe.exportKeys(africa.config.GossipKeyFile)
	africa.run()
	f.expectWhole()

	second := africa.rotateGossip()
	if second.Resumed || second.ID == first.ID {
		t.Errorf("no new key: %+v", second)
	}
	f.expectOnlyKey(second.ID)

	keys, err := keyrotation.Read(f.keyFile, europe.config.State)
	must(t, err)
	for _, n := range f.nodes {
		shown := n.log.String() + n.get(n.config.Admin, "/status.json") + n.command("keys", "list")
		if strings.Contains(shown, base64.StdEncoding.EncodeToString(keys[0])) {
			t.Errorf("%s shows the key", n.config.Node)
		}
	}
}

func TestGossipKeyRotationIsInterrupted(t *testing.T) {
	parallelWithoutDetector(t)
	f, europe, asia, africa := startKeyed(t)

	for steps := 1; steps <= 2; steps++ {
		var begun keyrotation.Progress
		for i := range steps {
			begun = europe.advance(i == 0)
		}

		africa.stop()
		europe.expectOutput("africa-1  absent", "keys", "list")
		europe.expectHeldUp("africa-1", "edge members forget africa-1")
		africa.run()
		f.expectWhole()

		if p := asia.rotateGossip(); !p.Resumed || p.ID != begun.ID {
			t.Errorf("after %d steps towards %s: %+v", steps, begun.ID, p)
		}
		f.expectOnlyKey(begun.ID)
	}
}

func TestGossipKeyWaitsForEveryMember(t *testing.T) {
	parallelWithoutDetector(t)
	f, europe, asia, africa := startKeyed(t)
	old, state := keyfile.Fingerprint(firstGossipKey), africa.config.State

	africa.stop()
	europe.expectOutput("africa-1  absent", "keys", "list")
	europe.expectHeldUp("africa-1", "still uses "+old)

	africa.config.State = ""
	africa.run() // it has only the old key
	f.expectWhole()
	for _, n := range f.nodes {
		n.expectRotation("gossip", 1)
	}
	africa.shows("/readyz?verbose", "the rotation of the gossip key is unfinished")
	asia.expectHeldUp("africa-1", "write a folder as state")

	africa.stop()
	africa.config.State = state
	africa.run()
	f.expectWhole()

	obstacle := filepath.Join(state, keyrotation.FileName)
	must(t, os.Mkdir(obstacle, 0o700))
	asia.expectHeldUp("africa-1", "cannot save")
	os.Remove(obstacle)

	// Two operators finish it at once.
	var commands sync.WaitGroup
	var results [2]keyrotation.Progress
	for i, n := range []*testNode{europe, africa} {
		commands.Go(func() { results[i] = n.rotateGossip() })
	}
	commands.Wait()

	f.expectOnlyKey(results[0].ID)
	f.expectWhole()
	for _, n := range f.nodes {
		n.expectRotation("gossip", 0)
	}
}

// expectRotation waits for a value of the metric of unfinished rotations.
func (r *testNode) expectRotation(key string, want int) {
	r.t.Helper()
	r.expectGauge(fmt.Sprintf("mirrornet_key_rotation_unfinished{key=%q", key), want)
}

// The node returns with the old key and no list of members, so it cannot join.
func TestNodeWithoutItsStateConfirmsNothing(t *testing.T) {
	parallelWithoutDetector(t)
	_, europe, asia, _ := startKeyed(t)
	europe.rotateGossip()

	asia.stop()
	asia.config.State = t.TempDir()
	asia.run()
	asia.expectGauge("mirrornet_alone", 1)

	for _, c := range []struct{ command, want []string }{
		{[]string{"purge", "--all"}, []string{"exit 1", "Confirmed by 0 of 1", "asia-1 may not know all nodes"}},
		{[]string{"keys", "rotate", "gossip", "--yes"}, []string{"exit 1", "has not joined its network"}},
		{[]string{"keys", "list"}, []string{"the keys of the other nodes are unknown"}},
		{[]string{"drain", "africa", "--for", "1m"}, []string{"asia-1 is alone"}},
		{[]string{"resume", "africa"}, []string{"asia-1 is alone"}},
	} {
		var text bytes.Buffer
		exit := runPatiently(append(c.command, "--admin", asia.config.Admin), &text, &text)

		out := fmt.Sprintf("exit %d: %s", exit, &text)
		for _, want := range c.want {
			if err := contains(out, want); err != nil {
				t.Errorf("edge %v: %v", c.command, err)
			}
		}
	}
}

func TestGossipKeyAndInvitations(t *testing.T) {
	parallelWithoutDetector(t)
	r := newJoinRig(t)
	join := func(token, node string) {
		r.expect(0, "Joined", r.machine(node, "join", token, "--node", node)...)
	}
	early, late := r.invite(r.europe, "europe"), r.invite(r.europe, "europe")

	// A machine that has joined holds the old key, although no node has seen it run.
	join(early, "europe-2")
	r.europe.expectHeldUp("europe-2", "has not started")
	r.europe.expectOutput("europe-2 is forgotten", "members", "forget", "europe-2")
	r.europe.expectOutput("Confirmed by 1 of 1 node", "keys", "rotate", "gossip", "--yes")

	// So does another machine that takes the forgotten name.
	r.expect(0, "Joined", r.machine("replacement", "join", late, "--node", "europe-2")...)
	r.europe.expectHeldUp("europe-2", "edge members forget europe-2")

	r.serve("replacement")
	r.europe.expectReceipt("europe-1=confirmed europe-2=confirmed")
	r.europe.expectOutput("Confirmed by 2 of 2 nodes", "keys", "rotate", "gossip", "--yes")
}

// The old process of a handover serves a download while the key rotates, and a further handover follows.
func TestGossipKeyAndHandover(t *testing.T) {
	parallel(t)
	r := newLoneRig(t, false)
	r.terminate()

	r.fleet.keyFile = gossipKeyFile(t)
	text, err := os.ReadFile(r.file)
	r.check(err)
	edgefiles.WriteFile(t, r.file, bytes.Replace(text, []byte("label: restart}"),
		fmt.Appendf(nil, "label: restart, key_file: %q}\nstate: state", r.fleet.keyFile), 1))

	r.startProcess()
	europe := r.fleet.start(t, "europe", twoRegionFiles)
	europe.expectAlive(2)

	download, err := r.client(false, false).Get("http://" + r.config.HTTP + "/download")
	r.check(err)
	defer download.Body.Close()

	r.restart()
	europe.expectOutput("Confirmed by 2 of 2 nodes", "keys", "rotate", "gossip", "--yes")
	r.finishDownload()
	_, err = io.Copy(io.Discard, download.Body)
	r.check(err)

	r.restart()
	europe.expectReceipt("asia-1=confirmed europe-1=confirmed")
}
