package miss

import (
	"context"
	"errors"
	"net/http"
	"testing"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/transport/htslib"
)

// acceptCached shows a response to the cache, and then to [miss.accept].
func (s *stage) acceptCached(at attempt, a *fetch.Answer) (reserve bool, err error) {
	got, _ := s.Cache.Ask(s.t.Context(), s.Request.Request, httpcache.Lookup{}, s.timeout(),
		func(context.Context, fetch.Request) (*fetch.Answer, error) { return a, nil })
	return s.accept(at, a, &got)
}

func TestWhose421ReachesTheClient(t *testing.T) {
	for _, c := range []struct {
		name   string
		origin sceneOrigin
		kind   httpcache.Kind
		want   error
	}{
		{"an origin", mainOrigin, httpcache.Endpoint, nil},
		{"a published folder", publisher, httpcache.Endpoint, ErrNotHeld},
		{"an ordinary site", sceneOrigin{host: "site"}, httpcache.Site, nil},
	} {
		scene{origins: []sceneOrigin{c.origin}}.run(t, func(s *stage) {
			s.Kind = c.kind
			st := s.originsStep()

			if _, err := s.accept(attempt{step: st}, answerOf(st.sources[0], 421), nil); !errors.Is(err, c.want) {
				t.Errorf("%s: got %v, want %v", c.name, err, c.want)
			}
		})
	}
}

func TestResponseFromBeforeAPurge(t *testing.T) {
	for _, c := range []struct {
		kind   fetch.Kind
		cached bool
		want   error
	}{{fetch.Region, true, errInvalid}, {fetch.Region, false, errPurged}, {fetch.Origin, false, nil}} {
		scene{}.run(t, func(s *stage) {
			purged(s)
			a := answerOf(fetch.Source{Kind: c.kind}, 200)
			a.Response.Header.Set("Cache-Status", "other; hit")

			var err error
			if c.cached {
				_, err = s.acceptCached(attempt{}, a)
			} else {
				_, err = s.accept(attempt{}, a, nil)
			}
			if !errors.Is(err, c.want) {
				t.Errorf("%+v: got %v", c, err)
			}
		})
	}
}

// Each response is a 200 in the parent's step.
func TestWhichCopiesOfAParentAreTooOld(t *testing.T) {
	const fresh, expired, fallback = "1", "61", "other; fwd=stale; detail=stale-if-error"
	fromHtslib := func(s *stage) { s.Htslib = new(htslib.Request) }

	for _, c := range []struct {
		name                      string
		changes                   []change
		kind                      fetch.Kind
		age, control, cacheStatus string
		vary                      string
		long                      bool

		reserve bool
		want    error
	}{
		{name: "fetched for this request", vary: "*", changes: []change{uncatalogued}},
		{name: "stored for another client", age: fresh, vary: "*", changes: []change{uncatalogued},
			want: errTooStale},

		{name: "not storable, but for all clients", age: fresh, control: "no-store"},

		{name: "a long body", age: expired, long: true, reserve: true},
		{name: "a short public file", age: expired, control: "max-age=60, must-revalidate", changes: []change{publicFile},
			reserve: true},
		{name: "a long public file", age: expired, long: true, changes: []change{publicFile}},

		{name: "a fallback", kind: fetch.Parent, age: fresh, cacheStatus: fallback},
		{name: "a hit for htslib", kind: fetch.Parent, age: fresh, changes: []change{fromHtslib}},
		{name: "a parent's fallback for htslib", kind: fetch.Parent, age: fresh, cacheStatus: fallback,
			changes: []change{fromHtslib}, reserve: true},
		{name: "a sibling's", kind: fetch.Sibling, age: fresh, cacheStatus: fallback, changes: []change{fromHtslib},
			reserve: true},
		{name: "an origin's", kind: fetch.Origin, age: fresh, cacheStatus: fallback, changes: []change{fromHtslib}},
	} {
		scene{}.run(t, func(s *stage) {
			s.apply(c.changes)

			a := answerOf(fetch.Source{Kind: c.kind}, 200)
			a.Response.Header = http.Header{"Cache-Control": {c.control, "max-age=60"}, "Cache-Status": {c.cacheStatus}}
			a.Response.Header.Set("Vary", c.vary)
			if c.age != "" {
				a.Response.Header.Set("Age", c.age)
			}
			if !c.long {
				a.Response.Body = new(httpcache.Buffered)
			}

			reserve, err := s.acceptCached(attempt{kind: parentOrShield}, a)
			if reserve != c.reserve || !errors.Is(err, c.want) {
				t.Errorf("%s: got %t and %v, want %t and %v", c.name, reserve, err, c.reserve, c.want)
			}
		})
	}
}

