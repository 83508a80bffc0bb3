package httpcache_test

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"net/url"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/transport/fetch"
)

// release is the data of all responses that name no other release.
type release string

func (r release) Matches(h http.Header) bool { return cmp.Or(h.Get("Release"), string(r)) == string(r) }
func (r release) Fingerprint() string        { return string(r) }

// purgeOften makes so many purges that the next one alone separates no flights.
func (r *rig) purgeOften() {
	for range 8 {
		r.purges.Purge(r.t.Context(), purge.Request{Tags: []string{"other"}})
	}
}

// slowFlight takes two seconds.
func (r *rig) slowFlight(p *httpcache.Request, status int, lines string) httpcache.Flight {
	send := func(context.Context, fetch.Request) (*fetch.Answer, error) {
		a := r.answer(reply(status, lines, ""))
		a.Response.Body = &httpcache.Buffered{Body: store.NewBody([]byte("body"))}
		time.Sleep(2 * time.Second)
		return a, nil
	}

	load := func(ctx context.Context, p *httpcache.Request, s httpcache.Lookup) (*httpcache.Response, error) {
		got, err := r.Ask(ctx, p, s, time.Minute, send)
		return got.Response, err
	}
	return httpcache.Flight{Request: p, Stored: r.LookUp(r.t.Context(), p), Fetch: load}
}

// The second request arrives one second after the first.
func TestWhoSharesAFlight(t *testing.T) {
	const shares, goesAlone, waitsInVain = "true 1s", "false 2s", "false 3s"
	type flight = httpcache.Flight

	purging := func(request purge.Request) func(*rig) {
		return func(r *rig) { r.purges.Purge(r.t.Context(), request) }
	}
	shareErrors := func(f *flight) { f.Request.Kind = httpcache.Upstream }
	noFallback := func(f *flight) {
		f.Request.NoFallback, f.Request.ClientHeader = true, header("Cache-Control: no-cache")
	}

	for name, c := range map[string]struct {
		status              int
		reply, client, want string
		both, second        func(*flight)
		between             func(*rig)
	}{
		"the same":        {want: shares},
		"another route":   {second: func(f *flight) { f.Route = "other" }, want: goesAlone},
		"other data":      {second: func(f *flight) { f.Request.Data = release("2") }, want: goesAlone},
		"no-store":        {client: "Cache-Control: no-store", want: goesAlone},
		"Authorization":   {client: "Authorization: a", want: goesAlone},
		"a cookie":        {client: "Cookie: a=1", want: goesAlone},
		"another variant": {reply: minute + "|Vary: A", client: "A: 1", want: waitsInVain},
		"private":         {reply: "Cache-Control: private", want: waitsInVain},

		"one without fallback":  {second: noFallback, want: goesAlone},
		"both without fallback": {both: noFallback, want: waitsInVain},

		"an invalidation": {between: func(r *rig) { r.Invalidate(r.t.Context(), "key") }, want: goesAlone},
		"another purge":   {between: purging(purge.Request{URLs: []string{"/b"}}), want: shares},
		"a purge":         {between: purging(purge.Request{All: true}), want: waitsInVain},
		"a soft purge":    {between: purging(purge.Request{All: true, Soft: true}), want: waitsInVain},

		"an error":     {status: 500, reply: "A: 1", want: waitsInVain},
		"a shared 500": {status: 500, reply: "A: 1", both: shareErrors, want: shares},
		"a shared 429": {status: 429, reply: "A: 1", both: shareErrors, want: shares},
		"a 499":        {status: 499, reply: "A: 1", both: shareErrors, want: waitsInVain},
		"an endpoint's 400": {status: 400, reply: "A: 1", want: shares,
			both: func(f *flight) { f.Request.Endpoint = new(apispec.Endpoint) }},
	} {
		withRig(t, func(r *rig) {
			join := func(client string, edits ...func(*flight)) string {
				f, began := r.slowFlight(r.request(client), cmp.Or(c.status, 200), cmp.Or(c.reply, minute)), time.Now()
				for _, edit := range edits {
					if edit != nil {
						edit(&f)
					}
				}

				res, _ := r.Join(r.t.Context(), f)
				return fmt.Sprint(res.Collapsed, time.Since(began))
			}

			r.purgeOften()
			go join("", c.both)

			time.Sleep(time.Second)
			if c.between != nil {
				c.between(r)
			}
			r.expect(name, join(c.client, c.both, c.second), c.want)
		})
	}
}

func TestWhoMayUseOtherCaches(t *testing.T) {
	withRig(t, func(r *rig) {
		for lines, want := range map[string]bool{
			"Accept: a": true, "Cache-Control: max-age=1": false, "Pragma: no-cache": false, "Authorization: a": false,
		} {
			r.expect(lines, r.request(lines).AcceptsCaches(), want)
		}
		r.expect("no-store collapses", r.Collapses(r.request("Cache-Control: no-store")), false)

		r.Invalidate(r.t.Context(), "key")
		p := r.request("")
		r.expect("after an invalidation", p.AcceptsCaches(), false)

		r.expect("owner without a catalogue", p.OwnerKey(), "/a")
		p.Kind = httpcache.Endpoint
		r.expect("owner with a catalogue", p.OwnerKey(), "key")
	})
}

