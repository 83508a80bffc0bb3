// Package clients tests a network with real client programs. The recipes in testdata follow the style of the API's
// documentation. The tests change only the host in them, or nothing under "origin run".
package clients

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/test/e2e"
)

const (
	origin = 8000
	asia   = 8082
)

// published is the host that recipes name.
const published = "rest.ensembl.org"

// TestClients runs all clients against one network.
func TestClients(t *testing.T) {
	t.Parallel()

	n := e2e.Start(t, "-pinned", pinnedGenome(t))
	hosts := []host{
		{"direct", fmt.Sprintf("127.0.0.1:%d", n.Port(origin)), nil},
		named(t, n, "asia.localhost"),
	}
	t.Run("recipes", func(t *testing.T) { testRecipes(t, n, hosts) })
	t.Run("pyEnsemblRest", func(t *testing.T) { testPyEnsemblRest(t, n) })
	t.Run("biomaRt", func(t *testing.T) { testBiomaRt(t, n) })
	t.Run("npm", func(t *testing.T) {
		if testing.Short() {
			t.Skip("size: installs packages, and compiles a client in TypeScript")
		}

		modules := npm(t)
		t.Run("published package", func(t *testing.T) { testPackage(t, hosts, modules) })
		t.Run("generated client", func(t *testing.T) { testGenerated(t, n, hosts, modules) })
	})
	t.Run("preflight", func(t *testing.T) { testPreflight(t, n) })
	t.Run("browser", func(t *testing.T) { testBrowser(t, n) })
}

// host is where a program finds the API.
type host struct {
	name    string
	address string   // host and port
	prefix  []string // command prefix that makes the host resolvable
}

// named returns asia's edge under a hostname below localhost. Systems that follow RFC 6761 §6.3 resolve it. On other
// systems each command gets a private /etc/hosts, if the kernel allows it.
func named(t *testing.T, n *e2e.Network, hostname string) host {
	t.Helper()

	h := host{name: "edge", address: fmt.Sprintf("%s:%d", hostname, n.Port(asia))}
	if exec.Command("getent", "hosts", hostname).Run() == nil {
		return h
	}

	file := filepath.Join(t.TempDir(), "hosts")
	if err := os.WriteFile(file, []byte("127.0.0.1 localhost "+hostname+"\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	h.prefix = []string{"unshare", "--map-root-user", "--mount", "sh", "-c",
		`mount --bind "$0" /etc/hosts && exec "$@"`, file}
	if out, err := h.command("true").CombinedOutput(); err != nil {
		t.Logf("this system neither resolves %s nor allows another /etc/hosts: "+
			"using the edge's IP address (%v: %s)", hostname, err, out)
		return host{name: "edge", address: fmt.Sprintf("127.0.0.1:%d", n.Port(asia))}
	}
	return h
}

// command makes a command that resolves the host.
func (h host) command(name string, args ...string) *exec.Cmd {
	all := append(append([]string(nil), h.prefix...), append([]string{name}, args...)...)
	cmd := exec.Command(all[0], all[1:]...)
	cmd.Env = append(os.Environ(), "no_proxy=*", "NO_PROXY=*")
	return cmd
}

// run runs a command and returns its output.
func run(t *testing.T, cmd *exec.Cmd) string {
	t.Helper()
	var said strings.Builder
	cmd.Stderr = &said
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s%s", strings.Join(cmd.Args, " "), err, out, said.String())
	}
	return string(out)
}

// recipe is a script and what it needs to run.
type recipe struct {
	file    string
	command []string
	check   []string // a command that fails if the script cannot run
	// apart is the number of responses that this recipe cannot share with the other recipes.
	apart int
}

