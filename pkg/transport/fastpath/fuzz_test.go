package fastpath

import (
	"bufio"
	"bytes"
	"net/http"
	"slices"
	"strings"
	"testing"
)

// FuzzFastPath compares net/http with and without the fast path on a stream that is split at cuts. It sends the stream
// twice, so that the second pass finds aliases.
func FuzzFastPath(f *testing.F) {
	for i, s := range streams() {
		if len(s) < 2000 && (!testing.Short() || i%4 == 0) { // TestDifferential sends all streams
			f.Add([]byte(s), []byte{byte(i), byte(7 * i)})
		}
	}
	p := newPair(f)
	f.Fuzz(func(t *testing.T, stream, at []byte) {
		if len(stream) > 1<<16 || len(at) > 8 {
			return
		}
		var cuts []int
		for _, a := range at {
			if len(stream) > 0 {
				cuts = append(cuts, int(a)*257%len(stream))
			}
		}
		slices.Sort(cuts)
		p.compare(t, string(stream), cuts...)
		p.compare(t, string(stream), cuts...)
	})
}

// FuzzOverTLS is FuzzFastPath with a TLS record for each piece.
func FuzzOverTLS(f *testing.F) { FuzzFastPath(f) }

// FuzzKey checks that net/http agrees with the fast path on every accepted request and its length, and that both
// give the same key.
func FuzzKey(f *testing.F) {
	for _, s := range streams() {
		f.Add([]byte(s))
	}
	const trace = "Traceparent: 00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-0"
	for _, fields := range [][]string{
		{"X-Forwarded-For: a, b", "Via: 1.1 a", "x-forwarded-for:", "Via: 2 b", "X-Forwarded-For: c"},
		{"X-Forwarded-For:"}, {"X-Forwarded-Proto: https", "CDN-Loop: a"}, {"X-Forwarded-Port: 1", "Forwarded: for=a"},
		{trace + "0", "Tracestate: a=b"}, {trace + "0", trace + "1"},
	} {
		f.Add([]byte(get("/a", fields...)))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		var h head[[]byte]
		n, v := parse(&h, b)
		for cut := range b { // a verdict on a prefix is final
			var part head[[]byte]
			if m, w := parse(&part, b[:cut]); w == leave && v != leave || w == complete && (v != complete || m != n) {
				t.Fatalf("%q is %v at %d and %v at the end", b, w, cut, v)
			}
		}
		if v != complete {
			return
		}
		rest := bytes.NewReader(b)
		br := bufio.NewReader(rest)
		r, err := http.ReadRequest(br)
		if err != nil {
			return // net/http answers 400, and there is no alias
		}
		if read := len(b) - rest.Len() - br.Buffered(); read != n {
			t.Fatalf("%q: head of %d bytes, net/http read %d", b, n, read)
		}
		checkForwardedKeys(t, h, r)
		if r.Header.Get("Cookie") != string(h.cookie) {
			t.Fatalf("%q: the cookie is %q", b, h.cookie)
		}
	})
}

// checkForwardedKeys compares the fast path's reading of a request, h, with net/http's.
func checkForwardedKeys(t *testing.T, h head[[]byte], r *http.Request) {
	list := strings.Join(r.Header["X-Forwarded-For"], ",")
	if strings.TrimLeft(list, ",") != strings.TrimLeft(string(h.forwardedFor), ",") {
		t.Fatalf("X-Forwarded-For is %q, not %q", h.forwardedFor, list)
	}

	for _, h.trusted = range []bool{false, true} {
		key, ok := AppendForwardedKey(nil, r, nil, h.trusted)
		if !ok || string(key) != string(h.appendKey(nil)) {
			t.Fatalf("key %q, AppendForwardedKey %q %v", h.appendKey(nil), key, ok)
		}

		anyTarget := h
		anyTarget.target = nil
		key, ok = AppendForwardedAnyKey(nil, r, h.trusted)
		if ok == hasRangeOrDate(r.Header) || (ok && string(key) != string(anyTarget.appendKey(nil))) {
			t.Fatalf("key %q, AppendForwardedAnyKey %q %v", anyTarget.appendKey(nil), key, ok)
		}
	}
}
