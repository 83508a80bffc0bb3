package prefetchcmd

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/spf13/pflag"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/command/datasource"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/sim/standin"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/observe"
)

// releaseServer answers each request with its release, and with the given number of random bytes.
type releaseServer struct {
	*standin.Server
	release atomic.Int64
}

func startReleaseServer(t *testing.T, padding int64, hook func(standin.Request) *standin.Fault) *releaseServer {
	s := &releaseServer{}
	answer := func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `["release %d","`, s.release.Load())
		io.CopyN(base64.NewEncoder(base64.StdEncoding, w), rand.Reader, padding) // compression saves a quarter at most
		io.WriteString(w, `"]`)
	}

	s.Server = standin.Start(standin.Config{Origin: http.HandlerFunc(answer), Hook: hook, PerSecond: -1})
	t.Cleanup(s.Close)
	s.moveTo(115)
	return s
}

func (s *releaseServer) moveTo(release int) {
	s.release.Store(int64(release))
	s.SetRelease(release, nil)
}

// storedReleases returns the release of each ID's stored response, or "-".
func storedReleases(t *testing.T, dir string, pinned int, ids ...string) string {
	var list datasource.List
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	list.Add(flags)
	if err := flags.Parse([]string{"--offline", "--cache-dir", dir, "--release", fmt.Sprint(pinned)}); err != nil {
		t.Fatal(err)
	}

	config := origin.Config{Logger: slog.New(slog.DiscardHandler), Metrics: observe.NewMetrics("origin", "")}
	opened, err := list.Open(t.Context(), config, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer opened[0].Close()

	var releases []string
	for _, id := range ids {
		r, w := httptest.NewRequest(http.MethodGet, "/xrefs/id/"+id, nil), httptest.NewRecorder()
		r.Header.Set("Accept", apispec.JSON)
		opened[0].Handler.ServeHTTP(w, r)

		release := "-"
		fmt.Sscanf(w.Body.String(), `["release %3s`, &release)
		releases = append(releases, release)
	}
	return strings.Join(releases, " ")
}

func TestPrefetchChangesReleaseOnlyIfTold(t *testing.T) {
	t.Parallel()

	server, dir := startReleaseServer(t, 0, nil), t.TempDir()
	for _, step := range []struct {
		server          int
		id, flag        string
		code            int
		says            string
		served, only115 string // for the IDs A, B and C
	}{
		{115, "A", "0", 0, "1 fetched", "115 - -", "115 - -"},
		{116, "B", "0", 1, "--release 116", "115 - -", "115 - -"},
		{116, "B", "115", 1, "116, not 115", "115 - -", "115 - -"},
		{116, "B", "116", 0, "1 fetched", "- 116 -", "115 - -"},
		{115, "C", "0", 1, "--release 115", "- 116 -", "115 - -"},
		{115, "C", "115", 0, "still serves release 116", "- 116 -", "115 - 115"},
	} {
		server.moveTo(step.server)

		code, output := prefetchFrom(t.Context(), server.Server, dir, "/xrefs/id/"+step.id, "--release", step.flag)
		served, only115 := storedReleases(t, dir, 0, "A", "B", "C"), storedReleases(t, dir, 115, "A", "B", "C")
		if code != step.code || !strings.Contains(output, step.says) || served != step.served || only115 != step.only115 {
			t.Fatalf("%+v: exit code %d, serves %q and %q:\n%s", step, code, served, only115, output)
		}
	}
}

func TestPrefetchStopsAtSwitch(t *testing.T) {
	t.Parallel()

	var server *releaseServer
	server = startReleaseServer(t, 0, func(r standin.Request) *standin.Fault {
		if r.Path == "/xrefs/id/C" {
			server.moveTo(116)
		}
		return nil
	})

	dir := t.TempDir()
	prefetchFrom(t.Context(), server.Server, dir, "/xrefs/id/A")
	code, output := prefetchFrom(t.Context(), server.Server, dir, "/xrefs/id/A\n/xrefs/id/C")

	served := storedReleases(t, dir, 0, "A", "C")
	if code != 1 || !strings.Contains(output, "from release 115 to 116") || served != "115 -" {
		t.Errorf("exit code %d, serves %q:\n%s", code, served, output)
	}
}

func TestPrefetchEvictsNothing(t *testing.T) {
	t.Parallel()

	server, dir := startReleaseServer(t, 540_000, nil), t.TempDir()
	ids := strings.Split("A B C D E F G H I J K L M N O P Q R S T", " ")
	first := ids[:9]

	for _, step := range []struct {
		ids  []string
		size string
		code int
	}{
		{first, "8MiB", 0},
		{ids[9:10], "4MiB", 1}, // less than the folder holds
		{ids, "8MiB", 1},
	} {
		input := "/xrefs/id/" + strings.Join(step.ids, "\n/xrefs/id/")
		code, output := prefetchFrom(t.Context(), server.Server, dir, input, "--cache-size", step.size)

		advised := strings.Contains(output, "write --cache-size")
		served := storedReleases(t, dir, 0, first...)
		if code != step.code || advised != (code != 0) || strings.Contains(served, "-") {
			t.Fatalf("%+v: exit code %d, serves %q:\n%s", step, code, served, output)
		}
	}
}

func TestPrefetchIntoSmallCache(t *testing.T) {
	t.Parallel()

	server := standin.Start(standin.Config{Origin: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		io.WriteString(w, `["`)
		io.CopyN(hex.NewEncoder(w), rand.Reader, 300_000)
		io.WriteString(w, `"]`)
	})})
	defer server.Close()
	server.SetRelease(115, nil)

	var input strings.Builder
	for i := range 20 {
		fmt.Fprintf(&input, "/xrefs/id/G%d\n", i)
	}

	code, output := prefetchFrom(t.Context(), server, t.TempDir(), input.String(), "--cache-size", "4MiB")
	if code != 1 || !strings.Contains(output, "write --cache-size") {
		t.Errorf("exit code %d:\n%s", code, output)
	}
}

// prefetchFrom runs origin prefetch on standard input, and returns the exit code and all output.
func prefetchFrom(ctx context.Context, server *standin.Server, dir, input string, flags ...string) (int, string) {
	root := cli.NewRoot("origin", "", "")
	root.AddCommand(Command())
	root.SetIn(strings.NewReader(input))

	var stdout, stderr strings.Builder
	args := append([]string{"prefetch", "--upstream", server.URL, "--cache-dir", dir}, flags...)
	code := cli.Run(ctx, root, args, &stdout, &stderr)

	return code, stdout.String() + stderr.String()
}
