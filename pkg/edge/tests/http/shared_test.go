package http_test

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"mirrornet/pkg/test/sim/rig"
	"mirrornet/pkg/transport/fetch"
)

// wantRequests checks the method, the target and any Range of a server's requests since the last call.
func wantRequests(t *testing.T, server *rig.Server, want ...string) {
	t.Helper()
	synctest.Wait()

	var got []string
	for _, r := range server.Requests() {
		got = append(got, strings.TrimSpace(r.Method+" "+r.Target+" "+r.Header.Get("Range")))
	}
	if !slices.Equal(got, want) {
		t.Errorf("%s got %q, want %q", server.Name, got, want)
	}
}

func withHopKeys(keys *fetch.HopKeys) rig.Option {
	return func(c *rig.Config) { c.HopKeys = func() *fetch.HopKeys { return keys } }
}
