package node

import (
	"net/http"

	"mirrornet/pkg/purge"
	"mirrornet/pkg/rollout"
)

// adminPurge executes and logs a purge from the admin listener.
func (n *node) adminPurge(r *http.Request, request purge.Request) (rollout.Receipt, error) {
	receipt, err := n.edge.Purge(r.Context(), request)
	if err == nil {
		purge.Audit(n.logger, r.RemoteAddr, "admin", request, receipt)
	}
	return receipt, err
}
