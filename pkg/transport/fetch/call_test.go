package fetch

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"net/http/httptrace"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/protocol/clientsig"
)

func TestUnreachableSourceIsGivenUp(t *testing.T) {
	for name, c := range map[string]struct {
		req            Request
		patience, want time.Duration
	}{
		"repeatable":                    {req: repeatable(), want: time.Second},
		"not repeatable":                {req: notRepeatable(), want: time.Minute},
		"not repeatable, with patience": {req: notRepeatable(), patience: time.Hour, want: time.Second},
	} {
		onStage(t, name, func(t *testing.T, s *stage) {
			a := s.origin("a", neverResponds())
			a.Up, a.Patience = downAfter(t, time.Second), c.patience
			s.expect("", c.want, c.req, a)
		})
	}

	for name, shield := range map[string]bool{"a shield's body ends": true, "another body goes on": false} {
		onStage(t, name, func(t *testing.T, s *stage) {
			a := s.source(Parent, "a", respondsAfter(0, 200))
			a.Up, a.Shield = downAfter(t, time.Second), shield

			answer, err := s.Do(t.Context(), []Source{a}, repeatable())
			if err != nil {
				t.Fatal(err)
			}
			defer answer.Response.Body.Close()

			time.Sleep(2 * time.Second)
			if _, err := answer.Response.Body.Read(make([]byte, 1)); (err != nil) != shield {
				t.Errorf("reading the body: %v", err)
			}
		})
	}
}

// testCall returns a call that is never sent, so that a test can act as its transport.
func testCall(t *testing.T, header http.Header) *call {
	a := &try{source: madeUpOrigin("a"), timeout: never, cancel: func(error) {}}
	a.source.Kind = Sibling

	c := New(Config{}).newCall(t.Context(), a, Request{Method: "GET", Target: "/", Header: header}, &body{})
	c.timer.end()
	return c
}

func TestRequestCountsAsSentInDoubt(t *testing.T) {
	for name, tc := range map[string]struct {
		written     int64
		multiplexed bool
		want        bool
	}{
		"nothing was written":  {want: false},
		"a byte was written":   {written: 1, want: true},
		"the count is unclear": {multiplexed: true, want: true},
	} {
		c, conn := testCall(t, nil), &connection{}
		c.trace().GetConn("")
		c.gotConn(httptrace.GotConnInfo{Conn: conn})
		c.multiplexed.Store(tc.multiplexed)
		conn.written.Store(tc.written)

		if got := c.mayHaveSent(io.EOF); got != tc.want {
			t.Errorf("%s: got %t, want %t", name, got, tc.want)
		}
	}

	if !testCall(t, nil).mayHaveSent(io.EOF) {
		t.Error("a request counts as unsent, although its transport has told nothing")
	}
}

func TestOutdatedConnectionEndsWithItsRequest(t *testing.T) {
	for name, tc := range map[string]struct{ outdated, reassigned, wantClosed bool }{
		"current":                   {},
		"outdated":                  {outdated: true, wantClosed: true},
		"outdated, but in use anew": {outdated: true, reassigned: true},
	} {
		socket := &madeUpConn{}
		c, conn := testCall(t, nil), &connection{Conn: socket, onClose: func() {}}
		conn.outdated.Store(tc.outdated)

		c.gotConn(httptrace.GotConnInfo{Conn: conn})
		if tc.reassigned {
			conn.begin(testCall(t, nil))
		}
		c.releaseConn(nil)

		saysClose := c.out.Header.Get("Connection") == "close"
		if socket.closed.Load() != tc.wantClosed || saysClose != tc.outdated {
			t.Errorf("%s: closed is %t, and the header is %v", name, socket.closed.Load(), c.out.Header)
		}
	}

	testCall(t, nil).releaseConn(nil) // a connection from another dialer is left alone
}

func TestInterimResponseOfAnEdge(t *testing.T) {
	onStage(t, "is a sign of life", func(t *testing.T, s *stage) {
		a := s.source(Sibling, "a", sendsInterim(102, respondsAfter(5*time.Second, 200)))
		a.Life = time.Second
		s.expect("a", 5*time.Second, repeatable(), a)
	})
}

func TestSourceWithItsOwnTransport(t *testing.T) {
	onStage(t, "gets the request there", func(t *testing.T, s *stage) {
		s.transportFor = func(Source) http.RoundTripper { return respondsAfter(ms, 200) }
		s.expect("a", ms, repeatable(), s.origin("a", neverResponds()))
	})
}

// outgoing returns the request that a source gets, or nil.
func outgoing(t *testing.T, config Config, source Source, req Request) (sent *http.Request) {
	config.Transport = transportFunc(func(r *http.Request) (*http.Response, error) {
		sent = r
		return nil, io.EOF
	})
	New(config).Do(t.Context(), []Source{source}, req)
	return sent
}

