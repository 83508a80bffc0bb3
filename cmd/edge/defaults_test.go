package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"mirrornet/pkg/edge/admin/adminapi"
)

// A defaultsRig is a joinRig whose operator changes network.yaml.
type defaultsRig struct {
	*joinRig
	plain string // network.yaml without defaults
}

func newDefaultsRig(t *testing.T) defaultsRig {
	r := newJoinRig(t)
	return defaultsRig{r, r.read("europe/regions/network.yaml")}
}

// apply sends a revision with these defaults, and returns the command's output.
func (r defaultsRig) apply(defaults string, flags ...string) string {
	r.t.Helper()

	dir := filepath.Join(r.t.TempDir(), "network")
	must(r.t, contains(r.europe.command("regions", "export", dir), "network.yaml"))
	must(r.t, os.WriteFile(filepath.Join(dir, "network.yaml"), []byte(r.plain+"defaults: {"+defaults+"}\n"), 0o644))

	// A busy node may confirm too late. The same files then only get a new receipt.
	var out string
	r.europe.eventually("all nodes respond", func() error {
		out = r.europe.command(append([]string{"regions", "apply", dir, "--yes", "--config", r.europe.config.File},
			flags...)...)
		if strings.Contains(out, " unconfirmed ") {
			return errors.New(out)
		}
		return nil
	})
	return out
}

// expectLine fails unless a line of out matches.
func (r defaultsRig) expectLine(out, pattern string) {
	r.t.Helper()
	if !regexp.MustCompile("(?m)" + pattern).MatchString(out) {
		r.t.Fatalf("no line matches %s:\n%s", pattern, out)
	}
}

func (r defaultsRig) expectOrigins(n *testNode, want ...string) {
	r.t.Helper()

	var status struct{ Setup adminapi.Setup }
	must(r.t, json.Unmarshal([]byte(n.get(n.config.Admin, "/status.json")), &status))

	var got []string
	for _, origin := range status.Setup.Origins {
		got = append(got, origin.URL)
	}
	if fmt.Sprint(got) != fmt.Sprint(want) {
		r.t.Fatalf("%s has the origins %q, want %q", n.config.Node, got, want)
	}
}

func (r defaultsRig) edit(folder string, change func(string) string) {
	file := filepath.Join(folder, "edge.yaml")
	must(r.t, os.WriteFile(filepath.Join(r.dir, file), []byte(change(r.read(file))), 0o644))
}

func TestOperatorMovesTheOriginWithOneFile(t *testing.T) {
	parallel(t)
	r := newDefaultsRig(t)
	old := r.fleet.origin.String()
	moved := startOrigin(t, func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "moved") }).String()

	r.expectLine(r.apply("origins: ["+old+"]"), `^europe-1 .* confirmed .* keeps its own origins$`)
	r.expect(0, "Joined", r.machine("asia", "join", r.invite(r.europe, "asia"), "--node", "asia-1",
		"--url", "http://asia.example.test", "--country", "SG")...)
	if text := r.read("asia/edge.yaml"); strings.Contains(text, "origins") {
		t.Fatalf("the new node has origins of its own:\n%s", text)
	}

	asia := r.serve("asia")
	awaitRegions("asia serving, europe serving", r.europe, asia)

	// One mistyped address must not cut all nodes off.
	r.expectLine(r.apply("origins: ["+moved+"]"), `^exit 1.*defaults.origins: .*(?s:.*)--force`)
	r.expectOrigins(asia, old)

	r.apply("origins: [" + old + ", " + moved + "]")
	r.expectLine(r.apply("origins: ["+moved+"], geo: {update: dbip}"), `^asia-1 .* confirmed .* restart it for geo.update$`)
	r.expectLine(r.apply("origins: ["+moved+"]"), `^asia-1 .* confirmed .* -$`)
	r.expectOrigins(asia, moved)
	r.expectOrigins(r.europe, old)

	r.edit("europe", func(text string) string { return regexp.MustCompile(`(?m)^origins:.*\n`).ReplaceAllString(text, "") })
	r.expectLine(r.europe.command("reload", "--config", r.europe.config.File), "origins")
	asia.eventually("it serves the new origin", func() error { return contains(asia.get(asia.config.HTTP, "/a"), "moved") })

	// Nor must a mistyped address in two revisions, once the asked node has probed its origins.
	mistyped := "http://" + freeAddress(t)
	r.apply("origins: [" + moved + ", " + mistyped + "]")
	r.europe.eventually("it refuses to remove the origin that serves", func() error {
		return contains(r.apply("origins: ["+mistyped+"]", "--dry-run"), "this removes "+moved)
	})
	r.expectLine(r.apply("origins: ["+moved+"]"), `^asia-1 .* confirmed `)

	// Both nodes now depend on the network's origins, also after a restart.
	r.expectLine(r.apply("limits: {per_hour: 9}"), `^asia-1 .* refused .* origins: is required`)
	asia.stop()
	asia = r.serve("asia")
	r.expectOrigins(asia, moved)
	r.expect(0, "could not start with revision", "check", "--config", asia.config.File)

	// europe's folder is older than the defaults, and would be all that is left without its state folder.
	r.expect(0, "if it lost its state folder", "check", "--config", r.europe.config.File)

	// With origins of its own, a node catches up.
	r.edit("asia", func(text string) string { return text + "origins: [" + old + "]\n" })
	r.expectLine(asia.command("reload", "--config", asia.config.File), "origins")
	r.expectLine(r.apply("limits: {per_hour: 9}"), `^asia-1 .* confirmed `)

	// A rollback reaches the node that has refused the revision too.
	out := r.europe.command("regions", "rollback", "--yes", "--config", r.europe.config.File)
	r.expectLine(out, `^europe-1 .* confirmed `)
	r.expectOrigins(r.europe, moved)
}

