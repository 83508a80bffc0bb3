package compat_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/mirrortest"
	"mirrornet/pkg/purge"
)

// beforeSummaries is the last release whose responses to probes say nothing about purges.
const beforeSummaries = "0.6.0"

// TestMixedNetworkMissesNoPurge purges from each version. One node at a time gets no messages, so it must find the
// purge by its own probes or heartbeats.
func TestMixedNetworkMissesNoPurge(t *testing.T) { oneRelease(t, beforeSummaries, purgePastDeafNodes) }

func purgePastDeafNodes(t *testing.T, before, now version) {
	var edition atomic.Int64
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Cache-Control", "max-age=3600")
		fmt.Fprint(w, edition.Load())
	}))
	defer site.Close()

	all := newMembers(t, site.Listener.Addr().String(), "europe-1", "asia-1", "useast-1")
	defer stopTogether(all)

	var deaf atomic.Pointer[member]
	versions := []version{before, now, now}
	for i, m := range all {
		m.stop = m.startEdge(versions[i], "--catalogue=none", "--advertise", m.startFront(&deaf))
	}
	wantMembers(t, all)

	for i, issuer := range all {
		for _, unreached := range all {
			deaf.Store(nil)
			issuer.wantPurgeConfirmed(versions[i])
			for _, m := range all {
				m.wantHits(map[string]string{"/page": fmt.Sprint(edition.Load())})
			}

			deaf.Store(unreached)
			want := fmt.Sprint(edition.Add(1))
			if out, err := issuer.command(versions[i], "purge", "--all"); err == nil && unreached != issuer {
				t.Fatalf("the push from %s has reached %s:\n%s", issuer.name, unreached.name, out)
			}

			for _, m := range all {
				mirrortest.Within(t, time.Minute, m.name+" applies the purge of "+issuer.name, func() error {
					if got := m.get(m.edge + "/page"); got != want {
						return fmt.Errorf("edition %s while %s gets no messages, want %s", got, unreached.name, want)
					}
					return nil
				})
			}
		}
	}
}

// startFront starts a proxy for the node, and returns its URL. It refuses purge messages while deaf is this node.
func (m *member) startFront(deaf *atomic.Pointer[member]) string {
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: m.edge})
	proxy.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) }

	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if purge.IsMessage(r) && deaf.Load() == m {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		proxy.ServeHTTP(w, r)
	}))
	m.t.Cleanup(front.Close)
	return front.URL
}
