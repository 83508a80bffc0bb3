package purge

import (
	"errors"
	"log/slog"
	"net/http"

	"mirrornet/pkg/protocol/rollout"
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

// Audit logs a purge with its client, the interface that the client used, and the length of each list. The items are
// left out, because a purge may be meant to erase the very variant that it names.
func Audit(logger *slog.Logger, client, via string, r Request, receipt rollout.Receipt) {
	items, _ := r.size()
	if r.Dataset != "" {
		logger = logger.With("dataset", r.Dataset)
	}

	logger.Info("purge requested", "id", receipt.ID, "client", client, "via", via, "all", r.All, "soft", r.Soft,
		"items", items, "urls", len(r.URLs), "tags", len(r.Tags), "prefixes", len(r.Prefixes),
		"nodes", len(receipt.Nodes), "unconfirmed", receipt.Missing(), "warnings", len(receipt.Warnings))
}
