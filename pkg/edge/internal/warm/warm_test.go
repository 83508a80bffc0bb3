package warm

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"mirrornet/pkg/store"
)

// link is a transport to a Server whose cache has a response for every key. edit changes the bytes in transit.
type link struct {
	server *Server
	edit   func([]byte) []byte
}

func (link) Get(_ context.Context, key string) ([]*store.Response, bool) {
	body := store.NewBody([]byte("secret"))
	if key == "long" {
		body = longBody
	}
	return []*store.Response{{Key: key, Status: 200, Body: body}}, key != "secret stale"
}

var longBody = store.NewBody(bytes.Repeat([]byte("secret"), 500))

func (link) Invalidated(string) bool { return false }

func (l link) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	l.server.ServeHTTP(w, r)
	resp := w.Result()
	if bytes.Contains(w.Body.Bytes(), []byte("secret")) {
		return nil, fmt.Errorf("cleartext: %q", w.Body)
	}
	if l.edit != nil {
		resp.Body = io.NopCloser(bytes.NewReader(l.edit(w.Body.Bytes())))
	}
	return resp, nil
}

func TestStream(t *testing.T) {
	s := &Server{Usage: NewUsage(64), Token: "token", Bandwidth: 1 << 30, Now: time.Now,
		Keys: func() [][]byte { return [][]byte{{1}, {2}} }, Export: func() Export { return link{} }}
	for key, uses := range map[string]uint32{"secret a": 2, "secret b": 1, "secret stale": 9} {
		s.Usage.Add(key, uses)
	}
	edit := func(f func([]byte) []byte) func(*Pull) { return func(p *Pull) { p.Transport = link{s, f} } }
	const refused, damaged = "warm: the node responded with status 403", "warm: the stream is damaged or has another key"
	for name, c := range map[string]struct {
		change func(*Pull)
		want   string
	}{
		"complete":       {edit(nil), "a b stale <nil>"},
		"second key":     {func(p *Pull) { p.Keys = [][]byte{{2}} }, "a b stale <nil>"},
		"little memory":  {func(p *Pull) { p.Bytes = 250 }, "a <nil>"},
		"foreign key":    {func(p *Pull) { p.Keys = [][]byte{{3}} }, refused},
		"foreign token":  {func(p *Pull) { p.Token = "" }, refused},
		"changed byte":   {edit(func(b []byte) []byte { b[9]++; return b }), damaged},
		"dropped frame":  {edit(func(b []byte) []byte { return b[4+b[3]:] }), damaged},
		"enormous frame": {edit(func(b []byte) []byte { b[0] = 255; return b }), damaged},
		"truncated":      {edit(func(b []byte) []byte { return b[:4+b[3]] }), "a EOF"},
	} {
		got := ""
		p := Pull{Limits: Limits{time.Minute, 1 << 30, 1 << 20}, URL: "http://donor", Token: "token", Keys: s.Keys(),
			Transport: link{server: s}, Now: time.Now,
			Receive: func(e Entry, _ int64, _ time.Time) { got += e.Key[len("secret "):] + " " }}
		c.change(&p)
		if err := p.Run(t.Context()); got+fmt.Sprint(err) != c.want {
			t.Errorf("%s: got %s%v, want %s", name, got, err, c.want)
		}
	}
}

// olderReceiver does not say which records it reads.
type olderReceiver struct{ link }

func (o olderReceiver) RoundTrip(r *http.Request) (*http.Response, error) {
	r.Header.Del(recordsField)
	return o.link.RoundTrip(r)
}

func TestOlderReceiverGetsNoGzip(t *testing.T) {
	s := &Server{Usage: NewUsage(64), Token: "token", Bandwidth: 1 << 30, Now: time.Now,
		Keys: func() [][]byte { return nil }, Export: func() Export { return link{} }}
	s.Usage.Add("long", 1)

	current := link{server: s}
	for want, transport := range map[string]http.RoundTripper{"gzip": current, "zstd": olderReceiver{current}} {
		var got Entry
		p := Pull{Limits: Limits{time.Minute, 1 << 30, 1 << 20}, URL: "http://donor", Token: "token",
			Transport: transport, Now: time.Now, Receive: func(e Entry, _ int64, _ time.Time) { got = e }}
		if err := p.Run(t.Context()); err != nil {
			t.Fatal(err)
		}

		if got.Body.Coding() != want || !got.Body.Equal(longBody) {
			t.Errorf("%d bytes as %q, want %s", got.Body.Len(), got.Body.Coding(), want)
		}
	}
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
	f.Add(seed.encode(store.Marshal))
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
			if again, err := parseEntry(e.encode(store.Marshal)); err != nil || again.Key != e.Key || again.Uses != e.Uses {
				t.Fatalf("%+v became %+v, %v", e, again, err)
			}
		}
	})
}