func TestSourcesLearnOfTheClient(t *testing.T) {
	withRig(t, func(r *rig) {
		p := r.request("")
		p.Client, p.Header = netip.MustParseAddr("192.0.2.1"), header("X-Forwarded-Proto: https")

		var sent fetch.Request
		send := func(_ context.Context, out fetch.Request) (*fetch.Answer, error) {
			sent = out
			return nil, io.EOF
		}
		r.Ask(r.t.Context(), p, httpcache.Lookup{}, time.Minute, send)
		r.expect("sent", []any{sent.Client, sent.Proto, sent.Total, sent.Repeatable}, "[192.0.2.1 https 1m0s true]")
	})
}

func TestSecondLookAfterAFailedFetch(t *testing.T) {
	withRig(t, func(r *rig) {
		p := r.request("")
		missed := r.LookUp(r.t.Context(), p)
		r.fetch(r.request(""), reply(200, minute, "body"))
		r.expect("fresh", r.LookUpAgain(r.t.Context(), p, missed).Hit, true)

		time.Sleep(time.Hour)
		r.expect("stale", summary(r.LookUpAgain(r.t.Context(), p, missed)), "200 body")
		time.Sleep(time.Hour)
		r.expect("too old", summary(r.LookUpAgain(r.t.Context(), p, missed)), "none")
	})
}

func TestDeclinedRevalidationIsNotRunning(t *testing.T) {
	withRig(t, func(r *rig) {
		r.Background = func(func(context.Context)) bool { return false }
		r.Revalidate("key", nil)
		r.expect("revalidating", r.Revalidating("key"), false)
	})
}

func TestFetchMayReplaceWithAnUnstorableResponse(t *testing.T) {
	for replaces, want := range map[bool]string{false: "fresh 200 old", true: "none"} {
		withRig(t, func(r *rig) {
			r.fetch(r.request(""), reply(200, minute, "old"))

			f := r.flight(r.request(""), reply(200, "Cache-Control: no-store", "new"))
			load := f.Fetch
			f.Fetch = func(ctx context.Context, p *httpcache.Request, s httpcache.Lookup) (*httpcache.Response, error) {
				got, err := load(ctx, p, s)
				got.Replaces = replaces
				return got, err
			}

			r.Join(r.t.Context(), f)
			r.expect("stored", r.stored(""), want)
		})
	}
}

type transportFunc func(*http.Request) (*http.Response, error)

func (f transportFunc) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func TestNextSourceResumesWithTheRequestsBody(t *testing.T) {
	withRig(t, func(r *rig) {
		var asked []string
		r.Resumer = fetch.New(fetch.Config{Transport: transportFunc(func(out *http.Request) (*http.Response, error) {
			body, _ := io.ReadAll(out.Body)
			asked = append(asked, out.URL.Host+" "+string(body))
			return r.RoundTrip(out)
		})})

		spare := fetch.Source{Kind: fetch.Origin, Name: "spare", URL: &url.URL{Scheme: "http", Host: "spare.test"}}
		sources := []fetch.Source{r.source, spare}
		send := func(ctx context.Context, out fetch.Request) (*fetch.Answer, error) {
			return r.Resumer.Do(ctx, sources, out)
		}

		p := r.request("")
		p.Body = []byte("{}")
		f := r.flight(p, streamed(tagged, "0123", io.ErrUnexpectedEOF), rangeOf(tagged, 4, 9))
		f.Fetch = func(ctx context.Context, p *httpcache.Request, s httpcache.Lookup) (*httpcache.Response, error) {
			got, _ := r.Ask(ctx, p, s, time.Minute, send)
			return r.Read(ctx, got, sources, 0)
		}

		res, _ := r.Join(r.t.Context(), f)
		res, _ = r.Buffer(r.t.Context(), f.Request, res)
		defer res.Close()
		synctest.Wait()
		r.expect("asked", asked, "[source.test {} spare.test {}]")
	})
}

func TestWhoReadsARunningDownload(t *testing.T) {
	withRig(t, func(r *rig) {
		r.addDisk()
		r.purgeOften()
		resp, source := arriving(inFile+"|Vary: A", 3)
		defer source.CloseWithError(io.ErrUnexpectedEOF)

		first, _ := r.fetch(r.request("A: 1"), resp)
		defer first.Close()
		io.WriteString(source, "a")
		synctest.Wait()

		reads := func(lines string) bool {
			res, ok := r.FromDownload(r.t.Context(), r.request(lines))
			res.Close()
			return ok
		}
		for lines, want := range map[string]bool{"A: 1": true, "A: 2": false, "A: 1|Pragma: no-cache": false} {
			r.expect(lines, reads(lines), want)
		}

		r.purges.Purge(r.t.Context(), purge.Request{All: true, Soft: true})
		r.expect("after a purge", reads("A: 1"), false)
	})
}
