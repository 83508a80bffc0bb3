package e2e

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// block is one fenced block of a page.
type block struct {
	page     string
	language string
	line     int
	text     string
}

// pagesOutsideDocs are the other pages whose blocks the tests run.
var pagesOutsideDocs = []string{"README.md", "ARCHITECTURE.md", "pkg/origin/ensembl/README.md",
	"pkg/genome/genomedb/README.md"}

// pages returns the texts of the pages below docs and of pagesOutsideDocs by path.
func pages(t *testing.T, root string) map[string]string {
	t.Helper()
	all := map[string]string{}

	var names []string
	err := filepath.WalkDir(filepath.Join(root, "docs"), func(name string, _ os.DirEntry, err error) error {
		if filepath.Ext(name) == ".md" {
			names = append(names, name)
		}
		return err
	})
	if err != nil || len(names) < 5 {
		t.Fatalf("%d pages below docs, %v", len(names), err)
	}
	for _, page := range pagesOutsideDocs {
		names = append(names, filepath.Join(root, page))
	}

	for _, name := range names {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		page, _ := filepath.Rel(root, name)
		all[page] = string(text)
	}
	return all
}

func blocks(page, text string) (list []block) {
	var b *block
	for i, line := range strings.Split(text, "\n") {
		language, fence := strings.CutPrefix(line, "```")
		switch {
		case fence && b == nil:
			b = &block{page: page, language: language, line: i + 1}
		case fence:
			list = append(list, *b)
			b = nil
		case b != nil:
			b.text += line + "\n"
		}
	}
	return list
}

// expectedOutput returns the text block that follows the block list[i] on its page, if there is one.
func expectedOutput(list []block, i int) string {
	if i+1 == len(list) || list[i+1].language != "text" || list[i+1].page != list[i].page {
		return ""
	}
	return list[i+1].text
}

// hasLines checks that output has each line of want, up to any "…".
func hasLines(output, want string) error {
	for line := range strings.Lines(want) {
		line, _, _ = strings.Cut(strings.TrimSpace(line), "…")
		if !strings.Contains(output, line) {
			return fmt.Errorf("the output has no %q:\n%s", line, output)
		}
	}
	return nil
}

// shellMarks tells which marks a block of commands may have, and on which pages a test looks for each.
var shellMarks = []struct{ mark, pages *regexp.Regexp }{
	{regexp.MustCompile(`^sh( empty-folder)?$`), regexp.MustCompile(``)},
	{regexp.MustCompile(`^sh tutorial( server| outage| eventually)?$`),
		regexp.MustCompile(`^docs/(tutorial-local|tutorial-mirror|tutorial-genome|recipes|files|mirror)\.md$`)},
	{regexp.MustCompile(`^sh download$`), regexp.MustCompile(`^README\.md$`)},
	{regexp.MustCompile(`^sh (eventually )?on `), regexp.MustCompile(`^docs/(tutorial|https)\.md$`)},
	{regexp.MustCompile(`^sh rollout$`), regexp.MustCompile(`^docs/(replicas|data)\.md$`)},
	{regexp.MustCompile(`^sh backup$`), regexp.MustCompile(`^docs/operate\.md$`)},
	{regexp.MustCompile(`^sh kubernetes$`), regexp.MustCompile(`^docs/deploy\.md$`)},
}

// TestEveryShellBlockIsRun finds commands that no test would run, because their mark is misspelt or on the wrong page.
func TestEveryShellBlockIsRun(t *testing.T) {
	anyShell := regexp.MustCompile(`^(sh|bash|zsh|console)`)

	for page, text := range pages(t, Root(t)) {
		for _, b := range blocks(page, text) {
			isRun := false
			for _, kind := range shellMarks {
				isRun = isRun || (kind.mark.MatchString(b.language) && kind.pages.MatchString(page))
			}

			if anyShell.MatchString(b.language) && !isRun {
				t.Errorf("%s:%d: no test runs a block marked %q here; see CONTRIBUTING.md", page, b.line, b.language)
			}
		}
	}
}

// joinContinued puts a shell command that spans several lines on one line.
var joinContinued = strings.NewReplacer("\\\n", " ", "|\n", "| ")

// showsNetworkState matches a block whose output follows gossip and probes. The test waits for the state that it shows.
var showsNetworkState = regexp.MustCompile(`:9081|^(dig|kill) |/-/route|X-Forwarded-For`)

