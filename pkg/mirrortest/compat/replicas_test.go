package compat_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/mirrortest"
	"mirrornet/pkg/status"
)

// beforeReplicas is the last release that rejects replicas in a region's file.
const beforeReplicas = "0.3.0"

// TestReplicasWaitForUpgrade names a replica in a region's file. That is refused until the released node is upgraded.
func TestReplicasWaitForUpgrade(t *testing.T) { oneRelease(t, beforeReplicas, addReplica) }

func addReplica(t *testing.T, before, now version) {
	leader, replica := freeAddress(t), freeAddress(t)
	all := newMembers(t, leader, "europe-1", "asia-1", "useast-1")
	defer stopTogether(all)
	europe, asia, useast := all[0], all[1], all[2]

	europe.run(now, "keys", "operator")
	for _, name := range []string{"operator.key", "operator.pub"} {
		asia.put(name, europe.read(name))
		useast.put(name, europe.read(name))
	}

	stopLeader := europe.startPublished(now, replica)
	europe.stop, asia.stop, useast.stop = europe.startEdge(now), asia.startEdge(now), useast.startEdge(before)
	wantMembers(t, all)

	for _, m := range all {
		m.putRegions("next", "Unchanged")
		m.put("next/asia.yaml", m.read("next/asia.yaml")+"replicas: [http://"+replica+"]\n")
	}
	wantRefusal := func(from *member) {
		t.Helper()
		_, err := from.command(now, "regions", "apply", "next", "--yes")
		if err == nil || !strings.Contains(err.Error(), "node useast-1") || from.status().Applied != "" {
			t.Fatalf("%s does not refuse in the name of useast-1: %v", from.name, err)
		}
	}
	wantRefusal(europe)
	wantRefusal(useast)

	useast.stop()
	europe.replace(now)
	wantRefusal(europe)

	useast.stop = useast.startEdge(now)
	wantMembers(t, all)

	// An upgraded node may be absent.
	useast.stop()
	europe.replace(now)
	mirrortest.Within(t, time.Minute, "asia has the replica", func() error {
		_, err := europe.command(now, "regions", "apply", "next", "--yes")
		if asia.status().Applied == "" {
			return fmt.Errorf("no revision: %w", err)
		}
		return nil
	})
	asia.wantRoles(status.Leading, status.SameData)
	europe.wantRoles(status.Leading)

	for _, path := range []string{"/-/status.json", "/network", "/.well-known/mirrors.json"} {
		if body := asia.get(asia.edge + path); strings.Contains(body, replica) {
			t.Errorf("%s shows the replica's address", path)
		}
	}

	// No other origin is left to answer this miss.
	stopLeader()
	asia.get(asia.edge + "/info/species")
}

// startPublished starts an origin with a published folder, and a replica of it. It returns the stop of the first.
func (m *member) startPublished(v version, replica string) (stop func()) {
	m.t.Helper()

	m.execute(v.origin, "load", "--from", filepath.Join(v.source, "pkg/origin/testdata/dump"), "--db", "data/")
	m.publish(v)
	m.pull(v, "replica/")

	m.start("http://"+replica+"/info/ping", v.origin, "serve", "--listen", replica, "--db", "replica/")
	return m.startOrigin(v, "--db", "data/")
}

// wantRoles waits until the node's origins serve in these roles.
func (m *member) wantRoles(want ...status.Role) {
	m.t.Helper()
	mirrortest.Within(m.t, time.Minute, m.name+" has its origins", func() error {
		var got []status.Role
		for _, o := range m.status().Origins {
			if o.State == "serving" {
				got = append(got, o.Role)
			}
		}
		if fmt.Sprint(got) != fmt.Sprint(want) {
			return fmt.Errorf("their roles are %v, want %v", got, want)
		}
		return nil
	})
}
