package compat_test

import (
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/mirrortest"
	"mirrornet/pkg/purge"
	"mirrornet/pkg/status"
)

// beforeRevisions is the last release that cannot apply revisions of the region files.
const beforeRevisions = "0.2.0"

const networkFile = "canonical: [http://rest.localhost]\nhome: europe\nannounced: {urls: ['http://*.new.localhost']}\n"

var unableRow = regexp.MustCompile(`(?m)^(asia|useast)-1 .*unable to apply`)

// A member is a machine whose edge takes part in a network.
type member struct {
	*machine
	name         string
	gossip, join string // addresses
	stop         func()
}

// TestRollingUpgrade upgrades a network of the released version one node at a time, and applies revisions meanwhile.
// One node then returns to the released version.
func TestRollingUpgrade(t *testing.T) { oneRelease(t, beforeRevisions, upgradeOneByOne) }

func upgradeOneByOne(t *testing.T, before, now version) {
	all := startMembers(t, before)
	defer stopTogether(all)
	europe, asia, useast := all[0], all[1], all[2]
	wantMembers(t, all)

	europe.stop()
	europe.run(now, "keys", "operator")
	europe.stop = europe.startEdge(now)
	wantMembers(t, all)

	europe.putRegions("next", "Trial")
	table, _ := europe.applyNext(now)
	if len(unableRow.FindAllString(table, -1)) != 2 {
		t.Errorf("the receipt does not name both old nodes as unable to apply:\n%s", table)
	}

	first := europe.apply(now, "First", asia, useast)
	wantMembers(t, all)
	asia.wantPurgeConfirmed(before)
	asia.wantTitle("", "Unchanged")
	useast.wantTitle("", "Unchanged")

	for _, m := range []*member{asia, useast} {
		m.put("operator.pub", europe.read("operator.pub"))
		m.replace(now)
		m.wantTitle(first, "First")
		wantMembers(t, all)
	}
	europe.apply(now, "Second")

	// The released version ignores the revisions in its state folder, and reads its own files again.
	asia.replace(before)
	wantMembers(t, all)
	asia.wantTitle("", "Unchanged")
	asia.wantPurgeConfirmed(before)
	asia.get(asia.edge + "/lookup/id/ENSG00000157764")
	third := europe.apply(now, "Third", asia)

	asia.replace(now)
	asia.wantTitle(third, "Third")
}

// TestMixedNetwork runs this version beside released nodes that apply revisions. Purges and revisions pass both ways.
func TestMixedNetwork(t *testing.T) { eachRelease(t, firstWithFolders, compareMembers) }

func compareMembers(t *testing.T, before, now version) {
	all := newMembers(t, freeAddress(t), "europe-1", "asia-1", "useast-1")
	defer stopTogether(all)
	europe, asia, useast := all[0], all[1], all[2]

	europe.run(before, "keys", "operator")
	for _, name := range []string{"operator.key", "operator.pub"} {
		asia.put(name, europe.read(name))
		useast.put(name, europe.read(name))
	}

	europe.startSample(before)
	europe.stop, asia.stop, useast.stop = europe.startEdge(before), asia.startEdge(now), useast.startEdge(before)
	wantMembers(t, all)

	asia.get(asia.edge + geneLookup)
	asia.wantPurgeConfirmed(now)
	europe.wantPurgeConfirmed(before)

	asia.wantTitle(europe.apply(before, "First"), "First")

	// The released nodes take part in a rotation, or hold it back. Either way they can verify the next revision.
	if before.predates(firstWithRotation) {
		asia.wantRotationHeldBack(now)
	} else {
		asia.rotate(now, "operator")
		europe.rotate(before, "gossip")
	}

	second := asia.apply(now, "Second")
	useast.wantTitle(second, "Second")

	// No other node is left to tell the revision, so it comes from the released version's state folder.
	stopTogether(all)
	useast.stop = useast.startEdge(now)
	useast.wantTitle(second, "Second")

	// So does a rotated gossip key, without which the node could not join the others.
	if !before.predates(firstWithRotation) {
		europe.stop, asia.stop = europe.startEdge(before), asia.startEdge(before)
		wantMembers(t, all)
	}
}

// startMembers starts an origin, and the nodes of europe, asia and useast.
func startMembers(t *testing.T, v version) []*member {
	all := newMembers(t, freeAddress(t), "europe-1", "asia-1", "useast-1")

	all[0].startSample(v)
	for _, m := range all {
		m.stop = m.startEdge(v)
	}
	return all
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

// replace restarts the node as another version.
func (m *member) replace(v version) {
	m.stop()
	m.stop = m.startEdge(v)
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
	mirrortest.Within(m.t, time.Minute, "all nodes respond to a revision", func() error {
		out, exit = m.command(v, append([]string{"regions", "apply", "next", "--yes"}, flags...)...)
		if strings.Contains(out, string(purge.Unconfirmed)) {
			return fmt.Errorf("the receipt is\n%s", out)
		}
		return nil
	})
	return out, exit
}

// apply gives europe a new title, and returns the revision's ID. The receipt must name old as unable to apply it.
func (m *member) apply(v version, title string, old ...*member) string {
	m.t.Helper()
	m.putRegions("next", title)
	out, err := m.applyNext(v, "--output", "json")

	var receipt purge.Receipt
	if json.Unmarshal([]byte(out), &receipt) != nil {
		m.t.Fatalf("no receipt: %s (%v)", out, err)
	}
	if (err != nil) != (len(old) > 0) {
		m.t.Errorf("with %d old nodes, the command ended with %v", len(old), err)
	}

	want := map[string]purge.State{"europe-1": purge.Confirmed, "asia-1": purge.Confirmed, "useast-1": purge.Confirmed}
	for _, o := range old {
		want[o.name] = purge.Unsupported
	}
	got := map[string]purge.State{}
	for _, n := range receipt.Nodes {
		got[n.Node] = n.State
	}
	if !maps.Equal(got, want) {
		m.t.Fatalf("the receipt is %s, want %v", out, want)
	}

	m.wantTitle(receipt.ID, title)
	return receipt.ID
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
	mirrortest.Within(m.t, time.Minute, m.name+" has the title "+title, func() error {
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
	mirrortest.Within(m.t, time.Minute, "all nodes confirm a purge from "+m.name, func() error {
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
	mirrortest.Within(t, 2*time.Minute, "all nodes are members", func() error {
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
