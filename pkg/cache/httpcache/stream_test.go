package httpcache_test

import (
	"context"
	"io"
	"strings"
	"testing"
	"testing/synctest"

	"mirrornet/pkg/cache/fanout"
	"mirrornet/pkg/cache/httpcache"
)

// leavesAtOnce is the context of a client that leaves at the moment when its body is complete. Done never fires, so
// the complete body always wins the race.
type leavesAtOnce struct {
	context.Context
	site *site
}

func (c leavesAtOnce) Err() error {
	if c.site.requests.Load() > 0 {
		return context.Canceled
	}
	return nil
}

// Range and JSONP requests wait for the full body.
func TestClientLeavesAsBodyCompletes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite("no-store")
		s.body = strings.Repeat("x", fanout.SmallBody+1)
		res, err := s.get(leavesAtOnce{context.Background(), s}, httpcache.Request{NeedsFullBody: true})
		if err != nil || res.Response == nil || res.Entry.Body.Len() != len(s.body) {
			t.Errorf("got %+v, %v; want the full body", res, err)
		}
		res.Close()
	})
}

func TestStreamsReturnTheirBudget(t *testing.T) {
	for _, chunked := range []bool{false, true} {
		for _, limit := range []int64{1 << 20, 8 << 20} {
			synctest.Test(t, func(t *testing.T) {
				s := newSite("max-age=60")
				s.body, s.chunked, s.cache.Budget.Limit = strings.Repeat("x", 3<<20), chunked, limit
				res, err := s.get(t.Context(), httpcache.Request{})
				size := 0
				for err == nil {
					var chunk []byte
					chunk, err = res.Reader.Next(t.Context(), true)
					size += len(chunk)
				}
				res.Close()
				synctest.Wait()
				if used := s.cache.Budget.Used(); err != io.EOF || size != len(s.body) || used != 0 {
					t.Errorf("chunked %t, limit %d: read %d bytes (%v), %d still reserved", chunked, limit, size, err, used)
				}
			})
		}
	}
}
