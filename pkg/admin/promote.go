package admin

import (
	"encoding/json"
	"fmt"
	"net/http"
)

// PromoteRequest is the body of POST /promote.
type PromoteRequest struct {
	// Origin is a position in the node's list of origins, from 1. Zero selects the only origin with other data.
	Origin int `json:"origin,omitempty"`
}

// servePromote handles POST /promote.
func (c Config) servePromote(w http.ResponseWriter, r *http.Request) {
	var request PromoteRequest
	body := json.NewDecoder(http.MaxBytesReader(w, r.Body, 4<<10))
	body.DisallowUnknownFields()
	if err := body.Decode(&request); err != nil {
		writeError(w, http.StatusBadRequest, fmt.Errorf(`invalid body: %w; write {"origin": 2} or {}`, err))
		return
	}

	promotion, err := c.Promote(r, request.Origin)
	if err != nil {
		writeError(w, http.StatusUnprocessableEntity, err)
		return
	}
	writeJSON(w, http.StatusOK, promotion)
}
