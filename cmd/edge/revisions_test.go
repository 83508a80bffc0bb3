package main

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// An operator has a key and a folder of region files.
type operator struct {
	t        *testing.T
	keys, at string
}

func newOperator(t *testing.T) operator {
	o := operator{t, t.TempDir(), t.TempDir()}

	var out bytes.Buffer
	if runPatiently([]string{"keys", "operator", "--dir", o.keys}, &out, &out) != 0 {
		t.Fatal(&out)
	}
	return o
}

// equip gives a stopped node the public key, and starts it.
func (o operator) equip(n *testNode) *testNode {
	n.config.OperatorPublicKeyFile = o.file("operator.pub")
	n.run()
	return n
}

func (o operator) write(name, text string) {
	must(o.t, os.WriteFile(filepath.Join(o.at, name), []byte(text), 0o644))
}

func (o operator) revise(n *testNode, args ...string) string {
	key := filepath.Join(o.keys, "operator.key")
	return n.command(append(append([]string{"regions"}, args...), "--yes", "--operator-key-file", key)...)
}

// reviseAll is like revise, and waits until all nodes have confirmed. Applying the same files again makes no revision,
// and only gets a new receipt.
func (o operator) reviseAll(n *testNode, args ...string) string {
	o.t.Helper()
	first := o.revise(n, args...)
	o.expect(first, "of 3 nodes (revision ")

	latest := first
	n.eventually("all nodes confirm", func() error {
		if strings.Contains(latest, " unconfirmed ") {
			latest = o.revise(n, "apply", o.at)
		}
		return contains(latest, "Confirmed by 3 of 3 nodes")
	})
	return first
}

func (o operator) expect(output string, parts ...string) {
	o.t.Helper()
	for _, part := range parts {
		must(o.t, contains(output, part))
	}
}

// regionStates lists the regions of a node with their states.
func regionStates(n *testNode) string {
	var list []string
	for _, r := range n.status().Regions {
		list = append(list, fmt.Sprint(r.Name, " ", r.State))
	}
	return strings.Join(list, ", ")
}

func awaitRegions(want string, nodes ...*testNode) {
	for _, n := range nodes {
		n.t.Helper()
		n.eventually(want, func() error {
			if got := regionStates(n); got != want {
				return errors.New(got)
			}
			return nil
		})
	}
}

func TestApplyRegions(t *testing.T) {
	parallel(t)
	f, o := newFleet(t), newOperator(t)
	files := map[string]string{"network.yaml": networkFile, "europe.yaml": europeFile, "asia.yaml": asiaFile}
	europe := f.start(t, "europe", files)
	o.expect(o.revise(europe, "apply", europe.config.Regions), "exit 1", "edge keys operator")
	europe.stop()
	o.equip(europe)

	asia := o.equip(f.prepare(t, "asia", files))
	files["africa.yaml"] = africaFile // only its own node has the file
	africa := o.equip(f.prepare(t, "africa", files))

	const allServe = "africa serving, asia serving, europe serving"
	awaitRegions(allServe, europe, asia, africa)

	o.write("network.yaml", networkFile)
	o.write("europe.yaml", europeFile)
	o.expect(o.revise(europe, "apply", o.at), "exit 1", "lacks asia.yaml", "edge regions remove asia")

	o.write("asia.yaml", asiaFile+"state: drained\n")
	o.expect(o.revise(europe, "apply", o.at), "asia.yaml:3", "Nothing was applied")

	o.write("asia.yaml", asiaFile+"state: draining\n")
	o.expect(europe.command("regions", "apply", o.at, "--dry-run"), "+state: draining", " SG", "africa has no file",
		"first revision")
	o.expect(newOperator(t).revise(europe, "apply", o.at), "exit 1", "not this network's key")
	o.expect(europe.command("regions", "history"), "No revision")

	o.expect(o.reviseAll(asia, "apply", o.at, "-m", "Drain asia"), "(revision 1-")
	for _, n := range f.nodes { // without waiting, because the receipt says so
		o.expect(regionStates(n), "asia draining")
	}

	// A node that is away is missing from the receipt, and catches up.
	africa.stop()
	o.expect(o.revise(europe, "rollback"), "exit 1", "-state: draining", "of 3 nodes", "edge: africa-1",
		"did not confirm")
	africa.run()
	awaitRegions(allServe, europe, asia, africa)
	africa.expectOutput("return to 0-", "regions", "history")

	o.write("network.yaml", "canonical: [http://rest.example.test]\nhome: europe\n")
	o.expect(o.revise(europe, "apply", o.at), "exit 1", "lacks africa.yaml", "announcement")
	o.expect(europe.command("regions", "export", o.at), "wrote "+filepath.Join(o.at, "africa.yaml"), "kept ")
	o.expect(europe.command("regions", "export", o.at, "--force"), "wrote "+filepath.Join(o.at, "asia.yaml"))
	o.expect(o.reviseAll(europe, "apply", o.at), "No country moves")

	o.expect(o.revise(europe, "remove", "europe"), "exit 1", `home "europe" is not a region`)
	must(t, os.Remove(filepath.Join(o.at, "africa.yaml")))
	o.expect(o.reviseAll(europe, "remove", "africa"), " ZA")
	o.expect(europe.command("regions", "export", africa.config.Regions), "africa.yaml, which the network lacks")
	awaitRegions("asia serving, europe serving", europe, asia, africa)

	africa.stop()
	africa.run()
	o.expect(africa.get(africa.config.Admin, "/status.json"), "region africa was removed")
	awaitRegions("asia serving, europe serving", europe, asia, africa)
}
