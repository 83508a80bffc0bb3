package soak

import (
	"testing"

	"mirrornet/pkg/test/e2e/soak/checker"
)

func TestCheckerLimitsTheWaitAfterAStall(t *testing.T) {
	type outage struct {
		checker.Outage
		begin, end int // 0 is no end
	}
	frozen := func(process string, begin, end int) outage {
		return outage{checker.Outage{Process: process, Delays: true}, begin, end}
	}

	// Each wait begins at second 100, and may pass a and b.
	for name, c := range map[string]struct {
		outages []outage
		longest int // seconds
	}{
		"no other fault":         {nil, 60},
		"a freeze":               {[]outage{frozen("a", 110, 125)}, 75},
		"two freezes":            {[]outage{frozen("a", 130, 140), frozen("b", 110, 115)}, 75},
		"freezes that overlap":   {[]outage{frozen("b", 120, 140), frozen("a", 110, 130), frozen("a", 132, 135)}, 90},
		"a freeze from before":   {[]outage{frozen("a", 50, 110)}, 70},
		"a freeze that is over":  {[]outage{frozen("a", 50, 90)}, 60},
		"a freeze too late":      {[]outage{frozen("a", 170, 0)}, 60},
		"a freeze off the path":  {[]outage{frozen("c", 110, 125)}, 60},
		"a process that is down": {[]outage{{checker.Outage{Process: "a"}, 110, 125}}, 60},
	} {
		judge := checker.New(nil)
		for _, o := range c.outages {
			end := judge.AddOutage(o.Outage, second(o.begin))
			if o.end > 0 {
				end(second(o.end))
			}
		}

		for waited, want := range map[int]checker.Kind{c.longest: "", c.longest + 1: checker.Stuck} {
			got := judge.CheckWait(checker.Wait{Begin: second(100), End: second(100 + waited), Path: []string{"a", "b"}})
			if got.Violation != want {
				t.Errorf("%s: a wait of %d s gives %q (%s), want %q", name, waited, got.Violation, got.Reason, want)
			}
		}
	}
}

func TestCheckerExcusesAWaitWhileAFreezeLasts(t *testing.T) {
	judge := checker.New(nil)
	judge.AddOutage(checker.Outage{Process: "a", Delays: true}, second(130))

	got := judge.CheckWait(checker.Wait{Begin: second(100), End: second(500), Path: []string{"a"}})
	if got.Violation != "" {
		t.Errorf("a wait of 400 s, frozen after 30 s, gives %q (%s), want no violation", got.Violation, got.Reason)
	}
}
