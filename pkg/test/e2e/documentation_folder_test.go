package e2e

import (
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"mirrornet/pkg/test/kit/logtest"
)

// folderBin names the folder of the programs. It is set only inside the namespaces.
const folderBin = "MIRRORNET_FOLDER_BIN"

// TestEmptyFolder runs the blocks that are marked empty-folder, as written.
func TestEmptyFolder(t *testing.T) {
	bin := isolate(t)
	if bin == "" {
		return
	}

	root := Root(t)
	texts, count := pages(t, root), 0
	for _, page := range slices.Sorted(maps.Keys(texts)) {
		list := blocks(page, texts[page])
		for i, b := range list {
			if b.language != "sh empty-folder" {
				continue
			}
			count++
			t.Run(fmt.Sprint(filepath.Base(page), "-", b.line), func(t *testing.T) {
				f := folder{t, t.TempDir(), bin}
				f.runBlock(b.text, expectedOutput(list, i))
				if strings.Contains(b.text, "edge serve --origins") {
					f.checkSingleEdge()
				}
			})
		}
	}
	if count < 4 {
		t.Errorf("found %d blocks, want at least 4", count)
	}
	t.Run("demo refusals", func(t *testing.T) {
		f := folder{t, t.TempDir(), bin}
		f.expect(`cp "$(command -v edge)" . && ! PATH= ./edge demo && test ! -e edge-demo`, "needs the program origin")
		f.expect("mkdir -p regions && touch regions/a.yaml && ! edge demo --dir .", "files that the demo did not write")
		f.expect("! edge demo --region asia --db a.sqlite", "remove --db")
		f.run("! edge demo --db first; ! edge demo --db second 2>error; grep second error; ! grep first error")
	})
	t.Run("demo with a genome file that lacks the example gene", func(t *testing.T) {
		f := folder{t, t.TempDir(), bin}
		f.run(`origin load --from "$1/pkg/origin/testdata/dump" --db genome.sqlite`, root)
		f.serve("edge demo --db genome.sqlite >output")
		f.expect("cat output", "/info/species\nasia-1; hit\nready")
	})
	t.Run("demo options", func(t *testing.T) { folder{t, t.TempDir(), bin}.checkDemoOptions() })
	t.Run("backup", func(t *testing.T) { folder{t, t.TempDir(), bin}.checkBackups(root, texts["docs/operate.md"]) })
	t.Run("rollout", func(t *testing.T) { folder{t, t.TempDir(), bin}.checkRollout(texts) })
}

// checkDemoOptions adds a region to a demo with an upstream. It then restarts that edge and closes its terminal.
func (f folder) checkDemoOptions() {
	const lookup = "/lookup/id/ENSG00000157764"
	f.serve("origin serve --sample")
	f.expect("curl -s http://127.0.0.1:8000"+lookup, "BRAF")
	f.serve("edge demo --offset 20000 --upstream http://127.0.0.1:8000 >output")
	f.expect("cat output", "Install memcached\n edge demo --region brazil --offset 20000 &\nready")
	f.expect("curl -fs $(grep -o 'http.*/cache' output)", "1. From the origin\n2. From the memory\nInstall memcached")
	f.expect("$(grep 'members --admin' output)", "useast-1")
	f.expect("curl -s http://asia.localhost:28082"+lookup, "BRAF")
	f.expect("! edge demo --region asia --offset 20000", "asia is already running")
	f.run("curl -s --local-port 37942 http://127.0.0.1:8000/info/ping || true") // a client takes a port of that offset
	f.expect("! edge demo --region asia --offset 30000", "no demo runs with offset 30000")
	f.run(`echo '{title: Africa, url: "http://africa.localhost:28084", location: {lat: -34, lon: 18, country: ZA}}' \
		>edge-demo/regions/africa.yaml`)
	f.serve("/usr/bin/env --default-signal=HUP edge demo --region africa --offset 20000 $(echo $$ >pid)")
	f.expect("curl -si http://africa.localhost:28084"+lookup, "africa-1\nBRAF")
	f.expect("edge restart --admin 127.0.0.1:29084", "restarted")
	f.run("kill -HUP $(cat pid)")
	f.expect("! curl -s http://127.0.0.1:29084/livez", "")
}

// isolate runs the calling test again in namespaces that have only loopback, so that it can use the default ports.
// In that run it returns the folder of the programs, which is also in PATH. In the outer run it returns "".
func isolate(t *testing.T) (bin string) {
	bin = os.Getenv(folderBin)
	if bin == "" {
		t.Parallel()
		rerunIsolated(t)
		return ""
	}

	t.Setenv("PATH", bin+":"+os.Getenv("PATH"))
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	t.Setenv("no_proxy", "*")
	t.Setenv("NO_PROXY", "*")
	return bin
}

