package compat_test

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/mirrortest"
)

// beforeEntrances is the last release that does not probe the regions' URLs.
const beforeEntrances = "0.6.0"

// TestEntrancesInAMixedNetwork shows that no working region loses clients, during an upgrade or after a rollback.
func TestEntrancesInAMixedNetwork(t *testing.T) { oneRelease(t, beforeEntrances, compareEntrances) }

func compareEntrances(t *testing.T, before, now version) {
	all := newMembers(t, freeAddress(t), "europe-1", "asia-1", "useast-1")
	defer stopTogether(all)
	europe, asia, useast := all[0], all[1], all[2]

	// Each region needs a hostname of its own. useast demands a login.
	startFront(europe, "127.0.0.2", all)
	asiaStatus := startFront(asia, "127.0.0.3", all)
	asiaStatus.Store(http.StatusBadGateway)
	startFront(useast, "127.0.0.4", all).Store(http.StatusUnauthorized)

	europe.startSample(before)
	europe.stop, asia.stop, useast.stop = europe.startEdge(now), asia.startEdge(now), useast.startEdge(before)
	wantRoutes(t, "asia, faults at [asia useast]", europe, asia)

	asiaStatus.Store(0)
	wantRoutes(t, "asia, faults at [useast]", europe, asia)
	wantRoutes(t, "asia, faults at []", useast)

	// Only the new nodes avoid a dead URL.
	asiaStatus.Store(http.StatusBadGateway)
	wantRoutes(t, "elsewhere, faults at [asia useast]", europe, asia)
	wantRoutes(t, "asia, faults at []", useast)

	// The only witness is rolled back, and its finding stays in circulation.
	europe.replace(before)
	asiaStatus.Store(0)
	wantMembers(t, all)
	wantRoutes(t, "asia, faults at [useast]", asia)
	wantRoutes(t, "asia, faults at []", europe, useast)
	asia.wantPurgeConfirmed(now)
}

// startFront makes a proxy the URL of a node's region. It responds by itself while status is not 0.
func startFront(m *member, ip string, all []*member) (status *atomic.Int64) {
	socket, err := net.Listen("tcp", ip+":0")
	if err != nil {
		m.t.Skipf("loopback lacks a second address: %v", err)
	}

	status = new(atomic.Int64)
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: m.edge})
	server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if code := status.Load(); code != 0 {
			w.WriteHeader(int(code))
		} else {
			proxy.ServeHTTP(w, r)
		}
	})}
	go server.Serve(socket)
	m.t.Cleanup(func() { server.Close() })

	region, _, _ := strings.Cut(m.name, "-")
	for _, other := range all {
		file := "regions/" + region + ".yaml"
		other.put(file, strings.Replace(other.read(file), region+".localhost", socket.Addr().String(), 1))
	}
	return status
}

// wantRoutes waits until the nodes treat Singapore as wanted, while europe and useast have their own countries.
func wantRoutes(t *testing.T, want string, nodes ...*member) {
	t.Helper()

	for _, m := range nodes {
		mirrortest.Within(t, 3*time.Minute, m.name+" routes to "+want, func() error {
			s := m.status()

			var faults []string
			for _, r := range s.Regions {
				if r.Closed && r.Name != "asia" {
					t.Fatalf("%s has closed a working region: %+v", m.name, r)
				}
				if len(r.EntranceFaults) > 0 {
					faults = append(faults, string(r.Name))
				}
			}

			singapore := s.Nearest["SG"]
			if singapore != "asia" {
				singapore = "elsewhere"
			}
			got := fmt.Sprintf("%s, faults at %v", singapore, faults)
			if got != want || s.Nearest["GB"] != "europe" || s.Nearest["US"] != "useast" {
				return fmt.Errorf("%s, with the regions %+v", got, s.Regions)
			}
			return nil
		})
	}
}
