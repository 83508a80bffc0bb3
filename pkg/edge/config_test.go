package edge_test

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/internal/testkit/logtest"
	"mirrornet/pkg/store"
)

func TestFieldsAssignedAfterNew(t *testing.T) {
	s := newEdge(t, plainMode)
	var log logtest.Buffer
	other, memory, now := newOrigin(t), store.NewMemory(store.MemoryConfig{}), time.Now()
	e := s.edge
	e.Catalogue, e.Store, e.Logger = edge.Auto, memory, slog.New(slog.NewTextHandler(&log, nil))
	e.Now = func() time.Time { return now }
	withOrigins(t, other.URL)(&e.Config)
	e.Refresh()
	awaitRelease(t, e, "1")
	if !strings.Contains(log.String(), "catalogue in use") {
		t.Errorf("the new logger got %q", log.String())
	}
	s.request("GET", "/thing/x", "")
	if n := memory.Stats().Entries; n != 1 || other.total() != 1 {
		t.Errorf("the new store has %d entries, and the new origin got %d requests", n, other.total())
	}
	now = now.Add(time.Hour)
	if got := s.cacheStatus(); !strings.Contains(got, "fwd=stale") {
		t.Errorf("an hour later on the new clock: %s", got)
	}
}
