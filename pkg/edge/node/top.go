package node

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"sync"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/gossip"
)

const (
	topicCosts = "costs"
	// costsFormat is the request of that topic. It names the version of the response.
	costsFormat  = "1"
	costsTimeout = 5 * time.Second

	topRows = 100
)

// top handles POST /top. It changes nothing, but names clients, and a POST needs the admin token.
func (n *node) top(r *http.Request) (adminapi.Top, error) {
	top := adminapi.Top{Nodes: []string{n.config.Node}, Missing: []adminapi.MissingNode{}}
	if n.cluster.gossip != nil {
		top.Unlisted = n.cluster.unlisted()
	}

	peers := n.cluster.remembered()
	costs, errs := make([]edge.Costs, len(peers)), make([]error, len(peers))

	var asking sync.WaitGroup
	for i, peer := range peers {
		asking.Go(func() { costs[i], errs[i] = n.askForCosts(r.Context(), peer.Name) })
	}
	asking.Wait()

	sum := n.edge.Costs()
	for i, peer := range peers {
		if errs[i] != nil {
			top.Missing = append(top.Missing, adminapi.MissingNode{Node: peer.Name, Reason: errs[i].Error()})
			continue
		}

		top.Nodes = append(top.Nodes, peer.Name)
		sum.Merge(costs[i])
	}

	top.Networks, top.Endpoints, top.Agents = sum.Top(topRows)
	top.Blocks = n.blocks.List()
	return top, nil
}

func (n *node) askForCosts(ctx context.Context, peer string) (costs edge.Costs, err error) {
	ctx, cancel := context.WithTimeout(ctx, costsTimeout)
	defer cancel()

	text, err := n.cluster.gossip.Exchange(ctx, peer, topicCosts, []byte(costsFormat))
	switch {
	case errors.Is(err, gossip.ErrNotMember):
		return costs, errors.New("it is absent")
	case errors.Is(err, context.DeadlineExceeded):
		return costs, errors.New("it did not answer in time")
	case err != nil:
		return costs, err
	}

	err = json.Unmarshal(text, &costs)
	return costs, err
}

// respondWithCosts answers askForCosts.
func (n *node) respondWithCosts(request []byte) []byte {
	if string(request) != costsFormat {
		return nil
	}

	text, _ := json.Marshal(n.edge.Costs()) // all of its types can be encoded
	return text
}
