package routing_test

import (
	"encoding/json"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/test/sim/rig"
)

// seeAddress sets the result of the probes of an address of asia-1, and lets the edge read its own finding.
func seeAddress(e *rig.Edge, a netip.Addr, result health.TargetStatus) {
	for _, target := range e.Targets() {
		if target.ID == topology.AddressID("asia-1", a) {
			result.Target, result.Err = target, "refused"
			e.SeeStatus(target.ID, result)
		}
	}
	e.Refresh()
}

func TestFamilies(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := fiveRegions(n)
		states := func(node, text string) { e.Hear(node, topology.NodeTopic, text) }
		hearAddresses := func() {
			states("asia-1",
				`{"addresses":["193.62.2.7","2a00:db8::7","0.0.0.0","fe80::1%eth0","x","193.62.2.7"],"keys":["00"]}`)
			states("useast-1", `{"addresses":["193.62.2.8"]}`)
			states("africa-1", `[1]`)
			// documentation addresses are not probed
			states("oceania-1", `{"addresses":["198.51.100.7","203.0.113.7","192.0.2.7","2001:db8::7","3fff:fff::7"]}`)
		}
		hearAddresses()

		var got []string
		for _, target := range e.Targets() {
			if strings.HasPrefix(target.ID, "address ") {
				got = append(got, target.ID+" "+target.URL+" "+target.Host)
			}
		}
		want := []string{"address asia-1 193.62.2.7 http://193.62.2.7/-/healthz asia.test",
			"address asia-1 2a00:db8::7 http://[2a00:db8::7]/-/healthz asia.test",
			"address useast-1 193.62.2.8 http://193.62.2.8/-/healthz useast.test"}
		if !slices.Equal(got, want) {
			t.Errorf("targets %q", got)
		}
		v4, v6 := netip.MustParseAddr("193.62.2.7"), netip.MustParseAddr("2a00:db8::7")
		asia := func() string {
			st := regionStatus(e, "asia")
			return fmt.Sprint(e.Addresses()["asia"], st.NoV4, st.NoV6)
		}
		for _, tc := range []struct {
			when, own string // addresses of this node
			node      health.State
			v4, v6    health.State
			want      string
		}{
			{"both answer", "[]", health.Serving, health.Serving, health.Serving,
				"[{193.62.2.7 true} {2a00:db8::7 true}] false false"},
			{"not known yet", "[]", health.Serving, "", "", "[{193.62.2.7 true} {2a00:db8::7 true}] false false"},
			{"no v6 there, or here?", "[]", health.Serving, health.Serving, health.Unreachable,
				"[{193.62.2.7 true} {2a00:db8::7 true}] false false"},
			{"no v6 there", `["2a00:db8::1"]`, health.Serving, health.Serving, health.Unreachable,
				"[{193.62.2.7 true} {2a00:db8::7 false}] false true"},
			{"no v4 there", `["193.62.2.1"]`, health.Serving, health.Unreachable, health.Serving,
				"[{193.62.2.7 false} {2a00:db8::7 true}] true false"},
			{"never reached by any", `["193.62.2.1"]`, health.Serving, health.Unreachable, health.Unreachable,
				"[{193.62.2.7 true} {2a00:db8::7 true}] false false"},
			{"nobody there", `["193.62.2.1"]`, health.Unreachable, health.Unreachable, health.Unreachable,
				"[{193.62.2.7 false} {2a00:db8::7 false}] false false"},
		} {
			var own []netip.Addr
			if err := json.Unmarshal([]byte(tc.own), &own); err != nil {
				t.Fatal(err)
			}
			e.Kill()
			e = n.Edge("europe-1", func(c *rig.Config) { c.Addresses = own })
			hearAddresses()

			seeAddress(e, v4, health.TargetStatus{})
			seeAddress(e, v6, health.TargetStatus{})
			for _, s := range e.Statements.Statements(topology.EntranceTopic) { // each case starts without proofs
				s.Value = nil
				e.HearStatement(s)
			}

			e.See("asia-1", tc.node)
			for a, state := range map[netip.Addr]health.State{v4: tc.v4, v6: tc.v6} {
				t := health.TargetStatus{State: state}
				if state == health.Serving {
					t.LastOK = time.Now()
				}
				seeAddress(e, a, t)
			}
			if got := asia(); got != tc.want {
				t.Errorf("%s: %s, want %s", tc.when, got, tc.want)
			}
		}
		// A node's addresses stay valid if only this node cannot reach it.
		for _, node := range []string{"useast-1", "africa-1", "oceania-1"} {
			e.Hear(node, topology.HealthTopic, `{"seen":null}`)
		}
		if got := asia(); got != "[{193.62.2.7 true} {2a00:db8::7 true}] false false" {
			t.Errorf("seen by others: %s", got)
		}
		if got := e.Addresses()["europe"]; len(got) != 1 || !got[0].Serving {
			t.Errorf("its own: %v", got)
		}
	})
}

func TestAddressThatFailsBeforeItsNode(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := fiveRegions(n, func(c *rig.Config) { c.Addresses = []netip.Addr{netip.MustParseAddr("193.62.2.1")} })
		e.Hear("asia-1", topology.NodeTopic, `{"addresses":["193.62.2.7"]}`)
		failed := time.Now().Add(time.Hour)
		address := netip.MustParseAddr("193.62.2.7")
		e.SeeStatus("asia-1", health.TargetStatus{State: health.Serving, LastOK: time.Now()})
		seeAddress(e, address, health.TargetStatus{State: health.Serving})
		seeAddress(e, address, health.TargetStatus{State: health.Unreachable, Since: failed, LastOK: time.Now()})
		for _, offset := range []time.Duration{-time.Second, time.Second} {
			e.SeeStatus("asia-1", health.TargetStatus{State: health.Serving, LastOK: failed.Add(offset)})
			e.Refresh()
			if got := regionStatus(e, "asia").NoV4; got != (offset > 0) {
				t.Errorf("the node responded %s after its address failed: NoV4 is %t", offset, got)
			}
		}
	})
}
