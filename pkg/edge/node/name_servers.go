package node

import (
	"encoding/json"
	"net/netip"
	"slices"

	"mirrornet/pkg/gossip"
	"mirrornet/pkg/protocol/region"
)

// dnsFacts is the part of a node's statement about itself that tells whether it is a name server.
type dnsFacts struct {
	Addresses  []netip.Addr `json:"addresses"`
	AnswersDNS bool         `json:"dns"`
}

// nameServers returns [adminapi.Map.NameServers]. regions has the region of each node.
func nameServers(statements []gossip.Statement, regions map[string]region.Name) map[region.Name][]netip.Addr {
	byRegion := map[region.Name][]netip.Addr{}

	for _, s := range statements {
		name, isMember := regions[s.Writer]
		if !isMember || s.Writer != s.Subject {
			continue
		}

		var facts dnsFacts
		if err := json.Unmarshal(s.Value, &facts); err != nil {
			continue
		}

		if !facts.AnswersDNS {
			facts.Addresses = nil
		}
		byRegion[name] = append(byRegion[name], facts.Addresses...)
	}
	return byRegion
}

// anyAnswersDNS reports whether a node says that it is a name server.
func anyAnswersDNS(statements []gossip.Statement) bool {
	return slices.ContainsFunc(statements, func(s gossip.Statement) bool {
		var facts dnsFacts
		return json.Unmarshal(s.Value, &facts) == nil && facts.AnswersDNS
	})
}
