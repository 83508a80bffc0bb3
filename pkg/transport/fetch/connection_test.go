package fetch

import (
	"bufio"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/test/sim/simnet"
)

const emptyAnswer = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"

// endless is a body that goes on until it is closed.
type endless struct{}

func (endless) Read(p []byte) (int, error) { return len(p), nil }

// An origin that responds early and closes resets the connection. Its response is still used.
func TestEarlyResponse(t *testing.T) {
	client := New(Config{Pool: NewPool(nil, time.Minute)})

	for _, status := range []int{401, 403, 413, 417} {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()

		origin := serveRaw(l, func(_ int, c net.Conn, in *bufio.Reader) {
			r, err := http.ReadRequest(in)
			if err != nil {
				return
			}
			io.CopyN(io.Discard, r.Body, 128<<10)
			fmt.Fprintf(c, "HTTP/1.1 %d No\r\nContent-Length: 2\r\nConnection: close\r\n\r\nno", status)
			c.(*net.TCPConn).SetLinger(0) // always reset
		})
		for _, length := range []int64{8 << 20, -1} {
			for range 20 {
				body := io.Reader(endless{})
				if length > 0 {
					body = io.LimitReader(body, length)
				}
				a, err := client.Do(t.Context(), []Source{origin}, Request{Method: "POST", Target: "/", Body: body,
					ContentLength: length})
				if err != nil {
					t.Fatalf("%d to a body of length %d: %v", status, length, err)
				}
				a.Response.Body.Close()
				if a.Response.StatusCode != status {
					t.Fatalf("%d, want %d", a.Response.StatusCode, status)
				}
			}
		}
	}
}

// TE is hop-by-hop. HTTP/1.1 must list it in Connection, and HTTP/2 must not.
func TestTrailersAreRequested(t *testing.T) {
	for _, http2 := range []bool{false, true} {
		simnet.Run(t, func(t *testing.T, n *simnet.Network) {
			var got *http.Request
			roots := serveTLS(n.Host("example.com"), http2, func(_ http.ResponseWriter, r *http.Request) { got = r })

			a, err := New(Config{Pool: poolOf(dialerOn(n), roots)}).Do(t.Context(), []Source{secureOrigin},
				Request{Method: "GET", Target: "/", Header: http.Header{"Te": {"trailers"}}})
			if err != nil {
				t.Fatal(err)
			}
			a.Response.Body.Close()
			want := map[bool]string{false: "TE", true: ""}[http2]
			if got.Header.Get("TE") != "trailers" || got.Header.Get("Connection") != want || got.ProtoMajor == 2 != http2 {
				t.Errorf("%s: TE %q, Connection %q, want %q", got.Proto, got.Header["Te"], got.Header["Connection"], want)
			}
		})
	}
}

// An origin may close an idle connection at the moment when a request is sent on it.
func TestClosedIdleConnection(t *testing.T) {
	for _, tt := range []struct {
		name       string
		repeatable bool
		body       func() (io.Reader, int64)
		want       string // empty if Error.Unsafe is expected
	}{
		{"safe", true, func() (io.Reader, int64) { return strings.NewReader("x"), 1 }, "again"},
		{"unsafe", false, func() (io.Reader, int64) { return strings.NewReader("x"), 1 }, ""},
		{"unsafe, without a length", false,
			func() (io.Reader, int64) { return struct{ io.Reader }{strings.NewReader("x")}, -1 }, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			simnet.Run(t, func(t *testing.T, n *simnet.Network) {
				var bodies atomic.Int32
				origin := serveRaw(n.Host("origin").Listen(80), func(number int, c net.Conn, in *bufio.Reader) {
					for range 2 {
						r, err := http.ReadRequest(in)
						if err != nil {
							return
						}
						if r.Method == "POST" {
							bodies.Add(1)
							if number == 1 {
								return // the origin closes the idle connection
							}
							io.Copy(io.Discard, r.Body)
							io.WriteString(c, "HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nagain")
							return
						}
						io.WriteString(c, emptyAnswer)
					}
				})
				c := clientOn(n, Config{})
				first, err := c.Do(t.Context(), []Source{origin}, Request{Method: "GET", Target: "/", Repeatable: true})
				if err != nil {
					t.Fatal(err)
				}
				io.Copy(io.Discard, first.Response.Body)
				first.Response.Body.Close()
				body, length := tt.body()
				a, err := c.Do(t.Context(), []Source{origin}, Request{Method: "POST", Target: "/", Body: body,
					ContentLength: length, Repeatable: tt.repeatable})
				if tt.want == "" {
					var none *Error
					if !errors.As(err, &none) || !none.Unsafe || none.Unsent || bodies.Load() != 1 {
						t.Errorf("%v; sent %d times", err, bodies.Load())
					}
					return
				}
				if err != nil {
					t.Fatal(err)
				}
				defer a.Response.Body.Close()
				if got, _ := io.ReadAll(a.Response.Body); string(got) != tt.want {
					t.Errorf("%q", got)
				}
			})
		})
	}
}

