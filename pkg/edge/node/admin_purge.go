package node

import (
	"net/http"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/protocol/rollout"
)

// adminPurge executes and logs a purge from the admin listener.
func (n *node) adminPurge(r *http.Request, request purge.Request) (rollout.Receipt, error) {
	receipt, err := n.edge.Purge(r.Context(), request)
	if err == nil {
		purge.Audit(n.logger, r.RemoteAddr, "admin", request, receipt)
	}
	return receipt, err
}
