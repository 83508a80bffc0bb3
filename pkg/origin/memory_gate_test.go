package origin

import (
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/util/limit/budget"
)

func TestShortMemoryStartsRequestsOneAtATime(t *testing.T) {
	genome := tiny(t)

	synctest.Test(t, func(t *testing.T) {
		var short atomic.Bool
		entered, leave := make(chan bool, 64), make(chan bool)
		h, err := New(Config{Modules: []ensembl.Module{busyModule(entered, leave)}, Genome: genome, Workers: 64,
			MemoryShort: short.Load})
		if err != nil {
			t.Fatal(err)
		}

		expect := func(when string, started int) {
			t.Helper()
			synctest.Wait()
			if len(entered) != started {
				t.Errorf("%s: %d requests have started, want %d", when, len(entered), started)
			}
		}

		short.Store(true)
		var clients sync.WaitGroup
		for range 6 {
			clients.Go(func() {
				if w := request(h, "GET", "/costly?content-type=application/json", ""); w.Code != http.StatusOK {
					t.Errorf("status %d", w.Code)
				}
			})
		}
		expect("at first", 1)

		before := time.Now()
		if w := request(h, "GET", "/cheap", ""); w.Code != http.StatusOK || time.Since(before) > 0 {
			t.Errorf("another endpoint: %d after %s", w.Code, time.Since(before))
		}

		leave <- true
		expect("after one has ended", 2)

		<-time.After(gateHold)
		expect("after one has taken long", 3)

		short.Store(false)
		leave <- true
		leave <- true
		expect("with enough memory", 6)

		close(leave)
		clients.Wait()
	})
}

func TestWaitingBodiesMakeMemoryShort(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newAdmission(Config{Budget: NewBudget(2 * longCost), MemoryShort: func() bool { return false }}, nil)

		first, err := a.reserve(t.Context(), budget.Response, longCost)
		if err != nil || a.isShortOfMemory() {
			t.Fatalf("a body that fits: %v, short %v", err, a.isShortOfMemory())
		}

		go a.reserve(t.Context(), budget.Response, longCost)
		synctest.Wait()
		if !a.isShortOfMemory() {
			t.Error("memory is not short while a body waits")
		}

		first.Release()
		synctest.Wait()
		if a.isShortOfMemory() {
			t.Error("memory is still short after the wait")
		}
	})
}
