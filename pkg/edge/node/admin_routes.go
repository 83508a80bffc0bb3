package node

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"

	"mirrornet/pkg/edge/admin"
	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/transport/reqguard"
)

// adminRoutes returns the routes for monitors, browsers and operators' scripts.
func (n *node) adminRoutes(guard reqguard.Guard) http.Handler {
	routes := admin.New(guard)

	routes.Readiness(n.report.ready, n.report.warnings)
	routes.Status(n.report.adminStatus, n.hub.FetchAll)
	routes.Get("/metrics", n.metrics.Handler().ServeHTTP)
	routes.Get("/map", admin.JSON(n.report.shareMap))
	routes.Get("/route", n.edge.ServeExplanation)

	routes.Home("/network", n.report.operatorsPage)
	routes.Get("/-/route", n.edge.ServeExplanation)
	routes.Get("/-/assets/*", n.pages.Assets().ServeHTTP)
	routes.Get("/-/history.json", n.history.ServeHTTP)
	routes.Get("/-/events", n.hub.OperatorEvents().ServeHTTP)

	routes.Action("/reload", func() (any, error) { return n.reloader.reload() })
	routes.Action("/restart", func() (any, error) { return admin.Done, n.restarts.request() })
	routes.Purge(n.adminPurge)
	routes.Promote(n.promote)
	routes.Drains(n.drains, n.restarts.drainsFrozen, n.edge.Reopen)
	return routes
}

// commandRoutes serves the routes that only the edge command uses, and passes all other requests to rest.
func (n *node) commandRoutes(guard reqguard.Guard, rest http.Handler) http.Handler {
	routes := http.NewServeMux()
	routes.Handle("/", rest)

	add := func(pattern string, h http.Handler) { routes.Handle(pattern, guard.Wrap(h)) }

	revisions := revisionRoutes{single: n.config.Regions == "", regions: n.regions, revisions: n.revisions,
		maps: n.maps, logger: n.logger}
	add("GET /revisions", jsonRoute(revisions.overview))
	add("GET /revisions/{id}", jsonRoute(revisions.find))
	add("POST /revisions", jsonRoute(revisions.apply))
	add("POST /keys/operator", jsonRoute(revisions.handOverOperatorKey))

	add("POST /blocks/list", jsonRoute(n.listBlocks)) // the list has addresses, and a GET needs no token
	add("POST /blocks", jsonRoute(n.block))
	add("DELETE /blocks", jsonRoute(n.unblock))

	add("GET /invitations", jsonRoute(n.inviter.list))
	add("POST /invitations", jsonRoute(n.inviter.issue))
	add("DELETE /invitations/{id}", jsonRoute(n.inviter.revoke))

	add("DELETE /members/{name}", jsonRoute(func(r *http.Request) (adminapi.Forgotten, error) {
		return n.cluster.forgetNode(r, n.inviter.joining())
	}))
	add("POST /top", jsonRoute(n.top))
	add("POST /files/list", jsonRoute(n.listFiles))
	add("POST /leave", jsonRoute(n.cluster.leaveNetwork))
	add("POST /keys/gossip/rotate", jsonRoute(n.rotation.advance))
	add("GET /promote/preview", jsonRoute(n.previewPromotion))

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
