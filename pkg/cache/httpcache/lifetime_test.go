package httpcache_test

import (
	"strconv"
	"testing"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store"
)

func TestExpiredResponseIsKeptForEightDays(t *testing.T) {
	for name, c := range map[string]struct {
		lines string
		kind  httpcache.Kind
	}{
		"without a validator": {minute, httpcache.Site},
		"with a catalogue":    {tagged, httpcache.OtherPath},
	} {
		withRig(t, func(r *rig) {
			p := r.request("")
			p.Kind = c.kind
			r.fetch(p, reply(200, c.lines, "body"))

			time.Sleep(time.Minute + 8*24*time.Hour - 1)
			r.expect(name+", just before", r.stored(""), "stale 200 body")
			time.Sleep(time.Nanosecond)
			r.expect(name+", afterwards", r.stored(""), "none")
		})
	}
}

func TestFileWithAValidatorStays(t *testing.T) {
	for _, validator := range []string{`Etag: "1"`, `Etag: W/"1"`, "Last-Modified: Sat, 25 Jul 1998 11:41:25 GMT"} {
		withRig(t, func(r *rig) {
			r.fetch(r.request(""), reply(200, minute+"|"+validator, "body"))

			for range 2 {
				time.Sleep(3 * 365 * 24 * time.Hour)
				r.expect(validator+", after years", r.stored(""), "stale 200 body")

				r.fetch(r.request(""), reply(304, minute+"|"+validator, ""))
				r.expect(validator+", after a 304", r.stored(""), "fresh 200 body")
			}
		})
	}
}

func TestPrivateResponsePausesCollapsing(t *testing.T) {
	withRig(t, func(r *rig) {
		r.fetch(r.request(""), reply(200, "Cache-Control: private", "body"))

		time.Sleep(9 * time.Second)
		r.expect("after 9 s", r.Collapses(r.request("")), false)
		r.expect("with credentials", r.Collapses(r.request("Cookie: a=1")), true)
		time.Sleep(2 * time.Second)
		r.expect("after 11 s", r.Collapses(r.request("")), true)
	})
}

func TestWhenCompressionIsRequested(t *testing.T) {
	const compressed = "gzip, zstd;q=0.5"

	withRig(t, func(r *rig) {
		for target, want := range map[string]string{"/a.BGZ?b=c": "", "/a.zip": "", "/a?b=c.gz": compressed} {
			r.expect(target, r.AcceptEncoding(&httpcache.Request{Target: target}), want)
		}

		p := r.request("")
		p.Header.Set("Accept-Encoding", compressed)
		res, _ := r.fetch(p, reply(200, minute+", no-transform|Content-Encoding: gzip", "coded"), reply(200, minute, "plain"))
		r.expect("response", summary(res.Response), "200 plain")
		r.expect("asked again for", r.asked[1].Get("Accept-Encoding"), "")

		time.Sleep(10*time.Minute - 1)
		r.expect("within ten minutes", r.AcceptEncoding(&httpcache.Request{Target: "/a"}), "")
		time.Sleep(2 * time.Nanosecond)
		r.expect("after ten minutes", r.AcceptEncoding(&httpcache.Request{Target: "/a"}), compressed)
	})
}

// The response arrived with an age of 5 seconds, 20 seconds before the export. The receiver's clock is an hour ahead.
func TestExportedResponseKeepsItsAge(t *testing.T) {
	const dated = "Age: 5|Date: Sat, 01 Jan 2000 00:00:00 GMT|"

	for _, lifetime := range []string{minute, "Expires: Sat, 01 Jan 2000 00:01:00 GMT"} {
		withRig(t, func(r *rig) {
			r.fetch(r.request(""), reply(200, dated+lifetime, "body"))
			time.Sleep(20 * time.Second)

			export := r.Export(r.Store)
			entries, fresh := export.Get(r.t.Context(), "key")
			absent, _ := export.Get(r.t.Context(), "other")
			r.expect("entries", []any{len(entries), fresh, len(absent)}, []any{1, true, 0})

			r.Store.Delete(r.t.Context(), "key")
			time.Sleep(time.Hour)
			r.Import(r.t.Context(), entries[0], time.Now())

			reuse := r.Peek(r.t.Context(), r.request("")).Reuse
			r.expect("age and TTL", []any{reuse.Age, reuse.TTL}, "[25s 35s]")
		})
	}
}

