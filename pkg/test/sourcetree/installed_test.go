package sourcetree_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
)

// TestInstalledLinksResolve checks the manual as the packages and make install lay it out.
func TestInstalledLinksResolve(t *testing.T) {
	dir := t.TempDir()
	if out, err := exec.Command(repository+"/deploy/package/docs.sh", dir).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}

	installed := readTree(t, os.DirFS(dir))
	for _, fault := range installed.brokenLinks() {
		t.Errorf("%s; deploy/package/docs.sh lists what is installed", fault)
	}

	// Only links to the Go source may become plain text.
	for _, page := range installed.pages() {
		text, err := os.ReadFile(filepath.Join(repository, page))
		if err != nil {
			t.Fatal(err)
		}
		original := readTree(t, fstest.MapFS{page: {Data: text}})

		kept := map[string]bool{}
		for _, l := range installed.links(page) {
			kept[l.written] = true
		}

		for _, l := range original.links(page) {
			isSource := inGoSource(page) || inGoSource(l.file)
			mayGo := isSource && !isMarkdown(l.file)
			if !kept[l.written] && !mayGo {
				t.Errorf("%s:%d: the installed page has lost its link to %s", page, l.line, l.written)
			}
		}
	}
}

func inGoSource(name string) bool {
	top, _, _ := strings.Cut(name, "/")
	return top == "cmd" || top == "pkg"
}
