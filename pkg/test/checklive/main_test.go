package main

import (
	"flag"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"mirrornet/pkg/genome/load/organismsite"
	"mirrornet/pkg/test/sim/standin"
)

var update = flag.Bool("update", false, "rewrite the golden file")

func TestAgainstStandIns(t *testing.T) {
	data, healthy := sampleOrigin(t), healthyFiles(t)
	fresh := func() *standIns {
		rest := standin.New(standin.Config{Origin: data, PerSecond: -1})
		return &standIns{files: maps.Clone(healthy), rest: rest, replaced: map[string]http.Handler{}}
	}

	t.Run("healthy", func(t *testing.T) { checkHealthy(t, fresh()) })
	t.Run("archive", func(t *testing.T) { checkArchive(t, fresh()) })
	t.Run("endless folders", func(t *testing.T) { checkEndlessFolders(t, fresh()) })
	t.Run("refusal", func(t *testing.T) { checkRefusal(t, fresh()) })

	t.Run("outage", func(t *testing.T) { checkOutages(t, fresh) })
	t.Run("failing REST server", func(t *testing.T) { checkFailingREST(t, fresh) })
	t.Run("fault beside an outage", func(t *testing.T) { checkFaultBesideOutage(t, fresh()) })

	for _, f := range append(restFaults(), downloadFaults...) {
		t.Run(f.name, func(t *testing.T) {
			s := fresh()
			f.cause(s)
			faultySite, _, _ := strings.Cut(f.line, ":")
			status, output := s.check(t, faultySite)

			failed := linesOf(output, "FAIL")
			want := regexp.MustCompile("^FAIL  " + strings.ReplaceAll(regexp.QuoteMeta(f.line), "…", ".*"))
			if status != 1 || len(failed) != 1 || !want.MatchString(failed[0]) {
				t.Errorf("got status %d and %q, want status 1 and the one failure %q", status, failed, f.line)
			}

			if strings.Contains(output, "secret") || len(linesOf(output, "skip")) > 0 {
				t.Errorf("the output shows the password, or skips an assumption:\n%s", output)
			}
		})
	}
}

func linesOf(output, mark string) []string {
	return regexp.MustCompile("(?m)^"+mark+" .*").FindAllString(output, -1)
}

func checkHealthy(t *testing.T, s *standIns) {
	const golden = "testdata/healthy.txt"

	status, output := s.check(t)
	if status != 0 || !strings.Contains(output, fmt.Sprintf("; %d requests in ", len(s.log))) {
		t.Fatalf("got status %d, want 0 and a count of %d requests:\n%s", status, len(s.log), output)
	}

	// The version and the times vary. How many rows fit into a range depends on the compressor.
	_, got, _ := strings.Cut(output, "\n\n")
	got = got[:strings.LastIndex(got, " in ")] + "\n"
	got = regexp.MustCompile(`\([\d,]{2,} (row|gene|sequence|record|block)s\)`).ReplaceAllString(got, "(many ${1}s)")
	got = regexp.MustCompile(`checksum \(.*\)`).ReplaceAllString(got, "checksum (SUM)")

	if *update {
		os.WriteFile(golden, []byte(got), 0o644)
	}
	want, err := os.ReadFile(golden)
	if got != string(want) {
		t.Errorf("the output differs from %s (%v):\n%s", golden, err, got)
	}

	seen := map[string]bool{}
	for _, r := range s.log {
		request := r.Method + " " + r.URL.Path
		hasRows := strings.HasSuffix(request, "gz") && !strings.HasSuffix(request, ".sql.gz")
		isWholeDownload := r.Method == http.MethodGet && hasRows && r.Header.Get("Range") == ""
		isRepeated := seen[request] && r.Method != http.MethodPost && r.Header.Get("If-Range") == ""

		if isWholeDownload || isRepeated || r.UserAgent() != userAgent {
			t.Errorf("%s by %q: whole download %t, repeated %t; want neither, by %q", request, r.UserAgent(),
				isWholeDownload, isRepeated, userAgent)
		}
		seen[request] = true
	}
}

// checkArchive moves the REST server, as the addresses of Ensembl's archives do.
func checkArchive(t *testing.T, s *standIns) {
	s.replaced["rest"] = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/moved/") {
			http.StripPrefix("/moved", s.usual("rest")).ServeHTTP(w, r)
			return
		}
		standin.Archive("/moved").ServeHTTP(w, r)
	})

	if status, output := s.check(t); status != 0 {
		t.Errorf("got status %d, want 0:\n%s", status, output)
	}
}

