package memcached_test

import (
	"context"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/store/memcached"
	"mirrornet/pkg/test/kit/storetest"
)

// A resolverReply is what the resolver says about the server's name.
type resolverReply struct {
	ips []string
	err error
}

// namedMemcached returns a tier that knows a daemon only by a hostname.
func namedMemcached(t *testing.T, d *storetest.Daemon, timeout time.Duration,
	lookup func() resolverReply) *memcached.Store {
	_, port, _ := net.SplitHostPort(d.Socket)

	m := storetest.OpenMemcached(t, memcached.Config{Servers: []string{"cache.test:" + port}, Timeout: timeout}, false)
	m.SetLookup(func(context.Context, string) ([]string, error) {
		reply := lookup()
		return reply.ips, reply.err
	})
	return m
}

func TestResolverSlowerThanADial(t *testing.T) {
	t.Parallel()

	// The first lookup ends after a request has given up, and no later one ends at all.
	replies := make(chan resolverReply)
	t.Cleanup(func() { close(replies) })
	m := namedMemcached(t, storetest.MemcachedTCP(t), 200*time.Millisecond, func() resolverReply { return <-replies })

	storetest.Absent(t, m, "k")
	replies <- resolverReply{ips: []string{"127.0.0.1"}}

	written(t, m, storetest.Sample("k", 100))
}

func TestNameOfMemcachedChanges(t *testing.T) {
	here, elsewhere := "127.0.0.1", "::1" // the daemon listens only at the first

	for name, tt := range map[string]struct {
		first, then resolverReply
		connects    bool
	}{
		"the server moves": {resolverReply{ips: []string{elsewhere}}, resolverReply{ips: []string{here}}, true},
		"only the second address works": {resolverReply{ips: []string{elsewhere, here}},
			resolverReply{ips: []string{elsewhere, here}}, true},
		"the name appears late": {resolverReply{err: &net.DNSError{IsNotFound: true}},
			resolverReply{ips: []string{here}}, true},
		"the resolver fails": {resolverReply{ips: []string{here}},
			resolverReply{err: &net.DNSError{IsTimeout: true}}, true},
		"the name is deleted": {resolverReply{ips: []string{here}},
			resolverReply{err: &net.DNSError{IsNotFound: true}}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			var lookups atomic.Int32
			m := namedMemcached(t, storetest.MemcachedTCP(t), time.Minute, func() resolverReply {
				if lookups.Add(1) == 1 {
					return tt.first
				}
				return tt.then
			})

			// Each call of Usage opens a connection. Once a third lookup has begun, the second has taken effect.
			storetest.Eventually(t, "a third lookup", func() bool {
				m.Usage(t.Context())
				return lookups.Load() >= 3
			})
			storetest.Eventually(t, "the wanted result of a dial", func() bool {
				_, err := m.Usage(t.Context())
				return (err == nil) == tt.connects
			})
		})
	}
}

// A node reads its saved catalogue only once, when it starts.
func TestFirstBlobWaitsForTheResolver(t *testing.T) {
	d := storetest.MemcachedTCP(t)
	writer := storetest.OpenMemcached(t, memcached.Config{Servers: []string{d.Socket}}, false)
	writer.PutBlob(t.Context(), "catalogue", []byte("{}"))

	// The lookup takes longer than a dial may. Simulated time stands still during the real round trip.
	synctest.Test(t, func(t *testing.T) {
		m := namedMemcached(t, d, time.Hour, func() resolverReply {
			time.Sleep(45 * time.Minute)
			return resolverReply{ips: []string{"127.0.0.1"}}
		})

		if blob, ok := m.GetBlob(t.Context(), "catalogue"); !ok || string(blob) != "{}" {
			t.Errorf("got %q and %t, want the catalogue", blob, ok)
		}
		time.Sleep(time.Hour) // the dial has begun another lookup
	})
}
