package clients

import (
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"mirrornet/pkg/test/e2e"
)

// downloadBlock matches the README's command for real data, its output, and the data folder that the text then names.
var downloadBlock = regexp.MustCompile("(?s)```sh download\n(.*?)```\n```text\n(.*?)```.*?`make run DB=(.*?)`")

// TestREADMEDownload runs that command as it is printed, in an empty home folder.
func TestREADMEDownload(t *testing.T) {
	t.Parallel()
	need(t, "python3", "--version")

	if !isolate(t) {
		return
	}

	readme, err := os.ReadFile(filepath.Join(e2e.Root(t), "README.md"))
	block := downloadBlock.FindStringSubmatch(string(readme))
	if block == nil {
		t.Fatalf("README.md has no match of %s: %v", downloadBlock, err)
	}
	command, want := block[1], block[2]

	home, bin := t.TempDir(), t.TempDir()
	e2e.Build(t, e2e.Root(t), bin)
	if err := os.Symlink(bin, filepath.Join(home, "bin")); err != nil {
		t.Fatal(err)
	}

	ensembl := startMock(t)
	ensembl.mu.Lock()
	ensembl.files = http.FileServerFS(siteFiles(t, 116))
	ensembl.mu.Unlock()

	shell := func(text string) string {
		cmd := exec.CommandContext(t.Context(), "sh", "-c", text)
		cmd.Dir = home
		cmd.Env = []string{"HOME=" + home, "PATH=" + os.Getenv("PATH"), "SSL_CERT_FILE=" + ensembl.roots}
		return run(t, cmd)
	}

	if got := shell(command); got != want {
		t.Errorf("the first run printed %q, want %q", got, want)
	}
	ensembl.take()

	if got := shell(command); got != want {
		t.Errorf("the second run printed %q, want %q", got, want)
	}
	if got := ensembl.take(); len(got) > 0 {
		t.Errorf("the second run asked Ensembl for %q, want nothing", got)
	}

	if got := shell("bin/origin data list --db " + block[3]); !strings.Contains(got, "saccharomyces_cerevisiae") {
		t.Errorf("%s holds %s, want yeast", block[3], got)
	}
}
