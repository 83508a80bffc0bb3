package goldentest

import (
	"bytes"
	"flag"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/e2e"
	"mirrornet/pkg/test/kit/testproc"
)

var serverURL = flag.String("server", "",
	"TestMirror mirrors the server at this `URL`, which serves the test databases; by default it replays recorded GETs")

// replayEvery thins out the records if no server is given.
const replayEvery = 4

// A mirror gives the answers of its server, both cold and stored.
//
// Each group of records is a subtest with a mirror of its own.
func TestMirror(t *testing.T) {
	if testing.Short() {
		t.Skip("soak: sends the recorded requests three times, through a real mirror for each group")
	}

	groups := map[string][]Record{}
	for i, rec := range Records(t) {
		if *serverURL != "" || (i%replayEvery == 0 && canReplay(rec)) {
			groups[rec.Group] = append(groups[rec.Group], rec)
		}
	}

	program := filepath.Join(t.TempDir(), "origin")
	e2e.Build(t, e2e.Root(t), filepath.Dir(program))

	found := tally{}
	for _, name := range slices.Sorted(maps.Keys(groups)) {
		t.Run(name, func(t *testing.T) { compareMirror(t, program, groups[name], found) })
	}
	t.Logf("\n%s", found)
}

// compareMirror sends each request to the server and to a new mirror. It then sends all of them to the mirror again.
func compareMirror(t *testing.T, program string, records []Record, found tally) {
	player := &player{}
	server := strings.TrimSuffix(*serverURL, "/")
	if server == "" {
		local := httptest.NewServer(player)
		t.Cleanup(local.Close)
		server = local.URL
	}
	mirror := startMirror(t, program, server)

	check := func(pass string, recorded, direct, got Record) {
		kind, why := kindOfDifference(direct, got)
		if why != "" && *serverURL != "" && alsoAnswers(t, server, recorded, got) {
			kind, why = "the server's own answer varies", ""
		}

		found.add(pass+": "+kind, got, why)
		if why != "" {
			t.Errorf("%s, %s: %s %s %v: %s", recorded.ID, pass, got.Method, got.Path, got.Headers, why)
		}
	}

	direct := make([]Record, len(records))
	for i, rec := range records {
		player.current.Store(&rec)
		direct[i] = send(t, server, rec)

		kind, why := kindOfDifference(rec, direct[i])
		found.add("direct, beside the record: "+kind, rec, why)

		check("cold", rec, direct[i], send(t, mirror, rec))
	}

	for i, rec := range records {
		player.current.Store(&rec)
		got := send(t, mirror, rec)

		pass := "again, not stored"
		if strings.Contains(got.Response["cache-status"], "; hit") {
			pass = "again, stored"
		}
		check(pass, rec, direct[i], got)
	}
}

// kindOfDifference compares two answers to one request. why is empty if no rule is broken.
//
// Unlike [compare], it allows no correction of the server's data, and it expects the server's own error texts.
func kindOfDifference(want, got Record) (kind, why string) {
	if want.Status == got.Status && want.mediaType() == got.mediaType() &&
		bytes.Equal(want.responseBody(), got.responseBody()) {
		return "the same bytes", ""
	}

	req, response := replay(asHandler(got), got)
	if req == nil {
		return "net/http refuses the target", ""
	}
	if res, ok := compareReplaced(exchange{want, req, response}); ok && res.held() {
		return "on purpose: " + res.rules[0], ""
	}

	switch {
	case got.Status == http.StatusServiceUnavailable && isRetriedCrash(want):
		return "on purpose: a 503 for a crash that the server reports as 400", ""
	case got.Status == http.StatusServiceUnavailable && bytes.Contains(got.responseBody(), []byte("omits IDs")):
		return "on purpose: a 503 for a batch that omits IDs whose GETs succeed", ""
	case want.Path == "/favicon.ico" && got.Status == http.StatusOK:
		return "on purpose: the mirror's own icon", ""
	case want.Status != got.Status:
		return fmt.Sprintf("STATUS %d in place of %d", got.Status, want.Status),
			fmt.Sprintf("%d %.160q, want %d %.160q", got.Status, got.responseBody(), want.Status, want.responseBody())
	case want.Stability == "unstable" || want.mediaType() == apispec.HTML || want.Method == http.MethodHead:
		return "the same status, for HTML, HEAD or an unstable body", ""
	case want.Status < 400 && want.mediaType() != got.mediaType():
		return "TYPE " + got.mediaType() + " in place of " + want.mediaType(), "another type"
	}

	res := compareBody(want, want.mediaType(), response.Body.Bytes())
	if !res.held() && want.Status >= 400 {
		res = compareError(want, response)
	}

	switch {
	case !res.held():
		return fmt.Sprintf("BODY of a %d", want.Status), res.why
	case res.verdict == verdictStatusOnly:
		return "the same status: " + res.rules[0], ""
	case res.loose:
		return "equal values, but a number is a string in one", ""
	}
	return "equal values", ""
}

// retriedCrash matches the recorded crashes that a mirror cannot tell from a passing failure.
var retriedCrash = regexp.MustCompile(`unblessed reference|Cache directory \S+ not found`)

func isRetriedCrash(rec Record) bool {
	return rec.Status == http.StatusBadRequest && retriedCrash.Match(rec.responseBody())
}

