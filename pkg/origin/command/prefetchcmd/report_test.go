package prefetchcmd

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/spf13/cobra"

	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/origin/command/datasource"
	"mirrornet/pkg/origin/flagvalue"
	"mirrornet/pkg/origin/upstream"
	"mirrornet/pkg/origin/upstream/mirror"
	"mirrornet/pkg/origin/upstream/prefetch"
	"mirrornet/pkg/util/cli"
)

// ending returns the exit code and the message of a command that ends with err.
func ending(t *testing.T, err error) string {
	var stderr strings.Builder
	root := cli.NewRoot("origin", "", "")
	root.AddCommand(&cobra.Command{Use: "end", RunE: func(*cobra.Command, []string) error { return err }})
	return fmt.Sprint(cli.Run(t.Context(), root, []string{"end"}, io.Discard, &stderr), " ", stderr.String())
}

func TestExitCodeOfARun(t *testing.T) {
	done, stop := prefetch.Result{Fetched: 6, Present: 4}, errors.New("stop")

	for _, c := range []struct {
		result  prefetch.Result
		stopped error
		disk    disk.Stats
		want    string
	}{
		{done, nil, disk.Stats{}, "0 "},
		{prefetch.Result{Unknown: 1}, nil, disk.Stats{},
			"3 origin: the listed requests are unknown or refused"},
		{prefetch.Result{Unknown: 1, Failed: 1}, nil, disk.Stats{}, "1 origin: the listed lines"},
		{prefetch.Result{FailedBatches: 1}, nil, disk.Stats{}, "1 origin: the listed lines"},
		{done, stop, disk.Stats{}, "1 origin: stop; batches are left"},
		{prefetch.Result{Present: 3}, stop, disk.Stats{}, "1 origin: stop; 7 requests are left"},
		{done, nil, disk.Stats{Errors: 1, Refused: 2, Dropped: 4}, "1 origin: 7 writes"},
		{done, nil, disk.Stats{Dropped: 1}, "1 origin: 1 write "},
		{done, nil, disk.Stats{TooLarge: 1}, "1 origin: the cache"},
		{done, nil, disk.Stats{Evictions: 1, TooLarge: 2, Limit: 8 << 20}, "1 origin: the cache of 8 MiB is full " +
			"and has dropped 3 responses, which the list may need; write --cache-size 13MiB or more"},
	} {
		r := newReporter(&prefetch.List{Requests: make([]prefetch.Request, 10)}, io.Discard, io.Discard)
		r.begin("115", func() disk.Stats { return c.disk })
		if got := ending(t, r.end(c.result, c.stopped)); !strings.HasPrefix(got, c.want) {
			t.Errorf("%q, want %q", got, c.want)
		}
	}
}

func TestReportOfARun(t *testing.T) {
	line := func(n int, text string) []prefetch.Problem {
		return []prefetch.Problem{{File: "f", Line: n, Text: text}}
	}

	synctest.Test(t, func(t *testing.T) {
		var stdout, stderr strings.Builder
		r := newReporter(&prefetch.List{Requests: make([]prefetch.Request, 1000), Posts: 1, Ignored: 1,
			Headings: line(1, "a heading"), Problems: line(5, "a date")}, &stdout, &stderr)

		diskTier := disk.Stats{Entries: 10, Bytes: 10 << 20, Limit: 1000 << 20}
		r.begin("115", func() disk.Stats { return diskTier })
		for _, counts := range []prefetch.Counts{
			{Present: 200}, {Present: 200, Fetched: 200}, {Present: 200, Fetched: 400}, {Present: 200, Fetched: 800},
		} {
			time.Sleep(10 * time.Second)
			r.show(counts)
			if counts.Fetched == 200 {
				diskTier.Limit = 900 << 20
			}
		}
		r.end(prefetch.Result{Fetched: 790, Present: 200, Unknown: 6, Failed: 4,
			FailedBatches: 2, Pages: 1, Problems: line(3, "unknown")}, nil)

		const want = `f:1: a heading
warning: 1 POST request is left out, because a log lacks the IDs
1 line of the log holds no valid GET request of the API
warning: 1 line cannot be read; the first is f:5: a date
1000 requests for release 115
 20 %  200 of 1000
 40 %  400 of 1000  10 a second  1 minute left
warning: the cache of 900 MiB seems too small for the list; write --cache-size 1501MiB or more
 60 %  600 of 1000  13 a second  30 seconds left
100 %  1000 of 1000  storing the batches
pages of genes stored: 1
release 115: 790 fetched, 200 already stored, 6 unknown or refused, 7 failed, in 40 seconds
`
		if stderr.String() != want || stdout.String() != "f:3: unknown\nf:5: a date\n" {
			t.Errorf("got\n%s%s", &stderr, &stdout)
		}
	})
}

