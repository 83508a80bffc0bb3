package httpcache_test

import (
	"context"
	"io"
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/fanout"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/transport/fetch"
)

// counts holds the cache's metrics.
type counts struct {
	httpcache.NoMetrics
	flights, unshared, resumed, unstored atomic.Int32
}

func (c *counts) Flight()         { c.flights.Add(1) }
func (c *counts) Unshared()       { c.unshared.Add(1) }
func (c *counts) Unstored(string) { c.unstored.Add(1) }

func (c *counts) Broken(result string) {
	if result == "resumed" {
		c.resumed.Add(1)
	}
}

func (r *rig) count() *counts {
	c := new(counts)
	r.Metrics = c
	return c
}

func TestRequestWithNoStoreWaitsForNoOther(t *testing.T) {
	withRig(t, func(r *rig) {
		noStore := withHeader("Cache-Control: no-store")
		first := r.joinLater(0, r.answeredBy(r.edited(noStore), complete(200, minute)))
		second := r.joinLater(time.Second, r.answeredBy(r.edited(noStore), complete(200, minute)))

		began := time.Now()
		first()
		second()
		r.expect("the end of the second", time.Since(began), 3*time.Second)
	})
}

func TestWaitersForAPrivateResponseFetchAtTheSameTime(t *testing.T) {
	withRig(t, func(r *rig) {
		var clients []func() (httpcache.Result, error)
		for range 4 {
			clients = append(clients, r.joinLater(0, r.answeredBy(r.edited(), complete(200, "Cache-Control: private"))))
		}

		began := time.Now()
		for _, wait := range clients {
			wait()
		}
		r.expect("the end of all", time.Since(began), 4*time.Second)
	})
}

// The second client arrives a second after the first, and has another value of the header A.
func TestWhenAnotherVariantWaits(t *testing.T) {
	for name, c := range map[string]struct {
		variantsKnown bool
		kind          httpcache.Kind
		takes         time.Duration
	}{
		"unknown variants":     {false, httpcache.Site, 3 * time.Second},
		"known variants":       {true, httpcache.Site, 2 * time.Second},
		"a key without a Vary": {false, httpcache.Endpoint, time.Second},
	} {
		withRig(t, func(r *rig) {
			varying := complete(200, minute+"|Vary: A")
			if c.variantsKnown {
				r.Join(r.t.Context(), r.answeredBy(r.edited(withHeader("A: 0")), varying))
			}

			r.joinLater(0, r.answeredBy(r.edited(ofKind(c.kind), withHeader("A: 1")), varying))
			time.Sleep(time.Second)

			began := time.Now()
			r.Join(r.t.Context(), r.answeredBy(r.edited(ofKind(c.kind), withHeader("A: 2")), varying))
			r.expect(name, time.Since(began), c.takes)
		})
	}
}

func TestPurgeDuringAFetchMakesNoRunningRequestFetchAgain(t *testing.T) {
	withRig(t, func(r *rig) {
		counted := r.count()
		wait := r.joinLater(0, r.answeredBy(r.edited(), complete(200, minute)))

		time.Sleep(time.Second)
		r.purges.Purge(r.t.Context(), purge.Request{All: true})

		res, _ := wait()
		r.expect("flights", counted.flights.Load(), 1)
		r.expect("stored", res.Stored, false)
	})
}

// A batch has the time of its oldest fetch, which may be earlier than its own request.
func TestLeaderWithoutFallbackTakesItsOwnResponse(t *testing.T) {
	withRig(t, func(r *rig) {
		counted := r.count()
		f := r.answeredBy(r.edited(func(p *httpcache.Request) { p.NoFallback = true }), complete(200, "A: 1"))

		load := f.Fetch
		f.Fetch = func(ctx context.Context, p *httpcache.Request, s httpcache.Lookup) (*httpcache.Response, error) {
			resp, err := load(ctx, p, s)
			resp.Entry.RequestTime = resp.Entry.RequestTime.Add(-time.Hour)
			return resp, err
		}

		r.Join(r.t.Context(), f)
		r.expect("flights", counted.flights.Load(), 1)
	})
}

