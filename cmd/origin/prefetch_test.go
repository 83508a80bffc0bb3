package main

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/sample"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/command/prefetchcmd"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/test/sim/standin"
	"mirrornet/pkg/util/cli"
)

// prefetchFrom runs origin prefetch on standard input, and returns the exit code and all output.
func prefetchFrom(ctx context.Context, server *standin.Server, dir, input string, flags ...string) (int, string) {
	root := cli.NewRoot("origin", "", "")
	root.AddCommand(prefetchcmd.Command())
	root.SetIn(strings.NewReader(input))

	var stdout, stderr strings.Builder
	args := append([]string{"prefetch", "--upstream", server.URL, "--cache-dir", dir}, flags...)
	code := cli.Run(ctx, root, args, &stdout, &stderr)

	return code, stdout.String() + stderr.String()
}

func startSampleServer(t *testing.T, config standin.Config) *standin.Server {
	genome, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: sampleFile(t)})
	must(t, err)
	t.Cleanup(func() { genome.Close() })

	config.Origin, err = origin.New(origin.Config{Modules: all.Modules(), Genome: genome})
	must(t, err)

	server := standin.Start(config)
	server.SetRelease(sample.Release, nil)
	t.Cleanup(server.Close)

	return server
}

func TestPrefetchThenServeOffline(t *testing.T) {
	t.Parallel()

	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()

	server := startSampleServer(t, standin.Config{Hook: func(r standin.Request) *standin.Fault {
		if strings.HasPrefix(r.Path, "/xrefs") {
			interrupt()
		}
		return nil
	}})

	const known = "ENSG00000157764\nBRAF\n/sequence/id/ENST00000288602?type=cds\n"
	dir := t.TempDir()
	for _, c := range []struct {
		input string
		code  int
		want  string
	}{
		{"/xrefs/id/ENSG00000157764", 130, "again to resume"},
		{known + "ENSG99999999999", 3, "stdin:4: /lookup/id/ENSG99999999999: ID 'ENSG9"},
		{known + "two words", 1, `stdin:4: "two words" is not an ID`},
		{known, 0, "0 fetched, 3 already stored"},
	} {
		server.ResetLog()

		code, output := prefetchFrom(ctx, server, dir, c.input)
		if code != c.code || !strings.Contains(output, c.want) {
			t.Fatalf("%q: exit code %d, want %d and %q:\n%s", c.input, code, c.code, c.want, output)
		}
		ctx = t.Context()
	}

	asked := server.Log().IDs()
	if len(asked) > 0 {
		t.Errorf("the last run asked for %v", asked)
	}
	server.Close()

	copied := filepath.Join(t.TempDir(), "copy")
	must(t, os.CopyFS(copied, os.DirFS(dir)))
	checkOffline(t, copied)
}

func checkOffline(t *testing.T, dir string) {
	offline := openOffline(t, dir)

	for _, c := range []struct{ method, target, body, want string }{
		{"GET", "/lookup/id/ENSG00000157764", "", `"BRAF"`},
		{"POST", "/lookup/id", `{"ids":["ENSG00000157764"]}`, `"BRAF"`},
		{"POST", "/lookup/id", `{"ids":["ENSG99999999999"]}`, `"ENSG99999999999":null`},
		{"POST", "/sequence/id?type=cds", `{"ids":["ENST00000288602"]}`, `"seq":"ATG`},
		{"GET", "/lookup/id/ENSG99999999999", "", "not found"},
		{"GET", "/lookup/symbol/homo_sapiens/BRAF", "", `"ENSG00000157764"`},
		{"GET", "/lookup/id/ENSG00000139618", "", "not in th"},
	} {
		w := askJSON(offline, c.target, c.body)
		if !strings.Contains(w.Body.String(), c.want) {
			t.Errorf("%s %s: %d %s", c.method, c.target, w.Code, w.Body)
		}
	}
}