// alsoAnswers reports whether the server gives an answer too: in the record, or in one of some further tries. The Perl
// server's answers depend on chance, and on what its worker did before.
func alsoAnswers(t *testing.T, server string, recorded, got Record) bool {
	answer := recorded
	for range 8 {
		if _, why := kindOfDifference(answer, got); why == "" {
			return true
		}
		answer = send(t, server, recorded)
	}
	return false
}

var client = &http.Transport{DisableCompression: true, ResponseHeaderTimeout: 5 * time.Minute}

// send sends a record's request with its target unchanged. It returns the record with the answer that it got.
func send(t *testing.T, server string, rec Record) Record {
	t.Helper()

	var body io.Reader
	if rec.Body != nil {
		body = strings.NewReader(*rec.Body)
	}
	req, err := http.NewRequestWithContext(t.Context(), rec.Method, server, body)
	if err != nil {
		t.Fatal(err)
	}
	req.URL = &url.URL{Scheme: req.URL.Scheme, Host: req.URL.Host, Opaque: req.URL.Path + rec.Path}
	if strings.HasPrefix(req.URL.Opaque, "//") { // net/url would take the first segment for a host
		req.URL.Opaque = "//" + req.URL.Host + req.URL.Opaque
	}
	req.Close = *serverURL != "" // an idle connection occupies a worker of the Perl server
	for name, value := range rec.Headers {
		req.Header.Set(name, value)
	}

	resp, err := client.RoundTrip(req)
	if err != nil {
		t.Fatalf("%s: %v", rec.ID, err)
	}
	defer resp.Body.Close()

	rec.Status, rec.Text, rec.Response = resp.StatusCode, nil, map[string]string{}
	for name := range resp.Header {
		rec.Response[strings.ToLower(name)] = resp.Header.Get(name)
	}
	if rec.Bytes, err = io.ReadAll(resp.Body); err != nil {
		t.Fatalf("%s: %v", rec.ID, err)
	}
	return rec
}

// asHandler answers every request with a record's response.
func asHandler(rec Record) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		for name, value := range rec.Response {
			if name != "content-length" {
				w.Header().Set(name, value)
			}
		}
		w.WriteHeader(rec.Status)
		w.Write(rec.responseBody())
	})
}

// player stands in for the recorded server. It gives the current record's response, however the mirror spells the
// request.
type player struct{ current atomic.Pointer[Record] }

// canReplay reports whether a player can stand in for a record's server.
func canReplay(rec Record) bool {
	switch {
	case rec.Method == http.MethodPost: // the mirror splits a batch, and checks its nulls with GETs
		return false
	case rec.mediaType() == apispec.HTML, rec.mediaType() == apispec.JSONP: // the mirror may ask for JSON instead
		return false
	}
	return rec.Status < 500 && !isRetriedCrash(rec) // the mirror retries a failure for seconds
}

// probes are the answers to the mirror's own requests.
var probes = map[string]string{"/info/data": `{"releases":[115]}`, "/info/ping": `{"ping":1}`}

func (p *player) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	text, isProbe := probes[r.URL.RequestURI()]
	if isProbe && r.Method == http.MethodGet && r.UserAgent() == "mirrornet" && r.Header.Get("Accept") == apispec.JSON {
		w.Header().Set("Content-Type", apispec.JSON)
		io.WriteString(w, text)
		return
	}

	// The mirror also asks for the species by itself. It must not store another record in their place.
	rec := p.current.Load()
	if rec == nil || (r.URL.Path == "/info/species" && !strings.HasPrefix(rec.Path, r.URL.Path)) {
		w.Header().Set("Content-Type", apispec.JSON)
		w.Header().Set("Cache-Control", "no-store")
		io.WriteString(w, `{"species":[]}`)
		return
	}

	asHandler(*rec).ServeHTTP(w, r)
}

// startMirror runs a mirror with an empty folder until t ends. It returns the mirror's URL.
func startMirror(t *testing.T, program, server string) string {
	t.Helper()

	var address string
	if err := testproc.FreeAddrs(&address); err != nil {
		t.Fatal(err)
	}

	var mirror testproc.Group
	args := []string{program, "serve", "--upstream", server, "--cache-dir", t.TempDir(), "--listen", address}
	t.Cleanup(mirror.Kill)
	if _, err := mirror.Start(t.Context(), testproc.Command{Args: args}, testproc.Listens("tcp", address)); err != nil {
		t.Fatal(err)
	}
	return "http://" + address
}

// tally lists the requests of each kind of difference.
type tally map[string][]string

func (k tally) add(kind string, rec Record, why string) {
	k[kind] = append(k[kind], fmt.Sprintf("%s %s %.100s %.300s", rec.ID, rec.Method, rec.Path, why))
}

// String prints the count of each kind, and its first requests.
func (k tally) String() string {
	var b strings.Builder
	for _, kind := range slices.Sorted(maps.Keys(k)) {
		fmt.Fprintf(&b, "%6d  %s\n", len(k[kind]), kind)
		for _, example := range k[kind][:min(2, len(k[kind]))] {
			fmt.Fprintf(&b, "            %s\n", example)
		}
	}
	return b.String()
}
