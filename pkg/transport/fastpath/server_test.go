package fastpath

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"slices"
	"sort"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

// epoch is the fixed time of the tests. Both servers report Age 7 and ttl 93 at that time.
var epoch = time.Date(2026, 12, 2, 10, 0, 0, 0, time.UTC)

// site imitates an edge. It echoes the keyed headers in the body, which exposes an alias under a wrong key. If
// it has a table, it stores aliases.
type site struct {
	table      *Table
	generation *atomic.Uint64
	calls      atomic.Int64
	slow       chan struct{} // "/slow" waits for it
	entered    chan struct{} // signals that "/slow" is waiting
	gone       chan struct{} // signals that its client has disconnected
}

func (s *site) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.calls.Add(1)
	h := w.Header()
	h.Set("Date", "Wed, 02 Dec 2026 10:00:00 GMT")
	h.Set("Content-Type", "text/plain")
	if r.Method != http.MethodGet && r.Method != http.MethodHead || strings.HasPrefix(r.URL.Path, "/own") {
		body, err := io.ReadAll(r.Body)
		fmt.Fprintf(w, "%s %s %d %v", r.Method, r.RequestURI, len(body), err)
		return
	}
	if strings.HasPrefix(r.URL.Path, "/alike/") {
		s.redirect(w, r)
		return
	}
	if r.URL.Path == "/slow" {
		s.entered <- struct{}{}
		select {
		case <-s.slow:
		case <-r.Context().Done():
			s.gone <- struct{}{}
			return
		}
	}
	if r.URL.Path == "/ignore" && r.ContentLength > 0 { // a body that is left unread
		h.Set("X-Ignored", "yes")
	}
	var b bytes.Buffer
	for f := range deciding {
		name := [...]string{"Accept", "Accept-Encoding", "Accept-Language", "Content-Type", "Origin", "Sec-Fetch-Mode",
			"X-Requested-With", "If-None-Match", "If-Modified-Since", "If-Range", "Range", "Te",
			"X-Forwarded-Proto", "Cdn-Loop"}[f]
		fmt.Fprintf(&b, "%s %q\n", name, r.Header.Values(name))
	}
	fmt.Fprintln(&b, r.Host, r.RequestURI, r.Proto, r.TLS != nil, r.Header.Get("Cookie") != "", steers(r),
		r.Header["X-Api-Key"])
	for _, name := range varyOf(r) {
		fmt.Fprintf(&b, "%q\n", r.Header.Values(name))
	}
	if n, err := strconv.Atoi(strings.TrimPrefix(r.URL.Path, "/size/")); err == nil && n <= 4<<20 {
		b.Write(bytes.Repeat([]byte("0123456789abcdef"), n/16))
	}
	body := b.Bytes()
	status := http.StatusOK
	h.Set("Age", "7")
	h.Set("Cache-Status", "test; hit; ttl=93")
	h.Set("Etag", `"v"`)
	h.Set("Content-Length", strconv.Itoa(len(body)))
	if r.Header.Get("If-None-Match") == `"v"` {
		status, body = http.StatusNotModified, nil
		h.Del("Content-Length")
		h.Del("Content-Type")
	}
	if strings.HasPrefix(r.URL.Path, "/close") {
		h.Set("Connection", "close")
	} else if s.table != nil {
		s.leave(r, status, h, body)
	}
	w.WriteHeader(status)
	if r.Method != http.MethodHead {
		w.Write(body)
	}
}

// redirect redirects every target below /alike/ to the same target below /to.
func (s *site) redirect(w http.ResponseWriter, r *http.Request) {
	h := w.Header()
	if c := r.Header.Get("Cookie"); strings.Contains(c, "own") {
		fmt.Fprintf(w, "stays with %q", c)
		return
	}
	if key, ok := AppendForwardedAnyKey(nil, r, false); ok && s.table != nil && r.Method == http.MethodGet {
		s.table.Put(&Alias{Key: key, Generation: s.generation.Load(), Status: http.StatusFound, At: epoch,
			Until: epoch.Add(time.Minute),
			Head: [3][]byte{
				[]byte("HTTP/1.1 302 Found\r\nContent-Type: " + h.Get("Content-Type") + "\r\nDate: " + h.Get("Date") +
					"\r\nLocation: /to"),
				[]byte("\r\nContent-Length: "), []byte("\r\n\r\n")},
			Body: []byte("look at /to"),
			Alike: func(target, cookie []byte) bool {
				return !bytes.Contains(cookie, []byte("own")) && bytes.HasPrefix(target, []byte("/alike/")) &&
					!bytes.ContainsAny(target, "%?#")
			}})
	}
	h.Set("Location", "/to"+r.RequestURI)
	w.WriteHeader(http.StatusFound)
	if r.Method != http.MethodHead {
		io.WriteString(w, "look at /to"+r.RequestURI+"\n")
	}
}

