//go:build linux

package main

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
)

func TestPeerFlag(t *testing.T) {
	for text, want := range map[string]string{
		"http://127.0.0.1:3000":     "127.0.0.1:3000",
		"http://127.0.0.1:3000/":    "127.0.0.1:3000",
		"127.0.0.1:3000":            "",
		"http://127.0.0.1":          "",
		"https://127.0.0.1:3000":    "",
		"http://127.0.0.1:3000/api": "",
	} {
		var o apiOptions
		if err := o.peerFlag(text); o.peer != want || (err == nil) != (want != "") {
			t.Errorf("%s: %q, %v; want %q", text, o.peer, err, want)
		}
	}
}

// serving starts a server with a body for each path. It counts the requests.
func serving(t *testing.T, name string, bodies map[string]string) (backend, *atomic.Int64) {
	var requests atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		body, ok := bodies[r.URL.Path]
		if !ok {
			w.WriteHeader(http.StatusBadRequest)
		}
		io.WriteString(w, body)
	}))
	t.Cleanup(server.Close)

	return backend{name: name, addr: server.Listener.Addr().String()}, &requests
}

func TestOnlyEqualAnswersAreMeasured(t *testing.T) {
	const gene = `{"id":"a","start":1500000,"exons":[1,2]}`
	origin, _ := serving(t, sqliteName, map[string]string{
		"/spelt": gene, "/other": gene, "/less": gene, "/missing": gene, "/empty": "{}"})
	peer, _ := serving(t, peerName, map[string]string{
		"/spelt": `{"exons":[2,1],"start":"1500000","id":"a"}`,
		"/other": `{"id":"a","start":1500001,"exons":[1,2]}`,
		"/less":  `{"id":"a","start":1500000,"exons":[1]}`,
		"/empty": "{}",
	})

	row := apiRow{targets: []string{"/spelt", "/other", "/less", "/empty", "/missing"}, contains: `"id"`}
	same, err := agreedTargets(t.Context(), []backend{peer, origin}, row)

	if !slices.Equal(same, []string{"/spelt"}) ||
		!strings.Contains(fmt.Sprint(err), "4 of 5 targets; peer: GET /missing: 400") {
		t.Errorf("got %v, %v", same, err)
	}
}

func TestLoadToTheEndCountsEveryAnswer(t *testing.T) {
	peer, requests := serving(t, peerName, map[string]string{"/a": "a", "/b": "b", "/c": "c"})
	row := apiRow{targets: []string{"/a", "/b", "/c"}, connections: 2}

	l, err := loadToTheEnd(t.Context(), peer.addr, row, 0)
	if err != nil || l.Requests != 3 || requests.Load() != 3 {
		t.Errorf("counted %d of %d requests, want 3: %v", l.Requests, requests.Load(), err)
	}

	row.targets = append(row.targets, "/missing")
	if _, err := loadToTheEnd(t.Context(), peer.addr, row, 0); err == nil {
		t.Error("an error response passed")
	}
}

func TestPeerLine(t *testing.T) {
	result := Result{Row: "lookup/id"}
	for _, rate := range []float64{100, 125, 200} {
		result.add(peerName, sample{PerSecond: rate}, nil)
		result.add(sqliteName, sample{PerSecond: 40 * rate}, nil)
	}

	const want = "lookup/id\t12\t125.0\t100.0–200.0\t5000\t4000–8000\t40.0\t"
	if got := peerLine(result, 12, []backend{{name: sqliteName}}); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
