//go:build linux

package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"

	"mirrornet/pkg/genomedb/folder"
)

func (r *rig) pull(ctx context.Context) (result, error) {
	return run(ctx, r.origin, "pull", r.url, "--db", r.path("copy"), "--public-key", r.key)
}

// pipeThroughTools fetches, unpacks, stores and hashes each file in one pipeline.
func (r *rig) pipeThroughTools(ctx context.Context, files []folder.File) (result, error) {
	const script = `set -e -o pipefail; url=$1; mkdir "$2"; cd "$2"; shift 2
		for path; do curl -sSf "$url/$path" | zstd -d | tee "${path##*/}.plain" | sha256sum; done`

	args := []string{"bash", "-c", script, "bash", r.url, r.path("copy")}
	var want strings.Builder
	for _, f := range files {
		args = append(args, f.CompressedPath())
		want.WriteString(f.SHA256 + "  -\n")
	}

	piped, err := run(ctx, args...)
	if err == nil && piped.output != want.String() {
		err = fmt.Errorf("sha256sum printed other hashes than the manifest has:\n%s", piped.output)
	}
	return piped, err
}

// compare publishes the source, and measures both ways to copy it. It leaves a replica.
func (r *rig) compare(ctx context.Context, out io.Writer) error {
	published, err := r.publish(ctx)
	if err != nil {
		return err
	}
	files, _, err := r.files()
	if err != nil {
		return err
	}

	var tools, pulls []result
	for range r.rounds {
		os.RemoveAll(r.path("copy"))
		piped, err := r.pipeThroughTools(ctx, files)
		if err != nil {
			return err
		}

		os.RemoveAll(r.path("copy"))
		pulled, err := r.pull(ctx)
		if err != nil {
			return err
		}
		tools, pulls = append(tools, piped), append(pulls, pulled)
	}

	summary, _, _ := strings.Cut(published.output, "\n")
	fmt.Fprintf(out, "%s\n\n", summary)

	t := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "\tseconds\trange\tCPU seconds\tpeak MiB")
	printRow(t, "origin publish", []result{published})
	pulled := printRow(t, "origin pull", pulls)
	piped := printRow(t, "curl | zstd -d | tee | sha256sum", tools)
	fmt.Fprintf(t, "pull / tools\t%.2f\t\t%.2f\t\n\n", pulled.Wall.Seconds()/piped.Wall.Seconds(),
		pulled.CPU.Seconds()/piped.CPU.Seconds())
	return t.Flush()
}

// printRow prints and returns the median round. The memory is that of the largest process in any round.
func printRow(w io.Writer, name string, rounds []result) result {
	slices.SortFunc(rounds, func(a, b result) int { return cmp.Compare(a.Wall, b.Wall) })
	fastest, slowest := rounds[0], rounds[len(rounds)-1]
	median := rounds[len(rounds)/2]
	largest := slices.MaxFunc(rounds, func(a, b result) int { return cmp.Compare(a.PeakKiB, b.PeakKiB) })

	fmt.Fprintf(w, "%s\t%.2f\t%.2f to %.2f\t%.2f\t%d\n", name, median.Wall.Seconds(), fastest.Wall.Seconds(),
		slowest.Wall.Seconds(), median.CPU.Seconds(), largest.PeakKiB>>10)
	return median
}

// update changes one species, and lists the requests of the next pull. It fails if that fetches more than two files.
func (r *rig) update(ctx context.Context, out io.Writer) error {
	if err := r.load(ctx, 1, "second"); err != nil {
		return err
	}
	if _, err := r.publish(ctx); err != nil {
		return err
	}

	r.takeRequests()
	pulled, err := r.pull(ctx)
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "After one species changed, a pull takes %.2f seconds:\n%s", pulled.Wall.Seconds(), pulled.output)

	asked := r.takeRequests()
	for _, path := range asked {
		info, err := os.Stat(filepath.Join(r.path("source"), path))
		if err != nil {
			return err
		}
		fmt.Fprintf(out, "  GET %s, %d bytes\n", path, info.Size())
	}

	if len(asked) > 4 {
		return fmt.Errorf("%d requests instead of those for the signature, manifest, species and index", len(asked))
	}
	return nil
}
