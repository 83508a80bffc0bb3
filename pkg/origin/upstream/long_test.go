package upstream

import (
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/cache/store/tiered"
	"mirrornet/pkg/test/sim/standin"
)

func TestLongAnswersAreStoredOnDisk(t *testing.T) {
	text := `{"A":{"id":"A","seq":"` + strings.Repeat("x", store.MaxBody) + `"}}`

	var asked atomic.Int32
	long := func(r standin.Request) *standin.Fault {
		if !slices.Contains(r.IDs, "A") {
			return nil
		}
		asked.Add(1)
		return &standin.Fault{Status: http.StatusOK, ContentType: "application/json", Body: text}
	}

	var diskTier *disk.Store
	withDisk := func(c *Config) {
		var err error
		diskTier, err = disk.Open(disk.Config{Dir: t.TempDir(), Synchronous: true, Timeout: time.Minute})
		if err != nil {
			t.Error(err)
		}
		c.Tiers = tiered.Tiers{Memory: memory.New(memory.Config{}), Disk: diskTier}
	}

	withMirror(t, standin.Config{Hook: long}, withDisk, func(m *mirrored) {
		defer diskTier.Close()

		askBoth := func() {
			if w := m.get("/lookup/id/A?expand=1"); w.Body.String() != text {
				m.Errorf("GET: %d, %d bytes", w.Code, w.Body.Len())
			}
			if w := m.post(batchEndpoint{"/lookup/id", "ids"}, "A"); w.Body.String() != text {
				m.Errorf("POST: %d, %d bytes", w.Code, w.Body.Len())
			}
		}

		askBoth()
		before := asked.Load()
		askBoth()

		w := m.get("/lookup/id/A?expand=1", "Range", "bytes=-3")
		if w.Body.String() != `"}}` || asked.Load() != before {
			m.Errorf("range %.20q, and %d further requests", w.Body, asked.Load()-before)
		}
	})
}
