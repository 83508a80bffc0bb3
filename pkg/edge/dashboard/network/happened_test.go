package network

import (
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/edge/eventstream"
	"mirrornet/pkg/protocol/status"
)

func TestOneStoryForOneCause(t *testing.T) {
	asia := func(kind status.EventKind, to string) status.Event {
		return status.Event{Kind: kind, Region: "asia", From: "another state", To: to}
	}
	node := func(kind status.EventKind, name string, origin int, to string) status.Event {
		return status.Event{Kind: kind, Region: "europe", Node: name, Origin: origin, To: to}
	}
	release := func(name, to string) status.Event {
		return status.Event{Kind: status.Release, Region: "europe", Node: name, From: "113", To: to}
	}
	upstream := func(to, reason string) status.Event {
		return status.Event{Kind: status.UpstreamState, Node: "europe-1", To: to, Mirror: &status.Mirror{Reason: reason}}
	}
	added := status.Event{Kind: status.State, Region: "asia", To: "unreachable", New: true}
	lost, back := asia(status.State, "unreachable"), asia(status.State, "serving")
	unasked := asia(status.State, "draining")

	const wentDown = "Asia Pacific went down. Its only node stopped answering. " +
		"2 countries moved to Europe, and 1 to US East."

	// The events are three minutes apart. Both lists have the oldest first.
	for name, tt := range map[string]struct {
		events []status.Event
		want   []string
	}{
		"a crash": {[]status.Event{node(status.State, "asia-1", 0, "unreachable"), lost,
			node(status.Dead, "asia-1", 0, "dead")}, []string{wentDown}},
		"a shutdown": {[]status.Event{unasked, lost}, []string{wentDown}},
		"a drain": {[]status.Event{asia(status.Drained, "draining"), asia(status.Resumed, "draining"), back},
			[]string{"An operator paused Asia Pacific.", "Asia Pacific came back after 6 minutes."}},
		"a start after a crash": {[]status.Event{lost, unasked, back},
			[]string{"Asia Pacific went down.", "Asia Pacific came back after 6 minutes."}},
		"a restart with a failed start": {[]status.Event{unasked, lost, unasked, lost, unasked, back},
			[]string{"Asia Pacific went down.", "Asia Pacific came back after 15 minutes."}},
		"a drain and a stop": {[]status.Event{asia(status.Drained, "draining"), lost, unasked, back},
			[]string{"An operator paused Asia Pacific.", "Asia Pacific went down.", "Asia Pacific came back after 9 minutes."}},
		"a drain during an outage": {[]status.Event{lost, asia(status.Drained, "unreachable"), back},
			[]string{"Asia Pacific went down.", "Asia Pacific came back after 6 minutes."}},
		"a drain after an outage": {[]status.Event{lost, asia(status.Drained, "draining"), back},
			[]string{"Asia Pacific went down.", "An operator paused Asia Pacific.", "Asia Pacific came back after 6 minutes."}},
		"a hold": {[]status.Event{lost, asia(status.State, status.Held), back},
			[]string{"Asia Pacific went down.", "Asia Pacific answered again, and was held back.",
				"Asia Pacific came back after 6 minutes."}},
		"a stall": {[]status.Event{node(status.StoodStill, "europe-1", 0, "15 seconds")},
			[]string{"This server in Europe stood still for 15 seconds."}},
		"a new region": {[]status.Event{added, back},
			[]string{"Asia Pacific joined the network."}},
		"a new region whose node starts later": {[]status.Event{
			added, unasked, lost, unasked, back},
			[]string{"Asia Pacific joined the network."}},
		"a new region that works and then fails": {[]status.Event{
			added, back, lost},
			[]string{"Asia Pacific joined the network.", wentDown}},
		"a new catalogue": {[]status.Event{{Kind: status.Release, Node: "a", To: "114", Catalogue: "c0ffee"}}, nil},
		"a node of 0.13.0": {[]status.Event{
			{Kind: status.State, Region: "asia", To: "unreachable", Text: "asia is a new region; it is unreachable"},
			{Kind: status.Release, Node: "a", To: "115", Text: "a now serves release 115"},
			{Kind: status.UpstreamState, Node: "a", Origin: 1, To: "down", Text: "the mirrored server is down"}},
			[]string{"Asia is a new region; it is unreachable.", "A now serves release 115.", "The mirrored server is down."}},
		"a removal": {[]status.Event{lost, asia(status.State, "")},
			[]string{"Asia Pacific went down.", "Asia Pacific left the network."}},
		"a busy time": {[]status.Event{asia(status.State, "overloaded"), back}, nil},
		"releases": {[]status.Event{release("a", "114"), release("b", "114"), release("a", "115"), release("b", "115")},
			[]string{"Release 114 went live.", "Release 115 replaced release 114."}},
		"the origin": {[]status.Event{node(status.State, "europe-1", 1, "unreachable"),
			node(status.State, "useast-1", 1, "unreachable"), node(status.State, "europe-1", 1, "serving")},
			[]string{"This server lost its data source.", "The data source came back after 6 minutes."}},
		"the mirrored server": {[]status.Event{upstream("down", ""), upstream("up", ""), upstream("slow", "it is late")},
			[]string{"rest.example.org went down.", "rest.example.org came back after 3 minutes.",
				"rest.example.org became slow. It is late."}},
	} {
		v := viewOf(func(r *status.Report) {
			loseAsia(r)

			r.Events = nil
			for i, e := range tt.events {
				e.Time = noon.Add(time.Duration(i) * 3 * time.Minute)
				r.Events = slices.Insert(r.Events, 0, e)
			}
		})

		var got []string
		for _, s := range slices.Backward(v.Happened()) {
			got = append(got, strings.TrimSpace(s.Text+" "+s.More))
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%s: %q, want %q", name, got, tt.want)
		}
	}
}

