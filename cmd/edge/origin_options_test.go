package main

import (
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"mirrornet/pkg/test/kit/edgefiles"
)

// Two virtual hosts share one HTTP/2 server. Its certificate covers *.example.com.
func TestOriginOptions(t *testing.T) {
	parallelWithoutDetector(t)
	e := newConfiguredEdge(t)
	var seen lockedBuffer
	var failing atomic.Bool
	s := httptest.NewTestServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.TLS.ServerName != r.Host || !strings.HasPrefix(r.URL.Path, "/rest/") {
			t.Errorf("%s arrived with Host %q and SNI %q", r.URL, r.Host, r.TLS.ServerName)
		}
		if r.Host+r.URL.Path == "a.example.com/rest/up" && failing.Load() {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
		w.Header().Set("Location", "https://"+r.Host+"/rest/rest/next")
		w.Header().Set("Set-Cookie", "a=1; Domain=example.com; Path=/rest")
		fmt.Fprint(io.MultiWriter(w, &seen), r.Host, r.URL)
	}))
	s.EnableHTTP2 = true
	s.StartTLS()
	edgefiles.WriteFile(t, filepath.Join(filepath.Dir(e.file), "ca.pem"),
		pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.Certificate().Raw}))
	e.serve(fmt.Sprintf(`advertise_ca_file: ca.pem
origins:
  - {url: %s, host: a.example.com, path_prefix: /rest, health_path: /up}
  - %[1]s/rest#host=b.example.com#health_path=/up`, s.URL))

	e.expect(e.send("POST", "/x"), "<a.example.com/rest/x>", "Location:[/rest/next]", "[a=1; Path=/]")
	for _, request := range []string{"a.example.com/rest/.well-known/catalogue.json", "b.example.com/rest/up"} {
		e.eventually(request, func() error { return contains(seen.String(), request) })
	}
	failing.Store(true)
	e.eventually("failover", func() error { return contains(e.send("POST", "/x"), "<b.example.com") })

	e.apply("origins: [" + s.URL + "#host=other.test]") // not in the certificate
	e.expect(e.send("POST", "/x"), "502 Bad")
}

func TestOriginTimeout(t *testing.T) {
	parallelWithoutDetector(t)
	hangs := namedOrigin(t, "a") + "#timeout=100ms"
	e := newConfiguredEdge(t, "--catalogue=none", "--timeouts-answer=1h", "--timeouts-unsafe-answer=1h")
	e.serve("origins: [" + hangs + "]")
	e.expect(e.send("GET", "/hang"), "504 Gateway")
	e.expect(e.send("POST", "/hang"), "504 Gateway")
	e.apply("origins: [" + hangs + ", " + namedOrigin(t, "b") + "/v1]")
	e.expect(e.send("GET", "/hang"), "<b /v1/hang>")
}

func TestMaxObject(t *testing.T) {
	parallelWithoutDetector(t)
	e := newConfiguredEdge(t, "--catalogue=none")
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		size, _ := strconv.Atoi(r.FormValue("size"))
		w.Header().Set("Cache-Control", "max-age=600")
		if r.URL.Path == "/chunked" {
			w.(http.Flusher).Flush()
		} else {
			w.Header().Set("Content-Length", strconv.Itoa(size))
		}
		io.WriteString(w, strings.Repeat("x", size))
	}))
	t.Cleanup(s.Close)
	e.serve("origins: [" + s.URL + "]")
	for _, limit := range []int{1 << 10, 1 << 20} {
		e.apply(fmt.Sprintf("origins: [%s]\ncache: {max_object: %d}", s.URL, limit))
		for _, path := range []string{"/sized", "/chunked"} {
			get := func(size int) string { return e.send("GET", fmt.Sprint(path, "?size=", size)) }
			e.eventually("a hit at the limit", func() error { return contains(get(limit), "; hit") })
			for _, size := range []int{limit + 1, 3 * limit, limit + 1, 3 * limit} {
				e.expect(get(size), "fwd=uri-miss", "<"+strings.Repeat("x", size)+">")
			}
		}
	}
}
