package node

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"

	"mirrornet/pkg/admin"
)

// adminRoutes adds the routes that only the edge command uses to those of package admin.
func (n *node) adminRoutes(c admin.Config) http.Handler {
	routes := http.NewServeMux()
	routes.Handle("/", admin.New(c))

	add := func(pattern string, h http.Handler) { routes.Handle(pattern, c.Guard(h)) }

	add("GET /revisions", jsonRoute(n.revisionOverview))
	add("GET /revisions/{id}", jsonRoute(n.findRevision))
	add("POST /revisions", jsonRoute(n.applyRevisions))
	add("POST /keys/operator", jsonRoute(n.handOverOperatorKey))

	add("GET /invitations", jsonRoute(n.listInvitations))
	add("GET /invitations/requirements", jsonRoute(n.inviteRequirements))
	add("POST /invitations", jsonRoute(n.issueInvitation))
	add("DELETE /invitations/{id}", jsonRoute(n.revokeInvitation))
	add("DELETE /members/{name}", jsonRoute(n.forgetNode))
	add("POST /leave", jsonRoute(n.leaveNetwork))
	add("POST /keys/gossip/rotate", jsonRoute(n.rotateGossipKey))

	return routes
}

// jsonRoute responds with the result of handle, or with its error and status 422.
func jsonRoute[T any](handle func(*http.Request) (T, error)) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		result, err := handle(r)

		w.Header().Set("Content-Type", "application/json")
		if err != nil {
			w.WriteHeader(http.StatusUnprocessableEntity)
			_ = json.NewEncoder(w).Encode(map[string]string{"error": err.Error()}) // fails only if the client is gone
			return
		}
		_ = json.NewEncoder(w).Encode(result) // likewise
	})
}

// readJSON parses a request body of at most limit bytes.
func readJSON[T any](r *http.Request, limit int64) (value T, err error) {
	body := json.NewDecoder(http.MaxBytesReader(nil, r.Body, limit))
	body.DisallowUnknownFields()

	if err := body.Decode(&value); err != nil {
		return value, fmt.Errorf("invalid body: %w", err)
	}
	if _, err := body.Token(); err != io.EOF {
		return value, errors.New("invalid body: text follows the object")
	}
	return value, nil
}
