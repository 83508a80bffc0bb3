package node

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestSuccessorTakesChargeAfterOverlap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := restarts{inherited: &handoverState{}}
		starting := r.hasTakenOver()
		r.ready.Store(new(time.Now()))
		overlapping := r.hasTakenOver()
		time.Sleep(2 * handoverOverlap)
		if starting || overlapping || !r.hasTakenOver() {
			t.Errorf("in charge while starting: %t, during the overlap: %t, later: %t", starting, overlapping, r.hasTakenOver())
		}
	})
}
