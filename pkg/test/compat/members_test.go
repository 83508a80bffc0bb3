package compat_test

import (
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/protocol/rollout"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/test/e2e"
)

const networkFile = "canonical: [http://rest.localhost]\nhome: europe\nannounced: {urls: ['http://*.new.localhost']}\n"

// A member is a machine whose edge takes part in a network.
type member struct {
	*machine
	name         string
	gossip, join string // addresses
	stop         func()
}

// newMembers writes the files of nodes that join the first one. A name begins with the node's region.
func newMembers(t *testing.T, origin string, names ...string) (all []*member) {
	key := make([]byte, 32)
	rand.Read(key)

	for i, name := range names {
		m := &member{name: name, gossip: freeAddress(t), stop: func() {}}
		m.machine = &machine{t: t, dir: t.TempDir(), origin: origin, edge: freeAddress(t), admin: freeAddress(t)}
		if i > 0 {
			m.join = all[0].gossip
		}

		m.putRegions("regions", "Unchanged")
		m.put("gossip.key", base64.StdEncoding.EncodeToString(key)+"\n")
		m.putSettings("")
		all = append(all, m)
	}
	return all
}

// newNode writes the files of a network's only node.
func newNode(t *testing.T) *member { return newMembers(t, freeAddress(t), "europe-1")[0] }

// putSettings writes edge.yaml. memcached is a socket's path, or empty.
func (m *member) putSettings(memcached string) {
	region, _, _ := strings.Cut(m.name, "-")

	m.put("edge.yaml", fmt.Sprintf(`node: %s
region: %s
regions: ./regions
state: ./state
listen: {http: "%s"}
admin: {listen: "%s"}
origins: ["http://%s"]
cache: {memory: 16MiB, memcached: [%s]}
gossip: {listen: "%s", join: [%s], key_file: ./gossip.key}
`, m.name, region, m.edge, m.admin, m.origin, memcached, m.gossip, m.join))
}

// dropGossipKey takes the key out of edge.yaml, so that the node keeps plain records in memcached.
func (m *member) dropGossipKey() {
	m.put("edge.yaml", strings.Replace(m.read("edge.yaml"), ", key_file: ./gossip.key", "", 1))
}

// stopTogether saves time, because each node waits for its last clients.
func stopTogether(all []*member) {
	var stopping sync.WaitGroup
	for _, m := range all {
		stopping.Go(m.stop)
	}
	stopping.Wait()
}

// putRegions writes a regions folder in which europe has the given title.
func (m *member) putRegions(folder, title string) {
	const region = "title: %s\nurl: http://%s.localhost\nlocation: {lat: %d, lon: %d, country: %s}\n"
	m.put(folder+"/network.yaml", networkFile)
	m.put(folder+"/europe.yaml", fmt.Sprintf(region, title, "europe", 52, 0, "GB"))
	m.put(folder+"/asia.yaml", fmt.Sprintf(region, "Asia", "asia", 1, 104, "SG"))
	m.put(folder+"/useast.yaml", fmt.Sprintf(region, "US East", "useast", 39, -77, "US"))
}

// command runs an edge command in the node's folder, and returns its standard output.
func (m *member) command(v version, args ...string) (string, error) {
	return m.output(v.edge, append(args, "--config", "edge.yaml")...)
}

func (m *member) run(v version, args ...string) string {
	m.t.Helper()
	return m.execute(v.edge, append(args, "--config", "edge.yaml")...)
}

// applyNext applies the folder next. A busy machine can miss the receipt's time limit, so it may ask for a new receipt.
func (m *member) applyNext(v version, flags ...string) (out string, exit error) {
	m.t.Helper()
	e2e.Within(m.t, time.Minute, "all nodes respond to a revision", func() error {
		out, exit = m.command(v, append([]string{"regions", "apply", "next", "--yes"}, flags...)...)
		if strings.Contains(out, string(rollout.Unconfirmed)) {
			return fmt.Errorf("the receipt is\n%s", out)
		}
		return nil
	})
	return out, exit
}

// apply gives europe a new title, and returns the revision's ID. All nodes must confirm it.
func (m *member) apply(v version, title string) string {
	m.t.Helper()
	m.putRegions("next", title)
	out, err := m.applyNext(v, "--output", "json")

	var receipt rollout.Receipt
	if err != nil || json.Unmarshal([]byte(out), &receipt) != nil {
		m.t.Fatalf("no receipt: %s (%v)", out, err)
	}

	want := map[string]rollout.State{"europe-1": rollout.Confirmed, "asia-1": rollout.Confirmed,
		"useast-1": rollout.Confirmed}
	got := map[string]rollout.State{}
	for _, n := range receipt.Nodes {
		got[n.Node] = n.State
	}
	if !maps.Equal(got, want) {
		m.t.Fatalf("the receipt is %s, want %v", out, want)
	}

	m.wantTitle(receipt.ID, title)
	return receipt.ID
}

// rotate replaces a key on all nodes. A busy machine can miss the receipt's time limit, so it may repeat the command.
func (m *member) rotate(v version, key string) {
	m.t.Helper()
	e2e.Within(m.t, time.Minute, "all nodes have a new "+key+" key", func() error {
		_, err := m.command(v, "keys", "rotate", key, "--yes")
		return err
	})
}

// A memberStatus is the status of a node of either version.
type memberStatus struct {
	status.Report
	Applied string `json:"applied_revision"`
}

func (m *member) status() (s memberStatus) {
	m.t.Helper()
	text := m.get(m.admin + "/status.json")
	if err := json.Unmarshal([]byte(text), &s); err != nil {
		m.t.Fatal(err)
	}
	return s
}

// wantTitle waits until the node has a revision in force, and europe has the given title.
func (m *member) wantTitle(revision, title string) {
	m.t.Helper()
	e2e.Within(m.t, time.Minute, m.name+" has the title "+title, func() error {
		s := m.status()
		titled := slices.ContainsFunc(s.Regions, func(r status.Region) bool { return r.Title == title })
		if s.Applied != revision || !titled {
			return fmt.Errorf("it has the revision %q, want %q; its regions are %+v", s.Applied, revision, s.Regions)
		}
		return nil
	})
}

// wantPurgeConfirmed waits until all nodes confirm a purge from this one.
func (m *member) wantPurgeConfirmed(v version) {
	m.t.Helper()
	e2e.Within(m.t, time.Minute, "all nodes confirm a purge from "+m.name, func() error {
		out, err := m.command(v, "purge", "--all")
		if err == nil && !strings.Contains(out, "3 of 3") {
			return fmt.Errorf("the receipt lacks a node:\n%s", out)
		}
		return err
	})
}

// wantMembers waits until every node takes all nodes for alive and serving.
func wantMembers(t *testing.T, all []*member) {
	t.Helper()
	e2e.Within(t, 2*time.Minute, "all nodes are members", func() error {
		for _, m := range all {
			nodes := m.status().Nodes
			away := slices.ContainsFunc(nodes, func(n status.Node) bool {
				return n.Membership != "alive" || n.State != "serving"
			})
			if away || len(nodes) != len(all) {
				return fmt.Errorf("%s sees %+v", m.name, nodes)
			}
		}
		return nil
	})
}