func TestFolderHasTheDefaultsUntilTheFirstRevision(t *testing.T) {
	parallel(t)
	r := newDefaultsRig(t)
	other := startOrigin(t, helloOrigin).String()
	reload := func() string { return r.europe.command("reload", "--config", r.europe.config.File) }

	// The operator moves a setting from one file to the other, and reloads once.
	r.europe.write("network.yaml", r.plain+"defaults: {origins: ["+other+"]}\n")
	r.edit("europe", func(text string) string { return regexp.MustCompile(`(?m)^origins:.*\n`).ReplaceAllString(text, "") })
	r.expectLine(reload(), "origins")
	r.expectOrigins(r.europe, other)

	// Nothing of a folder applies with which the node could not start.
	before := r.europe.status().Revision
	r.europe.write("network.yaml", r.plain+"routing: {api: proxy}\n")
	r.expectLine(reload(), `^exit (?s:.*)origins: is required`)
	r.expectOrigins(r.europe, other)
	if got := r.europe.status().Revision; got != before {
		t.Errorf("the node routes by revision %s, want still %s", got, before)
	}

	r.edit("europe", func(text string) string { return text + "origins: [" + other + "]\n" })
	if out := reload(); strings.HasPrefix(out, "exit") || r.europe.status().Revision == before {
		t.Errorf("with origins of its own, the node still refuses the folder:\n%s", out)
	}
}

func TestJoinChecksTheHTTPSPortThatDNSLeadsTo(t *testing.T) {
	parallel(t)
	r := newDefaultsRig(t)
	r.apply("listen: {dns: {names: [ns1.example.org, ns2.example.org]}, " +
		"https: {acme: {email: ops@example.org, directory: 'https://127.0.0.1:1/dir'}}}")

	https := freeAddress(t)
	_, port, _ := strings.Cut(https, ":")
	asia := []string{r.invite(r.europe, "asia"), "--url", "https://asia.example.org:" + port, "--country", "SG",
		"--node", "asia-1", "--listen-dns-listen", freeAddress(t)}

	r.refused(2, "--addresses: a value is required", asia...)
	asia = append(asia, "--addresses", "127.0.0.1")
	r.refused(1, "TCP port "+port+" (HTTPS)", append(asia, "--listen-https-listen", "none")...)
	r.refused(1, "TCP port "+port+" (HTTPS)", append(asia, "--listen-https-listen", freeAddress(t))...)

	r.expect(0, "\nns2.example.org. 3600 IN A 127.0.0.1\n",
		r.machine("asia", "join", append(asia, "--listen-https-listen", https)...)...)
	r.expect(0, "certificates from https://127.0.0.1:1/dir", "check", "--config", filepath.Join(r.dir, "asia", "edge.yaml"))
}
