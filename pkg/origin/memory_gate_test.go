package origin

import (
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/ensembl"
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
