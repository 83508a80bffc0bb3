package httpcache_test

import (
	"context"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store"
)

// watchedStore counts the uses of a store.
type watchedStore struct {
	store.Store
	reads, writes, deletions atomic.Int32
}

func (s *watchedStore) Get(ctx context.Context, key string) (*store.Response, store.Tier, bool) {
	s.reads.Add(1)
	return s.Store.Get(ctx, key)
}

func (s *watchedStore) Put(ctx context.Context, r *store.Response, keep time.Duration) {
	s.writes.Add(1)
	s.Store.Put(ctx, r, keep)
}

func (s *watchedStore) Delete(ctx context.Context, key string) {
	s.deletions.Add(1)
	s.Store.Delete(ctx, key)
}

func (r *rig) watchStore() *watchedStore {
	watched := &watchedStore{Store: r.Store}
	r.Store = watched
	return watched
}

func withFileKey(r *rig, host string) edit {
	return func(p *httpcache.Request) {
		r.SetKey(p, host)
		r.SetFileKey(p, "file")
	}
}

func TestFreshnessOfAnAgeingResponse(t *testing.T) {
	for status, staleCopy := range map[int]httpcache.StaleCopy{200: httpcache.StaleAnswer, 404: httpcache.StaleOther} {
		withRig(t, func(r *rig) {
			finds := func(when string, freshness httpcache.Freshness, staleCopy httpcache.StaleCopy) {
				r.expect(when, []any{r.lookUp().Freshness(), r.lookUp().StaleCopy()}, []any{freshness, staleCopy})
			}
			finds("before", httpcache.Nothing, httpcache.NoStaleCopy)

			r.fetch(r.edited(), reply(status, minute+", stale-while-revalidate=60", "body"))
			finds("at first", httpcache.Fresh, staleCopy)

			time.Sleep(90 * time.Second)
			finds("after 90 s", httpcache.Revalidatable, staleCopy)
			time.Sleep(time.Minute)
			finds("after 150 s", httpcache.Stale, staleCopy)
			time.Sleep(time.Hour)
			finds("after an hour", httpcache.Nothing, httpcache.NoStaleCopy)
		})
	}
}

func TestWhichOldResponsesReplaceAnError(t *testing.T) {
	for name, c := range map[string]struct {
		lines string
		edits []edit
		want  bool
	}{
		"a file":                 {tagged, nil, true},
		"no validator":           {minute, nil, false},
		"not strict":             {tagged, []edit{notStrict}, false},
		"the site's limit":       {tagged + "|Cache-Control: Stale-If-Error=60", nil, false},
		"must-revalidate":        {tagged + "|Cache-Control: must-revalidate", nil, false},
		"a lasting response":     {minute, []edit{lasting}, true},
		"a hit by max-stale":     {tagged, []edit{withHeader("Cache-Control: max-stale")}, false},
		"a request after purges": {tagged, []edit{func(p *httpcache.Request) { p.NoFallback = true }}, false},
	} {
		withRig(t, func(r *rig) {
			r.fetch(r.edited(), reply(200, c.lines, "body"))
			time.Sleep(2 * time.Hour)
			r.expect(name, r.lookUp(c.edits...).StaleIfError(), c.want)
		})
	}
}

func TestStoredResponsesThatARequestMayNotUse(t *testing.T) {
	withRig(t, func(r *rig) {
		withoutVary := ofKind(httpcache.Endpoint)

		r.fetch(r.edited(), reply(200, minute+"|Vary: A", "body"))
		r.expect("a variant, for an endpoint", r.lookUp(withoutVary).Found(), false)
		r.expect("an index as a stale copy", r.lookUp(withHeader("A: 1")).StaleCopy(), httpcache.NoStaleCopy)

		r.fetch(r.edited(), reply(200, minute+"|Release: 2", "body"))
		r.expect("other data", r.lookUp(expectingRelease).Found(), false)
		r.expect("a POST", r.lookUp(func(p *httpcache.Request) { p.Method = "POST" }).Found(), false)

		r.fetch(r.edited(), reply(200, `Etag: "1"`, "body"))
		r.expect("no lifetime", r.lookUp().Found(), true)

		// An earlier release has stored it, perhaps for a client with credentials.
		untagged := &store.Response{Key: "key", Status: 200, Header: header(`Etag: "1"`), ResponseTime: time.Now(),
			Tags: []string{" " + string(r.edited().Since.Stamp())}}
		r.Store.Put(r.t.Context(), untagged, time.Hour)
		r.expect("no lifetime and no tag", r.lookUp().Found(), false)
		r.expect("the same in the catalogue", r.lookUp(withoutVary).Found(), true)
	})
}