func TestFlightUsesAResponseThatWasStoredAfterItsLookup(t *testing.T) {
	for name, c := range map[string]struct {
		storedBefore bool
		wait         time.Duration
		hit          bool
	}{
		"a fresh one":          {hit: true},
		"a stale one":          {wait: time.Minute},
		"a request that found": {storedBefore: true},
	} {
		withRig(t, func(r *rig) {
			if c.storedBefore {
				r.fetch(r.edited(), reply(200, minute, "old"))
			}
			late := r.answeredBy(r.edited(), complete(200, minute))

			r.fetch(r.edited(), reply(200, minute, "new"))
			time.Sleep(c.wait)

			res, _ := r.Join(r.t.Context(), late)
			r.expect(name, res.Hit, c.hit)
		})
	}
}

func TestMissReadsTheStoreOnce(t *testing.T) {
	withRig(t, func(r *rig) {
		watched := r.watchStore()
		r.fetch(r.edited(), streamed(minute, "body", io.EOF))
		time.Sleep(time.Minute)
		r.expect("reads", watched.reads.Load(), 1)
	})
}

// The first run takes 10 s. A second one begins after 6 s, and ends first.
func TestFailureOfASecondRunDoesNotEndTheFirst(t *testing.T) {
	type fetchFunc = func(context.Context, *httpcache.Request, httpcache.Lookup) (*httpcache.Response, error)

	for name, c := range map[string]struct {
		second func(*httpcache.Request, httpcache.Lookup) *httpcache.Response
		wins   bool
	}{
		"a hit": {wins: true, second: func(_ *httpcache.Request, s httpcache.Lookup) *httpcache.Response {
			return s.Hit("")
		}},
		"a stale copy": {second: func(p *httpcache.Request, s httpcache.Lookup) *httpcache.Response {
			return p.Stale(s, "")
		}},
		"a 500": {second: func(_ *httpcache.Request, s httpcache.Lookup) *httpcache.Response {
			return &httpcache.Response{Entry: s.Hit("").Entry, FwdStatus: 500}
		}},
		"a 200": {wins: true, second: func(_ *httpcache.Request, s httpcache.Lookup) *httpcache.Response {
			return &httpcache.Response{Entry: s.Hit("").Entry, FwdStatus: 200}
		}},
	} {
		withRig(t, func(r *rig) {
			r.AlwaysCollapse = true
			r.fetch(r.edited(), reply(200, minute, "old"))

			flight := func(load fetchFunc) httpcache.Flight {
				return httpcache.Flight{Request: r.edited(), Stored: r.lookUp(), Fetch: load, Endpoint: "a",
					Responds: func(time.Time) bool { return true }}
			}
			slow := flight(func(_ context.Context, _ *httpcache.Request, s httpcache.Lookup) (*httpcache.Response, error) {
				time.Sleep(10 * time.Second)
				return s.Hit(""), nil
			})
			quick := flight(func(_ context.Context, p *httpcache.Request, s httpcache.Lookup) (*httpcache.Response, error) {
				return c.second(p, s), nil
			})

			began := time.Now()
			r.joinLater(6*time.Second, quick)
			r.Await(r.t.Context(), slow)
			r.expect(name, time.Since(began) < 10*time.Second, c.wins)
			time.Sleep(time.Minute)
		})
	}
}

func TestStaleCopyDoesNotPauseCollapsing(t *testing.T) {
	withRig(t, func(r *rig) {
		r.fetch(r.edited(), reply(200, minute, "old"))

		f := r.flight(r.edited())
		f.Fetch = func(_ context.Context, p *httpcache.Request, s httpcache.Lookup) (*httpcache.Response, error) {
			return p.Stale(s, ""), nil
		}
		r.Join(r.t.Context(), f)
		r.expect("collapses", r.Collapses(r.edited()), true)
	})
}