// varyOf returns the headers that the response echoes: X-A for /shared/X-A, and Cookie outside /shared/.
func varyOf(r *http.Request) []string {
	if name, ok := strings.CutPrefix(r.URL.Path, "/shared/"); ok {
		return strings.Fields(name)
	}
	return []string{"Cookie"}
}

func steers(r *http.Request) bool {
	return slices.ContainsFunc(r.Header["Cookie"], func(c string) bool { return strings.Contains(c, "own") })
}

func (s *site) leave(r *http.Request, status int, h http.Header, body []byte) {
	key, ok := AppendForwardedKey(nil, r, varyOf(r), false)
	if !ok || steers(r) {
		return
	}
	if r.Method == http.MethodHead {
		body = nil
	}
	a := newAlias(key, s.generation.Load(), status, h, body)
	a.Cookie = func(value []byte) bool { return !bytes.Contains(value, []byte("own")) }
	s.table.Put(a)
}

// long stores a response with a long body under /long.
func (s *server) long(n int) string {
	body := bytes.Repeat([]byte("0123456789abcdef"), n/16)
	h := http.Header{"Age": {"7"}, "Cache-Status": {"test; hit; ttl=93"}, "Content-Length": {strconv.Itoa(len(body))}}
	r := &http.Request{Method: "GET", Host: "test", RequestURI: "/long", ProtoMajor: 1, ProtoMinor: 1}
	if s.secure {
		r.TLS = new(tls.ConnectionState)
	}
	key, _ := AppendForwardedKey(nil, r, nil, false)
	s.table.Put(newAlias(key, s.generation.Load(), 200, h, body))
	return string(body)
}

// newAlias serialises as net/http does when the handler has set everything.
func newAlias(key []byte, generation uint64, status int, h http.Header, body []byte) *Alias {
	var b bytes.Buffer
	fmt.Fprintf(&b, "HTTP/1.1 %d %s\r\n", status, http.StatusText(status))
	names := make([]string, 0, len(h))
	for name := range h {
		names = append(names, name)
	}
	sort.Strings(names)
	for _, name := range names {
		fmt.Fprintf(&b, "%s: %s\r\n", name, h.Get(name))
	}
	b.WriteString("\r\n")
	begin, rest, ok1 := strings.Cut(b.String(), "Age: 7")
	middle, end, ok2 := strings.Cut(rest, "ttl=93")
	if !ok1 || !ok2 {
		panic("not what the site writes: " + b.String())
	}
	return &Alias{Key: key, Generation: generation, Head: [3][]byte{[]byte(begin + "Age: "), []byte(middle + "ttl="),
		[]byte(end)},
		Body: body, Age: 7 * time.Second, TTL: 93 * time.Second, At: epoch, Until: epoch.Add(93 * time.Second),
		Status: status}
}

// server is a site behind a fast path, or behind net/http alone.
type server struct {
	*site
	http     *http.Server
	fastPath *Listener
	addr     string
	secure   bool
	linked   bool
	hits     atomic.Int64
	sent     atomic.Int64 // body bytes reported to Hit
	done     chan struct{}
}

// serve starts a server; setup may change the server and the fast path's Config. If the test's name contains
// OverTLS, the server and its clients use TLS. With OverLink, they use a link to the fast path. If it contains Calling,
// the fast path calls the handler.
func serve(t testing.TB, withFastPath bool, setup func(*http.Server, *Config)) *server {
	t.Helper()
	needFastPath(t)

	return serveWithAnyGo(t, withFastPath, setup)
}

func needFastPath(t testing.TB) {
	if !Available() {
		t.Skip("the fast path is off with this Go; see pkg/transport/fastpath/README.md")
	}
}

