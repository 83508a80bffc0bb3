package miss

import (
	"context"
	"errors"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/edge/leader"
	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/transport/fetch"
)

// Each response has a lifetime of 60 seconds.
func TestWhichResponsesAreAccepted(t *testing.T) {
	for _, c := range []struct {
		kind              kind
		status            int
		age, directives   string
		stored, otherCopy bool
		down, slow        bool
		mirror            bool

		reserve bool
		want    error
	}{
		{kind: sibling, status: 200, age: "60"},
		{kind: sibling, status: 200, age: "61", reserve: true},
		{kind: parentOrShield, status: 200, age: "61", reserve: true},
		{kind: regions, status: 200, age: "61"},
		{kind: parentOrShield, status: 200, age: "61", down: true},
		{kind: parentOrShield, status: 200, age: "61", slow: true},
		{kind: parentOrShield, status: 200, age: "61", mirror: true},
		{kind: parentOrShield, status: 200, age: "61", directives: ", stale-while-revalidate=9"},
		{kind: parentOrShield, status: 200, age: "61", directives: ", must-revalidate", want: errTooStale},
		{kind: parentOrShield, status: 200, age: "61", stored: true, want: errTooStale},
		{kind: parentOrShield, status: 404, age: "0"},
		{kind: parentOrShield, status: 404, age: "0", stored: true, want: errUnconfirmed},
		{kind: regions, status: 404, age: "0", stored: true},
		{kind: parentOrShield, status: 500, want: errFailing},
		{kind: regions, status: 500, want: errFailing},
		{kind: ownOrigins, status: 500, reserve: true},
		{kind: ownOrigins, status: 429, stored: true, want: errFailing},
		{kind: ownOrigins, status: 500, otherCopy: true, want: errFailing},
		{kind: ownOrigins, status: 421, want: ErrNotHeld},
	} {
		synctest.Test(t, func(t *testing.T) {
			m := missWith(&topology.Snapshot{Down: c.down, Slow: c.slow})
			m.Cache.Store, m.Cache.Now = memory.New(memory.Config{Bytes: 1 << 20}), time.Now
			m.Cache.Settings = func() httpcache.Settings { return httpcache.Settings{} }
			m.Catalogue = leader.New(leader.Config{})
			m.View, m.Safe, m.fromMirror = m.Catalogue.View(), true, c.mirror

			p := m.Request.Request
			p.Key, p.Method, p.Header, p.Endpoint = "key", "GET", http.Header{}, new(apispec.Endpoint)
			p.Policy.StaleIfError = time.Hour

			at := attempt{kind: c.kind}
			if c.stored {
				m.Cache.Store.Put(t.Context(), &store.Response{Key: "key", Status: 200, ResponseTime: time.Now()}, time.Hour)
				at.stored = m.Cache.LookUp(t.Context(), p)
			}
			if c.otherCopy {
				at.otherCopy.Response = new(httpcache.Response)
			}

			got, _ := m.Cache.Ask(t.Context(), p, at.stored, time.Minute,
				func(context.Context, fetch.Request) (*fetch.Answer, error) {
					h := http.Header{"Cache-Control": {"max-age=60" + c.directives}, "Age": {c.age}}
					return &fetch.Answer{Response: &http.Response{StatusCode: c.status, Header: h, Body: new(httpcache.Buffered)}}, nil
				})

			if reserve, err := m.accept(at, got.Answer, &got); reserve != c.reserve || !errors.Is(err, c.want) {
				t.Errorf("%+v: got %t, %v", c, reserve, err)
			}
		})
	}
}
