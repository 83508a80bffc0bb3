package snippet

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/race"
)

// programs holds the command that runs each language.
var programs = map[string]struct {
	file    string
	command []string
	check   []string // fails if the language is not installed
}{
	"curl":   {"ask.sh", []string{"sh"}, []string{"curl", "--version"}},
	"wget":   {"ask.sh", []string{"sh"}, []string{"wget", "--version"}},
	"python": {"ask.py", []string{"python3"}, []string{"python3", "-c", "import requests"}},
	"r": {"ask.R", []string{"Rscript", "--vanilla"},
		[]string{"Rscript", "--vanilla", "-e", "library(httr); library(jsonlite)"}},
	"perl":       {"ask.pl", []string{"perl"}, []string{"perl", "-MHTTP::Tiny", "-MJSON::PP", "-e1"}},
	"javascript": {"ask.mjs", []string{"node"}, []string{"node", "-e", "fetch"}},
	"go":         {"ask.go", []string{"go", "run"}, []string{"go", "version"}},
	"java":       {"Ask.java", []string{"java"}, []string{"java", "--version"}},
	"ruby":       {"ask.rb", []string{"ruby"}, []string{"ruby", "--version"}},
}

func eachLanguage(t *testing.T, test func(*testing.T, Language)) {
	if race.Enabled {
		t.Skip("runs only other programs")
	}

	for _, l := range Languages() {
		t.Run(l.ID, func(t *testing.T) {
			if testing.Short() && slices.Contains([]string{"r", "go", "java"}, l.ID) {
				t.Skip("size: each program takes seconds to start")
			}

			p, known := programs[l.ID]
			if !known {
				t.Fatalf("%s: missing from programs", l.Name)
			}
			if out, err := exec.Command(p.check[0], p.check[1:]...).CombinedOutput(); err != nil {
				t.Skipf("%s is not installed: %v %.200s", l.Name, err, out)
			}
			test(t, l)
		})
	}
}

func execute(t *testing.T, l Language, r Request) ([]byte, error) {
	p := programs[l.ID]
	file := filepath.Join(t.TempDir(), p.file)
	if err := os.WriteFile(file, []byte(l.Program(r)), 0o644); err != nil {
		t.Fatal(err)
	}

	cmd := exec.Command(p.command[0], append(slices.Clone(p.command[1:]), file)...)
	cmd.Env = append(os.Environ(), "no_proxy=*", "NO_PROXY=*")
	return cmd.CombinedOutput()
}

// awkward holds characters that are special in at least one language.
const awkward = `it's "quoted" \n \\ $HOME ${x} #{y} @z %d %s %% ` + "`date` \n\t<&> ü 🧬 \u2028 end"

var (
	// pause matches the delay before a retry, in seconds or milliseconds.
	pause = regexp.MustCompile(`\b25(000)?\b`)
	// timeout matches an explicit response timeout.
	timeout = regexp.MustCompile(`\b60\b`)
)

// Each program sends exactly the request that it was generated from.
func TestPrograms(t *testing.T) {
	type received struct{ method, target, accept, contentType, body string }
	requested := make(chan received, 8)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		b, err := io.ReadAll(r.Body)
		if err != nil {
			t.Error(err)
		}
		target := strings.ReplaceAll(r.RequestURI, "'", "%27") // outside a UTF-8 locale, wget sends this equal form
		requested <- received{r.Method, target, r.Header.Get("Accept"), r.Header.Get("Content-Type"), string(b)}
		w.Header().Set("Content-Type", r.Header.Get("Accept"))
		io.WriteString(w, `{"answer": "BRAF"}`)
	}))
	defer server.Close()
	lost := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }))
	defer lost.Close()
	busy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusServiceUnavailable)
	}))
	defer busy.Close()
	hung := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		<-r.Context().Done()
	}))
	defer hung.Close()
	body, err := json.Marshal(map[string][]string{"ids": {awkward}})
	if err != nil {
		t.Fatal(err)
	}
	const target = "/lookup/id/A%27B%24?x=%22%26;y=$HOME%25"
	good := server.URL + target
	requests := map[string]Request{
		"GET JSON":   {Method: "GET", URL: good, Accept: apispec.JSON},
		"GET FASTA":  {Method: "GET", URL: good, Accept: apispec.FASTA},
		"POST JSON":  {Method: "POST", URL: good, Accept: apispec.JSON, Body: string(body)},
		"POST lines": {Method: "POST", URL: good, Accept: apispec.VCF, Body: awkward, ContentType: apispec.Plain},
		// A program retries only if the first region fails.
		"GET JSON once":   {Method: "GET", URL: good, Accept: apispec.JSON, Again: lost.URL + target},
		"GET FASTA again": {Method: "GET", URL: lost.URL + target, Accept: apispec.FASTA, Again: good},
		"POST JSON again": {Method: "POST", URL: busy.URL + target, Accept: apispec.JSON, Body: string(body), Again: good},
		"GET JSON hung":   {Method: "GET", URL: hung.URL + target, Accept: apispec.JSON, Again: good},
	}
	eachLanguage(t, func(t *testing.T, l Language) {
		text := pause.ReplaceAllString(l.Text, "0")
		slowToStart := l.ID == "python" || l.ID == "javascript"

		for name, r := range requests {
			hangs := name == "GET JSON hung"
			lacksRetry := r.Again != "" && !strings.Contains(text, "«again»")
			leftOut := testing.Short() && (hangs || (slowToStart && name != "POST JSON"))
			if lacksRetry || leftOut || (hangs && !timeout.MatchString(text)) {
				continue
			}

			l.Text = text
			if hangs { // the retry has the same second, so only its request is checked
				l.Text = timeout.ReplaceAllString(text, "1")
			}
			out, err := execute(t, l, r)
			if printed := err == nil && strings.Contains(string(out), "BRAF"); !printed && !hangs {
				t.Errorf("%s: %v: it printed %s\n%s", name, err, out, l.Program(r))
			}

			want := received{r.Method, target, r.Accept, "", r.Body}
			if r.Method == "POST" {
				want.contentType = cmp.Or(r.ContentType, apispec.JSON)
			}
			select {
			case got := <-requested:
				if got != want || len(requested) > 0 {
					t.Errorf("%s: sent\n%+v and %d more, want only\n%+v", name, got, len(requested), want)
				}
			case <-time.After(time.Minute):
				t.Fatalf("%s: no request has arrived; it printed %s", name, out)
			}
		}
	})
}

