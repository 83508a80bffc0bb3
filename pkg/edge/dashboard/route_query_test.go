package dashboard

import (
	"testing"

	"mirrornet/pkg/edge/dashboard/network"
	"mirrornet/pkg/protocol/status"
)

func TestRouteQuery(t *testing.T) {
	v := world()
	x := v.Decision
	v.Asked = &status.Asked{Addr: "133.39.1.1", Explanation: &x}
	p, root := networkAt(t, "region=asia&addr=133.39.1.1", v, nil)
	p.contains(t, "133.39.1.1, in Tokyo, Japan, would be redirected to Asia Pacific: asia is the nearest region.")
	answer := only(t, root, "section", "id", "answer-route")
	expect(t, "asia", textOf(only(t, answer, "tr", "data-candidate", "asia")), "chosen", "5,315 km", "chosen by its rule")
	expect(t, "europe", textOf(only(t, answer, "tr", "data-candidate", "europe")), "9,493 km here farther")
	expect(t, "useast", textOf(only(t, answer, "tr", "data-candidate", "useast")), "unreachable", "–")
	if chosen := every(answer, "tr", "data-chosen", ""); len(chosen) != 1 || attr(chosen[0], "data-candidate") != "asia" {
		t.Error("want asia as the only chosen region")
	}
	form := only(t, root, "form", "id", "ask")
	if got := attr(only(t, form, "input", "name", "addr"), "value"); got != "133.39.1.1" {
		t.Errorf("the field holds %q", got)
	}
	if got := attr(only(t, form, "input", "name", "region"), "value"); got != "asia" {
		t.Errorf("the selection becomes %q", got)
	}
	if link := attr(only(t, only(t, root, "svg", "id", "map"), "a", "data-region", "europe"),
		"href"); link != "/network?addr=133.39.1.1&region=europe#region-detail" {
		t.Errorf("the link %s drops the query", link)
	}
	v.Asked = &status.Asked{Addr: "x", Error: "addr is wrong", AddrIs: "not an IP address"}
	_, root = networkAt(t, "", v, nil)
	if got := textOf(only(t, root, "p", "id", "ask-error")); got != "That is not an IP address" {
		t.Errorf("%q", got)
	}
	v.Asked = &status.Asked{Country: "NZ", Explanation: &status.Explanation{Action: "serve", Region: "europe",
		Nearest: "europe", Reason: "it is", Place: status.Place{Country: "NZ"}}}
	p, root = networkAt(t, "", v, nil)
	p.contains(t, "A client in New Zealand would be served by Europe: it is.")
	v.Asked = &status.Asked{Addr: "192.168.1.1", Explanation: &status.Explanation{Action: "serve", Region: "europe",
		Nearest: "europe", Reason: "this region is the nearest",
		Candidates: []status.Candidate{{Region: "europe", Chosen: true, Reason: "chosen as home"}}}}
	p, _ = networkAt(t, "", v, nil)
	p.contains(t, "192.168.1.1 (unknown location) would be served by Europe: chosen as home.")
	if n := len(every(root, "option", "selected", "", "value", "NZ")) + len(every(root, "option", "value", "NZ")); n == 0 {
		t.Error("New Zealand is not in the country list")
	}
}

// The result of a routing test is described in one sentence.
func TestRouteQuerySentence(t *testing.T) {
	tokyo, nowhere := status.Place{Country: "JP", City: "Tokyo"}, status.Place{}
	for want, a := range map[string]status.Asked{
		"192.0.2.1, in Tokyo, Japan, would be redirected to asia: it is near.": {Addr: "192.0.2.1",
			Explanation: &status.Explanation{Place: tokyo, Action: "redirect"}},
		"192.0.2.1 (unknown location) would be served by asia: it is near.": {Addr: "192.0.2.1",
			Explanation: &status.Explanation{Place: nowhere, Action: "serve"}},
		"A client at 35.7° N, 139.7° E, in Japan, would be refused: it is near.": {Point: &status.Location{Lat: 35.7,
			Lon: 139.7}, Explanation: &status.Explanation{Place: status.Place{Country: "JP"}, Action: "refuse"}},
		"A client at 1.0° S, 2.0° W would be proxied to asia: it is near.": {Point: &status.Location{Lat: -1,
			Lon: -2}, Explanation: &status.Explanation{Action: "proxy"}},
		"A client in Japan would be redirected to asia: it is near.": {Country: "JP",
			Explanation: &status.Explanation{Place: status.Place{Country: "JP"}, Action: "redirect"}},
	} {
		a.Explanation.Region, a.Explanation.Reason = "asia", "it is near"
		if got := network.NewView(nil, &status.Visit{Asked: &a}, nil).Asked.Sentence; got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
