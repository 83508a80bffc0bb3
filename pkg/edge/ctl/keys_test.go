package ctl

import (
	"strings"
	"testing"

	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/protocol/status"
)

// The advice names each member whose keys are unknown, and then claims nothing about all nodes.
func TestKeyAdviceOfAbsentNodes(t *testing.T) {
	keys := adminapi.NodeInfo{Keys: []string{"0a", "0b"}}
	holders := []adminapi.KeyHolder{{Node: "asia-1", NodeInfo: keys}, {Node: "europe-1", NodeInfo: keys}}

	for name, c := range map[string]struct {
		third status.Node
		named bool
	}{
		"dead":          {status.Node{Membership: "dead"}, true},
		"stopped":       {status.Node{Membership: "left", Absent: true}, true},
		"left for good": {status.Node{Membership: "left"}, false},
	} {
		c.third.Name = "useast-1"
		rows, advice := keyTable(status.Report{Nodes: []status.Node{{Name: "asia-1", Membership: "alive"},
			{Name: "europe-1", Self: true, Membership: "alive"}, c.third}}, holders, "")

		text := strings.Join(advice, "\n")
		if len(rows) != 2 || strings.Contains(text, "useast-1") != c.named || strings.Contains(text, "All ") == c.named {
			t.Errorf("%s: %v\n%s", name, rows, text)
		}
	}
}