func TestOpeningIsValidatedExceptForAnAbsentIndex(t *testing.T) {
	for status, fresh := range map[int]bool{200: false, 404: true} {
		withRig(t, func(r *rig) {
			index := forTarget("/a.bam.csi")
			r.fetch(r.edited(index), reply(status, tagged, "body"))
			r.expect(http.StatusText(status), r.lookUp(index, byHtslib).Fresh(), fresh)
		})
	}
}

func TestOnlyAGetOfAFileIsKeptForLong(t *testing.T) {
	withRig(t, func(r *rig) {
		post := func(p *httpcache.Request) { p.Method, p.Policy.StoreUnsafe = "POST", true }
		r.fetch(r.edited(post), reply(200, tagged, "body"))
		r.expect("a POST at first", r.lookUp(post).Found(), true)

		time.Sleep(9 * 24 * time.Hour)
		r.expect("a POST after nine days", r.lookUp(post).Found(), false)
	})
}

func TestHitReadsOnlyItsFirstKey(t *testing.T) {
	withFile(t, 100, func(s *fileSite) {
		long, _ := s.fetch(s.edited(withFileKey(s.rig, "a")), reply(200, inFile, "long"))
		long.Close()

		s.fetch(s.edited(), reply(200, minute, "short"))
		s.expect("with a file key", summary(s.lookUp(withFileKey(s.rig, "key")).Hit("")), "200 short")
	})
}

func TestLongBodyRemovesTheShortOneThatWouldHideIt(t *testing.T) {
	withFile(t, 100, func(s *fileSite) {
		atHost := withFileKey(s.rig, "key")
		s.fetch(s.edited(atHost), reply(200, minute, "short"))

		long, _ := s.fetch(s.edited(atHost), reply(200, inFile, "long"))
		long.Close()
		s.expect("stored", summary(s.lookUp(atHost).Hit("")), "200 long")
	})
}

func TestWholeCopyRemovesTheParts(t *testing.T) {
	withFile(t, twoParts, func(s *fileSite) {
		s.storeParts(1)
		s.fetch(s.edited(), reply(200, secondVersion, "body"))

		s.Store.Delete(s.t.Context(), "key")
		s.expect("parts after the eviction of the copy", s.lookUp().InParts(), false)
	})
}

func TestInvalidationRemovesTheParts(t *testing.T) {
	withFile(t, twoParts, func(s *fileSite) {
		s.storeParts(1)
		s.Invalidate(s.t.Context(), "key")
		s.expect("parts", s.lookUp().InParts(), false)
	})
}

func TestInvalidationOfTheFileKeyDuringAFetch(t *testing.T) {
	withFile(t, 100, func(s *fileSite) {
		p := s.edited(withFileKey(s.rig, "a"))
		s.Invalidate(s.t.Context(), "file")

		res, _ := s.fetch(p, reply(200, minute, "body"))
		s.expect("stored", res.Stored, false)
	})
}

func TestResponseThatIsTooLongRemovesTheStoredOne(t *testing.T) {
	withRig(t, func(r *rig) {
		r.settings.MaxObject = 3
		r.fetch(r.edited(), reply(200, minute, "old"))

		res, _ := r.Join(r.t.Context(), r.answeredBy(r.edited(), complete(200, minute)))
		r.expect("stored", []any{res.Stored, r.stored("")}, "[false none]")
	})
}

