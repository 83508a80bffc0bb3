package fairqueue

import (
	"context"
	"sync"
)

// Semaphore has a fixed number of places. Waiting networks get them in rotation, however many requests each has sent.
// It is safe for concurrent use.
type Semaphore struct {
	places int

	mu    sync.Mutex
	table table
}

// NewSemaphore returns a Semaphore with that many places.
func NewSemaphore(places int) *Semaphore { return &Semaphore{places: places} }

// Acquire waits for a place. Unless it fails, the caller must call [Semaphore.Release].
func (s *Semaphore) Acquire(ctx context.Context, client Client) error {
	s.mu.Lock()
	a := s.table.account(client)
	if s.table.tryTake(a, s.places) {
		s.mu.Unlock()
		return nil
	}
	w := s.table.enqueue(a)
	s.mu.Unlock()

	select {
	case <-w.served:
		return nil
	case <-ctx.Done():
	}

	s.mu.Lock()
	defer s.mu.Unlock()

	s.table.cancel(w, s.places)
	return ctx.Err()
}

// Release gives back one of the client's places.
func (s *Semaphore) Release(client Client) {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.table.release(s.table.accounts[client], s.places)
}

// Held returns the number of places in use.
func (s *Semaphore) Held() int {
	s.mu.Lock()
	defer s.mu.Unlock()

	return s.table.extra
}
