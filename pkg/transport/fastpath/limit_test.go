package fastpath

import (
	"bufio"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
)

// allowance is a [Limit] that admits a number of hits.
type allowance struct{ left atomic.Int64 }

func (a *allowance) Admit(lines []byte, _ *Alias) ([]byte, bool) {
	if a.left.Load() == 0 {
		return lines, false
	}
	return fmt.Appendf(lines, "Left: %d\r\n", a.left.Add(-1)), true
}

func (a *allowance) TakeBack() { a.left.Add(1) }

func TestOnlyServedHitsCountAgainstALimit(t *testing.T) {
	limit := new(allowance)
	s := serve(t, true, func(_ *http.Server, c *Config) {
		c.Class = func(netip.AddrPort) Classification { return Classification{Limit: limit} }
	})
	for _, target := range []string{"/a", "/alike/a"} {
		s.dial(t).get(target) // the handler adds an alias
	}

	key, _ := AppendForwardedKey(nil, &http.Request{Method: "GET", Host: "test", RequestURI: "/lost", ProtoMajor: 1,
		ProtoMinor: 1}, nil, false)
	lost := newAlias(key, 0, 200, http.Header{"Age": {"7"}, "Cache-Status": {"ttl=93"}}, nil)
	var fetches atomic.Int64
	lost.Fetch = func() ([]byte, bool) {
		fetches.Add(1)
		return nil, false
	}
	s.table.Put(lost)

	limit.left.Store(4)
	for _, step := range []struct {
		what    string
		targets []string // sent in one write
		want    string   // the header Left of each response
	}{
		{"a hit", []string{"/a"}, `["3"]`},
		{"a body that has left the store", []string{"/lost"}, `[""]`},
		{"a redirect", []string{"/alike/b"}, `[""]`},
		{"a miss", []string{"/b"}, `[""]`},
		{"a pipeline that reaches the limit", []string{"/a", "/a", "/a", "/a"}, `["2" "1" "0" ""]`},
	} {
		conn := s.dial(t)
		var requests strings.Builder
		for _, target := range step.targets {
			requests.WriteString(get(target))
		}
		io.WriteString(conn, requests.String())

		var got []string
		in := bufio.NewReader(conn)
		for range step.targets {
			resp, err := http.ReadResponse(in, nil)
			if err != nil {
				t.Fatalf("%s: %v", step.what, err)
			}
			io.Copy(io.Discard, resp.Body)
			got = append(got, resp.Header.Get("Left"))
		}

		if fmt.Sprintf("%q", got) != step.want {
			t.Errorf("%s: got %q, want %s", step.what, got, step.want)
		}
	}

	if fetches.Load() != 1 {
		t.Errorf("the store was read %d times, want 1", fetches.Load())
	}
}
