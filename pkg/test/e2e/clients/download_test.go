package clients

import (
	"bufio"
	"context"
	"flag"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/test/e2e"
)

var loadTime = flag.Duration("load-time", 0, "how long the download site delays each database in TestDownload")

// A downloader is a script in testdata/download that needs data of Ensembl's.
type downloader struct {
	file    string
	library string // of R; empty for Python
	isShort bool
	output  string
	folders string // from which it must download, each once; a species' name stands for its homologies
}

var downloaders = []downloader{
	{file: "rest.R", library: "httr", isShort: true,
		output:  "Braf: gene of 116\nBRAF Irak1\nnucleus\n",
		folders: "ensembl_ontology_116 homo_sapiens_core_116_38 mus_musculus_core_116_39"},
	{file: "mouse.R", library: "biomaRt",
		output:  "Braf|ENSMUSG00000002413|gene of 116\n",
		folders: "mus_musculus_core_116_39"},
	{file: "orthologues.R", library: "biomaRt",
		output:  "BRAF|ENSMUSG00000002413|Braf\nIRAK1|ENSMUSG00000031392|Irak1\n",
		folders: "homo_sapiens homo_sapiens_core_116_38 mus_musculus mus_musculus_core_116_39"},
	{file: "linked.R", library: "biomaRt",
		output:  "Braf|BRAF|gene of 105\nIrak1|IRAK1|gene of 105\n",
		folders: "homo_sapiens homo_sapiens_core_105_38 mus_musculus mus_musculus_core_105_39"},
	{file: "grch37.R", library: "biomaRt",
		output:  "BRAF|gene of GRCh37\n",
		folders: "homo_sapiens_core_116_37"},
	{file: "mart_requests.py",
		output: "Irak1\tIRAK1\n" +
			"GO:0005515\tmolecular_function\nGO:0005634\tcellular_component\nGO:0006468\tbiological_process\n",
		folders: "ensembl_ontology_116 homo_sapiens homo_sapiens_core_116_38 mus_musculus mus_musculus_core_116_39"},
}

// TestDownload runs each script under "origin run --download": from an empty cache, and then without the site.
func TestDownload(t *testing.T) {
	t.Parallel()

	if !isolate(t) {
		return
	}

	bin := t.TempDir()
	e2e.Build(t, e2e.Root(t), bin)
	files := siteFiles(t, 116, 105)

	ensembl := startMock(t)
	t.Cleanup(func() {
		if got := ensembl.take(); len(got) > 0 {
			t.Errorf("Ensembl got the requests %q, want none", got)
		}
	})

	for _, d := range downloaders {
		t.Run(d.file, func(t *testing.T) {
			if testing.Short() && !d.isShort {
				t.Skip("size: further loads, and R loads Bioconductor")
			}

			t.Parallel()
			d.test(t, filepath.Join(bin, "origin"), startSite(t, files))
		})
	}
}

func (d downloader) test(t *testing.T, program string, site *downloadSite) {
	check := []string{"python3", "--version"}
	if d.library != "" {
		check = []string{"Rscript", "--vanilla", "-e", fmt.Sprintf("find.package(%q)", d.library)}
	}
	need(t, check...)

	cache := t.TempDir()
	command := func() *exec.Cmd {
		cmd := exec.CommandContext(t.Context(), program, "run", "--download", "--from", site.URL+"/pub/", "--",
			check[0], filepath.Join("testdata", "download", d.file))
		cmd.Env = append(os.Environ(), "MIRRORNET_CACHE="+cache)
		return cmd
	}

	if got := runAndRelease(t, command(), site); got != d.output {
		t.Errorf("from an empty cache, it printed:\n%s\nwant:\n%s", got, d.output)
	}

	site.Close()
	if got := site.downloaded(); got != d.folders {
		t.Errorf("it downloaded %q, want %q", got, d.folders)
	}

	if got := run(t, command()); got != d.output {
		t.Errorf("without the site, it printed:\n%s\nwant:\n%s", got, d.output)
	}
}

var falseAlarm = regexp.MustCompile(`warning|refused|failed|origin load|run it again`)

// runAndRelease returns a run's output. It releases the site's files once the run has said what it waits for.
func runAndRelease(t *testing.T, cmd *exec.Cmd, site *downloadSite) string {
	var output strings.Builder
	cmd.Stdout = &output

	messages, err := cmd.StderrPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}

	for lines := bufio.NewScanner(messages); lines.Scan(); {
		t.Log(lines.Text())
		if strings.Contains(lines.Text(), "waits for") {
			site.release()
		}
		if falseAlarm.MatchString(lines.Text()) && !strings.Contains(lines.Text(), "only when a request needs them") {
			t.Errorf("the run said %q, want a clean summary", lines.Text())
		}
	}

	if err := cmd.Wait(); err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, &output)
	}
	return output.String()
}

// heldFile matches one file in each of the site's folders.
var heldFile = regexp.MustCompile(`(/gene\.txt|/term\.txt|protein_default\.homologies\.tsv)\.gz$`)

// A downloadSite stands for ftp.ensembl.org. No load from it can end before release is called.
type downloadSite struct {
	*httptest.Server
	release func()

	mu      sync.Mutex
	folders []string // of each held file
}

func startSite(t *testing.T, files fs.FS) *downloadSite {
	held, release := context.WithCancel(t.Context())
	s := &downloadSite{release: release}

	s.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet && heldFile.MatchString(r.URL.Path) {
			s.mu.Lock()
			s.folders = append(s.folders, path.Base(path.Dir(r.URL.Path)))
			s.mu.Unlock()

			select {
			case <-held.Done():
				time.Sleep(*loadTime)
			case <-time.After(time.Minute):
				t.Errorf("%s was held for a minute, and the run has not said that it waits", r.URL.Path)
				release()
			}
		}
		http.FileServerFS(files).ServeHTTP(w, r)
	}))

	t.Cleanup(s.Close)
	return s
}

// downloaded returns the sorted names of the folders, once for each download.
func (s *downloadSite) downloaded() string {
	s.mu.Lock()
	defer s.mu.Unlock()

	slices.Sort(s.folders)
	return strings.Join(s.folders, " ")
}
