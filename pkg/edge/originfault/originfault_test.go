package originfault

import (
	"slices"
	"testing"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route/health"
)

func TestFaults(t *testing.T) {
	type codes = []problem.Code
	const serving = string(health.Serving)
	serial := func(n int64) *status.Published { return &status.Published{Serial: n} }
	badDisk := &status.Upstream{DiskFailing: true}

	for name, test := range map[string]struct {
		origin status.Origin
		want   codes
	}{
		"current":     {status.Origin{State: serving, Published: serial(5), Pull: &apispec.Pull{Serial: 6}}, nil},
		"unpublished": {status.Origin{State: serving}, nil},
		"down":        {status.Origin{State: "unreachable", Published: serial(4)}, nil},
		"behind":      {status.Origin{State: serving, Published: serial(4)}, codes{problem.OriginBehind}},
		"old release": {status.Origin{State: "unused", Role: status.Excluded, Published: serial(4)},
			codes{problem.OriginBehind}},
		"failing": {status.Origin{State: serving, Pull: &apispec.Pull{Failing: true}}, codes{problem.PullFails}},
		"limits":  {status.Origin{State: serving, OtherLimits: []string{"max-post"}}, codes{problem.OriginOtherLimits}},
		"disk":    {status.Origin{State: serving, Upstream: badDisk}, codes{problem.MirrorDiskFails}},
	} {
		test.origin.Order = 2
		origins := []status.Origin{{Order: 1, State: serving, Published: serial(5)}, test.origin}
		report := status.Report{Origins: origins, Datasets: []status.Dataset{
			{Name: region.DefaultDataset, Origins: origins}, {Name: "grch37", Origins: origins},
		}}

		var got codes
		for _, fault := range InReport(report) {
			got = append(got, fault.Code)
			if fault.Order != 2 || !Finds(fault.Code) {
				t.Errorf("%s: %+v", name, fault)
			}
		}
		if !slices.Equal(got, slices.Repeat(test.want, 2)) {
			t.Errorf("%s: the codes are %v, want %v for each of two datasets", name, got, test.want)
		}
	}
}
