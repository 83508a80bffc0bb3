package httpcache

import (
	"testing"
	"time"
)

func TestDecide(t *testing.T) {
	forStale := map[Sources]Action{
		{State: Well}:                      Fetch,
		{State: MayBeSlow}:                 WaitBriefly,
		{State: MayBeSlow, Renewing: true}: ServeAndRenew,
		{State: Slow}:                      ServeAndRenew,
		{State: Down}:                      ServeAndRenew,
		{State: Barred}:                    Serve,
	}

	for sources, stale := range forStale {
		sources.Patience = time.Second

		for stock, want := range map[Stock]Action{Nothing: Fetch, Stale: stale, Renewable: ServeAndRenew, Fresh: Serve} {
			plan := Decide(stock, sources)

			waits := plan.Wait == sources.Patience
			if plan.Action != want || waits != (want == WaitBriefly) {
				t.Errorf("stock %d, %+v: got %+v, want action %d", stock, sources, plan, want)
			}
		}
	}
}
