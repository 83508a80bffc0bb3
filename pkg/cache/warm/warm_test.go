package warm

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/test/kit/pools"
	"mirrornet/pkg/test/sim/simnet"
)

// fullCache has a response for every key.
type fullCache struct{}

func (fullCache) Get(_ context.Context, key string) ([]*store.Response, bool) {
	body := store.NewBody([]byte("secret"))
	if key == "long" {
		body = longBody
	}
	return []*store.Response{{Key: key, Status: 200, Body: body}}, key != "secret stale"
}

var longBody = store.NewBody(bytes.Repeat([]byte("secret"), 500))

func (fullCache) Invalidated(string) bool { return false }

// newPull returns a Pull from a donor on a network of its own.
func newPull(t *testing.T, donor http.HandlerFunc, receive func(Entry)) Pull {
	n := simnet.New(t)
	return Pull{Limits: Limits{time.Hour, 1 << 30, 1 << 20}, URL: n.Host("donor").Serve(donor).URL, Token: "token",
		Transport: n.Host("receiver").Transport(), Now: time.Now,
		Receive: func(e Entry, _ int64, _ time.Time) { receive(e) }}
}

// inTransit checks that a donor sends no cleartext. If edit is not nil, it changes the bytes.
func inTransit(t *testing.T, donor *Server, edit func([]byte) []byte) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		sent := httptest.NewRecorder()
		donor.ServeHTTP(sent, r)

		body := sent.Body.Bytes()
		if bytes.Contains(body, []byte("secret")) {
			t.Errorf("the donor sent cleartext: %q", body)
		}
		if edit != nil {
			body = edit(body)
		}

		maps.Copy(w.Header(), sent.Header())
		w.WriteHeader(sent.Code)
		w.Write(body)
	}
}

func TestStream(t *testing.T) {
	const refused, damaged = "warm: the node responded with status 403", "warm: the stream is damaged or has another key"
	for name, c := range map[string]struct {
		change func(*Pull)
		edit   func([]byte) []byte
		want   string
	}{
		"complete":       {nil, nil, "a b stale <nil>"},
		"second key":     {func(p *Pull) { p.Keys = [][]byte{{2}} }, nil, "a b stale <nil>"},
		"little memory":  {func(p *Pull) { p.Bytes = 250 }, nil, "a <nil>"},
		"foreign key":    {func(p *Pull) { p.Keys = [][]byte{{3}} }, nil, refused},
		"foreign token":  {func(p *Pull) { p.Token = "" }, nil, refused},
		"changed byte":   {nil, func(b []byte) []byte { b[9]++; return b }, damaged},
		"dropped frame":  {nil, func(b []byte) []byte { return b[4+b[3]:] }, damaged},
		"enormous frame": {nil, func(b []byte) []byte { b[0] = 255; return b }, damaged},
		"truncated":      {nil, func(b []byte) []byte { return b[:4+b[3]] }, "a EOF"},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := newDonor(1 << 30)
			s.Keys = func() [][]byte { return [][]byte{{1}, {2}} }
			for key, uses := range map[string]uint32{"secret a": 2, "secret b": 1, "secret stale": 9} {
				s.Usage.Add(key, uses)
			}

			got := ""
			p := newPull(t, inTransit(t, s, c.edit), func(e Entry) { got += e.Key[len("secret "):] + " " })
			p.Keys = s.Keys()
			if c.change != nil {
				c.change(&p)
			}

			if err := p.Run(t.Context()); got+fmt.Sprint(err) != c.want {
				t.Errorf("%s: got %s%v, want %s", name, got, err, c.want)
			}
		})
	}
}

func TestBodyArrivesAsStored(t *testing.T) {
	defer pools.Empty()

	synctest.Test(t, func(t *testing.T) {
		s := newDonor(1 << 30)
		s.Usage.Add("long", 1)

		var got Entry
		p := newPull(t, inTransit(t, s, nil), func(e Entry) { got = e })
		if err := p.Run(t.Context()); err != nil {
			t.Fatal(err)
		}

		if got.Body.Coding() != "gzip" || !got.Body.Equal(longBody) {
			t.Errorf("%d bytes as %q, want gzip", got.Body.Len(), got.Body.Coding())
		}
	})
}

func TestUsageFollowsPopularKeys(t *testing.T) {
	u, zipf := NewUsage(512), rand.NewZipf(rand.New(rand.NewPCG(1, 2)), 1.1, 1, 100_000)
	for _, period := range []string{"old", "new"} {
		for range 50_000 {
			u.Add(fmt.Sprint(period, zipf.Uint64()), 1)
		}
		top := map[string]bool{}
		for _, use := range u.Ranking()[:100] {
			top[use.Key] = true
		}
		for rank := range 10 {
			if !top[fmt.Sprint(period, rank)] {
				t.Errorf("%s%d is not among the first 100", period, rank)
			}
		}
	}
}

// FuzzStream feeds each parser both raw and authenticated input.
func FuzzStream(f *testing.F) {
	seed := Entry{Response: &store.Response{Key: "k", Status: 200, Header: http.Header{"A": {"b"}}}, Uses: 3}
	f.Add(seed.encode())
	f.Add([]byte("v=1; t=1; ns=2; rate=3; bytes=4; nonce=N"))
	keys, _ := deriveKeys("token", nil)
	framer := func() *framer { f, _ := newFramer(keys[0], "salt"); return f }
	f.Fuzz(func(t *testing.T, data []byte) {
		_, _, accepted := parseRequest(string(data), keys)
		if _, err := framer().open(bytes.NewReader(data)); err == nil || accepted {
			t.Fatal("accepted input without a signature")
		}
		if q, _, ok := parseRequest(keys.Sign(bytes.Clone(data)), keys); ok && min(q.Bandwidth, q.Bytes) <= 0 {
			t.Fatalf("accepted %+v", q)
		}
		content, err := framer().open(bytes.NewReader(framer().seal(data)))
		if err != nil || !bytes.Equal(content, data) {
			t.Fatalf("opened %q, %v", content, err)
		}
		if e, err := parseEntry(content); err == nil {
			if again, err := parseEntry(e.encode()); err != nil || again.Key != e.Key || again.Uses != e.Uses {
				t.Fatalf("%+v became %+v, %v", e, again, err)
			}
		}
	})
}