func TestTargetIsSentAsTheClientWroteIt(t *testing.T) {
	for target, want := range map[string]string{"/a|b?c": "/a|b?c", "//a|b": "//a%7Cb", "?a": "?a", "": "/"} {
		sent := outgoing(t, Config{}, madeUpOrigin("a"), Request{Method: "GET", Target: target})
		if sent == nil || sent.URL.RequestURI() != want {
			t.Errorf("%q: sent %+v, want %q", target, sent, want)
		}
	}

	sent := outgoing(t, Config{}, madeUpOrigin("a"), Request{Method: "GET", Target: "/a"})
	if sent.URL.Opaque != "" {
		t.Errorf("a plain target has the opaque URL %s", sent.URL)
	}
}

func TestFieldsOfTheOutgoingRequest(t *testing.T) {
	own := http.Header{"User-Agent": {"curl"}, "Idempotency-Key": {"1"}, "Expect": {"100-continue"}}
	withOwn := func(req Request) Request {
		req.Header = own
		return req
	}

	for i, c := range []struct {
		req     Request
		field   string
		present bool
		want    []string
	}{
		{repeatable(), "User-Agent", true, []string{"mirrornet"}},
		{withOwn(repeatable()), "User-Agent", true, []string{"curl"}},
		{repeatable(), "Mirror-Dataset", false, nil},
		{repeatable(), "Idempotency-Key", true, nil},
		{notRepeatable(), "Idempotency-Key", false, nil},
		{withOwn(repeatable()), "Idempotency-Key", true, []string{"1"}},
		{withOwn(repeatable()), "Expect", false, nil},
		{withOwn(withUnbufferedBody(repeatable(), strings.NewReader("x"))), "Expect", true, []string{"100-continue"}},
	} {
		got, present := outgoing(t, Config{}, madeUpOrigin("a"), c.req).Header[c.field]
		if present != c.present || !slices.Equal(got, c.want) {
			t.Errorf("case %d: %s is %q (present: %t), want %q (%t)", i, c.field, got, present, c.want, c.present)
		}
	}

	sent := outgoing(t, Config{}, madeUpOrigin("a"), withUnbufferedBody(repeatable(), strings.NewReader("x")))
	if sent.ContentLength != -1 {
		t.Errorf("a body of unknown length is sent with the length %d", sent.ContentLength)
	}
}

func TestEachKindOfSourceGetsItsOwnSignature(t *testing.T) {
	secrets := [][]byte{bytes.Repeat([]byte("k"), 32)}
	hopKeys, hopErr := NewHopKeys(secrets)
	clientKeys, clientErr := clientsig.New(secrets)
	if err := errors.Join(hopErr, clientErr); err != nil {
		t.Fatal(err)
	}
	config := Config{HopKeys: func() *HopKeys { return hopKeys }, ClientKeys: func() *clientsig.Keys { return clientKeys }}

	req := repeatable()
	req.Client = netip.MustParseAddr("192.0.2.1")
	req.Header = http.Header{"Mirror-Hop": {"from the client"}, "Mirror-Client": {"from the client"}}

	for kind, want := range map[Kind]string{Origin: "Mirror-Client", Sibling: "Mirror-Hop"} {
		source := madeUpOrigin("a")
		source.Kind = kind
		sent := outgoing(t, config, source, req).Header

		for _, field := range []string{"Mirror-Hop", "Mirror-Client"} {
			if got := sent.Get(field); (got != "") != (field == want) || got == "from the client" {
				t.Errorf("%s: %s is %q, want only this node's %s", kind, field, got, want)
			}
		}
	}
}

func TestFieldsOfTheFramingAreNotRepaired(t *testing.T) {
	h := http.Header{"Transfer-Encoding ": {"chunked"}, "Content-Length ": {"1"}, "Content-Length": {"2"}}

	trimNames(h)
	if len(h) != 1 || !slices.Equal(h["Content-Length"], []string{"2"}) {
		t.Errorf("got %v, want only the length by which the body was read", h)
	}
}

func TestArrivingBodyShowsThatItsOriginWorks(t *testing.T) {
	onStage(t, "only with data", func(t *testing.T, s *stage) {
		answer, err := s.Do(t.Context(), []Source{s.origin("a", respondsAfter(0, 200))}, repeatable())
		if err != nil {
			t.Fatal(err)
		}
		defer answer.Response.Body.Close()
		time.Sleep(time.Minute)

		for _, size := range []int{0, 1} {
			answer.Response.Body.Read(make([]byte, size))
			if got := s.Works("a"); got != (size > 0) {
				t.Errorf("after %d bytes, the origin works: %t", size, got)
			}
		}
	})
}

func TestThrough(t *testing.T) {
	for wraps, want := range map[bool]string{true: "wrapped", false: "plain"} {
		answer, err := clientThatGets(200, nil, "plain").Do(t.Context(), []Source{madeUpOrigin("a")}, repeatable())
		if err != nil {
			t.Fatal(err)
		}

		answer.Through(func(io.ReadCloser) (io.ReadCloser, bool) {
			return io.NopCloser(strings.NewReader("wrapped")), wraps
		})
		got, _ := io.ReadAll(answer.Response.Body)
		answer.Response.Body.Close()

		if string(got) != want || (answer.Response.ContentLength == -1) != wraps {
			t.Errorf("got %q with the length %d, want %q", got, answer.Response.ContentLength, want)
		}
	}
}