func rerunIsolated(t *testing.T) {
	isolated := func(args ...string) *exec.Cmd {
		return exec.Command("unshare", append([]string{"--map-root-user", "--net", "--uts", "--mount", "sh", "-ec",
			`ip link set lo up; hostname Web-1.Example.ORG; exec "$@"`, "sh"}, args...)...)
	}
	if out, err := isolated("true").CombinedOutput(); err != nil {
		t.Skipf("needs Linux namespaces, unshare and ip: %v %s", err, out)
	}

	bin := buildPrograms(t)

	// The inner run keeps a selection of subtests.
	selection := "^" + t.Name() + "$"
	if _, subtests, ok := strings.Cut(flag.Lookup("test.run").Value.String(), "/"); ok {
		selection += "/" + subtests
	}

	cmd := isolated(os.Args[0], "-test.run="+selection, "-test.v", fmt.Sprint("-test.short=", testing.Short()))
	cmd.Env = append(os.Environ(), folderBin+"="+bin)
	out, err := cmd.CombinedOutput()
	t.Logf("%s", out)
	if err != nil {
		t.Error(err)
	}
}

// A folder is a working directory outside the repository.
type folder struct {
	*testing.T
	dir, bin string
}

func (f folder) command(script string, args ...string) *exec.Cmd {
	cmd := exec.Command("bash", append([]string{"-eo", "pipefail", "-c", script, "bash"}, args...)...)
	cmd.Dir = f.dir
	return cmd
}

func (f folder) run(script string, args ...string) {
	f.Helper()
	if out, err := f.command(script, args...).CombinedOutput(); err != nil {
		f.Fatalf("%s: %v\n%s", script, err, out)
	}
}

// runBlock runs the commands up to the last server once. It repeats the rest until their output matches.
func (f folder) runBlock(text, want string) {
	parts := strings.Split(text, " &\n")
	for _, part := range parts[:len(parts)-1] {
		last := strings.LastIndex(part, "\n") + 1
		f.run(part[:last])
		f.serve(part[last:])
	}
	f.expect(parts[len(parts)-1], want)
}

// A terminal holds a running server.
type terminal struct {
	cmd    *exec.Cmd
	output logtest.Buffer
	wait   func() error
}

// interrupt presses Ctrl-C, and waits until the server has ended.
func (t *terminal) interrupt() {
	t.cmd.Process.Signal(os.Interrupt)
	t.wait() // the cleanup of serve checks the result
}

// serve runs a server until the test ends. Its PATH holds only the project's programs, and so no memcached.
func (f folder) serve(line string) *terminal {
	cmd := f.command(`PATH="$1"; exec `+line, f.bin)
	server := &terminal{cmd: cmd, wait: sync.OnceValue(cmd.Wait)}

	cmd.Stdout, cmd.Stderr = &server.output, &server.output
	if err := cmd.Start(); err != nil {
		f.Fatal(err)
	}

	f.Cleanup(func() {
		cmd.Process.Signal(syscall.SIGTERM)
		if err := server.wait(); f.Failed() || cmd.ProcessState.ExitCode() > 0 {
			f.Errorf("%s: %v\n%s", line, err, server.output.String())
		}
	})
	return server
}

// expect repeats a script until it succeeds and prints each line of want.
func (f folder) expect(script, want string) {
	f.Helper()
	withPauses(f.T, 2*time.Minute, script, func() error {
		out, err := f.command(script).CombinedOutput()
		return errors.Join(err, hasLines(string(out), want))
	})
}

// withPauses is Within for a try that starts programs. Without pauses, the tries would keep a core busy.
func withPauses(t *testing.T, limit time.Duration, what string, try func() error) {
	t.Helper()
	Within(t, limit, what, func() error {
		err := try()
		if err != nil {
			time.Sleep(250 * time.Millisecond)
		}
		return err
	})
}

// checkSingleEdge uses an edge without region files under a hostname that it does not know.
func (f folder) checkSingleEdge() {
	const browser = `curl -si -H 'Host: Cache.Example.COM.:81' -H 'Accept: text/html' -H 'Sec-Fetch-Mode: navigate' `
	for path, want := range map[string]string{
		"/?redirect=force":             "200 OK\nServed by web-1.example.org ·",
		"/network?country=JP":          "200 OK\n</html>",
		"/network?mirror-region=local": "Location: /network",
		"/.well-known/mirrors.json":    `"nearest": "local"`,
	} {
		f.expect(browser+"-L --max-redirs 1 'http://127.0.0.1:8080"+path+"'", want)
	}
	f.expect("curl -s http://127.0.0.2:8080/ || echo closed at other addresses", "closed at other addresses")
	f.expect("edge healthcheck; edge members", "web-1.example.org")
	f.expect("edge route 192.0.2.1 --navigate -o json", `"action": "serve"`)
}

func TestDemoEmbedsTheRegionFiles(t *testing.T) {
	for _, name := range []string{"regions/asia.yaml", "regions/europe.yaml", "regions/useast.yaml"} {
		want, _ := os.ReadFile(filepath.Join(Root(t), name))
		got, err := os.ReadFile(filepath.Join(Root(t), "pkg/edge/demo/loopback", name))
		if err != nil || string(got) != string(want) {
			t.Errorf("copy %s to pkg/edge/demo/loopback/regions (%v)", name, err)
		}
	}
}