func TestLateClientOfADownloadThatStallsOrBreaksOff(t *testing.T) {
	for name, breaksOff := range map[string]bool{"a stall": false, "a break": true} {
		withRig(t, func(r *rig) {
			counted := r.count()
			resp, source := arriving(minute, -1)
			defer source.CloseWithError(io.ErrUnexpectedEOF)

			first, _ := r.fetch(r.request(""), resp)
			defer first.Close()
			if breaksOff {
				time.AfterFunc(time.Second, func() { source.CloseWithError(io.ErrUnexpectedEOF) })
			}

			late, _ := r.fetch(r.request(""), reply(200, minute, "new"))
			r.expect(name, summary(late.Response), "200 new")
			r.expect(name+": requests that fetched alone", counted.unshared.Load(), 0)
		})
	}
}

// The body fails between the end of Fetch and the moment at which the client opens it.
func TestBodyThatHasBrokenOffIsAnError(t *testing.T) {
	withRig(t, func(r *rig) {
		for _, lines := range []string{"", "Cache-Control: no-store"} {
			f := r.answeredBy(r.request(lines), complete(200, "Transient: yes"))
			load := f.Fetch
			calls := 0

			f.Fetch = func(ctx context.Context, p *httpcache.Request, s httpcache.Lookup) (*httpcache.Response, error) {
				calls++
				resp, err := load(ctx, p, s)
				resp.Stream = fanout.New(-1, httpcache.MaxBody)
				resp.Stream.Finish(fanout.ErrTruncated)
				return resp, err
			}

			_, err := r.Join(r.t.Context(), f)
			r.expect("error and fetches", []any{err, calls}, []any{&fetch.Error{Unusable: true}, 1})
		}
	})
}

// The body is too long for memory, and there is no disk tier.
func TestSecondClientOfALongBodyWithoutAFile(t *testing.T) {
	for needsFullBody, want := range map[bool]error{false: nil, true: httpcache.ErrPass} {
		withRig(t, func(r *rig) {
			long := func() *http.Response {
				resp := reply(200, minute, "")
				resp.Body, resp.ContentLength = httpcache.NewLong(io.NopCloser(paused{io.EOF}), func() {}), -1
				return resp
			}

			p := r.edited()
			p.NeedsFullBody = needsFullBody
			first := r.joinLater(0, r.answeredBy(r.edited(), long))
			second := r.joinLater(time.Second, r.answeredBy(p, long))

			leader, _ := first()
			defer leader.Close()
			res, err := second()
			r.expect("error", err, want)
			defer res.Close()

			r.expect("has a reader of its own", res.Reader != nil && !res.Collapsed, want == nil)
			time.Sleep(time.Minute)
		})
	}
}

func TestWaiterForAPrivateBodyInMemoryFetchesItself(t *testing.T) {
	for _, lines := range []string{"Cache-Control: private", "Cache-Control: no-cache"} {
		withRig(t, func(r *rig) {
			resp, source := arriving(lines+`|Etag: "1"`, -1)
			defer source.Close()
			r.AlwaysCollapse = true

			first, _ := r.fetch(r.request(""), resp)
			defer first.Close()

			p := r.request("")
			p.NeedsFullBody = true
			second, _ := r.fetch(p, reply(200, "", "own"))
			r.expect(lines, []any{summary(second.Response), len(r.asked)}, "[200 own 1]")
		})
	}
}

func TestResponseThatNoClientWaitsForIsNotDownloaded(t *testing.T) {
	withRig(t, func(r *rig) {
		r.addDisk()
		f := r.answeredBy(r.edited(), func() *http.Response {
			resp := reply(200, tagged, "body")
			resp.Body = httpcache.NewLong(resp.Body, func() {})
			return resp
		})

		ctx, leave := context.WithTimeout(r.t.Context(), time.Second)
		defer leave()
		r.Join(ctx, f)

		synctest.Sleep(time.Minute)
		r.expect("stored", r.stored(""), "none")
	})
}

func TestWaiterThatNeedsTheFullBodyOfAPrivateResponseFetchesItself(t *testing.T) {
	withRig(t, func(r *rig) {
		private, p := complete(200, "Cache-Control: private"), r.edited()
		p.NeedsFullBody = true

		r.joinLater(0, r.answeredBy(r.edited(), private))
		res, err := r.joinLater(time.Second, r.answeredBy(p, private))()
		r.expect("error and collapsed", []any{err, res.Collapsed}, []any{nil, false})
	})
}