// TestDocumentation runs the blocks that are marked "sh" against a running network. It also checks the expected outputs
// and the sample files.
func TestDocumentation(t *testing.T) {
	t.Parallel()

	n := Start(t)
	texts := pages(t, n.Root)
	// The test network uses its own ports and folders.
	here := func(s string) string {
		s = regexp.MustCompile(`\b(80(00|79|8[1-5])|908[1-4]|948[1-4])\b`).ReplaceAllStringFunc(s, func(p string) string {
			var port int
			fmt.Sscan(p, &port)
			return fmt.Sprint(n.Port(port))
		})
		s = strings.ReplaceAll(s, "bin/edge", filepath.Join(n.Bin, "edge"))
		s = strings.ReplaceAll(s, "bin/origin", filepath.Join(n.Bin, "origin"))

		files := []string{"regions", "log", "demo-city.mmdb", "ensembl.sqlite", "genomes/", "data/", "scores.yaml",
			"edge-asia.pid", "state/"}
		for _, name := range files {
			s = strings.ReplaceAll(s, "run/"+name, n.Dir+"/"+name) // keeps the slash of a data folder
		}
		return s
	}
	shell := func(where, command string) string {
		t.Helper()
		cmd := exec.Command("bash", "-e", "-o", "pipefail", "-c", here(command))
		cmd.Dir = n.Root
		cmd.Env = append(cmd.Environ(), "XDG_STATE_HOME="+n.userState())
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Errorf("%s: %s: %v\n%s", where, command, err, out)
		}
		return string(out)
	}
	_, err := exec.LookPath("dig")
	digs := err == nil

	// The README comes last, because it kills one region and adds another.
	var list []block
	for _, page := range slices.Sorted(maps.Keys(texts)) {
		if page != "README.md" {
			list = append(list, blocks(page, texts[page])...)
		}
	}
	list = append(list, blocks("README.md", texts["README.md"])...)

	for i, b := range list {
		where := fmt.Sprintf("%s:%d", b.page, b.line)
		switch {
		case b.language == "yaml":
			name, _, _ := strings.Cut(strings.TrimPrefix(b.text, "# "), "\n")
			if strings.HasPrefix(name, "regions/") {
				_, quoted, _ := strings.Cut(b.text, "\n")
				if err := hasLines(shell(where, "cat "+name), quoted); err != nil {
					t.Errorf("%s: %v", where, err)
				}
				continue
			}
			if name == "edge.yaml" {
				dir := t.TempDir()
				file := filepath.Join(dir, name)
				if err := os.WriteFile(file, []byte(b.text), 0o644); err != nil {
					t.Fatal(err)
				}
				if err := os.CopyFS(filepath.Join(dir, "regions"), os.DirFS(filepath.Join(n.Root, "regions"))); err != nil {
					t.Fatal(err)
				}
				shell(where, "bin/edge check --config "+file)
				continue
			}
			// Only the demo's folder is the test's own. Any other file would land in the source tree.
			if !strings.HasPrefix(name, "run/") {
				continue
			}
			if err := os.WriteFile(here(name), []byte(here(b.text)), 0o644); err != nil {
				t.Errorf("%s: %v", where, err)
			}
		case b.language == "go":
			t.Run("module", func(t *testing.T) { module(t, n.Root, b.text) })
		case b.language == "sh" && strings.HasPrefix(b.text, "dig ") && !digs:
			t.Logf("%s is skipped: dig is not installed; on Debian and Ubuntu: sudo apt-get install dnsutils", where)
		case b.language == "sh":
			hasKilled := false
			run := func() (out string) {
				for command := range strings.Lines(joinContinued.Replace(b.text)) {
					switch command, _, _ = strings.Cut(strings.TrimSpace(command), "    #"); {
					case strings.HasPrefix(command, "make run"), strings.HasPrefix(command, "make test"):
						// a dry run, because both targets are running already
						shell(where, "make --no-print-directory --dry-run "+strings.TrimPrefix(command, "make "))
					case strings.HasPrefix(command, "make edge REGION="):
						n.Edge(strings.TrimPrefix(command, "make edge REGION="))
					case strings.HasPrefix(command, "kill "):
						// The block may be repeated, but a process dies only once.
						if !hasKilled {
							shell(where, command)
						}
						hasKilled = true
					default:
						out += shell(where, command)
					}
				}
				return out
			}

			want := here(expectedOutput(list, i))
			check := func() error { return hasLines(run(), want) }

			if showsNetworkState.MatchString(b.text) {
				withPauses(t, routingLimit, where, check)
			} else if err := check(); err != nil {
				t.Errorf("%s: %v", where, err)
			}
		}
	}

	// The README's sentences tell where visitors go after its blocks, and after each command that starts an edge.
	const tokyo, saoPaulo = "133.39.1.1", "200.160.2.3"
	expectRegion := func(visitor, region string) {
		t.Helper()
		route := "bin/edge route " + visitor + " --navigate --admin 127.0.0.1:9081"
		withPauses(t, routingLimit, route, func() error {
			return hasLines(shell("README.md", route), "nearest  "+region)
		})
	}

	expectRegion(tokyo, "useast")

	startsEdge := regexp.MustCompile("`make edge REGION=([a-z]+) &`")
	for _, command := range startsEdge.FindAllStringSubmatch(texts["README.md"], -1) {
		n.Edge(command[1])
	}
	expectRegion(tokyo, "asia")
	expectRegion(saoPaulo, "brazil")
}
