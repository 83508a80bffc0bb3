package memcached_test

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/cache/store/memcached"
	"mirrornet/pkg/test/kit/storetest"
	"mirrornet/pkg/test/sim/simnet"
)

const defaultTimeout = 40 * time.Millisecond

// simulatedMemcached returns a tier with the default settings. Its server, the host "memcached", knows set and gets.
func simulatedMemcached(t *testing.T, n *simnet.Network) *memcached.Store {
	var items sync.Map

	serve := func(c net.Conn) {
		in := bufio.NewReader(c)
		for line, err := in.ReadString('\n'); err == nil; line, err = in.ReadString('\n') {
			words := strings.Fields(line)
			if words[0] == "set" {
				length, _ := strconv.Atoi(words[4])
				value := make([]byte, length+len("\r\n"))
				io.ReadFull(in, value)

				items.Store(words[1], fmt.Appendf(nil, "VALUE %s 0 %d 1\r\n%s", words[1], length, value))
				io.WriteString(c, "STORED\r\n")
				continue
			}

			for _, name := range words[1:] {
				if item, ok := items.Load(name); ok {
					c.Write(item.([]byte))
				}
			}
			io.WriteString(c, "END\r\n")
		}
	}

	l := n.Host("memcached").Listen(11211)
	go func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			go serve(c)
		}
	}()

	m, err := memcached.New(memcached.Config{Servers: []string{l.Addr().String()}})
	must(t, err)
	m.DialFrom(n.Host("edge"))
	return m
}

// All items of a record share one deadline. Missing it does not mark the server as down.
func TestOneDeadlineForAllItems(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		m, long := simulatedMemcached(t, n), storetest.Sample("long", 2_500_000)
		m.Put(t.Context(), long, time.Hour)
		storetest.Present(t, m, long)

		n.Between("edge", "memcached").Rate(40_000_000) // 25 ms for an item
		for range 6 {                                   // more than enough to open the circuit breaker
			began := time.Now()
			storetest.Absent(t, m, "long")
			if took := time.Since(began).Round(time.Millisecond); took != defaultTimeout {
				t.Fatalf("the read took %v, want %v", took, defaultTimeout)
			}
			time.Sleep(defaultTimeout) // the link becomes free
		}

		if st := m.Stats(); st.Timeouts != 6 || st.Servers[0].Open {
			t.Errorf("%d timeouts, want 6; breaker open: %v", st.Timeouts, st.Servers[0].Open)
		}
	})
}

// A hung memcached delays a request by at most 100 ms and is soon skipped. It is used again after it resumes.
func TestStoppedDaemon(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		m, r := simulatedMemcached(t, n), storetest.Sample("k", 1_100_000)
		m.Put(t.Context(), r, time.Hour)
		m.QueueWrites()
		n.Host("memcached").Freeze()

		request := func(limit time.Duration) {
			began := time.Now()
			_, _, ok := m.Get(t.Context(), "k")
			m.Put(t.Context(), storetest.Sample("other", 10), time.Hour)

			if took := time.Since(began); ok || took > limit {
				t.Errorf("found %t after %v, want a miss within %v", ok, took, limit)
			}
		}

		var all sync.WaitGroup
		for range 100 {
			all.Go(func() { request(100 * time.Millisecond) })
		}
		all.Wait()

		for range 5 {
			request(defaultTimeout)
		}
		request(0)
		if st := m.Stats(); !st.Servers[0].Open || st.Unasked == 0 || st.Errors == 0 {
			t.Errorf("%+v, want errors and an open breaker", st)
		}

		n.Host("memcached").Thaw()
		time.Sleep(time.Second + time.Millisecond)
		storetest.Present(t, m, r)
		if m.Stats().Servers[0].Open {
			t.Error("the breaker is still open")
		}
	})
}

// A dial that takes too long is a timeout.
func TestSlowDialIsATimeout(t *testing.T) {
	err := memcached.DialTimeout("127.0.0.1:1")
	if !memcached.IsTimeout(fmt.Errorf("get: %w", err)) {
		t.Errorf("%v (%T) is not counted as a timeout", err, err)
	}
	if memcached.IsTimeout(&net.OpError{Op: "dial", Err: fmt.Errorf("connection refused")}) {
		t.Error("a refused connection is counted as a timeout")
	}
	if !strings.Contains(err.Error(), "127.0.0.1:1") {
		t.Error(err)
	}
}
