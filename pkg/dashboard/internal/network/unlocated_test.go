package network

import (
	"strings"
	"testing"

	"mirrornet/pkg/status"
)

func TestSummaryNamesNodesWithUnlocatedClients(t *testing.T) {
	s := summarise(&status.Report{Nodes: []status.Node{
		{Name: "a", State: "serving", Figures: &status.Figures{Unlocated: 0.95}},
		{Name: "b", State: "serving", Figures: &status.Figures{}},
	}})

	const want = "Over 90% of recent requests to a are unlocated"
	if len(s.List) != 1 || !strings.HasPrefix(s.List[0], want) {
		t.Errorf("problems %q, want only %q", s.List, want)
	}
}
