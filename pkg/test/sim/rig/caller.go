package rig

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/testconn"
)

// Caller is a client of one server. Its address is 127.0.0.1, which edges trust to name another client in
// X-Forwarded-For. Open and Connect use a connection, and the other methods call the server's handler.
//
// Fields are alternating names and values. They may include Host.
type Caller struct {
	rig                   *Network
	server, host, address string
	call                  http.HandlerFunc
}

func (n *Network) newCaller(server, host string, handler http.HandlerFunc) Caller {
	return Caller{rig: n, server: server, host: host, address: "127.0.0.1", call: handler}
}

// From returns a client with another IP address.
func (c Caller) From(address string) Caller {
	c.address = address
	return c
}

// Get sends a GET.
func (c Caller) Get(target string, fields ...string) *Response {
	return c.Do(http.MethodGet, target, "", fields...)
}

// Post sends JSON.
func (c Caller) Post(target, body string, fields ...string) *Response {
	return c.Do(http.MethodPost, target, body, append([]string{"Content-Type", apispec.JSON}, fields...)...)
}

// Do sends a request with any method.
func (c Caller) Do(method, target, body string, fields ...string) *Response {
	return c.Send(c.NewRequest(method, target, strings.NewReader(body), fields...))
}

// NewRequest returns a request for Send or Open. The body may be nil. Its length is known if it is a reader of the
// package strings or bytes.
func (c Caller) NewRequest(method, target string, body io.Reader, fields ...string) *http.Request {
	r := httptest.NewRequestWithContext(c.rig.ctx, method, target, body)
	r.Host, r.RemoteAddr = c.host, net.JoinHostPort(c.address, "5")

	for field := range slices.Chunk(fields, 2) {
		if field[0] == "Host" {
			r.Host = field[1]
		} else {
			r.Header.Add(field[0], field[1])
		}
	}
	return r
}

// Send returns the whole response to a request.
func (c Caller) Send(r *http.Request) *Response {
	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()

	w, began := &recorder{header: http.Header{}}, time.Now()
	err := w.record(c.call, r.WithContext(ctx))

	return &Response{Status: w.status, Header: w.header, Body: w.body.String(), Err: err, Took: time.Since(began)}
}

// Start sends a request in the background.
func (c Caller) Start(r *http.Request) <-chan *Response {
	done := make(chan *Response, 1)
	go func() { done <- c.Send(r) }()
	return done
}

// Open sends a request on a new connection, and returns when the header has arrived. The test reads the body at its
// own pace, and need not close it.
func (c Caller) Open(r *http.Request) *http.Response {
	c.rig.t.Helper()

	r.URL.Scheme, r.URL.Host = "http", c.server
	r.RequestURI, r.Close = "", false

	response, err := c.rig.Host(c.address).Transport().RoundTrip(r)
	c.rig.must(err)
	return response
}

// Connect opens a connection, for requests that net/http would not send. Each read or write may take a minute.
func (c Caller) Connect() (*testconn.Conn, *bufio.Reader) {
	c.rig.t.Helper()

	raw, err := c.rig.Host(c.address).Dial(c.rig.ctx, "tcp", net.JoinHostPort(c.server, "80"))
	c.rig.must(err)

	conn := testconn.New(raw, time.Minute)
	return conn, bufio.NewReader(conn)
}

// Response is what a client has received.
type Response struct {
	Status     int
	Header     http.Header
	Body       string
	Err        error // the response broke off
	Took       time.Duration
	ByFastPath bool // see [FastPathConn]
}

// CacheStatus returns the entries of all caches on the way. The client's own edge comes last.
func (r *Response) CacheStatus() string { return strings.Join(r.Header["Cache-Status"], ", ") }

// IsHit reports whether a cache on the way had the response.
func (r *Response) IsHit() bool { return strings.Contains(r.CacheStatus(), "; hit") }

func (r *Response) String() string {
	text := fmt.Sprintf("%d %.200q (%d bytes after %s; %s)", r.Status, r.Body, len(r.Body), r.Took, r.CacheStatus())
	if r.Err != nil {
		text += ": " + r.Err.Error()
	}
	return text
}

// recorder keeps the final response of a handler.
type recorder struct {
	status int
	header http.Header
	length int // as declared, or zero
	body   strings.Builder
}

// record returns the error that a client would see on a connection.
func (w *recorder) record(handler http.HandlerFunc, r *http.Request) (err error) {
	defer func() {
		switch cause := recover(); cause {
		case nil:
		case http.ErrAbortHandler:
			err = io.ErrUnexpectedEOF
		default:
			panic(cause)
		}
	}()

	handler(w, r)
	w.WriteHeader(http.StatusOK)

	hasBody := r.Method != http.MethodHead && w.status != http.StatusNotModified
	if hasBody && w.body.Len() < w.length {
		return io.ErrUnexpectedEOF
	}
	return nil
}

func (w *recorder) Header() http.Header { return w.header }

func (w *recorder) Flush() { w.WriteHeader(http.StatusOK) }

func (w *recorder) WriteHeader(status int) {
	if w.status == 0 && status >= http.StatusOK {
		w.status = status
		w.length, _ = strconv.Atoi(w.header.Get("Content-Length"))
	}
}

func (w *recorder) Write(p []byte) (int, error) {
	w.WriteHeader(http.StatusOK)
	if w.length > 0 && w.body.Len()+len(p) > w.length {
		return 0, http.ErrContentLength
	}

	w.body.Grow(max(len(p), w.length-w.body.Len()))
	return w.body.Write(p)
}
