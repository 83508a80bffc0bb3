package node

import (
	"fmt"
	"testing"

	"mirrornet/pkg/gossip"
	"mirrornet/pkg/protocol/region"
)

func TestWhichNodesCountAsNameServers(t *testing.T) {
	regions := map[string]region.Name{"europe-1": "europe", "europe-2": "europe", "asia-1": "asia"}

	var statements []gossip.Statement
	for node, facts := range map[string]string{
		"europe-1": `{"addresses":["192.0.2.1"],"dns":true}`,
		"europe-2": `{"addresses":["192.0.2.2"]}`,
		"asia-1":   `{"addresses":["192.0.2.3"]}`,
		"gone-1":   `{"addresses":["192.0.2.5"],"dns":true}`,
	} {
		statements = append(statements, gossip.Statement{Subject: node, Writer: node, Value: []byte(facts)})
	}

	const want = "map[asia:[] europe:[192.0.2.1]]"
	if got := fmt.Sprint(nameServers(statements, regions)); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
