package status

import (
	"strings"
	"testing"
)

func TestClosedEntranceWarnsOfTheWaitAfterRepair(t *testing.T) {
	fault := EntranceFault{Entrance: "its URL", Cause: "connection refused", Closed: true}
	report := Report{Regions: []Region{{Name: "asia", EntranceFaults: []EntranceFault{fault}}}}

	_, advice, _ := strings.Cut(report.EntranceWarnings()[0], "; ")
	if !strings.Contains(advice, "minute") || !strings.Contains(advice, "edge resume asia") {
		t.Errorf("got the advice %q, want the wait and the command that ends it", advice)
	}
}
