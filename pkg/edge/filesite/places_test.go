package filesite

import (
	"context"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// holdForEver occupies a place until another request interrupts it.
func holdForEver(p *place) {
	p.interrupt = p.free
	p.offer()
}

func TestWaitersGetPlacesInOrderAndInTime(t *testing.T) {
	for _, crowd := range []int{1, 10, 60, 150} {
		synctest.Test(t, func(t *testing.T) {
			ps := &places{limit: 20}
			for range ps.limit {
				holdForEver(ps.takeFree())
			}

			var all sync.WaitGroup
			began, waits := time.Now(), make([]time.Duration, crowd)
			for i := range crowd {
				all.Go(func() {
					p, _ := ps.await(t.Context())
					waits[i] = time.Since(began)
					holdForEver(p)
				})
				synctest.Wait()
			}
			all.Wait()

			if !slices.IsSorted(waits) || waits[0] < shortestTurn || waits[crowd-1] > shortestTurn+longestWait {
				t.Errorf("%d requests waited %v, want from %s to %s, in order", crowd, waits, shortestTurn, longestWait)
			}
			if moments := len(slices.Compact(waits)); moments != crowd {
				t.Errorf("%d interruptions came at %d moments, want one at a time", crowd, moments)
			}
			if taken, waiting := ps.use(); taken != ps.limit || waiting != 0 {
				t.Errorf("%d places are taken, and %d requests wait; want %d and 0", taken, waiting, ps.limit)
			}
		})
	}
}

func TestWaiterThatLeavesHoldsNobodyUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ps := &places{limit: 1}
		notResumable := ps.takeFree()

		brief, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		go ps.await(brief)
		synctest.Wait()

		time.AfterFunc(time.Hour, notResumable.free)
		began := time.Now()
		if _, err := ps.await(t.Context()); err != nil || time.Since(began) != time.Hour {
			t.Errorf("got %v after %s, want the place when it is freed", err, time.Since(began))
		}
	})
}

func TestSparePlacesLeaveOneFree(t *testing.T) {
	ps := &places{limit: 2}
	if ps.takeSpare() == nil || ps.takeSpare() != nil || ps.takeFree() == nil || ps.takeFree() != nil {
		t.Error("of two places, one must be spare and the other free")
	}
}

func TestShortRequestsWithoutEndStarveNoDownload(t *testing.T) {
	for _, limit := range []int{1, 2, 20} {
		synctest.Test(t, func(t *testing.T) {
			ps := &places{limit: limit}
			for range limit {
				holdForEver(ps.takeFree())
			}

			ctx, stop := context.WithCancel(t.Context())
			var jobs sync.WaitGroup
			for range 5 {
				jobs.Go(func() {
					for ctx.Err() == nil {
						if p, err := ps.awaitAsNew(ctx); err == nil {
							time.Sleep(50 * time.Millisecond)
							p.free()
						}
					}
				})
			}

			for range 2 * limit {
				time.Sleep(3 * time.Second)
				patient, cancel := context.WithTimeout(ctx, shortestTurn+longestWait)
				p, err := ps.await(patient)
				cancel()
				if err != nil {
					t.Errorf("with %d places, a download has waited for over %v", limit, longestWait)
					break
				}
				holdForEver(p)
			}
			stop()
			jobs.Wait()
		})
	}
}

func TestExpressPlaceReturnsToTheDownloads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ps, interruptions := &places{limit: 2}, 0
		resumed := make(chan time.Time)

		ps.takeFree() // it cannot be resumed
		download := ps.takeFree()
		download.interrupt = func() {
			interruptions++
			download.free()
			go func() {
				ps.await(t.Context())
				resumed <- time.Now()
			}()
		}
		download.offer()
		time.Sleep(time.Minute)

		began := time.Now()
		for range 10 {
			p, _ := ps.awaitAsNew(t.Context())
			time.Sleep(100 * time.Millisecond)
			p.free()
			time.Sleep(100 * time.Millisecond)
		}
		took, paused := time.Since(began), (<-resumed).Sub(began)

		if took != 2*time.Second || interruptions != 1 || paused > took+shortestTurn {
			t.Errorf("ten requests took %v and %d interruptions, and the download paused for %v", took, interruptions, paused)
		}
	})
}
