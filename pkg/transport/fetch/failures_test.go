package fetch

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// Each origin is named after what it does.
func TestSequencesOfFailingOrigins(t *testing.T) {
	origins := transportFunc(func(r *http.Request) (*http.Response, error) {
		status, responds := map[string]int{"good.test": 200, "late.test": 504, "invalid.test": 600}[r.URL.Host]
		if responds {
			time.Sleep(time.Millisecond)
			return &http.Response{StatusCode: status, Header: http.Header{}, Body: http.NoBody}, nil
		}

		if r.URL.Host == "hangs.test" {
			<-r.Context().Done()
		}
		return nil, io.EOF
	})

	for names, want := range map[string]string{
		"hangs closes good": "200 after 1.001s",
		"late good":         "200 after 2ms",
		"invalid closes":    "unusable: true",
		"closes":            "unusable: false",
	} {
		synctest.Test(t, func(t *testing.T) {
			var sources []Source
			for name := range strings.FieldsSeq(names) {
				sources = append(sources, madeUpOrigin(name))
			}

			began, got := time.Now(), ""
			a, err := New(Config{Transport: origins}).Do(t.Context(), sources,
				Request{Method: "GET", Target: "/", Repeatable: true})
			if failed, ok := errors.AsType[*Error](err); ok {
				got = fmt.Sprint("unusable: ", failed.Unusable)
			} else if err == nil {
				got = fmt.Sprint(a.Response.StatusCode, " after ", time.Since(began))
				a.Response.Body.Close()
			}

			if got != want {
				t.Errorf("%s: got %q, %v, want %q", names, got, err, want)
			}
		})
	}
}

// madeUpConn is a connection without a socket.
type madeUpConn struct {
	net.Conn
	closed atomic.Bool
}

func (*madeUpConn) RemoteAddr() net.Addr { return &net.TCPAddr{IP: net.IPv4(192, 0, 2, 1), Port: 80} }

func (c *madeUpConn) Close() error {
	c.closed.Store(true)
	return nil
}

func TestOnlyAnotherAddressClosesAConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		first, second := netip.MustParseAddr("192.0.2.1"), netip.MustParseAddr("192.0.2.2")
		answers := [][]netip.Addr{{first}, nil, {}, {second, first}, {second}}

		var conn madeUpConn
		var lookUps atomic.Int32
		d := newDialer(0)
		d.dial = func(context.Context, string, string) (net.Conn, error) { return &conn, nil }
		d.lookUp = func(context.Context, string) ([]netip.Addr, error) {
			if answer := answers[lookUps.Add(1)-1]; answer != nil {
				return answer, nil
			}
			return nil, io.EOF
		}

		if _, err := d.DialContext(t.Context(), "tcp", "origin.test:80"); err != nil {
			t.Fatal(err)
		}

		for i, want := range []bool{false, false, false, true, true} {
			synctest.Sleep(10 * time.Second)
			if conn.closed.Load() != want {
				t.Errorf("after %d0 s: closed is %t", i+1, !want)
			}
		}
	})
}

func TestPoolUsesItsNewConnectTimeout(t *testing.T) {
	p := NewPool(nil, time.Second)
	before := p.transport(route{})

	p.SetConnectTimeout(time.Second)
	if p.transport(route{}) != before {
		t.Error("an unchanged timeout has dropped the connections")
	}

	p.SetConnectTimeout(time.Minute)
	if got := p.transport(route{}).TLSHandshakeTimeout; got != time.Minute {
		t.Errorf("the timeout is %s", got)
	}
}