var recipes = []recipe{
	{"curl.sh", []string{"sh"}, []string{"curl", "--version"}, 0},
	{"wget.sh", []string{"sh"}, []string{"wget", "--version"}, 0},
	{"http-tiny.pl", []string{"perl"}, []string{"perl", "-MHTTP::Tiny", "-MJSON", "-e1"}, 0},
	{"python-requests.py", []string{"python3"}, []string{"python3", "-c", "import requests"}, 0},
	{"python-urllib.py", []string{"python3"}, []string{"python3", "--version"}, 0},
	{"httr.R", []string{"Rscript", "--vanilla"},
		[]string{"Rscript", "--vanilla", "-e", "library(httr); library(jsonlite)"}, 0},
	{"net-http.rb", []string{"ruby"}, []string{"ruby", "--version"}, 0},
	// Java prefers text/html, so its FASTA and GFF3 requests get errors as HTML and have their own cache keys.
	{"EnsemblRest.java", []string{"java"}, []string{"java", "--version"}, 2},
}

// recipeOutput returns what each recipe must print.
func recipeOutput(t *testing.T, n *e2e.Network) string {
	for _, target := range []string{"/lookup/id/ENSG00000157764?expand=1", "/sequence/id/ENST00000288602?type=protein"} {
		if r := n.Get(origin, target, "Content-Type", "application/json"); r.StatusCode != 200 {
			t.Fatalf("the sample genome does not have %s: %d %s", target, r.StatusCode, r.Text)
		}
	}
	want := "gene ENST00000646891.5 4\n" +
		"batch BRAF none\n" +
		"vep missense_variant 4\n" +
		"variant 0.3469\n" +
		n.Get(origin, "/sequence/id/ENST00000288602?type=protein", "Content-Type", "text/x-fasta").Text +
		n.Get(origin, "/overlap/region/human/7:41000-57000?feature=gene;feature=transcript", "Content-Type",
			"text/x-gff3").Text +
		"error 400 ID 'ENSG00000000000' not found\n"
	if strings.Count(want, "\n>") != 1 || !strings.Contains(want, "\n##gff-version 3\n") {
		t.Fatalf("the recipes would show too little:\n%s", want)
	}
	return want
}

// testRecipes checks that all recipes print the same output, directly and through an edge. Responses cached for one
// recipe must be hits for the others.
func testRecipes(t *testing.T, n *e2e.Network, hosts []host) {
	want := recipeOutput(t, n)

	fetched := -1 // origin requests caused by the first recipe
	for _, r := range recipes {
		startsSlowly := r.command[0] == "java" || r.command[0] == "Rscript"
		if startsSlowly && testing.Short() {
			continue
		}

		if out, err := exec.Command(r.check[0], r.check[1:]...).CombinedOutput(); err != nil {
			t.Logf("%s is skipped: %s: %v %s", r.file, strings.Join(r.check, " "), err, lastLine(out))
			continue
		}
		text, err := os.ReadFile(filepath.Join("testdata", r.file))
		if err != nil {
			t.Fatal(err)
		}
		for _, h := range hosts {
			t.Run(r.file+" "+h.name, func(t *testing.T) {
				file := filepath.Join(t.TempDir(), r.file)
				changed := strings.ReplaceAll(string(text), published, h.address)
				if err := os.WriteFile(file, []byte(changed), 0o644); err != nil {
					t.Fatal(err)
				}
				before := n.OriginCount()
				got := run(t, h.command(r.command[0], append(r.command[1:len(r.command):len(r.command)], file)...))
				if got != want {
					t.Errorf("printed:\n%s\nwant:\n%s", got, want)
				}
				asked := n.OriginCount() - before
				switch {
				case h.name == "direct" && asked != 7:
					t.Errorf("%d requests at the origin, want 7", asked)
				case h.name != "direct" && fetched >= 0 && asked != r.apart:
					t.Errorf("%d origin requests through a warm edge, want %d", asked, r.apart)
				case h.name != "direct" && fetched < 0:
					if fetched = asked; fetched == 0 {
						t.Error("the edge sent no request to the origin")
					}
				}
			})
		}
	}
}

func lastLine(out []byte) string {
	lines := strings.Split(strings.TrimSpace(string(out)), "\n")
	return lines[len(lines)-1]
}