func TestOnlyAnEndpointsStoredAnswerIsGuarded(t *testing.T) {
	scene{}.run(t, func(s *stage) {
		at := attempt{kind: parentOrShield, stored: s.storeStaleCopy()}

		if _, err := s.acceptCached(at, answerOf(fetch.Source{Kind: fetch.Parent}, 404)); err != nil {
			t.Errorf("a 404 outside the catalogue: got %v", err)
		}
	})
}

// The standby has release 116, and the catalogue 115. The leading origin is down, unless the case says otherwise.
func TestWhatAStandbyWithOtherDataMayAnswer(t *testing.T) {
	speciesInURL := func(s *stage) { s.Endpoint = &apispec.Endpoint{Path: "/info/{species}"} }
	noSpeciesInURL := func(s *stage) { s.Endpoint = &apispec.Endpoint{Path: "/lookup/{id}"} }

	for _, c := range []struct {
		name        string
		changes     []change
		fingerprint string
		joined      bool
		leaderIsUp  bool
		want        error
	}{
		{name: "an empty list", changes: []change{noSpeciesInURL}, want: ErrOtherData},
		{name: "for the species of the URL", changes: []change{speciesInURL}},
		{name: "for the species of its header", fingerprint: "human=x"},
		{name: "while the leading origin is up", fingerprint: "human=x", leaderIsUp: true, want: ErrOtherData},
		{name: "joined from judged elements", joined: true},
	} {
		scene{origins: []sceneOrigin{mainOrigin}}.run(t, func(s *stage) {
			s.apply(c.changes)
			if !c.leaderIsUp {
				s.loseOrigins()
			}

			a := answerOf(fetch.Source{Kind: fetch.Region, Name: "standby"}, 200)
			a.Response.ContentLength = int64(len("[]"))
			a.Response.Header = http.Header{header.Release: {"116"}, header.Fingerprint: {c.fingerprint}}
			if c.joined {
				a.Response.Body = new(httpcache.Buffered)
			}

			if _, err := s.accept(attempt{kind: regions}, a, nil); !errors.Is(err, c.want) {
				t.Errorf("%s: got %v, want %v", c.name, err, c.want)
			}
		})
	}
}

func TestCacheStatusTellsWhyACopyIsPreferred(t *testing.T) {
	for status, want := range map[int]string{200: "the standby has other data", 500: httpcache.InsteadOfError} {
		scene{origins: []sceneOrigin{mainOrigin}}.run(t, func(s *stage) {
			s.loseOrigins()
			a := answerOf(fetch.Source{Kind: fetch.Region, Name: "standby"}, status)
			a.Response.Header.Set(header.Release, "116")

			_, err := s.accept(attempt{stored: s.storeStaleCopy()}, a, nil)
			if got := copyPreferred(err); got == nil || got.detail != want {
				t.Errorf("%d: got %+v, want the detail %q", status, got, want)
			}
		})
	}
}

func TestOnlyAValidResponseWithOtherDataCausesAPoll(t *testing.T) {
	for _, c := range []struct {
		status  int
		release string
		want    bool
	}{{200, "116", true}, {200, "115", false}, {500, "116", false}, {421, "116", false}} {
		scene{origins: []sceneOrigin{publisher}}.run(t, func(s *stage) {
			a := answerOf(fetch.Source{Kind: fetch.Sibling}, c.status)
			a.Response.Header.Set(header.Release, c.release)

			before := s.polls.Load()
			s.accept(attempt{}, a, nil)
			time.Sleep(time.Second)

			if got := s.polls.Load() > before; got != c.want {
				t.Errorf("%+v: got the opposite", c)
			}
		})
	}
}
