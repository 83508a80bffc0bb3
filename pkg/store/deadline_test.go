package store_test

import (
	"bufio"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/internal/teststall"
	"mirrornet/pkg/store"
	"mirrornet/pkg/store/storetest"
)

// slowProxy forwards connections to memcached. It sends replies in pieces, with a pause after each.
func slowProxy(t testing.TB, socket string, piece int, pause time.Duration) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	go func() {
		for {
			client, err := l.Accept()
			if err != nil {
				return
			}
			server, err := net.Dial("unix", socket)
			if err != nil {
				client.Close()
				return
			}
			go func() {
				bufio.NewReader(client).WriteTo(server)
				server.Close()
			}()
			go func() {
				defer client.Close()
				buf := make([]byte, piece)
				for {
					n, err := server.Read(buf)
					if err != nil {
						return
					}
					if _, err := client.Write(buf[:n]); err != nil {
						return
					}
					if n > 100 {
						<-time.After(pause) // a slow network
					}
				}
			}()
		}
	}()
	return l.Addr().String()
}

// All items of a record share one deadline. Missing it does not mark the server as down.
func TestOneDeadlineForAllItems(t *testing.T) {
	if testing.Short() {
		t.Skip("long: writes much to memcached")
	}

	teststall.Repeat(t, testOneDeadlineForAllItems)
}

func testOneDeadlineForAllItems(t testing.TB) {
	const timeout = 200 * time.Millisecond
	d := storetest.Memcached(t)
	put := memcachedOn(t, store.MemcachedConfig{Servers: []string{d.Socket}}, false)
	m := memcachedOn(t, store.MemcachedConfig{Servers: []string{slowProxy(t, d.Socket, 256<<10, timeout/8)},
		Timeout: timeout}, false)
	long := storetest.Sample("long", 15<<20)
	put.Put(t.Context(), long, time.Hour)
	storetest.Present(t, put, long)
	for range 6 { // more than enough to open the circuit breaker
		began := time.Now()
		storetest.Absent(t, m, "long")
		if took := time.Since(began); took > 5*timeout {
			t.Fatalf("the read took %v with a timeout of %v", took, timeout)
		}
	}
	if st := m.Stats(); st.Timeouts != 6 || st.Servers[0].Open {
		t.Errorf("%d timeouts, want 6; breaker open: %v", st.Timeouts, st.Servers[0].Open)
	}
}

// A dial that takes too long is a timeout.
func TestSlowDialIsATimeout(t *testing.T) {
	err := store.DialTimeout("127.0.0.1:1")
	if !store.IsTimeout(fmt.Errorf("get: %w", err)) {
		t.Errorf("%v (%T) is not counted as a timeout", err, err)
	}
	if store.IsTimeout(&net.OpError{Op: "dial", Err: fmt.Errorf("connection refused")}) {
		t.Error("a refused connection is counted as a timeout")
	}
	if !strings.Contains(err.Error(), "127.0.0.1:1") {
		t.Error(err)
	}
}
