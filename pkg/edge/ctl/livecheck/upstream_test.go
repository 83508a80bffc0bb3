package livecheck

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/status"
)

func mirrorOrigin(u apispec.UpstreamStatus) status.Origin {
	return status.Origin{State: "serving", Upstream: &status.Upstream{UpstreamStatus: u, EdgeHits: 1200}}
}

func TestMirroredServer(t *testing.T) {
	type upstream = apispec.UpstreamStatus
	down := upstream{State: apispec.UpstreamDown, Outage: &apispec.UpstreamOutage{Answered: 34}}

	for _, tt := range []struct {
		upstream       upstream
		standby        bool
		origin, server State
		text           string
	}{
		{upstream{State: apispec.UpstreamUp, Waiting: 987}, false, OK, OK, "987"},
		{upstream{State: apispec.UpstreamUp, Quota: &apispec.UpstreamQuota{Left: 77, Limit: 1000}}, false, OK, Warning, "77"},
		{upstream{State: apispec.UpstreamSlow, Reason: "it takes 25 s"}, false, OK, Warning, "it takes 25 s"},
		{down, false, Warning, Failed, "1234"},
		{down, true, Warning, Warning, "1234"},
		{upstream{State: apispec.UpstreamDown, LocalData: true}, false, Warning, Warning, "Ensembl-Missing"},
		{upstream{State: apispec.UpstreamOffline, StoredAnswers: 4321}, false, OK, OK, "4321"},
		{upstream{State: apispec.UpstreamOffline}, false, OK, Warning, "prefetch"},
	} {
		group := originGroup{states: []status.Origin{mirrorOrigin(tt.upstream)}}
		if tt.standby {
			group.states = append(group.states, status.Origin{State: "serving"})
		}

		results := newChecker().judgeOrigins(group, []adminapi.Origin{{URL: "http://127.0.0.1:8000"}})
		expect(t, results[0], tt.origin, "")
		expect(t, results[1], tt.server, tt.text)
	}
}

func TestOfflineMirrorNeedsNoStoredCanary(t *testing.T) {
	edge := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != releasePath {
			w.WriteHeader(http.StatusGatewayTimeout)
		}
		fmt.Fprint(w, "{}")
	}))
	defer edge.Close()

	c := newChecker()
	c.Local, c.setup.HTTP = true, strings.TrimPrefix(edge.URL, "http://")
	c.sites = func() []site { return nil }
	c.Node.Origins = []status.Origin{mirrorOrigin(apispec.UpstreamStatus{State: apispec.UpstreamOffline})}
	expect(t, c.checkAPI(t.Context())[0], OK, "")

	// The node has just read the mirror's catalogue, and has not probed its test requests yet.
	c.Node.Origins[0].State = "unknown"
	expect(t, c.checkAPI(t.Context())[0], OK, "")

	c.Path = "/lookup/id/absent"
	expect(t, c.checkAPI(t.Context())[0], Failed, "prefetch")
}

func TestUnusedReplicaGetsOneWarningWithItsReason(t *testing.T) {
	const serving = "serving"

	for want, replica := range map[string]status.Origin{
		"published folder": {State: serving, Unused: status.ReplicaUnpublished},
		"no nearer":        {State: serving, Unused: status.ReplicaNotNearer},
		"endpoints differ": {State: serving, Unused: status.ReplicaOtherEndpoints},
		"other data":       {State: serving, Unused: status.ReplicaOtherData, Role: status.OtherData},
		"slowly":           {State: serving, Unused: status.ReplicaSlow, Slow: true},
		"its probes fail":  {State: "unreachable", Unused: status.ReplicaUnreachable},
	} {
		replica.Order, replica.Replica = 2, true
		group := originGroup{states: []status.Origin{{Order: 1, State: serving}, replica}}

		results := newChecker().judgeOrigins(group, []adminapi.Origin{{URL: "http://main"}, {URL: "http://replica"}})
		if len(results) != 2 {
			t.Errorf("%s: got %+v, want one line for each origin", replica.Unused, results)
			continue
		}
		expect(t, results[0], OK, "")
		expect(t, results[1], Warning, "the replica is unused, because ")
		expect(t, results[1], Warning, want)
	}
}
