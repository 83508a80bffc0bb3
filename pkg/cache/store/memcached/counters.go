package memcached

import (
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/bradfitz/gomemcache/memcache"

	"mirrornet/pkg/util/rendezvous"
)

// Counters keeps counters in memcached. Processes with the same servers and prefix share them. It is safe for
// concurrent use.
type Counters struct {
	servers map[string]*server
	names   []string
	prefix  string
	took    latency
}

// NewCounters returns counters on the servers of c. It ignores c.Now.
func NewCounters(c Config) (*Counters, error) {
	m, err := New(c)
	if err != nil {
		return nil, err
	}
	return &Counters{servers: m.servers, names: m.names, prefix: m.prefix}, nil
}

// Add increments the named counter and returns its new value. A name has at most 100 letters, digits and "-_.:". The
// counter expires forget (at least one second) after its creation, unless memcached evicts it earlier.
func (c *Counters) Add(ctx context.Context, name string, forget time.Duration) (int, error) {
	key := c.prefix + name
	at, _ := rendezvous.Pick(key, c.names)
	s := c.servers[at]
	var n uint64
	err := s.do(ctx, &c.took, func() (err error) {
		if n, err = s.client.Increment(key, 1); !errors.Is(err, memcache.ErrCacheMiss) {
			return err
		}
		n = 1
		err = s.client.Add(&memcache.Item{Key: key, Value: []byte(strconv.Itoa(1)),
			Expiration: int32(max(1, min(forget, maxRelative)/time.Second))})
		if errors.Is(err, memcache.ErrNotStored) { // another caller created it first
			n, err = s.client.Increment(key, 1)
		}
		return err
	})
	return int(n), err
}
