package origin

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
)

// If its client stops reading, a batch holds no permit and buffers only as much as it has reserved.
func TestLinesMemoryOfABlockedWorker(t *testing.T) {
	for extra, limit := range map[int64]int64{1: lineWorkerCost, 2: 4 * lineWorkerCost} { // workers besides the first
		synctest.Test(t, func(t *testing.T) {
			cfg := Config{Budget: NewBudget(limit), Timeout: time.Second}
			a := newAdmission(cfg, []apispec.Endpoint{{ID: "echo"}})
			var buffered atomic.Int64
			answers := ensembl.Lines{Prepare: func(context.Context, []ensembl.Line) (ensembl.Group, error) {
				return ensembl.Group{Append: func(_ context.Context, dst []byte, _ int, _ bool) ([]byte, error) {
					buffered.Add(8 << 10)
					return append(dst, make([]byte, 8<<10)...), nil
				}}, nil
			}}
			ctx, cancel := context.WithCancel(t.Context())
			q := newQueue(ctx, &dispatcher{cfg: &cfg, admission: a, lineWorkers: 4}, "echo", answers,
				&lineReader{given: make([]string, 10_000)})
			q.running.Go(q.begin)
			synctest.Wait()
			if got := buffered.Load(); got <= extra*lineChunkSize || got > (extra+1)*lineChunkSize {
				t.Errorf("%d bytes are buffered, want one chunk for each of %d workers", got, extra+1)
			}
			if a.all.workers.Held() > 0 || a.memory.Used() != extra*lineWorkerCost {
				t.Error("a blocked worker must release its permit and keep its reservation")
			}
			cancel()
			q.running.Wait()
			if a.memory.Used() != 0 {
				t.Error("memory is still reserved after the batch")
			}
		})
	}
}

// The timeout applies to each line, not to the group.
func TestLinesStepTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		timeout := newStepTimeout(t.Context(), time.Second)
		for i := range 100 {
			time.Sleep(999 * time.Millisecond)
			if !timeout.restart() || timeout.ctx.Err() != nil {
				t.Fatalf("step %d timed out early", i)
			}
		}
		time.Sleep(1100 * time.Millisecond)
		if err := timeout.cause(nil); timeout.restart() || !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("a slow step did not time out: %v", err)
		}
	})
}
