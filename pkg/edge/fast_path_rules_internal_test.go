package edge

import (
	"bytes"
	"hash/maphash"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/martquery"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/route"
	"mirrornet/pkg/transport/fastpath"
	"mirrornet/pkg/util/observe"
)

// aliasScene is a request and its response, as the handler passes them to the aliases. Unchanged, they get an alias.
type aliasScene struct {
	al   *aliases
	r    *http.Request
	ex   *exchange
	p    *plan
	resp *httpcache.Response

	// These are what the client gets.
	header http.Header
	body   string
	base   string // of a redirect
}

func newAliasScene() *aliasScene {
	now, standard := time.Unix(1e9, 0), new(dataset)
	entry := &store.Response{Key: "key", Status: http.StatusOK, Header: http.Header{}, ResponseTime: now,
		Body: store.NewBody([]byte("body"))}

	s := &aliasScene{
		r: httptest.NewRequest(http.MethodGet, "/a", nil),
		ex: &exchange{start: now, dataset: standard, snapshot: new(topology.Snapshot),
			decision: route.Decision{Action: route.Serve}},
		p:    &plan{Key: entry.Key},
		resp: &httpcache.Response{Hit: true, Entry: entry, Reuse: rfc9111.Reuse{Verdict: rfc9111.Fresh, TTL: time.Minute}},

		header: http.Header{"Age": {"0"}, "Cache-Status": {"node; hit; ttl=60"}, "Content-Length": {"4"}},
		body:   "body",
		base:   "http://asia.test",
	}

	memoryTier, metrics := memory.New(memory.Config{}), observe.NewMetrics("node", "")
	s.al = &aliases{
		metrics:  metrics,
		store:    memoryTier,
		now:      func() time.Time { return now },
		datasets: newDatasets(standard),
		table:    fastpath.NewTable(2 << 20),
	}
	s.al.writes.seed = maphash.MakeSeed()
	return s
}

func (s *aliasScene) key() []byte { return s.al.considerRecording(s.r, s.ex, s.p, s.resp) }

// hitAlias sends the hit twice, and returns its alias or nil.
func (s *aliasScene) hitAlias() *fastpath.Alias {
	s.key()
	key := s.key()
	if key == nil {
		return nil
	}

	rec := &recorder{http2: s.r.ProtoMajor == 2, status: http.StatusOK, header: s.header, body: []byte(s.body)}
	s.al.addHit(rec, s.ex, s.p, s.resp, key, s.ex.start)
	return s.al.table.Get(key, s.al.classOf(s.ex), 0, s.ex.start)
}

func (s *aliasScene) redirect() {
	s.al.addRedirect(s.r, s.ex, s.header, "Go to "+s.base+"/a\n", s.base)
}

func (s *aliasScene) useHTTP2() {
	s.r = httptest.NewRequest(s.r.Method, "https://example.com/a", nil)
	s.r.RequestURI, s.r.ProtoMajor, s.r.ProtoMinor = "/a", 2, 0
}

func TestHitsThatAreNotRecorded(t *testing.T) {
	for name, change := range map[string]func(*aliasScene){
		"a miss":          func(s *aliasScene) { s.resp.Hit = false },
		"about to expire": func(s *aliasScene) { s.resp.Reuse.TTL = time.Second - 1 },
		"too long":        func(s *aliasScene) { s.resp.Entry.Body = store.NewBody(make([]byte, 1<<20)) },
		"varies on all":   func(s *aliasScene) { s.resp.Entry.Header.Set("Vary", "*") },
		"varies on agent": func(s *aliasScene) { s.resp.Entry.Header.Set("Vary", "User-Agent") },

		"for another region": func(s *aliasScene) { s.ex.decision.Action = route.Proxy },
		"steered":            func(s *aliasScene) { s.ex.steering.redirect = "no" },
		"empty preference":   func(s *aliasScene) { s.r.URL.RawQuery = "mirror-prefer=" },
		"ignored parameters": func(s *aliasScene) { s.ex.ignored = true },
		"from another edge":  func(s *aliasScene) { s.ex.hops = 1 },
		"for BioMart":        func(s *aliasScene) { s.ex.translated = true },
		"routing cookie":     func(s *aliasScene) { s.r.Header.Set("Cookie", routingCookie+"=no") },
		"credentials":        func(s *aliasScene) { s.r.Header.Set("Authorization", "Basic eA==") },

		"a range of an error": func(s *aliasScene) {
			s.r.Header.Set("Range", "bytes=0-1")
			s.resp.Entry.Status = http.StatusNotFound
		},
		"a range, with heads only": func(s *aliasScene) {
			s.r.Header.Set("Range", "bytes=0-1")
			s.al.bodiesInStore = true
		},
		"HTTP/2, with heads only": func(s *aliasScene) {
			s.useHTTP2()
			s.al.bodiesInStore = true
		},
	} {
		s := newAliasScene()
		change(s)

		s.key()
		if s.key() != nil {
			t.Errorf("%s: the second hit is recorded", name)
		}
	}
}

