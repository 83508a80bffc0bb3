package e2e

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/test/sim/standin"
)

// TestLabSeesAnOutage runs a single edge in front of a mirror whose server fails, and then in front of its folder.
func TestLabSeesAnOutage(t *testing.T) {
	t.Parallel()

	bin := buildPrograms(t)
	c := newChain(t, bin)
	folder := filepath.Join(c.Dir, "mirror")
	const stored, absent = "/lookup/id/ENSG00000157764?content-type=application/json", "/lookup/id/ENSG00000000001"

	c.Process(filepath.Join(bin, "origin"), "serve", "--sample", "--listen", c.addr(chainUpstream))
	c.await(chainUpstream, "/-/healthz", 200)
	server := standin.Start(standin.Config{Origin: standin.Proxy("http://" + c.addr(chainUpstream))})
	t.Cleanup(server.Close)

	// start runs a mirror and an edge until the end of a subtest.
	start := func(t *testing.T, flags ...string) chain {
		lab := chain{&Network{Dir: c.Dir, Bin: bin, t: t, offset: c.offset}}
		lab.Process(filepath.Join(bin, "origin"),
			append([]string{"serve", "--listen", c.addr(origin), "--cache-dir", folder}, flags...)...)
		lab.await(origin, "/-/healthz", 200)

		lab.Process(filepath.Join(bin, "edge"), "serve", "--origins", "http://"+c.addr(origin),
			"--listen-http", c.addr(europe), "--admin-listen", c.addr(9081), "--state", t.TempDir())
		lab.await(europe, apispec.WellKnown, 200)
		return lab
	}

	t.Run("outage", func(t *testing.T) {
		lab := start(t, "--upstream", server.URL)
		lab.await(europe, stored, 200)
		lab.awaitUpstream(func(u *status.Upstream) bool { return u.State == apispec.UpstreamUp && u.StoredAnswers > 0 })

		server.SetState(standin.Down)
		lab.awaitUpstream(func(u *status.Upstream) bool {
			lab.Get(europe, absent)
			return u.State == apispec.UpstreamDown
		})

		for range 20 {
			lab.Get(europe, stored)
		}
		lab.awaitUpstream(func(u *status.Upstream) bool { return u.EdgeHits >= 20 })

		Within(t, time.Minute, "the event", func() error {
			events := lab.report().Events
			if !slices.ContainsFunc(events, func(e status.Event) bool { return e.To == string(apispec.UpstreamDown) }) {
				return fmt.Errorf("%+v", events)
			}
			return nil
		})

		if own := lab.Get(origin, "/-/status.json").Text; !strings.Contains(own, `"down"`) {
			t.Errorf("the mirror's status is %s", own)
		}
		if checks := lab.checkLive(); checks["origin"] != "warning" || checks["upstream"] != "failed" {
			t.Errorf("edge check --live: %v", checks)
		}
	})

	t.Run("offline", func(t *testing.T) {
		lab := start(t, "--offline")
		lab.awaitUpstream(func(u *status.Upstream) bool { return u.State == apispec.UpstreamOffline })

		if checks := lab.checkLive(); checks["api"] != "ok" || checks["upstream"] != "ok" {
			t.Errorf("edge check --live: %v", checks)
		}
	})
}

func (c chain) report() (r status.Report) {
	if err := json.Unmarshal([]byte(c.Get(europe, "/-/status.json").Text), &r); err != nil {
		c.t.Fatal(err)
	}
	return r
}

// awaitUpstream waits until the edge reports a mirrored server that meets a condition.
func (c chain) awaitUpstream(condition func(*status.Upstream) bool) {
	c.t.Helper()

	Within(c.t, time.Minute, "the mirrored server's status", func() error {
		o := c.report().Origins[0]
		if o.State != "serving" || o.Upstream == nil || !condition(o.Upstream) {
			return fmt.Errorf("the origin is %s, with %+v", o.State, o.Upstream)
		}
		return nil
	})
}

// checkLive returns the state of each check of edge check --live.
func (c chain) checkLive() map[string]string {
	out, exit := exec.Command(filepath.Join(c.Bin, "edge"), "check", "--live", "--admin", c.addr(9081), "--timeout", "30s",
		"-o", "json").Output()

	var result struct {
		Checks []struct{ Check, State, Detail string }
	}
	if err := json.Unmarshal(out, &result); err != nil {
		c.t.Fatalf("%v (%v): %s", err, exit, out)
	}

	states := map[string]string{}
	for _, check := range result.Checks {
		states[check.Check] = check.State
		if check.State == "failed" {
			c.t.Logf("the check %s failed: %s", check.Check, check.Detail)
		}
	}
	return states
}
