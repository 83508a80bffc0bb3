package edge

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/limit/budget"
	"mirrornet/pkg/util/limit/spill"
	"mirrornet/pkg/util/observe"
)

func admissionWithBudget(t *testing.T) *admission {
	metrics := observe.NewMetrics("edge", "")
	return &admission{
		metrics: metrics,
		intake: budget.Intake{Budget: &budget.Budget{Limit: DefaultBudgetBytes}, Disk: &spill.Disk{Folder: t.TempDir()},
			Max: maxPost, Copies: bodyCopies},
	}
}

func TestChunkedUploadsOfOneAddressTakeTurns(t *testing.T) {
	ad := admissionWithBudget(t)

	synctest.Test(t, func(t *testing.T) {
		results := make(chan error, 200)
		for range cap(results) {
			go func() {
				r, x := httptest.NewRequest(http.MethodPost, "/lookup/id", nil), new(exchange)
				r.ContentLength = -1

				_, err := ad.receive(r, x, false)
				time.Sleep(time.Second)
				x.held.release()
				results <- err
			}()
		}

		refused := 0
		for range cap(results) {
			if <-results != nil {
				refused++
			}
		}
		if used := ad.intake.Budget.Used(); refused > 0 || used != 0 {
			t.Errorf("%d uploads were refused, and %d bytes stay claimed", refused, used)
		}
	})
}

// The bodies of earlier hops may be waiting for the edge that has forwarded this one.
func TestForwardedBodyDoesNotWaitForEarlierHops(t *testing.T) {
	ad := admissionWithBudget(t)

	synctest.Test(t, func(t *testing.T) {
		for hops := range fetch.MaxHops + 2 {
			x := &exchange{hops: hops}
			if hops > 0 {
				x.hop.Node = "sibling"
			}

			r := httptest.NewRequest(http.MethodPost, "/table", bytes.NewReader(make([]byte, maxPost)))
			if _, err := ad.receive(r, x, false); err != nil {
				t.Errorf("after %d hops: %v", hops, err)
			}
		}
	})
}