func TestHitsThatGetAnAlias(t *testing.T) {
	for name, change := range map[string]func(*aliasScene){
		"a plain one": func(*aliasScene) {},
		"an error":    func(s *aliasScene) { s.resp.Entry.Status = http.StatusNotFound },
		"a range":     func(s *aliasScene) { s.r.Header.Set("Range", "bytes=0-1") },
		"HTTP/2":      func(s *aliasScene) { s.useHTTP2() },
		"heads only":  func(s *aliasScene) { s.al.bodiesInStore = true },
		"HEAD by HTTP/2, with heads only": func(s *aliasScene) {
			s.r.Method, s.body = http.MethodHead, ""
			s.useHTTP2()
			s.al.bodiesInStore = true
		},
	} {
		s := newAliasScene()
		change(s)

		if s.hitAlias() == nil {
			t.Errorf("%s: there is no alias", name)
		}
	}
}

func TestRecordedHitsThatGetNoAlias(t *testing.T) {
	for name, c := range map[string]struct {
		bodiesInStore bool
		change        func(*aliasScene)
	}{
		"a cookie":            {change: func(s *aliasScene) { s.header.Set("Set-Cookie", "a=b") }},
		"no age":              {change: func(s *aliasScene) { s.header.Del("Age") }},
		"no ttl":              {change: func(s *aliasScene) { s.header.Set("Cache-Status", "node; hit") }},
		"two caches":          {change: func(s *aliasScene) { s.header.Add("Cache-Status", "other; hit") }},
		"a line break":        {change: func(s *aliasScene) { s.header.Set("X", "a\nb") }},
		"another length":      {true, func(s *aliasScene) { s.body = "longer" }},
		"compressed, as long": {true, func(s *aliasScene) { s.header.Set("Content-Encoding", "gzip") }},
		"JSONP, as long":      {true, func(s *aliasScene) { s.p.callback = "f" }},
	} {
		s := newAliasScene()
		s.al.bodiesInStore = c.bodiesInStore
		c.change(s)

		if s.hitAlias() != nil {
			t.Errorf("%s: there is an alias", name)
		}
	}
}

func TestOnlyTheSecondHitIsRecorded(t *testing.T) {
	for _, bodiesInStore := range []bool{false, true} {
		s := newAliasScene()
		s.al.bodiesInStore = bodiesInStore
		if s.key() != nil {
			t.Error("the first hit is recorded")
		}

		// An alias without a body may be outdated.
		s.hitAlias()
		if again := s.key() != nil; again != bodiesInStore {
			t.Errorf("heads only is %t: a hit that has an alias is recorded again: %t", bodiesInStore, again)
		}
	}
}

func TestAliasStatesTheLengthOfItsBodyOnce(t *testing.T) {
	for _, c := range []struct {
		stated []string
		body   string
		want   int
	}{{[]string{"4"}, "body", 1}, {nil, "body", 1}, {nil, "", 0}} {
		s := newAliasScene()
		s.header["Content-Length"], s.body = c.stated, c.body

		head := s.hitAlias().Head[0]
		if got := bytes.Count(head, []byte("Content-Length:")); got != c.want {
			t.Errorf("%+v: the head is %q", c, head)
		}
	}
}

func TestAliasKeepsALongBodyOnlyForHTTP1(t *testing.T) {
	for _, c := range []struct {
		http2  bool
		length int
		kept   bool
	}{{false, fastpath.MaxHTTP2Body + 1, true}, {true, fastpath.MaxHTTP2Body, true},
		{true, fastpath.MaxHTTP2Body + 1, false}} {
		s := newAliasScene()
		s.body = strings.Repeat("a", c.length)
		if c.http2 {
			s.useHTTP2()
		}

		if alias := s.hitAlias(); (len(alias.Body) == c.length) != c.kept {
			t.Errorf("%+v: the alias has %d bytes", c, len(alias.Body))
		}
	}
}

