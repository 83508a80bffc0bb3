package h2_test

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/test/kit/testconn"
	"mirrornet/pkg/transport/fastpath"
	"mirrornet/pkg/transport/fastpath/h2"
	"mirrornet/pkg/transport/sockets"
)

const (
	host           = "example.com"
	date           = "Sat, 01 Jan 2000 00:00:00 GMT"
	idleTimeout    = time.Minute
	maxHeaderBytes = 8 << 10
)

// server responds to /hit/N and /miss/N with N bytes, and has aliases for some of the first kind. It never responds to
// /wait. For other paths it echoes the request.
type server struct {
	http     *http.Server
	fastPath *fastpath.Listener
	wrap     func(net.Conn) net.Conn

	hits, handled atomic.Int64
	logged        atomic.Value // the head of the last hit
}

var text = strings.Repeat("0123456789abcdefg", 1<<16)

func newServer(t testing.TB) *server {
	if !fastpath.Available() {
		t.Skip("the fast path is off with this Go; see pkg/transport/fastpath/README.md")
	}

	s := new(server)
	s.http = &http.Server{Handler: s, IdleTimeout: idleTimeout, MaxHeaderBytes: maxHeaderBytes,
		ErrorLog: log.New(io.Discard, "", 0)}
	start := time.Now()
	var err error
	s.fastPath, err = fastpath.Wrap(nil, s.http, fastpath.Config{Table: fastpath.NewTable(4 << 20),
		Now: func() time.Time { return start },
		Hit: func(h fastpath.Hit) {
			s.logged.Store(string(h.Head))
			s.hits.Add(1)
		}})
	must(t, err)
	layer, err := h2.New(s.http, s.fastPath)
	must(t, err)
	s.wrap = layer.Wrap
	for _, n := range []int{0, 1000, 40000, 200000} {
		s.addAlias(http.MethodGet, n, []byte(text[:n]))
		s.addAlias(http.MethodHead, n, nil)
	}
	return s
}

func secureRequest(method, path string) *http.Request {
	r := httptest.NewRequest(method, path, nil)
	r.TLS, r.ProtoMajor, r.ProtoMinor = new(tls.ConnectionState), 2, 0
	return r
}

func (s *server) addAlias(method string, n int, body []byte) {
	key, _ := fastpath.AppendForwardedKey(nil, secureRequest(method, fmt.Sprint("/hit/", n)), nil, false)
	s.fastPath.Table.Put(&fastpath.Alias{Key: key, Body: body, Status: http.StatusOK,
		At: time.Now(), Until: time.Now().Add(time.Hour), Age: 3 * time.Second, TTL: time.Minute,
		Head: [3][]byte{
			fmt.Appendf(nil, "HTTP/1.1 200 OK\r\nContent-Length: %d\r\nContent-Type: a/b\r\nDate: %s\r\nAge: ", n, date),
			[]byte("\r\nCache-Status: ttl="), []byte("\r\nX-List: \r\nX-List: " + text[:200] + "\r\n\r\n")}})
}

func (s *server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.handled.Add(1)
	h := w.Header()
	h["Date"], h["Content-Type"], h["X-List"] = []string{date}, []string{"a/b"}, []string{"", text[:200]}
	length := strings.TrimPrefix(strings.TrimPrefix(r.RequestURI, "/hit/"), "/miss/")
	switch n, err := strconv.ParseUint(length, 10, 20); {
	case r.RequestURI == "/wait":
		<-r.Context().Done()
	case err == nil && r.TLS != nil && r.Host == host && r.Header["Accept"] == nil && r.Header["Authorization"] == nil:
		h["Content-Length"], h["Age"], h["Cache-Status"] = []string{length}, []string{"3"}, []string{"ttl=60"}
		io.WriteString(w, text[:n])
	default:
		if r.RequestURI == "/long-head" {
			h.Set("X-Long", text[:50000])
		}
		body, _ := io.ReadAll(r.Body)
		fmt.Fprintf(w, "%s %s %s %q %q %s", r.Method, r.Host, r.RequestURI, r.Header, r.Trailer, body)
	}
}

func (s *server) serve(c net.Conn) { s.http.Serve(&singleListener{conn: s.wrap(c)}) }

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func equal[T comparable](t testing.TB, name string, got, want T) {
	t.Helper()
	if got != want {
		t.Fatalf("%s = %.300s, want %.300s", name, fmt.Sprint(got), fmt.Sprint(want))
	}
}

func TestThousandStreamsOverTLS(t *testing.T) {
	s := newServer(t)
	new(sockets.Connections).TrackHTTP2(s.http, s.wrap)
	s.http.HTTP2 = &http.HTTP2Config{MaxConcurrentStreams: 1000}
	site := httptest.NewUnstartedServer(nil)
	site.Config, site.EnableHTTP2 = s.http, true
	site.StartTLS()
	defer site.Close()
	client := site.Client()
	client.Transport.(*http.Transport).DialContext = func(_ context.Context, network, addr string) (net.Conn, error) {
		c, err := net.Dial(network, addr)
		if err != nil {
			return nil, err
		}
		return testconn.New(c, time.Minute), nil
	}
	client.Transport.(*http.Transport).HTTP2 = &http.HTTP2Config{MaxReceiveBufferPerConnection: 1 << 20}
	exchange := func(method, path, upload, want string) {
		r, _ := http.NewRequest(method, site.URL+path, strings.NewReader(upload))
		r.Host = host
		response, err := client.Do(r)
		if err != nil {
			t.Error(err)
			return
		}
		defer response.Body.Close()
		if body, err := io.ReadAll(response.Body); err != nil || !strings.HasSuffix(string(body), want) {
			t.Errorf("%s: %d bytes, error %v", path, len(body), err)
		}
	}
	client.Transport.(*http.Transport).DisableCompression = true
	exchange("GET", "/miss/1", "", "0")
	var all sync.WaitGroup
	for range 250 {
		all.Go(func() { exchange("GET", "/hit/1000", "", text[:1000]) })
		all.Go(func() { exchange("GET", "/hit/40000", "", text[:40000]) })
		all.Go(func() { exchange("GET", "/miss/30000", "", text[:30000]) })
		all.Go(func() { exchange("POST", "/echo", text[:20000], text[:20000]) })
	}
	all.Wait()
	equal(t, "some hits", s.hits.Load() > 0, true)
}

func TestNewRefusesHeadersLargerThanFrames(t *testing.T) {
	_, err := h2.New(new(http.Server), nil)
	equal(t, "error names the field", strings.Contains(fmt.Sprint(err), "MaxHeaderBytes"), true)
}