func TestKeysOfDatasets(t *testing.T) {
	for stored, want := range map[string][2]string{"c1 a b": {"", "c1 a b"}, "d1 old c1 a b": {"old", "c1 a b"}} {
		dataset, key := httpcache.SplitKey(stored)
		if [2]string{dataset, key} != want || httpcache.KeyIn(dataset, key) != stored {
			t.Errorf("%q: got %q and %q", stored, dataset, key)
		}
	}

	if got := httpcache.KeyIn("old", ""); got != "" {
		t.Errorf("a request without a key gets %q", got)
	}
}

func TestVariantIsExportedOnlyWithItsIndex(t *testing.T) {
	withRig(t, func(r *rig) {
		variant := "key\n" + strconv.FormatInt(time.Now().UnixNano(), 36) + "\nA=1:1;"
		exported := func() int {
			entries, _ := r.Export(r.Store).Get(r.t.Context(), variant)
			return len(entries)
		}

		r.fetch(r.request("A: 1"), reply(200, minute+"|Vary: A", "a"))
		r.expect("with its index", exported(), 2)

		time.Sleep(time.Second)
		r.fetch(r.request("A: 2"), reply(200, minute+"|Vary: B", "b"))
		r.expect("with another index", exported(), 0)

		r.Store.Delete(r.t.Context(), "key")
		r.expect("without an index", exported(), 0)
	})
}

func TestValidationThatNamesACoding(t *testing.T) {
	withRig(t, func(r *rig) {
		r.fetch(r.request(""), reply(200, tagged, "body"))
		time.Sleep(time.Minute)

		p := r.request("")
		p.Header.Set("Accept-Encoding", "gzip")
		res, _ := r.fetch(p, reply(304, minute+`|Etag: "1-gzip"|Content-Encoding: gzip`, ""))
		r.expect("tag and coding", res.Entry.Header.Get("Etag")+res.Entry.Header.Get("Content-Encoding"), `"1"`)
		r.expect("stored", r.stored(""), "fresh 200 body")
	})
}

func TestLastingResponseServesAtAnyAge(t *testing.T) {
	for lines, want := range map[string]bool{
		minute: true, minute + "|Age: 100000": true, minute + ", must-revalidate": false,
		minute + "|Date: Fri, 01 Jan 1999 00:00:00 GMT": true,
	} {
		withRig(t, func(r *rig) {
			p := r.request("")
			p.Lasting = true
			r.fetch(p, reply(200, lines, "body"))

			time.Sleep(1000 * 24 * time.Hour)
			s := r.LookUp(r.t.Context(), p)
			r.expect(lines, []bool{s.Found(), s.StaleIfError()}, []bool{true, want})

			p.NoFallback = true
			r.expect("without fallback", r.LookUp(r.t.Context(), p).StaleIfError(), false)
		})
	}
}

// The response arrived a minute ago. The clock has since been set ahead by an hour.
func TestClockAdjustmentAgesNoResponse(t *testing.T) {
	withRig(t, func(r *rig) {
		arrived := time.Now().Add(-time.Hour - time.Minute)
		r.Store.Put(r.t.Context(), &store.Response{Key: "key", Status: 200, Header: header(minute),
			RequestTime: arrived, ResponseTime: arrived, ClockSet: time.Hour}, time.Hour)
		r.expect("age", r.Peek(r.t.Context(), r.request("")).Reuse.Age, time.Minute)

		entries, fresh := r.Export(r.Store).Get(r.t.Context(), "key")
		r.expect("fresh", fresh, false)

		r.Store.Delete(r.t.Context(), "key")
		received, _ := store.Unmarshal(store.Marshal(entries[0]))
		r.Import(r.t.Context(), received, time.Now())
		r.expect("age of the copy", r.Peek(r.t.Context(), r.request("")).Reuse.Age, time.Minute)

		time.Sleep(8*24*time.Hour - 1)
		r.expect("just before eight days", r.stored(""), "stale 200")
		time.Sleep(time.Nanosecond)
		r.expect("afterwards", r.stored(""), "none")
	})
}
