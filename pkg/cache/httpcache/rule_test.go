package httpcache

import (
	"slices"
	"testing"
	"time"
)

func TestDecide(t *testing.T) {
	forStale := map[Sources]Action{
		{State: Well}:                          Fetch,
		{State: MayBeSlow}:                     WaitBriefly,
		{State: MayBeSlow, Revalidating: true}: ServeAndRevalidate,
		{State: Slow}:                          ServeAndRevalidate,
		{State: Down}:                          ServeAndRevalidate,
		{State: Barred}:                        Serve,
	}

	for sources, stale := range forStale {
		sources.Patience = time.Second

		for freshness, want := range map[Freshness]Action{
			Nothing: Fetch, Stale: stale, Revalidatable: ServeAndRevalidate, Fresh: Serve,
		} {
			plan := Decide(freshness, sources)

			waits := plan.Wait == sources.Patience
			if plan.Action != want || waits != (want == WaitBriefly) {
				t.Errorf("freshness %d, %+v: got %+v, want action %d", freshness, sources, plan, want)
			}
		}
	}
}

func TestWhatAStaleCopyReplaces(t *testing.T) {
	for staleCopy, replaced := range map[StaleCopy][]Outcome{
		NoStaleCopy: nil, StaleOther: {Failed}, StaleAnswer: {Provisional, Failed},
	} {
		for _, outcome := range []Outcome{Answered, Provisional, Failed} {
			if got, want := staleCopy.Replaces(outcome), slices.Contains(replaced, outcome); got != want {
				t.Errorf("stale copy %d replaces outcome %d: got %t, want %t", staleCopy, outcome, got, want)
			}
		}
	}
}
