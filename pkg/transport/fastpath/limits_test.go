package fastpath

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"
)

// Random scripts rarely set a field and then send a body that the field affects.
func TestEachFieldWithEachFraming(t *testing.T) {
	const set, writeWithLength, writeHeader, write, copyFrom, flush = 0, 6, 7, 9, 12, 13
	const get, getAndClose = 0, 4

	field := func(name, value string) byte { return byte(slices.Index(scriptFields, [2]string{name, value})) }
	five := byte(slices.Index(scriptSizes, 5))
	p := newScriptedPair(t)

	for i, f := range scriptFields {
		if slices.Contains([]string{"Transfer-Encoding", "Connection", "Trailer"}, f[0]) {
			p.compareScript(t, get, []byte{set, byte(i), write, five, flush, 0, set, field("X-Sum", "3")})
			p.compareScript(t, get, []byte{set, byte(i), writeWithLength, five})
			p.compareScript(t, getAndClose, []byte{set, byte(i), write, five})
		}
	}

	p.compareScript(t, get, []byte{set, field("Content-Length", "5"), flush, 0, copyFrom, five})
	p.compareScript(t, getAndClose, []byte{set, field("Connection", "Upgrade"), set, field("Upgrade", "x"),
		writeHeader, byte(slices.Index(scriptStatuses, 101))})
}

func TestWhichTraceparentMayBeSampled(t *testing.T) {
	ids := "-" + strings.Repeat("1", 32) + "-" + strings.Repeat("1", 16) + "-"

	for value, want := range map[string]bool{
		"00" + ids + "00": false, "00" + ids + "0e": false, "00" + ids + "01": true, "01" + ids + "00": true,
		"10" + ids + "00": true,
	} {
		if maySample(value) != want {
			t.Errorf("%s: want %t", value, want)
		}
	}
}

func TestRequestsWithoutASharedKey(t *testing.T) {
	for _, c := range []struct {
		method, connection, vary string
		want                     bool
	}{
		{"HEAD", "Keep-Alive", "Accept", true},
		{"DELETE", "keep-alive", "Accept", false},
		{"GET", "keep\ralive", "Accept", false},
		{"GET", "keep-alive", "User-Agent", false},
	} {
		r := httptest.NewRequest(c.method, "/a", nil)
		r.Header.Set("Connection", c.connection)

		if _, ok := AppendForwardedKey(nil, r, []string{c.vary}, false); ok != c.want {
			t.Errorf("%+v: got %t", c, ok)
		}
	}
}

func TestResizedTable(t *testing.T) {
	table := NewTable(1 << 20)

	for limit, want := range map[int64]int64{1 << 16: 1 << 13, 1 << 21: 1 << 18, 1 << 30: 1 << 20} {
		table.Resize(limit)
		if !table.Fits(want) || table.Fits(want+1) {
			t.Errorf("with %d bytes, the largest alias must have %d", limit, want)
		}
	}
}

func TestHandshakeGetsTheShortestTimeout(t *testing.T) {
	for want, srv := range map[time.Duration]*http.Server{
		0: {ReadTimeout: -1},
		1: {ReadHeaderTimeout: 3, ReadTimeout: 1, WriteTimeout: 2},
		2: {WriteTimeout: 2},
	} {
		if got := handshakeTimeout(srv); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
