package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/test/kit/edgefiles"
)

// healthz returns the status of the node's public health check.
func (r *testNode) healthz() string {
	resp, err := oneShot.Get("http://" + r.config.HTTP + "/-/healthz")
	if err != nil {
		return err.Error()
	}
	resp.Body.Close()
	return resp.Status
}

// A drain applies on all nodes, survives a restart of all nodes, and can be ended from any node.
func TestDrains(t *testing.T) {
	parallel(t)
	f := newFleet(t)
	europe, asia := f.start(t, "europe", twoRegionFiles), f.start(t, "asia", twoRegionFiles)
	both := []*testNode{europe, asia}
	awaitRegions("asia serving, europe serving", europe, asia)

	// Drain a region through one node.
	if err := contains(europe.command("drain", "asia", "--for", "2h", "--why", "disks"),
		"region asia is drained until "); err != nil {
		t.Fatal(err)
	}
	for _, n := range both {
		n.expectOutput("by europe-1: disks", "regions")
		n.expectOutput("asia    draining", "regions")
		// The author and the reason are not public.
		public := n.get(n.config.HTTP, "/-/status.json") + n.get(n.config.HTTP, "/-/route?addr=192.0.2.1&navigate=1") +
			n.get(n.config.HTTP, "/.well-known/mirrors.json")
		if strings.Contains(public, "disks") || strings.Contains(public, "by europe-1") ||
			!strings.Contains(public, `"drained": "until 20`) {
			t.Errorf("%s has a wrong public status:\n%s", n.config.Node, public)
		}
		n.await("europe", func() string { return n.routes("127.0.0.1") })
	}
	// A node drains itself, which also fails its health check.
	must(t, contains(asia.command("drain", "asia-1", "--for", "90m"), "node asia-1 is drained until "))
	asia.eventually("asia-1 fails its health check", func() error { return contains(asia.healthz(), "503") })
	europe.expectOutput("node asia-1", "drain")
	europe.expectOutput("draining", "members")

	// All nodes restart at once and restore their drains.
	restartTogether(both...)
	for _, n := range both {
		n.eventually("both drains hold after the restart", func() error {
			out := n.command("drain")
			return errors.Join(contains(out, "region asia"), contains(out, "node asia-1"), contains(out, "europe-1"))
		})
	}
	if err := contains(asia.healthz(), "503"); err != nil {
		t.Error(err)
	}
	// The other node ends both.
	for _, name := range []string{"asia", "asia-1"} {
		if err := contains(europe.command("resume", name), "takes clients again"); err != nil {
			t.Error(err)
		}
	}
	for _, n := range both {
		n.expectOutput("asia    serving", "regions")
	}
	asia.eventually("asia-1 serves", func() error { return contains(asia.healthz(), "200") })
	// And a restart does not bring them back.
	restartTogether(both...)
	for _, n := range both {
		if err := contains(n.command("drain"), "No drain is active."); err != nil {
			t.Errorf("%s: %v", n.config.Node, err)
		}
	}
}

// A running edge rejects each invalid file with the expected message, keeps serving, and accepts the next valid file.
func TestBadFiles(t *testing.T) {
	parallelWithoutDetector(t)
	n := newFleet(t).start(t, "europe", map[string]string{"network.yaml": networkFile, "europe.yaml": europeFile})
	n.expectOutput("europe  serving", "regions")
	bad, err := filepath.Glob("../../pkg/protocol/region/testdata/*.bad.yaml")
	if err != nil || len(bad) < 30 {
		t.Fatalf("%d bad files, %v", len(bad), err)
	}
	revision := n.status().Revision
	for i, file := range bad {
		text, err := os.ReadFile(file)
		must(t, err)
		expected, err := os.ReadFile(strings.TrimSuffix(file, ".yaml") + ".txt")
		must(t, err)
		name, _, _ := strings.Cut(filepath.Base(file), ".")
		place := name + ".yaml"
		if strings.HasPrefix(name, "network") {
			place = "network.yaml"
		}
		n.write(place, string(text))
		first, _, _ := strings.Cut(string(expected), "\n")
		_, message, _ := strings.Cut(first, ".bad.yaml:")
		n.eventually(file, func() error {
			return contains(strings.Join(n.status().Problems, "\n"), strings.TrimSuffix(place, ".yaml")+".yaml:"+message)
		})
		if got := n.status(); got.Revision != revision || got.State != "serving" ||
			len(got.Regions) != len(n.status().Regions) {
			t.Errorf("%s: revision %s, %s", file, got.Revision, got.State)
		}
		if err := errors.Join(contains(n.healthz(), "200"), contains(n.get(n.config.HTTP, "/x"), "hello"),
			contains(n.command("regions"), "are invalid, so the last valid ones stay in use")); err != nil {
			t.Errorf("%s: %v", file, err)
		}
		// Remove the error and make a valid change.
		if place == "network.yaml" {
			n.write(place, networkFile)
		} else {
			must(t, os.Remove(filepath.Join(n.config.Regions, place)))
		}
		title := fmt.Sprint("Europe ", i)
		n.write("europe.yaml", europeFile+"title: "+title+"\n")
		n.expectPage(n.config.HTTP, "/.well-known/mirrors.json", title)
		if p := n.status().Problems; len(p) != 0 {
			t.Errorf("%s: still %q", file, p)
		}
		revision = n.status().Revision
	}
	if err := contains(n.get(n.config.Admin, "/metrics"), fmt.Sprintf("mirrornet_region_sets_refused_total %d\n",
		len(bad))); err != nil {
		t.Error(err)
	}
}

// Nodes report their key fingerprints, also after a reload.
func TestKeysList(t *testing.T) {
	parallelWithoutDetector(t)
	f := newFleet(t)
	files := map[string]string{"network.yaml": networkFile, "europe.yaml": europeFile, "asia.yaml": asiaFile}
	const one, two = "MDEyMzQ1Njc4OTAxMjM0NTY3ODkwMTIzNDU2Nzg5MDE=", "YWJjZGVmZ2hpamtsbW5vcHFyc3R1dnd4eXoxMjM0NTY="
	f.keyFile = filepath.Join(t.TempDir(), "gossip.key")
	edgefiles.WriteFile(t, f.keyFile, []byte(one+"\n"))
	europe, asia := f.start(t, "europe", files), f.start(t, "asia", files)
	asia.expectOutput("All 2 nodes use 861009ec.", "keys", "list")
	edgefiles.WriteFile(t, f.keyFile, []byte(one+"\n"+two+"\n"))
	must(t, contains(europe.command("reload"), "reloaded"))
	asia.expectOutput("f6d527e6 is also accepted, by 1 node", "keys", "list")
}

func TestOnlyOperatorsLearnThatANodeHasNoToken(t *testing.T) {
	parallel(t)
	n := newFleet(t).prepare(t, "europe", twoRegionFiles)
	n.config.TokenFile = filepath.Join(t.TempDir(), "lost.token")
	n.run()

	const problem = "it has no token"
	n.expectOutput(problem, "regions")
	n.expectOutput(problem, "members")
	n.shows("/network", problem)

	public := n.get(n.config.HTTP, "/-/network") + n.get(n.config.HTTP, "/-/status.json")
	if strings.Contains(public, "token") {
		t.Errorf("a public page speaks of the token:\n%s", public)
	}
}