func TestWhichReleaseMayBeFetched(t *testing.T) {
	for _, c := range []struct{ wanted, stored, server, data, refusal string }{
		{"", "", "115", "", ""},
		{"", "", "", "", ""},
		{"", "115", "115", "", ""},
		{"116", "115", "116", "sample", ""},
		{"115", "", "", "", "remove --release"},
		{"115", "115", "116", "", "has release 116, not 115; write --release 116, or name the archive of release 115"},
		{"115", "115", "115", "sample", "other data"},
		{"", "115", "116", "", "holds release 115, but the upstream server has 116"},
		{"", "115", "116", "", "with --release 116"},
		{"", "115", "", "", "has none; nothing was changed. Check --upstream"},
		{"", "115", "none", "", "Check --upstream"},
	} {
		err := checkRelease(c.wanted, upstream.Release{Name: c.stored}, upstream.Release{Name: c.server, Data: c.data})
		if (err == nil) != (c.refusal == "") || !strings.Contains(fmt.Sprint(err), c.refusal) {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func TestRunsThatEndBeforeAnyRequest(t *testing.T) {
	server, dir := startReleaseServer(t, 0, nil), t.TempDir()
	file := filepath.Join(t.TempDir(), "dates")
	if err := os.WriteFile(file, []byte("1-Mar\n"), 0o644); err != nil {
		t.Fatal(err)
	}

	for _, c := range []struct {
		flag string
		code int
		says string
	}{
		{"--offline", 2, "belongs to origin serve"},
		{"--upstream=", 2, "--upstream is missing"},
		{"--cache-dir=", 2, "--cache-dir is missing"},
		{"--species=", 2, "--species is empty"},
		{"--release=-1", 2, "--release -1"},
		{file, 1, "dates:1: "},
	} {
		code, output := prefetchFrom(t.Context(), server.Server, dir, "A", c.flag)
		if code != c.code || !strings.Contains(output, c.says) || len(server.Log()) > 0 {
			t.Errorf("%+v: exit code %d:\n%s", c, code, output)
		}
	}
}

func TestFolderKeepsServingItsLatestRelease(t *testing.T) {
	server, dir := startReleaseServer(t, 0, nil), t.TempDir()
	for _, step := range []struct {
		release int
		warns   bool
	}{{115, false}, {116, false}, {115, true}} {
		server.moveTo(step.release)
		code, output := prefetchFrom(t.Context(), server.Server, dir, "/xrefs/id/A",
			"--release", fmt.Sprint(step.release), "--upstream-per-second", "1000")
		if code != 0 || strings.Contains(output, "still serves release 116") != step.warns {
			t.Fatalf("%+v: exit code %d:\n%s", step, code, output)
		}
	}

	// A mirror leaves a twentieth of its size free.
	logger := slog.New(slog.DiscardHandler)
	stored, err := mirror.Inspect(t.Context(), mirror.Config{URL: server.URL, Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	for surplus, want := range []string{"write --cache-size 1MiB or more", "holds release 116"} {
		size := flagvalue.Size(stored.Bytes*21/20 - 1 + int64(surplus))
		flags := datasource.UpstreamFlags{URL: server.URL, CacheDir: dir, CacheSize: size}
		if err := fillMirror(t.Context(), flags, logger, nil, nil); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%d bytes for %d: %v", size, stored.Bytes, err)
		}
	}
}
