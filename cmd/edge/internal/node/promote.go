package node

import (
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/status"
)

// promotionLasts is how long gossip keeps a promotion for nodes that are down or cut off. Its effect does not expire.
const promotionLasts = time.Hour

// promote makes this node follow a standby's data, and tells the other nodes.
func (n *node) promote(r *http.Request, origin int) (status.Promotion, error) {
	p, err := n.edge.Promote(r.Context(), origin)
	if err != nil {
		return p, err
	}

	n.logger.Warn("origin promoted", "origin", p.Origin, "release", p.To.Release, "client", r.RemoteAddr)
	n.refresh()
	if n.gossip == nil {
		return p, nil
	}

	value, err := json.Marshal(p)
	if err == nil {
		err = n.gossip.Share(edge.PromotionTopic, "origins", value, promotionLasts)
	}
	if err != nil {
		return p, fmt.Errorf("this node follows origin %d, but cannot tell the others; use another node too: %w",
			p.Origin, err)
	}
	return p, nil
}

// differingOrigins counts the responding origins that have other data than this node serves.
func (n *reporter) differingOrigins() (count float64) {
	for _, o := range n.edge.Status().Origins {
		if o.Role.Differs() {
			count++
		}
	}
	return count
}