// serveWithAnyGo is like serve, for a test that also holds without the fast path.
func serveWithAnyGo(t testing.TB, withFastPath bool, setup func(*http.Server, *Config)) *server {
	t.Helper()
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s := &server{site: &site{slow: make(chan struct{}), entered: make(chan struct{}, 100),
		gone: make(chan struct{}, 100)}, addr: ln.Addr().String(), done: make(chan struct{})}
	s.http = &http.Server{Handler: s.site, ErrorLog: log.New(io.Discard, "", 0)}
	c := Config{Table: NewTable(64 << 20), Generation: new(atomic.Uint64), Now: func() time.Time { return epoch },
		Hit: func(h Hit) { s.sent.Add(h.Bytes); s.hits.Add(1) }}
	c.CallHandler = strings.Contains(t.Name(), "Calling")
	wrap := Wrap
	if s.secure = strings.Contains(t.Name(), "OverTLS"); s.secure {
		wrap, s.http.TLSConfig = WrapTLS, serverTLS()
	}
	if s.linked = withFastPath && strings.Contains(t.Name(), "OverLink"); s.linked {
		c.Link = serverTLS()
	}
	if setup != nil {
		setup(s.http, &c)
	}
	allowAnyHeaderCount(s.http) // as Wrap does, so that net/http alone has the same limits
	if withFastPath {
		s.table, s.generation = c.Table, c.Generation
		if s.fastPath, err = wrap(ln, s.http, c); err != nil {
			t.Fatal(err)
		}
		ln = s.fastPath
	} else if s.secure {
		ln = tls.NewListener(ln, s.http.TLSConfig)
	}
	go func() {
		defer close(s.done)
		if err := s.http.Serve(ln); !errors.Is(err, http.ErrServerClosed) {
			t.Error(err)
		}
	}()
	t.Cleanup(func() {
		s.http.Close()
		<-s.done
		if s.fastPath != nil {
			ended, cancel := context.WithCancel(context.Background())
			cancel()
			s.fastPath.Drain(ended)
		}
	})
	return s
}

// testTimeout limits one step without progress.
const testTimeout = time.Minute

// dial returns a connection that lasts until the test ends.
func (s *server) dial(t testing.TB) *client {
	t.Helper()
	nc, err := net.Dial("tcp", s.addr)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { nc.Close() })
	stream := s.stream(t, nc)
	return &client{stream, nc.(*net.TCPConn), t, bufio.NewReader(stream)}
}

// until polls.
func until(t testing.TB, what string, ok func() bool) {
	t.Helper()
	tick := time.NewTicker(time.Millisecond)
	defer tick.Stop()
	for end := time.Now().Add(testTimeout); !ok(); <-tick.C {
		if time.Now().After(end) {
			t.Fatalf("%s: not within %v", what, testTimeout)
		}
	}
}

// get formats a request; fields are "Name: value".
func get(target string, fields ...string) string {
	return "GET " + target + " HTTP/1.1\r\nHost: test\r\n" + strings.Join(append(fields, ""), "\r\n") + "\r\n"
}

// client is a connection with a buffered reader.
type client struct {
	stream
	tcp *net.TCPConn
	t   testing.TB
	r   *bufio.Reader
}

func (c *client) send(b string) {
	c.t.Helper()
	if _, err := io.WriteString(c.stream, b); err != nil {
		c.t.Fatal(err)
	}
}

// answer reads one response and gives its body.
func (c *client) answer(method string) (*http.Response, string) {
	c.t.Helper()
	resp, err := http.ReadResponse(c.r, &http.Request{Method: method})
	if err != nil {
		c.t.Fatal(err)
	}
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		c.t.Fatal(err)
	}
	return resp, string(body)
}

func (c *client) get(target string, fields ...string) (*http.Response, string) {
	c.t.Helper()
	c.send(get(target, fields...))
	return c.answer("GET")
}

// warm sends a request to the handler once and returns the response. It uses a new connection, because net/http
// may still be reading right after a miss.
func (s *server) warm(t testing.TB, target string, fields ...string) (*http.Response, string) {
	t.Helper()
	c := s.dial(t)
	defer c.Close()
	return c.get(target, fields...)
}

// ended expects EOF without a further response.
func (c *client) ended() {
	c.t.Helper()
	if b, err := io.ReadAll(c.r); err != nil && !errors.Is(err, syscall.ECONNRESET) || len(b) > 0 {
		c.t.Fatalf("%v, after %q", err, b)
	}
}
