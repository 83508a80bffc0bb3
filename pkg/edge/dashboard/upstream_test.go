package dashboard

import (
	"testing"
	"time"

	"mirrornet/pkg/edge/dashboard/network"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/status"
)

// lab returns the visit to a single edge in front of a mirror.
func lab(state apispec.UpstreamState) status.Visit {
	v := full()
	r := &v.Report

	r.Regions, r.Region = r.Regions[:1], r.Regions[0].Name
	r.Nodes = []status.Node{{Name: r.Node, Region: r.Region, Self: true, Membership: "alive", State: "serving",
		Revision: r.Revision, Figures: &status.Figures{}}}

	upstream := apispec.UpstreamStatus{State: state, Since: noon.Add(-25 * time.Minute), StoredAnswers: 4321,
		Quota: &apispec.UpstreamQuota{Left: 54321, Limit: 55000}, Waiting: 987,
		Outage: &apispec.UpstreamOutage{Began: noon.Add(-25 * time.Minute), Answered: 34, Failed: 5}}
	r.Origins = []status.Origin{{Order: 1, State: "serving",
		Upstream: &status.Upstream{UpstreamStatus: upstream, EdgeHits: 1200}}}
	return v
}

func TestPageOfALab(t *testing.T) {
	v := lab(apispec.UpstreamDown)
	v.Report.Origins[0].Upstream.Reason = "it says <script>"

	p, _ := networkAt(t, "", v, nil)
	for _, text := range []string{"11:35 UTC", "4,321", "54,321", "987", "1,234", "99% of requests answered", "it says <script>"} {
		p.contains(t, text)
	}
	p.lacks(t, "countries")
}

func TestNodesThatShareAMirrorAddUpTheirHits(t *testing.T) {
	v := lab(apispec.UpstreamDown)
	shared := v.Report.Origins[0]

	other := *shared.Upstream
	other.State, other.Started = apispec.UpstreamUp, noon
	for _, o := range []status.Origin{shared, {Order: 1, State: "serving", Upstream: &other}} {
		v.Report.Nodes = append(v.Report.Nodes, status.Node{Region: "europe", Membership: "alive", State: "serving",
			Figures: &status.Figures{Origins: []status.Origin{o}}})
	}

	cards := network.NewView(nil, &v, nil).Upstreams().Cards
	if len(cards) != 2 || cards[0].State != apispec.UpstreamDown || cards[0].Tiles[1].Value != "2,434" {
		t.Errorf("%+v", cards)
	}
}