func TestIndexIsWrittenAgainOnlyForAVariantThatStays(t *testing.T) {
	for lines, want := range map[string]int{minute: 1, tagged: 2, minute + "|Long: yes": 2} {
		withFile(t, 100, func(s *fileSite) {
			s.fetch(s.request("A: 1"), reply(200, minute+"|Vary: A", "body"))

			watched := s.watchStore()
			res, _ := s.fetch(s.request("A: 2"), reply(200, lines+"|Vary: A", "body"))
			res.Close()
			s.expect(lines+": writes", watched.writes.Load(), want)
			s.expect(lines+": deletions", watched.deletions.Load(), 0)
		})
	}
}

func TestLongGzipIsStoredWhereOlderReleasesDoNotLook(t *testing.T) {
	withFile(t, 100, func(s *fileSite) {
		res, _ := s.Join(s.t.Context(), s.answeredBy(s.edited(), longGzip))
		defer res.Close()
		time.Sleep(time.Second)

		_, _, underOldKey := s.Disk.Get(s.t.Context(), "key")
		s.expect("fresh, and under the old key", []bool{s.lookUp().Fresh(), underOldKey}, "[true false]")
	})
}

func TestIncompleteResponseIsNoStaleCopy(t *testing.T) {
	withRig(t, func(r *rig) {
		r.forward(r.request("Range: bytes=0-3"), rangeOf(tagged, 0, 3))
		r.expect("replaces an error", r.lookUp().StaleIfError(), false)
	})
}

func TestWholeCopyHidesTheParts(t *testing.T) {
	withFile(t, twoParts, func(s *fileSite) {
		watched := s.watchStore()
		s.storeParts(1)
		s.expect("uses of other tiers than the disk", watched.writes.Load()+watched.deletions.Load(), 0)

		s.forward(s.edited(), reply(200, tagged, "body"))
		s.expect("a whole copy and parts", []bool{s.lookUp().Found(), s.lookUp().InParts()}, "[true false]")
	})
}

func TestStoredResponseKeepsItsTags(t *testing.T) {
	for lines, kind := range map[string]httpcache.Kind{minute: httpcache.Site, `Etag: "1"|Vary: A`: httpcache.Endpoint} {
		withRig(t, func(r *rig) {
			withTag := func(p *httpcache.Request) { p.Kind, p.Tags = kind, []string{"tag"} }
			r.fetch(r.edited(withTag), reply(200, lines, "body"))
			r.expect(lines, r.lookUp(withTag).Hit("").Entry.Tags[0], "tag")
		})
	}
}

func TestLongBodyReplacesAnotherUnderTheSameKey(t *testing.T) {
	withFile(t, 100, func(s *fileSite) {
		for _, body := range []string{"old", "new"} {
			res, _ := s.fetch(s.edited(), reply(200, inFile, body))
			s.readAll(res)
			s.expect("stored", s.stored(""), "fresh 200 "+body)
		}
	})
}

func TestOnlyAnIndexTakesVariants(t *testing.T) {
	withRig(t, func(r *rig) {
		r.Store.Put(r.t.Context(), &store.Response{Key: "key", Status: 200, Vary: []string{"A"}}, time.Hour)
		r.fetch(r.request("A: 1"), reply(200, minute+"|Vary: A", "body"))
		r.expect("stored", r.stored("A: 1"), "fresh 200 body")
	})
}

func TestHeadWithoutALifetimeRefreshesAResponseThatFits(t *testing.T) {
	for limit, want := range map[int64]string{0: "fresh 200 body", 3: "stale 200 body"} {
		withRig(t, func(r *rig) {
			r.fetch(r.edited(), reply(200, tagged, "body"))
			time.Sleep(time.Minute)

			r.settings.MaxObject = limit
			r.forward(r.edited(asHead), reply(200, `Etag: "1"`, ""))
			r.expect("stored", r.stored(""), want)
		})
	}
}
