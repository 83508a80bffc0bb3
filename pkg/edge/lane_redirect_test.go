package edge_test

import (
	"bufio"
	"encoding/json"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"pgregory.net/rapid"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/internal/topology"
	"mirrornet/pkg/health"
	"mirrornet/pkg/internal/testkit/logtest"
	"mirrornet/pkg/lane"
	"mirrornet/pkg/region"
)

// homeInAsia routes clients with an unknown location to asia.
func homeInAsia(t testing.TB) func(*edge.Config) {
	return func(c *edge.Config) {
		m := c.Maps.Map()
		network := m.Network()
		network.Home = "asia"
		other, err := region.NewMap(network, m.Regions()...)
		if err != nil {
			t.Fatal(err)
		}
		c.Maps.(*testWorld).m = other
	}
}

// page loads a page. It uses the counters to tell whether the lane served it.
func (c *client) page(target string, fields ...string) (a answer) {
	c.l.t.Helper()
	all, byLane := c.l.counts()
	a = c.request("GET", target, append([]string{"Host: rest.test", "Accept: text/html", "Sec-Fetch-Mode: navigate"},
		fields...)...)
	for end := time.Now().Add(time.Minute); ; { // counters are updated after the response is sent
		now, nowByLane := c.l.counts()
		if now == all+1 {
			a.lane = nowByLane > byLane
			return a
		}
		if now > all+1 || time.Now().After(end) {
			c.l.t.Fatalf("one request, and %d were counted", now-all)
		}
	}
}

// counts returns the number of all requests and of those served by the lane.
func (l *laneEdge) counts() (all, byLane int) {
	w := httptest.NewRecorder()
	l.edge.Metrics.Handler().ServeHTTP(w, httptest.NewRequest("GET", "/metrics", nil))
	for line := range strings.Lines(w.Body.String()) {
		if !strings.HasPrefix(line, "mirrornet_requests_total") {
			continue
		}
		n, err := strconv.Atoi(strings.TrimSpace(line[strings.LastIndexByte(line, ' '):]))
		if err != nil {
			l.t.Fatal(err)
		}
		all += n
		if strings.Contains(line, `tier="lane"`) {
			byLane += n
		}
	}
	return all, byLane
}

// The lane's redirects equal the normal path's, for each target.
func TestLaneRedirects(t *testing.T) {
	lines := &logtest.Buffer{}
	start, passed := time.Now(), atomic.Int64{} // only the test advances the clock
	l := newLaneEdge(t, homeInAsia(t), func(c *edge.Config) {
		c.AccessLog = slog.New(slog.NewJSONHandler(lines, nil))
		c.Now = func() time.Time { return start.Add(time.Duration(passed.Load())) }
	})
	c := l.client("127.0.0.1")
	warm := func() {
		t.Helper()
		for range 50 {
			if c.page("/thing/warm").lane {
				return
			}
		}
		t.Fatal("the lane never answers")
	}
	for _, target := range []string{"/", "/network", "/thing/x", "/thing/y?a=1;b=2", "/a/b:c@1.5~x?q=%3b&r=1"} {
		want := l.request("GET", target, "", "Host", "rest.test", "Accept", "text/html", "Sec-Fetch-Mode", "navigate")
		warm()
		got := c.page(target)
		got.header.Del("Date")
		got.header.Del("Content-Length")
		if !got.lane || got.status != 307 || got.body != want.Body.String() ||
			!maps.EqualFunc(got.header, want.Header(), slices.Equal[[]string]) {
			t.Errorf("%s: %+v, not %d %v %q", target, got, want.Code, want.Header(), want.Body)
		}
		if last := lastLogLine(t, lines); last["target"] != target || last["action"] != "redirect" ||
			last["bytes"] != float64(len(got.body)) || last["region"] != "asia" {
			t.Errorf("%s is logged as %v", target, last)
		}
	}
	warm()
	for name, fields := range map[string][]string{
		"/thing/x?redirect=no": nil, "/thing/x?a=1&Redirect=no": nil, "/thing/x?mirror-avoid=asia": nil,
		"/-/healthz": nil, "/.well-known/mirrors.json": nil, "/robots.txt": nil, "/robots.txt?a=1": nil,
		"/thing/cookie": {"Cookie: redirect_mirror=no"}, "/thing/wish": {"Mirror-Avoid: asia"},
		"/thing/json": {"Cdn-Loop: mirrornet"},
		"//thing/x":   nil, "/thing/x?": nil, "/thing/x?a=1&": nil,
	} {
		if a := c.page(name, fields...); a.lane {
			t.Errorf("%s %v: the lane answers %v", name, fields, a.header)
		}
	}
	if a := c.page("/thing/x", "Cookie: a=b; c=d"); !a.lane || a.status != 307 {
		t.Errorf("with cookies of others: %+v", a)
	}
	if a := c.request("HEAD", "/thing/x", "Host: rest.test", "Accept: text/html",
		"Sec-Fetch-Mode: navigate"); a.status != 307 || a.body != "" {
		t.Errorf("HEAD: %d %q", a.status, a.body)
	}
	warm()
	l.world.set(topology.NodeID("asia-1"), health.Unreachable, l.edge)
	if a := c.page("/thing/x"); a.status == 307 {
		t.Errorf("sent to a region that went away: %v", a.header)
	}
	l.world.set(topology.NodeID("asia-1"), health.Serving, l.edge)
	warm()
	passed.Add(int64(2 * time.Second))
	if a := c.page("/thing/x"); a.status != 307 || a.lane {
		t.Errorf("its Date is too old: %d %v", a.status, a.header)
	}
}

