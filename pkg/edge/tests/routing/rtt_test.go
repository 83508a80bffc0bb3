package routing_test

import (
	"bytes"
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/test/sim/rig"
)

// Each closed connection of a direct client yields one sample.
func TestConnectionsAreMeasured(t *testing.T) {
	for _, c := range []struct {
		name             string
		trusted, private bool
		want             int
	}{{"loopback", false, false, 0}, {"a private network", false, true, 1}, {"a proxy", true, true, 0}} {
		t.Run(c.name, func(t *testing.T) {
			n := rig.New(t)
			e := n.Edge("europe-1", rig.FastPath, rig.NoCatalogue, func(cfg *rig.Config) {
				cfg.PrivateClients = c.private
				if !c.trusted {
					cfg.TrustedProxies = nil
				}
			})
			for range 3 {
				conn := e.DialFastPath("127.0.0.1")
				conn.Write([]byte("GET /thing/x HTTP/1.1\r\nHost: europe.test\r\nConnection: close\r\n\r\n"))
				var text bytes.Buffer
				if _, err := text.ReadFrom(conn); err != nil || !strings.HasPrefix(text.String(), "HTTP/1.1 200") {
					t.Fatal(text.String(), err)
				}
				conn.Close()
			}
			n.Skip(topology.RTTMergeInterval)
			runOneSecond(t, e)
			if count := e.Networks(); count != c.want {
				t.Errorf("%d networks are measured, want %d", count, c.want)
			}
		})
	}
}

// runOneSecond lets an edge of real time sample its round-trip times once, without waiting.
func runOneSecond(t *testing.T, e *rig.Edge) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second+time.Millisecond)
		defer cancel()
		e.Run(ctx)
	})
}