// The body may be longer than any argument of a program.
func TestCurlSendsALongBody(t *testing.T) {
	if _, err := exec.LookPath("curl"); err != nil {
		t.Skip("install curl to run this test")
	}

	body := strings.Repeat(awkward, 5000)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		got, err := io.ReadAll(r.Body)
		if err == nil && string(got) == body {
			io.WriteString(w, "intact")
		}
	}))
	defer server.Close()

	out, err := execute(t, Languages()[0], Request{Method: "POST", URL: server.URL, Accept: apispec.JSON, Body: body})
	if err != nil || !strings.Contains(string(out), "intact") {
		t.Errorf("a body of %d bytes: %v, printed %.300s", len(body), err, out)
	}
}

// Every program prints the API's error message.
func TestRefused(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusBadRequest)
		io.WriteString(w, `{"error":"ID 'x' not found"}`)
	}))
	defer server.Close()

	eachLanguage(t, func(t *testing.T, l Language) {
		out, err := execute(t, l, Request{URL: server.URL, Accept: apispec.JSON})
		if !strings.Contains(string(out), "ID 'x' not found") || (err == nil && l.ID != "curl") {
			t.Errorf("%s: %v, printed %s", l.Name, err, out)
		}
	})
}

// Any quoted string passes through a shell unchanged.
func TestShell(t *testing.T) {
	for _, s := range []string{"", "it's", `{"a": "$HOME \"x\" \\"}`, "''", "a\nb`c`", awkward} {
		out, err := exec.Command("sh", "-c", "printf %s "+Shell.Quote(s)).Output()
		if err != nil || string(out) != s {
			t.Errorf("%q became %q: %v", s, out, err)
		}
	}
}

// Template syntax inside values is not expanded.
func TestPlaceholders(t *testing.T) {
	r := Request{Method: "POST", URL: "«body»", Accept: "‹get|x›", Body: "«url» ‹post|y›"}
	if got := (Language{Quoting: Shell,
		Text: "«url» «accept» «body»"}).Program(r); got != "'«body»' '‹get|x›' '«url» ‹post|y›'" {
		t.Error(got)
	}
	for _, l := range Languages() {
		for _, r := range []Request{
			{Method: "GET", URL: "u", Accept: apispec.JSON},
			{Method: "POST", URL: "u", Accept: "b", Body: "c", Again: "d"},
			{Method: "GET", URL: "u", Accept: "b", Again: "d"},
		} {
			if p := l.Program(r); strings.ContainsAny(p, "«»‹›") {
				t.Errorf("%s: a mark is left:\n%s", l.Name, p)
			}
		}
	}
}

func ExampleLanguage_Program() {
	curl := Languages()[0]
	fmt.Println(curl.Program(Request{Method: "GET", URL: "https://asia.example.org/lookup/id/ENSG00000157764?expand=1",
		Accept: apispec.JSON}))
	// Output:
	// curl 'https://asia.example.org/lookup/id/ENSG00000157764?expand=1' \
	//   -H 'Accept: application/json'
}
