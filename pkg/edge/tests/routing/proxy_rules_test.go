package routing_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

func TestBlockedClientIsNotProxied(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		asia := n.Peer("asia-1", rig.Respond(200, ""))
		e := n.Edge("europe-1", edgetest.WithBlocks(t, 1))

		for i, blocked := range []bool{false, true} { // the block allows one miss a second
			got := e.Get("/thing/x", "Host", "asia.test", "X-Forwarded-For", edgetest.Flooder)
			edgetest.WantBlocked(t, fmt.Sprint("request ", i+1), got, blocked)
		}
		if asia.Count() != 1 {
			t.Errorf("asia has got %d requests, want 1", asia.Count())
		}
	})
}

func TestCookiesDoNotPreventProxyingWithACatalogue(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", rig.Respond(200, "asia"))

		if got := n.Edge("europe-1").Get("/thing/x", "Host", "asia.test", "Cookie", "a=b"); got.Body != "asia" {
			t.Errorf("got %v, want asia's response", got)
		}
	})
}

func TestProxiedRequestIsNotRetriedForAClientThatHasLeft(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", rig.Hang)
		e := n.Edge("europe-1")

		ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
		defer cancel()

		got := e.Send(e.NewRequest("GET", "/thing/x", nil, "Host", "asia.test").WithContext(ctx))
		if by := got.Header.Get("Mirror-Region"); by != "asia" || e.Origin.Count() > 0 {
			t.Errorf("the request has ended in %s, and the origin has got %d requests", by, e.Origin.Count())
		}
	})
}

func TestProxiedInterimResponseReachesItsClient(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusEarlyHints) })
		e := n.Edge("europe-1")

		for version, want := range map[string]int{"1.1": http.StatusEarlyHints, "1.0": http.StatusOK} {
			conn, in := e.Connect()
			fmt.Fprintf(conn, "GET /other HTTP/%s\r\nHost: asia.test\r\n\r\n", version)

			if resp, err := http.ReadResponse(in, nil); err != nil || resp.StatusCode != want {
				t.Errorf("HTTP/%s: got %v and the error %v, want %d first", version, resp, err, want)
			}
			conn.Close()
		}
	})
}

func TestLogTellsThatAnotherRegionHasFailed(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		log := n.NewAccessLog()
		n.Peer("asia-1", nil)
		e := n.Edge("europe-1", log.Attach)

		e.Get("/thing/x", "Host", "asia.test")
		lines := log.Take()
		if last := lines[len(lines)-1]; last["region"] != "europe" || !strings.Contains(fmt.Sprint(lines), "no answer") {
			t.Errorf("the log has %v", last)
		}
	})
}

// The second attempt would lack the part of the body that the first has read.
func TestProxiedUploadThatIsNotInMemoryIsSentOnce(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", func(w http.ResponseWriter, r *http.Request) {
			io.Copy(io.Discard, r.Body)
			w.WriteHeader(http.StatusServiceUnavailable)
		})
		e := n.Edge("europe-1")

		got := e.Send(e.NewRequest("GET", "/other", chunked("content"), "Host", "asia.test"))
		if got.Status != http.StatusServiceUnavailable || e.Origin.Count() > 0 {
			t.Errorf("got %v, and the origin has got %d requests", got, e.Origin.Count())
		}
	})
}

func TestProxiedRequestCountsAgainstItsEndpoint(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", rig.After(time.Second, rig.Respond(200, "")))
		e := n.Edge("europe-1")
		e.Get("/thing/x", "Host", "asia.test")

		costs := e.Costs()
		if _, endpoints, _ := costs.Top(1); len(endpoints) != 1 || endpoints[0].Name != "thing" {
			t.Errorf("the costliest endpoints are %+v", endpoints)
		}
	})
}

func TestRegionWithoutAddressesIsNotAsked(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", nil)
		e := n.Edge("europe-1")
		e.Get("/thing/x")
		e.ChangeMember("asia-1", func(m *topology.Member) { m.Advertise = "no-url" })

		before := e.Costs().Endpoints["thing"].Misses
		got := e.Get("/thing/x", "Host", "asia.test")
		if after := e.Costs().Endpoints["thing"].Misses; !got.IsHit() || after != before {
			t.Errorf("got %v, which counts as %d misses; want a hit", got, after-before)
		}
	})
}

func TestOriginThatIsDownIsNotTakenForASample(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")
		e.Origin.Kill()

		if got := e.Get("/thing/x"); got.Status != http.StatusServiceUnavailable || strings.Contains(got.Body, "promote") {
			t.Errorf("got %v", got)
		}
	})
}

func TestGetIsServedHereAfterAnotherRegionsOutage(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", rig.Respond(http.StatusServiceUnavailable, ""))

		if got := n.Edge("europe-1").Get("/thing/x", "Host", "asia.test"); got.Status != http.StatusOK {
			t.Errorf("got %v", got)
		}
	})
}