func TestAliasWithHeadOnlyNeedsItsStoredResponse(t *testing.T) {
	s := newAliasScene()
	s.al.bodiesInStore = true
	alias := s.hitAlias()

	if body, ok := alias.Fetch(); ok {
		t.Errorf("an empty store has supplied %q", body)
	}

	s.al.store.Put(t.Context(), s.resp.Entry, time.Hour)
	if body, _ := alias.Fetch(); string(body) != s.body || alias.Body != nil {
		t.Errorf("the store has supplied %q, and the alias keeps %q", body, alias.Body)
	}
}

func TestStoreLearnsOfAnAliasesHits(t *testing.T) {
	var used string
	s := newAliasScene()
	s.al.onUse = func(key string) { used = key }

	s.al.countResponse(&fastpath.Hit{Alias: s.hitAlias()})
	if used != s.resp.Entry.Key {
		t.Errorf("the used key is %q, want %q", used, s.resp.Entry.Key)
	}
}

func TestRecorderKeepsTheFirstFinalStatus(t *testing.T) {
	rec := &recorder{ResponseWriter: httptest.NewRecorder()}
	for _, status := range []int{http.StatusEarlyHints, http.StatusOK, http.StatusInternalServerError} {
		rec.WriteHeader(status)
	}

	if rec.status != http.StatusOK {
		t.Errorf("the recorded status is %d, want 200", rec.status)
	}
}

func TestRedirectsThatGetNoAlias(t *testing.T) {
	for name, change := range map[string]func(*aliasScene){
		"HEAD":             func(s *aliasScene) { s.r.Method = http.MethodHead },
		"steered":          func(s *aliasScene) { s.ex.steering.redirect = "force" },
		"a chosen region":  func(s *aliasScene) { s.r.Header.Set("Cookie", routingCookie+"=to-asia") },
		"a prefix":         func(s *aliasScene) { s.ex.prefix = "/datasets/default" },
		"a range":          func(s *aliasScene) { s.r.Header.Set("Range", "bytes=0-1") },
		"a line break":     func(s *aliasScene) { s.header.Set("X", "a\nb") },
		"a malformed base": func(s *aliasScene) { s.base += "\n" },

		"a lost class": func(s *aliasScene) {
			s.ex.snapshot.Status = map[region.Name]route.Status{"asia": {Without: []string{"vep"}}}
		},
	} {
		s := newAliasScene()
		change(s)

		s.redirect()
		s.redirect()
		if s.al.table.Len() > 0 {
			t.Errorf("%s: there is an alias", name)
		}
	}
}

func TestRedirectIntoAnotherDatasetIsNotOrdinary(t *testing.T) {
	s := newAliasScene()
	s.ex.dataset = &dataset{name: "grch37"}

	if s.al.isOrdinaryRedirect(s.r, s.ex) {
		t.Error("requests for the default dataset would get the redirect")
	}
}

func TestSecondRedirectGetsAnAliasByTheFastPathsClock(t *testing.T) {
	s := newAliasScene()
	later := s.ex.start.Add(time.Hour)
	s.al.clock = func() time.Time { return later }

	s.redirect()
	if s.al.table.Len() > 0 {
		t.Error("the first redirect has an alias")
	}

	s.redirect()
	key, _ := fastpath.AppendForwardedAnyKey(nil, s.r, false)
	if s.al.table.Get(key, s.al.classOf(s.ex), 0, later) == nil {
		t.Error("the second redirect has no valid alias")
	}
}

func TestFurtherRequestsThatShareNoRedirect(t *testing.T) {
	for _, c := range []struct{ target, cookie string }{
		{"/a", routingCookie + "=no"}, {robotsPath, ""}, {"/a/" + martquery.PathMark, ""}, {"a", ""},
	} {
		if sharesRedirect([]byte(c.target), []byte(c.cookie)) {
			t.Errorf("%+v shares the redirect", c)
		}
	}
}

func TestNothingIsRecordedWithoutTheFastPath(t *testing.T) {
	s := newAliasScene()
	s.al.table = nil

	s.redirect()
	if s.hitAlias() != nil {
		t.Error("there is an alias")
	}
}
