package status

import (
	"strings"
	"testing"
)

func TestClosedEntranceWarnsOfTheWaitAfterRepair(t *testing.T) {
	fault := EntranceFault{Entrance: "its URL", Cause: "connection refused", Closed: true}
	report := Report{Regions: []Region{{Name: "asia", EntranceFaults: []EntranceFault{fault}}}}

	advice := report.EntranceProblems()[0].Advice
	if !strings.Contains(advice, "minute") || !strings.Contains(advice, "edge resume asia") {
		t.Errorf("got the advice %q, want the wait and the command that ends it", advice)
	}
}