func checkEndlessFolders(t *testing.T, s *standIns) {
	s.replaced["dumps"] = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		for i := range 10 {
			fmt.Fprintf(w, `<a href="folder%d/">`, i)
		}
	})

	status, output := s.check(t)
	want := "skip  grch37: the listings lead to core of human in release 116: the check has reached its limit of 100"
	if status != 1 || len(s.log) > 100 || !strings.Contains(output, want) {
		t.Errorf("got status %d after %d requests, want 1 after at most 100, and %q:\n%s", status, len(s.log),
			want, output)
	}
}

func checkRefusal(t *testing.T, s *standIns) {
	s.rest.FailNext(nil, standin.Banned)

	status, output := s.check(t)
	want := "skip  rest: POST /lookup/id can be split by element: SITE refused an earlier request with status 403"
	if status != 1 || len(s.rest.Log()) != 2 || len(linesOf(output, "FAIL")) != 0 || !strings.Contains(output, want) {
		t.Errorf("got status %d after %d requests, want 1 after 2, no failure and %q:\n%s", status, len(s.rest.Log()),
			want, output)
	}
}

func TestArchives(t *testing.T) {
	s := &standIns{files: files{}}
	add := func(name string, release int) {
		s.files.put(fmt.Sprintf("archives/release-%[1]d/mysql/"+name+"/CHECKSUMS", release), "")
	}

	for release := oldestArchive; release <= lastDumps; release++ {
		add("homo_sapiens_core_%[1]d_38", release)
		add("mus_musculus_core_%[1]d_39", release)
		add("mus_musculus_aj_core_%[1]d_1", release)
	}
	add("homo_sapiens_core_%[1]d_37", 112)
	add("mus_musculus_core_%[1]d_38", 103)

	status, output := s.check(t, "archives")
	failed := linesOf(output, "FAIL")
	if status != 1 || len(s.log) != 42 || len(failed) != 1 || !strings.Contains(failed[0], "release 103") {
		t.Errorf("got status %d after %d requests, want 1 after 42, for release 103:\n%s", status, len(s.log), output)
	}
}

func TestWrongFlags(t *testing.T) {
	for args, want := range map[string]string{
		"":                                  "no site has an address",
		"-release 115 -rest=":               "no site has an address",
		"-rest 127.0.0.1:1":                 `-rest is "127.0.0.1:1": write`,
		"-dumps ftp://127.0.0.1/":           `-dumps is "ftp://127.0.0.1/": write`,
		"-dumps http://127.0.0.1/?a=b":      "without a query",
		"-ftp http://127.0.0.1/":            "the flags are -release, -genomes, -dumps",
		"http://127.0.0.1/":                 "needs one of -genomes",
		"-rest http://127.0.0.1 -release 0": "-release is 0",
	} {
		_, err := parseFlags(strings.Fields(args), io.Discard)
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%q: got %v, want %q", args, err, want)
		}
	}
}

// TestAddressesOfMake prints a variable of the Makefile, and runs no check.
func TestAddressesOfMake(t *testing.T) {
	addresses := func(variables ...string) string {
		command := exec.Command("make", append(variables, "--eval", "show: ; @echo $(CHECKED_SITES)", "show")...)
		command.Dir = "../../.."
		command.Env = append(os.Environ(), "MAKEFLAGS=", "MAKELEVEL=")

		out, err := command.Output()
		if err != nil {
			t.Fatalf("%s: %v", command, err)
		}
		return strings.TrimSpace(string(out))
	}

	for variable, want := range map[string]string{
		"DUMPS=http://127.0.0.1:1/":    "-dumps http://127.0.0.1:1/",
		"DUMP=http://127.0.0.1:1/":     "",
		"ARCHIVES=http://127.0.0.1:1/": "-archives http://127.0.0.1:1/",
		"REST=":                        "-rest",
	} {
		if got := addresses(variable); got != want {
			t.Errorf("%s: got %q, want %q", variable, got, want)
		}
	}

	usual := addresses("RELEASE=115")
	chosen, err := parseFlags(strings.Fields(usual), io.Discard)
	if len(chosen.addresses) != len(sites)-1 || chosen.addresses["genomes"].String() != organismsite.DefaultURL {
		t.Errorf("without an address: got %q (%v), want one for each but archives, and that of origin genomes", usual, err)
	}
}
