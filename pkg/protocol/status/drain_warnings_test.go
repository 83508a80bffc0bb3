package status

import (
	"strings"
	"testing"

	"mirrornet/pkg/protocol/region"
)

func TestDrainWarnsOfHostnamesThatCannotMove(t *testing.T) {
	lacksAsia := HostnameFault{Hostname: "asia.test", Of: "asia", Cause: "wrong name", Nodes: []string{"n"}}
	lacksRest := HostnameFault{Hostname: "rest.test", Cause: "wrong name", Nodes: []string{"n"}}
	lacksAfrica := HostnameFault{Hostname: "africa.test", Of: "africa", Cause: "wrong name", Nodes: []string{"n"}}
	partly := lacksAsia
	partly.Partly = true

	type faults = []HostnameFault
	for _, test := range []struct {
		name           string
		europe, africa faults
		kind           string
		drained        string
		want           []string // a part of each warning
	}{
		{"all can stand in", nil, nil, "region", "asia", nil},
		{"another region's name", faults{lacksAfrica}, nil, "region", "asia", nil},
		{"one cannot", faults{lacksAsia, lacksRest}, nil, "region", "asia", []string{"asia.test, rest.test"}},
		{"none can", faults{lacksAsia}, faults{lacksAsia}, "region", "asia", []string{"europe", "africa", "if you stop"}},
		{"one node can", faults{lacksAsia}, faults{partly}, "region", "asia", []string{"europe", "africa"}},
		{"the region's only node", faults{lacksAsia}, nil, "node", "asia-1", []string{"asia.test"}},
		{"one of two nodes", nil, faults{lacksRest}, "node", "europe-1", nil},
		{"an unknown node", faults{lacksRest}, nil, "node", "mars-1", nil},
	} {
		report := Report{
			Regions: []Region{{Name: "asia", State: "serving"},
				{Name: "europe", State: "serving", HostnameFaults: test.europe},
				{Name: "africa", State: "serving", HostnameFaults: test.africa}},
			Nodes: []Node{{Name: "asia-1", Region: "asia", State: "serving"},
				{Name: "europe-1", Region: "europe", State: "serving"}, {Name: "europe-2", Region: "europe", State: "serving"}},
		}

		got := report.DrainWarnings(test.kind, test.drained)
		if len(got) != len(test.want) {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
			continue
		}
		for i, want := range test.want {
			if !strings.Contains(got[i], want) {
				t.Errorf("%s: got %q, want %q", test.name, got[i], want)
			}
		}
	}
}

func TestDrainWarnsIfOthersNeedTheOrigin(t *testing.T) {
	node := func(name, state string, hasOrigin bool) Node {
		home, _, _ := strings.Cut(name, "-")
		return Node{Name: name, Region: region.Name(home), State: state, NoOrigin: !hasOrigin}
	}
	europe, asia := node("europe-1", "serving", true), node("asia-1", "serving", false)

	type nodes = []Node
	for _, test := range []struct {
		name    string
		nodes   nodes
		kind    string
		drained string
		want    bool
	}{
		{"the only node with an origin", nodes{europe, asia}, "node", "europe-1", true},
		{"its region", nodes{europe, asia}, "region", "europe", true},
		{"the node without one", nodes{europe, asia}, "node", "asia-1", false},
		{"a sibling has one", nodes{europe, asia, node("europe-2", "serving", true)}, "node", "europe-1", false},
		{"a drained one has", nodes{europe, asia, node("europe-2", "draining", true)}, "node", "europe-1", true},
		{"nobody has one", nodes{node("europe-1", "serving", false), asia}, "node", "europe-1", false},
		{"the only node", nodes{europe}, "node", "europe-1", false},
	} {
		if got := originWarning(Report{Nodes: test.nodes}, test.kind, test.drained); (got != "") != test.want {
			t.Errorf("%s: got %q", test.name, got)
		}
	}
}
