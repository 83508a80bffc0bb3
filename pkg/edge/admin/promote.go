package admin

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"

	"mirrornet/pkg/protocol/status"
)

// PromoteRequest is the body of POST /promote.
type PromoteRequest struct {
	// Origin is a position in the node's list of origins, from 1. Zero selects the only origin with other data.
	Origin int `json:"origin,omitempty"`
	// Dataset names the dataset whose origins are meant. Empty means the default one.
	Dataset string `json:"dataset,omitempty"`
}

// Promote adds POST /promote. execute gets only valid requests.
func (rs *Routes) Promote(execute func(*http.Request, PromoteRequest) (status.Promotion, error)) {
	rs.router.Post("/promote", func(w http.ResponseWriter, r *http.Request) {
		var request PromoteRequest
		body := json.NewDecoder(http.MaxBytesReader(w, r.Body, 4<<10))
		body.DisallowUnknownFields()

		err := body.Decode(&request)
		if _, next := body.Token(); err == nil && next != io.EOF {
			err = errors.New("text follows the object")
		}
		if err != nil {
			writeError(w, http.StatusBadRequest, fmt.Errorf(`invalid body: %w; write {"origin": 2} or {}`, err))
			return
		}

		promotion, err := execute(r, request)
		writeResult(w, promotion, err)
	})
}