// An unbuffered body is resent on a new connection if the first connection failed before a byte was written.
func TestNothingWritten(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		origin := serve(n, "a", func(w http.ResponseWriter, r *http.Request) { io.Copy(w, r.Body) })

		var last atomic.Pointer[deaf]
		d := dialerOn(n)
		d.dial = func(ctx context.Context, network, address string) (net.Conn, error) {
			c, err := n.Host("client").Dial(ctx, network, address)
			last.Store(&deaf{Conn: c})
			return last.Load(), err
		}

		c := New(Config{Pool: poolOf(d, nil)})
		for i := range 3 {
			if d := last.Load(); d != nil {
				d.broken.Store(true)
			}
			a, err := c.Do(t.Context(), []Source{origin},
				Request{Method: "POST", Target: "/", Body: struct{ io.Reader }{strings.NewReader("content")}, ContentLength: -1})
			if err != nil {
				t.Fatalf("request %d: %v", i, err)
			}
			if got, err := io.ReadAll(a.Response.Body); string(got) != "content" {
				t.Errorf("request %d: %q %v", i, got, err)
			}
			a.Response.Body.Close()
		}
	})
}

// deaf is a connection that fails at its next write once it is broken.
type deaf struct {
	net.Conn
	broken atomic.Bool
}

func (d *deaf) Write(p []byte) (int, error) {
	if d.broken.Load() {
		return 0, net.ErrClosed
	}
	return d.Conn.Write(p)
}

// Requests follow a DNS change even while connections to the old address work and are busy.
func TestNewAddress(t *testing.T) {
	for _, http2 := range []bool{false, true} {
		t.Run(fmt.Sprint("HTTP/2 ", http2), func(t *testing.T) {
			simnet.Run(t, func(t *testing.T, n *simnet.Network) {
				hold, held := make(chan struct{}), make(chan struct{})
				var roots *x509.CertPool
				for _, name := range []string{"before", "after"} {
					roots = serveTLS(n.Host(name), http2, func(w http.ResponseWriter, r *http.Request) {
						if r.URL.Path == "/hold" {
							held <- struct{}{}
							<-hold
						}
						io.WriteString(w, name)
					})
				}

				var now atomic.Pointer[simnet.Host]
				now.Store(n.Host("before"))
				d := dialerOn(n)
				d.lookUp = func(context.Context, string) ([]netip.Addr, error) { return []netip.Addr{now.Load().Addr}, nil }

				c := New(Config{Pool: poolOf(d, roots)})
				ask := func(path string) string {
					time.Sleep(time.Millisecond) // connections become idle or close
					a, err := c.Do(t.Context(), []Source{secureOrigin}, Request{Method: "GET", Target: path})
					if err != nil {
						t.Error(err)
						return ""
					}
					defer a.Response.Body.Close()
					body, _ := io.ReadAll(a.Response.Body)
					return string(body)
				}
				busy := make(chan string)
				go func() { busy <- ask("/hold") }()
				<-held
				if got := ask("/"); got != "before" {
					t.Fatalf("%q", got)
				}
				d.check("example.com")
				if got := ask("/"); got != "before" {
					t.Fatalf("without a change: %q", got)
				}
				now.Store(n.Host("after"))
				d.check("example.com")
				close(hold)
				if got := <-busy; got != "before" {
					t.Errorf("the request under way got %q", got)
				}
				ask("/") // a busy connection carries one more request, which ends it
				for range 3 {
					if got := ask("/"); got != "after" {
						t.Errorf("%q after the change", got)
					}
				}
			})
		})
	}
}