// The normal path redirects every target that a redirect alias accepts to the same Location.
func TestSharesRedirect(t *testing.T) {
	now := time.Now()
	s := newEdge(t, homeInAsia(t), func(c *edge.Config) {
		c.Aliases, c.Now = lane.NewTable(1<<20), func() time.Time { return now }
	})
	sharesRedirect := s.redirectAlias(t).Alike
	rapid.Check(t, func(t *rapid.T) {
		pieces := rapid.SliceOfN(rapid.SampledFrom([]string{"a", "Z", "0", "/", "/", "-", ".", "..", "well-known", "~",
			"?", "?", "&", ";", "=", "%41", "%2f", "%",
			"redirect", "Redirect=no", "mirror-avoid=asia", "mirror-prefer=europe", "+", ",", "@", ":", "#", "\"", "*",
			"!", "network", "é", "\\", "|"}), 0, 8).Draw(t, "pieces")
		target := "/" + strings.Join(pieces, "")
		if !sharesRedirect([]byte(target), nil) {
			return
		}
		r, err := http.ReadRequest(bufio.NewReader(strings.NewReader("GET " + target +
			" HTTP/1.1\r\nHost: rest.test\r\nAccept: text/html\r\n\r\n")))
		if err != nil {
			t.Fatalf("%s is not a valid request: %v", target, err)
		}
		r.RemoteAddr = "127.0.0.1:5"
		w := httptest.NewRecorder()
		s.edge.ServeHTTP(w, r)
		if got := w.Header().Get("Location"); w.Code != 307 || got != "http://asia.test"+target {
			t.Fatalf("%s is sent to %q, %d", target, got, w.Code)
		}
	})
	for target, want := range map[string]bool{"/": true, "/a?b=c;d=%20": true, "/a?redirected=1": false,
		"/a?xredirect=1": true, "a": false, "/a b": false, "/%41": false, "/a?b=\"": false} {
		if got := sharesRedirect([]byte(target), nil); got != want {
			t.Errorf("%s: %v", target, got)
		}
	}
	if n := testing.AllocsPerRun(100, func() { sharesRedirect(longTarget, nil) }); n != 0 {
		t.Errorf("%v allocations", n)
	}
}

var longTarget = []byte("/overlap/region/human/7:140424943-140624564?" +
	"feature=gene;feature=transcript;content-type=application/json")

func lastLogLine(t *testing.T, log *logtest.Buffer) (line map[string]any) {
	text := strings.TrimSpace(log.String())
	if err := json.Unmarshal([]byte(text[strings.LastIndexByte(text, '\n')+1:]), &line); err != nil {
		t.Fatal(err)
	}
	return line
}

// redirectAlias repeats a page load and returns the alias that the edge records for the lane.
func (s *setup) redirectAlias(t *testing.T) *lane.Alias {
	r := httptest.NewRequest("GET", "/thing/x", nil)
	r.Host, r.RemoteAddr, r.Header = "rest.test", "127.0.0.1:5", http.Header{"Accept": {"text/html"}}
	for range 3 {
		s.edge.ServeHTTP(httptest.NewRecorder(), r)
	}
	key, _ := lane.AppendAnyKey(nil, r)
	class, generation, _ := s.edge.Lane().Class(netip.MustParseAddrPort(r.RemoteAddr))
	alias := s.edge.Aliases.Get(key, class, generation, s.edge.Now())
	if alias == nil {
		t.Fatal("the edge recorded no redirect")
	}
	return alias
}
