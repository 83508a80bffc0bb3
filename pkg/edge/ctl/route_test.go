package ctl

import (
	"strings"
	"testing"

	"mirrornet/pkg/protocol/status"
)

func TestReasonNamesNearerRegionThatIsUnavailable(t *testing.T) {
	europe := status.Candidate{Region: "europe", Serving: true, DistanceKm: new(9258.0)}

	for name, test := range map[string]struct {
		asia  status.Candidate
		named bool
	}{
		"down":      {status.Candidate{DistanceKm: new(5254.0)}, true},
		"excluded":  {status.Candidate{DistanceKm: new(5254.0), Serving: true, Excluded: true}, true},
		"serving":   {status.Candidate{DistanceKm: new(5254.0), Serving: true}, false},
		"farther":   {status.Candidate{DistanceKm: new(9999.0)}, false},
		"unlocated": {status.Candidate{}, false},
	} {
		test.asia.Region = "asia"
		got := fullReason(status.Explanation{Nearest: "europe", Candidates: []status.Candidate{europe, test.asia}})
		if strings.Contains(got, "asia") != test.named {
			t.Errorf("%s: got %q, want asia named: %t", name, got, test.named)
		}
	}
}
