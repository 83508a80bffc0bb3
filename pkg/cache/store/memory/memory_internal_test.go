package memory

import (
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
)

func TestLateCompressionKeepsALaterRecord(t *testing.T) {
	m := New(Config{})
	m.running = true // the test does the work of Run

	m.Put(t.Context(), &store.Response{Key: "k", Status: 200, Body: store.NewBody(make([]byte, backlogFrom))}, time.Hour)
	m.Put(t.Context(), &store.Response{Key: "k", Status: 404}, time.Hour)
	if len(m.backlog) != 1 {
		t.Fatalf("%d records await compression, want 1", len(m.backlog))
	}

	m.compress(<-m.backlog)
	if r, _, ok := m.Get(t.Context(), "k"); !ok || r.Status != 404 || m.backlogBytes != 0 {
		t.Errorf("got %+v, with %d bytes in the backlog", r, m.backlogBytes)
	}
}
