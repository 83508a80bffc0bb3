package origin

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
)

func TestOnlyEdgesLearnWhyAPullFails(t *testing.T) {
	const public, private = "203.0.113.9:1", "10.0.0.9:1"

	for name, tt := range map[string]struct {
		peer, agent, through string
		isKnownEdge, want    bool
	}{
		"an edge with the key":         {peer: public, agent: edgeAgent, isKnownEdge: true, want: true},
		"an edge in the own network":   {peer: private, agent: edgeAgent, want: true},
		"an edge on this machine":      {peer: "[::1]:1", agent: edgeAgent, want: true},
		"a stranger":                   {peer: public, agent: edgeAgent},
		"a stranger behind a proxy":    {peer: private, agent: edgeAgent, through: "X-Forwarded-For"},
		"a stranger behind an edge":    {peer: private, agent: edgeAgent, through: "Via"},
		"a client in the same network": {peer: private, agent: "curl"},
	} {
		r := httptest.NewRequest(http.MethodGet, apispec.WellKnown, nil)
		r.RemoteAddr = tt.peer
		r.Header.Set("User-Agent", tt.agent)
		if tt.through != "" {
			r.Header.Set(tt.through, "203.0.113.9")
		}

		head := http.Header{}
		markPullError(head, r, apispec.Pull{Failing: true, Error: "no space"}, tt.isKnownEdge)
		if got := apispec.ParsePullError(head.Get(header.PullError)); (got == "no space") != tt.want {
			t.Errorf("%s gets %q", name, got)
		}
	}
}
