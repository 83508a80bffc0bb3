package ctl

import (
	"strings"
	"testing"
	"text/tabwriter"
	"time"

	"mirrornet/pkg/edge/ctl/livecheck"
)

func TestFlagsOfALiveCheck(t *testing.T) {
	for _, test := range []struct {
		flags    liveFlags
		resolver string // empty if the flags are refused
	}{
		{liveFlags{resolver: "192.0.2.53", path: "/a", timeout: new(time.Hour)}, "192.0.2.53:53"},
		{liveFlags{resolver: "2001:db8::1", timeout: new(time.Second)}, "[2001:db8::1]:53"},
		{liveFlags{resolver: "192.0.2.53:5353", timeout: new(time.Second)}, "192.0.2.53:5353"},
		{liveFlags{timeout: new(time.Hour + 1)}, ""},
	} {
		cfg, err := test.flags.config()
		if cfg.Resolver != test.resolver || (err == nil) != (test.resolver != "") {
			t.Errorf("%+v: %q, %v", test.flags, cfg.Resolver, err)
		}
	}
}

func TestTableOfALiveCheck(t *testing.T) {
	var report liveReport
	for i, state := range []livecheck.State{livecheck.Skipped, livecheck.Failed, livecheck.Warning, livecheck.OK} {
		for range i {
			report.Checks = append(report.Checks, livecheck.Result{State: state, Check: "api", Detail: "detail"})
		}
	}
	report.Checks[0].Subject, report.Checks[0].Advice = "subject", "advice"
	report.Checks[2].Detail, report.Checks[2].HitsClients = "Some requests fail.", true

	var out strings.Builder
	table := tabwriter.NewWriter(&out, 0, 8, 2, ' ', 0)
	report.table(table)
	table.Flush()
	compareWithFile(t, "testdata/live-check.txt", out.String())
}
