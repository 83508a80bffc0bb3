package http_test

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/memcached"
)

// patientMemcached waits long for a server that should answer. While hangs is set, it has the default timeout.
type patientMemcached struct {
	*memcached.Store
	hasty *memcached.Store
	hangs atomic.Bool
}

func newPatientMemcached(t *testing.T, socket string) *patientMemcached {
	open := func(timeout time.Duration) *memcached.Store {
		m, err := memcached.New(memcached.Config{Servers: []string{socket}, Timeout: timeout})
		if err != nil {
			t.Fatal(err)
		}
		return m
	}
	return &patientMemcached{Store: open(time.Minute), hasty: open(0)}
}

func (m *patientMemcached) client() *memcached.Store {
	if m.hangs.Load() {
		return m.hasty
	}
	return m.Store
}

func (m *patientMemcached) Get(ctx context.Context, key string) (*store.Response, store.Tier, bool) {
	return m.client().Get(ctx, key)
}

func (m *patientMemcached) Put(ctx context.Context, r *store.Response, keep time.Duration) {
	m.client().Put(ctx, r, keep)
}
