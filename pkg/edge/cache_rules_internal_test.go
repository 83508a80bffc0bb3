package edge

import (
	"context"
	"fmt"
	"hash/maphash"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/edge/miss"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/transport/fetch"
)

func TestWhichFieldsAnAliasRepeats(t *testing.T) {
	for field, want := range map[[2]string]bool{
		{"!~", "a\tb é"}: true, {"", "a"}: false, {"A B", "a"}: false, {"A:", "a"}: false, {"A\x7f", "a"}: false,
		{"A", "a\nb"}: false, {"A", "a\x7f"}: false, {"A", " a"}: false,
	} {
		if isWellFormedField(field[0], field[1]) != want {
			t.Errorf("%q: want %t", field, want)
		}
	}

	for name, want := range map[string]bool{"Accept": true, "If-None-Match": false, "If-Modified-Since": false} {
		if isUnconditionalGet(&http.Request{Method: "GET", Header: http.Header{name: {"x"}}}) != want {
			t.Errorf("a GET with %s: needs a body is %t", name, !want)
		}
	}
}

func TestOriginIsAddedToVaryOnce(t *testing.T) {
	for vary, want := range map[string]string{"Accept": "Accept|Origin", "origin, Via": "origin, Via", "*": "*"} {
		h := http.Header{"Vary": {vary}}
		None.varyByOrigin(http.Header{"Origin": {"http://site.test"}}, h)

		if got := strings.Join(h["Vary"], "|"); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestServerTimingIsRounded(t *testing.T) {
	for micro, want := range map[time.Duration]string{
		-100: "0.00", 4: "0.00", 5: "0.01", 12345: "12.35", 999995: "1000.00",
	} {
		if got := string(appendMilliseconds(nil, micro*time.Microsecond)); got != want {
			t.Errorf("%d µs: got %s, want %s", micro, got, want)
		}
	}
}

func TestStatusOfEachFailure(t *testing.T) {
	for err, want := range map[error]string{
		errNoMemory:                            "429 5 ",
		miss.ErrNotCached:                      "504 0 ",
		miss.ErrLostResults:                    "503 5 ",
		miss.ErrOtherData:                      "503 5 uri-miss",
		miss.ErrSampleActed:                    "502 0 uri-miss",
		miss.ErrNotHeld:                        "503 5 uri-miss",
		fetch.ErrRequestBody:                   "400 0 uri-miss",
		fetch.ErrTime:                          "504 5 uri-miss",
		context.DeadlineExceeded:               "504 5 uri-miss",
		&fetch.Error{}:                         "503 5 uri-miss",
		&fetch.Error{Late: true}:               "504 5 uri-miss",
		&fetch.Error{Unusable: true}:           "502 5 uri-miss",
		&fetch.Error{Unsafe: true}:             "502 0 uri-miss",
		&fetch.Error{Unsafe: true, Late: true}: "504 0 uri-miss",

		fmt.Errorf("%w: %w", fetch.ErrRequestBody, os.ErrDeadlineExceeded): "408 0 uri-miss",
	} {
		f, fwd := classify(new(http.Request), err)
		if got := fmt.Sprintf("%d %d %s", f.status, f.retryAfter, fwd); got != want {
			t.Errorf("%#v: got %q, want %q", err, got, want)
		}
	}
}

func TestDomainCoversItsSubdomains(t *testing.T) {
	for host, want := range map[string]bool{"a.test": true, "www.A.test": true, "ba.test": false, "test": false} {
		if covers("a.test", host) != want {
			t.Errorf("%s: want %t", host, want)
		}
	}
}

func TestWhichTrailersAreRelayed(t *testing.T) {
	trailer := http.Header{"X-Sum": {"1"}, "Content-Digest": {"2"}, "X-Empty": nil, "Connection": {"3"},
		"Content-Length": {"4"}, header.Dataset: {"5"}}
	f := &httpcache.Response{Entry: new(store.Response), Trailer: trailer}

	for coding, want := range map[string]string{
		"":     "map[Trailer:Content-Digest:[2] Trailer:X-Sum:[1]]",
		"gzip": "map[Trailer:X-Sum:[1]]",
	} {
		w := httptest.NewRecorder()
		passTrailers(w, &http.Request{ProtoMajor: 2}, trailerFor(http.Header{"Content-Encoding": {coding}}, f))

		if got := fmt.Sprint(w.Header()); got != want {
			t.Errorf("with the coding %q: got %s", coding, got)
		}
	}
}

func TestAliasReadsOnlyTheBodyThatItRecorded(t *testing.T) {
	memoryTier, then := memory.New(memory.Config{}), time.Unix(1, 0)
	al := &aliases{store: memoryTier}
	read := al.storedBody(&store.Response{Key: "key", ResponseTime: then, Body: store.NewBody([]byte("old"))})

	for body, at := range map[string]time.Time{"old": then, "new": then.Add(1), "longer": then} {
		memoryTier.Put(t.Context(), &store.Response{Key: "key", ResponseTime: at, Body: store.NewBody([]byte(body))},
			time.Hour)
		if got, ok := read(); ok != (body == "old") {
			t.Errorf("with %s stored: got %q, %t", body, got, ok)
		}
	}
}

func TestStaleAliasEndsWithItsWindow(t *testing.T) {
	then := time.Unix(1, 0)
	f := &httpcache.Response{Reuse: rfc9111.Reuse{Verdict: rfc9111.StaleWhileRevalidate}, Entry: &store.Response{
		Status: 200, ResponseTime: then, Header: http.Header{"Cache-Control": {"max-age=1, stale-while-revalidate=9"}}}}
	p := &plan{Method: "GET"}

	for age, want := range map[time.Duration]time.Duration{9 * time.Second: time.Second, 9*time.Second + 1: 0} {
		if got := aliasLifetime(&exchange{start: then.Add(age)}, p, f); got != want {
			t.Errorf("at %s: got %s, want %s", age, got, want)
		}
	}
}

func TestTimeoutsFollowAMirrorUnlessTheyAreSet(t *testing.T) {
	for _, c := range []struct{ timeout, unsafe, limit, want, wantUnsafe time.Duration }{ // in seconds
		{limit: 0},
		{limit: 10, want: 30, wantUnsafe: 60},
		{limit: 100, want: 105, wantUnsafe: 105},
		{limit: 100, timeout: 30, want: 30, wantUnsafe: 60},
		{limit: 100, unsafe: 7, want: 105, wantUnsafe: 7},
	} {
		s := Settings{Timeout: c.timeout * time.Second, UnsafeTimeout: c.unsafe * time.Second}
		s.setDefaults()
		var e Edge
		e.settings.Store(&s)

		limit := c.limit * time.Second
		got, gotUnsafe := e.headerTimeoutFor(limit, true), e.headerTimeoutFor(limit, false)
		if got != c.want*time.Second || gotUnsafe != c.wantUnsafe*time.Second {
			t.Errorf("%+v: got %s and %s", c, got, gotUnsafe)
		}
	}
}

func TestFileKeyLacksOnlyTheHost(t *testing.T) {
	for key, want := range map[string]string{"http a.test/b/c?d": "http file /b/c?d", "https a.test/": "https file /"} {
		if got := fileKey(key); got != want {
			t.Errorf("%s: got %s", key, got)
		}
	}
}

func TestEachWriteEndsTheAliasesOfAllVariants(t *testing.T) {
	writes := &writeCounters{seed: maphash.MakeSeed()}
	counting := countingStore{memory.New(memory.Config{Bytes: 1 << 20}), writes}

	counting.Put(t.Context(), &store.Response{Key: "key\nvariant"}, time.Hour)
	counting.Delete(t.Context(), "key")
	if n := writes.of("key").Load(); n != 2 {
		t.Errorf("%d writes, want 2", n)
	}
}

func TestFreshAliasEndsWithItsResponse(t *testing.T) {
	f := &httpcache.Response{Reuse: rfc9111.Reuse{Verdict: rfc9111.Fresh, TTL: time.Minute}}
	if got := aliasLifetime(nil, nil, f); got != time.Minute {
		t.Errorf("got %s", got)
	}
}

func TestViaNamesTheClientsProtocol(t *testing.T) {
	rs := &responder{node: "node", fixed: newFixedHeaders("node", "europe", false)}

	for _, version := range []string{"1.0", "1.1", "2.0"} {
		r := &http.Request{Proto: "HTTP/" + version}
		r.ProtoMajor, r.ProtoMinor, _ = http.ParseHTTPVersion(r.Proto)

		if got := rs.via(r)[0]; got != version+" node" {
			t.Errorf("%s: got %s", r.Proto, got)
		}
	}
}

func TestScriptsMayReadTheirRateLimits(t *testing.T) {
	exposed := strings.Split(newFixedHeaders("node", "europe", true).expose[0], ", ")

	for _, name := range []string{"Limit", "Period", "Remaining", "Reset"} {
		if !slices.Contains(exposed, "X-RateLimit-"+name) {
			t.Errorf("%q lacks X-RateLimit-%s", exposed, name)
		}
	}
}

func TestRequestThatTheCacheGivesUpIsSentAsItCame(t *testing.T) {
	pl := &planner{node: "node", mode: Auto}
	x := &exchange{query: "callback=f"}
	r := httptest.NewRequestWithContext(context.WithValue(t.Context(), exchangeKey{}, x), "HEAD", "/a%2Fb", nil)
	r.Header.Set("Range", "bytes=1-")

	canonical := httpcache.Request{Method: "GET", Target: "/canonical", Endpoint: new(apispec.Endpoint)}
	p := pl.asSent(r, x, &plan{Request: canonical})
	if got := p.Method + " " + p.Target + " " + p.Header.Get("Range"); got != "HEAD /a%2Fb?callback=f bytes=1-" {
		t.Errorf("got %s", got)
	}
}
