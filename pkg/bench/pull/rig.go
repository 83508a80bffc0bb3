//go:build linux

package main

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"

	"mirrornet/pkg/bench/internal/generated"
	"mirrornet/pkg/genomedb/folder"
	"mirrornet/pkg/internal/testkit/testproc"
)

// A generated species has this many transcripts for each MB of -mb. About ten species make the data.
const transcriptsPerMB = 40

// rig is a published folder on a web server.
type rig struct {
	options
	dir      string
	url, key string

	mu    sync.Mutex
	asked []string // the paths of the server's requests
}

func (r *rig) path(name string) string { return filepath.Join(r.dir, name) }

// result is what a program printed and cost.
type result struct {
	testproc.Usage
	output string
}

func run(ctx context.Context, args ...string) (result, error) {
	syscall.Sync() // earlier writes must not delay this program

	var output strings.Builder
	usage, _, err := testproc.Run(ctx, testproc.Command{Args: args, Stdout: &output})
	return result{usage, output.String()}, err
}

// files lists the files of the source.
func (r *rig) files() (files []folder.File, bytes int64, err error) {
	snapshot, err := folder.Open(r.path("source"))
	if err != nil {
		return nil, 0, err
	}
	defer snapshot.Close()

	files = snapshot.Manifest.Files()
	for _, f := range files {
		bytes += f.Size
	}
	return files, bytes, nil
}

// fill makes the source, with at least one generated species.
func (r *rig) fill(ctx context.Context) error {
	if r.db != "" {
		const link = `mkdir "$2" && cp -Rl "$1"/databases "$1"/ids.* "$2" && cp "$1"/manifest.json "$2"`
		if _, err := run(ctx, "sh", "-c", link, "sh", r.db, r.path("source")); err != nil {
			return err
		}
	}

	err := generated.Write(ctx, r.path("genes.gff3"), r.path("genome.fa"), int(r.megabytes)*transcriptsPerMB)
	if err != nil {
		return err
	}

	for n := 1; ; n++ {
		if err := r.load(ctx, n, "first"); err != nil {
			return err
		}

		_, size, err := r.files()
		if err != nil || size >= r.megabytes*1e6 {
			return err
		}
	}
}

// load adds or replaces a generated species.
func (r *rig) load(ctx context.Context, number int, assembly string) error {
	species := fmt.Sprint("bench_genome", number)
	fmt.Fprintln(os.Stderr, "loading", species)

	_, err := run(ctx, r.origin, "load", "--annotation", r.path("genes.gff3"), "--fasta", r.path("genome.fa"),
		"--species", species, "--assembly", assembly, "--db", r.path("source")+"/")
	return err
}

func (r *rig) publish(ctx context.Context) (result, error) {
	published, err := run(ctx, r.origin, "publish", "--db", r.path("source"), "--key-file", r.path("key"))
	if err != nil {
		return published, err
	}

	words := strings.Fields(published.output)
	r.key = words[len(words)-1]
	return published, nil
}

// serve starts a web server for the source on loopback.
func (r *rig) serve() (stop func()) {
	files := http.FileServer(http.Dir(r.path("source")))

	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		r.mu.Lock()
		r.asked = append(r.asked, strings.TrimPrefix(req.URL.Path, "/"))
		r.mu.Unlock()

		files.ServeHTTP(w, req)
	}))

	r.url = server.URL
	return server.Close
}

// takeRequests returns the paths that were asked for since its last call.
func (r *rig) takeRequests() []string {
	r.mu.Lock()
	defer r.mu.Unlock()

	asked := r.asked
	r.asked = nil
	return asked
}
