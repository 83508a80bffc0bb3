package table

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/info"
	"mirrornet/pkg/origin/ensembl/lookup"
	"mirrornet/pkg/test/kit/goldentest"
)

// readers print the names, strands and descriptions of a URL's table, with the default options of their library.
var readers = []struct {
	name, query string
	command     []string
}{
	{"read.delim", "", []string{"Rscript", "--vanilla", "-e", strings.Replace(rReader, "READ", "read.delim", 1)}},
	{"read.csv", "content-type=text/csv",
		[]string{"Rscript", "--vanilla", "-e", strings.Replace(rReader, "READ", "read.csv", 1)}},
	{"csv.excel_tab", "", []string{"python3", "-c", strings.Replace(pythonReader, "DIALECT", "excel-tab", 1)}},
	{"csv.excel", "content-type=text/csv",
		[]string{"python3", "-c", strings.Replace(pythonReader, "DIALECT", "excel", 1)}},
}

const (
	rReader = `x <- READ(Sys.getenv("TABLE")); stopifnot(is.integer(x$strand)); ` +
		`writeLines(paste(x$gene_name, x$strand, x$gene_description, sep = "|"))`

	pythonReader = `
import csv, io, os, urllib.request
with urllib.request.urlopen(os.environ["TABLE"]) as response:
    for row in csv.DictReader(io.TextIOWrapper(response, "utf-8"), dialect="DIALECT"):
        print(row["gene_name"], int(row["strand"]), row["gene_description"], sep="|")`
)

func TestRAndPythonReadTheURL(t *testing.T) {
	const want = `ALPHA|-1|"Quoted" start and a line
SEPT2|1|5'-nucleotidase #2, 3" long; <b>bold</b>
|1|
'=1+1|1|'-2+3, "x"
ALPHA|1|ALPHA on a patch
`

	onAwkwardGenome(t, func(t *testing.T, h http.Handler) {
		if !strings.HasSuffix(t.Name(), "folder") { // TestResponses shows that the others send the same bytes
			return
		}
		server := httptest.NewServer(h)
		defer server.Close()

		for _, reader := range readers {
			t.Run(reader.name, func(t *testing.T) {
				if _, err := exec.LookPath(reader.command[0]); err != nil {
					t.Skipf("%s is not installed", reader.command[0])
				}

				cmd := exec.Command(reader.command[0], reader.command[1:]...)
				cmd.Env = append(os.Environ(), "no_proxy=*", "TABLE="+server.URL+"/table/human/genes?"+reader.query)
				got, err := cmd.CombinedOutput() // a warning fails too
				if err != nil || string(got) != want {
					t.Errorf("%v:\n%s\nwant:\n%s", err, got, want)
				}
			})
		}
	})
}

// pausedClient stops at the first bytes of a response, until resume is closed.
type pausedClient struct {
	*httptest.ResponseRecorder
	paused, resume chan struct{}
}

func (c *pausedClient) Write(b []byte) (int, error) {
	if c.Body.Len() == 0 {
		close(c.paused)
		<-c.resume
	}
	return c.ResponseRecorder.Write(b)
}

// longList gives 3 MB of exons, so the origin begins to send them before it has read them all.
var longList = idList(slices.Repeat([]string{"BRAF"}, 1000))

func newOrigin(t *testing.T, cfg origin.Config) *origin.Handler {
	h, err := origin.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return h
}

func TestSlowClientAndFailingDatabase(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		genome := goldentest.SampleGenome(t)
		h := newOrigin(t, origin.Config{Modules: []ensembl.Module{Module()}, Genome: genome, Workers: 1})

		slow := &pausedClient{httptest.NewRecorder(), make(chan struct{}), make(chan struct{})}
		ended := make(chan any)
		go func() {
			defer func() { ended <- recover() }()
			h.ServeHTTP(slow, newRequest("/table/human/exons", longList))
		}()
		<-slow.paused

		if len(lines(t, h, "/table/human/exons", `{"ids": ["BRCA2"]}`)) == 0 {
			t.Error("another client gets no rows")
		}

		genome.Close()
		close(slow.resume)

		cause, _ := (<-ended).(error)
		if !errors.Is(cause, http.ErrAbortHandler) {
			t.Errorf("the response ended with %v after %d bytes; want an aborted connection", cause, slow.Body.Len())
		}
	})
}

func TestUpstreamWithoutTables(t *testing.T) {
	genome := goldentest.SampleGenome(t)
	upstream := newOrigin(t, origin.Config{Modules: []ensembl.Module{info.Module()}, Genome: genome})
	modules := []ensembl.Module{info.Module(), Module()}

	mirror := newOrigin(t, origin.Config{Modules: modules, Upstream: upstream})
	partial := newOrigin(t, origin.Config{Modules: modules, Genome: genome, Upstream: upstream})
	private := newOrigin(t, origin.Config{Modules: append(modules, lookup.Module()), NoForward: []string{"lookup"},
		Upstream: goldentest.Serve(t, Module(), genome)})
	partial.SetFallbackRelease(genome.ReleaseName(), genome.Data(), nil)

	for _, tt := range []struct {
		h            http.Handler
		target, body string
		status       int
		want         string
	}{
		{mirror, "human/genes", "", 404, "origin load"},
		{mirror, "human/xrefs", `{"ids": ["BRAF"]}`, 404, "origin load"},
		{private, "human/genes", "", 200, "BRAF"},
		{private, "human/genes", `{"ids": ["BRAF"]}`, 404, "origin load"},
		{partial, "zebrafish/genes", "", 404, "origin load"},
		{partial, "human/genes", "", 200, "BRAF"},
		{partial, "human/genes", `{"ids": ["BRAF", "unknown"]}`, 200, "unknown\tnot_found"},
		{partial, "human/genes?columns=symbol", "", 400, "no column 'symbol'"},
		{partial, "human/genes?biotypes=x", "", 400, "no parameter 'biotypes'"},
	} {
		w := ask(tt.h, "/table/"+tt.target, tt.body)
		body := w.Body.String()
		if w.Code != tt.status || !strings.Contains(body, tt.want) {
			t.Errorf("%s %s: %d %.300s; want %d with %q", tt.target, tt.body, w.Code, body, tt.status, tt.want)
		}
	}
}