// The events come from the code that words them, so that the page cannot depend on a copy of its sentences.
func TestStoriesOfRealEvents(t *testing.T) {
	report := func(release string, upstream status.Upstream, regions ...status.Region) *status.Report {
		figures := &status.Figures{Release: release, Origins: []status.Origin{{Order: 1, Upstream: &upstream}}}
		return &status.Report{Time: noon, Regions: regions,
			Nodes: []status.Node{{Name: "europe-1", Region: "europe", Membership: "alive", Figures: figures}}}
	}
	up, slow := status.Upstream{State: "up"}, status.Upstream{State: "slow", Reason: "it is late"}
	asia, lost := status.Region{Name: "asia", State: "serving"}, status.Region{Name: "asia", State: "unreachable"}

	for want, reports := range map[string][2]*status.Report{
		"Asia Pacific joined the network.":          {report("114", up), report("114", up, asia)},
		"Asia Pacific went down.":                   {report("114", up, asia), report("114", up, lost)},
		"Release 115 went live.":                    {report("114", up), report("115", up)},
		"rest.example.org became slow. It is late.": {report("114", up), report("114", slow)},
	} {
		stories := viewOf(func(r *status.Report) { r.Events = eventstream.Changes(reports[0], reports[1]) }).Happened()
		if len(stories) != 1 || strings.TrimSpace(stories[0].Text+" "+stories[0].More) != want {
			t.Errorf("got %+v, want the story %q", stories, want)
		}
	}
}

func TestNewRegionTellsOfItself(t *testing.T) {
	visit := visitOf("brazil -23.55 -46.63 Brazil", "europe 52 0 Europe")
	visit.Report.Started = noon

	stories := NewView(nil, visit, nil).Happened()
	if len(stories) != 1 || !stories[0].Time.Equal(noon) || !strings.Contains(stories[0].Text, "Brazil") {
		t.Errorf("the stories are %v, want one that names Brazil at %v", stories, noon)
	}
}
