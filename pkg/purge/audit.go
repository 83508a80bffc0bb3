package purge

import (
	"errors"
	"fmt"
	"log/slog"
	"net/http"
)

// Status returns the HTTP status for the error of a purge.
func Status(err error) int {
	invalid, isInvalid := errors.AsType[*RequestError](err)
	switch {
	case !isInvalid:
		return http.StatusServiceUnavailable
	case invalid.TooLarge:
		return http.StatusRequestEntityTooLarge
	}
	return http.StatusBadRequest
}

// Missing returns the names of the nodes that have not confirmed.
func (r Receipt) Missing() (nodes []string) {
	for _, n := range r.Nodes {
		if n.State != Confirmed {
			nodes = append(nodes, n.Node)
		}
	}
	return nodes
}

// Audit logs a purge with its client, the interface that the client used, and the first items of each list.
func Audit(logger *slog.Logger, client, via string, r Request, receipt Receipt) {
	items, _ := r.size()
	if r.Dataset != "" {
		logger = logger.With("dataset", r.Dataset)
	}

	logger.Info("purge requested", "id", receipt.ID, "client", client, "via", via, "all", r.All, "soft", r.Soft,
		"items", items, "urls", excerpt(r.URLs), "tags", excerpt(r.Tags), "prefixes", excerpt(r.Prefixes),
		"nodes", len(receipt.Nodes), "unconfirmed", receipt.Missing(), "warnings", receipt.Warnings)
}

func excerpt(items []string) (first []string) {
	for _, item := range items[:min(len(items), 10)] {
		first = append(first, fmt.Sprintf("%.200s", item))
	}
	return first
}
