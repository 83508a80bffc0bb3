package admin

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/go-chi/chi/v5"

	"mirrornet/pkg/route/drain"
)

// DrainRequest is the body of POST /drains.
type DrainRequest struct {
	Kind drain.Kind `json:"kind"`
	Name string     `json:"name"`
	For  string     `json:"for"` // a Go duration, like 2h or 90m
	Why  string     `json:"why,omitempty"`
}

// Drains adds GET /drains, POST /drains and DELETE /drains/KIND/NAME.
//
// An error of frozen refuses a change with status 503. reopen resumes a region that has no drain, and reports whether
// it had closed entrances. Either may be nil.
func (rs *Routes) Drains(d *drain.Drains, frozen func() error, reopen func(region string) (bool, error)) {
	r := rs.router.With(refuseChangesWhile(frozen))

	r.Get("/drains", func(w http.ResponseWriter, _ *http.Request) {
		writeJSON(w, http.StatusOK, append([]drain.Drain{}, d.List()...))
	})

	r.Post("/drains", func(w http.ResponseWriter, q *http.Request) {
		var request DrainRequest
		body := json.NewDecoder(http.MaxBytesReader(w, q.Body, 4<<10))
		body.DisallowUnknownFields()
		if err := body.Decode(&request); err != nil {
			writeError(w, http.StatusBadRequest,
				fmt.Errorf(`the body is not {"kind": "region", "name": "asia", "for": "2h", "why": "…"}: %w`, err))
			return
		}

		howLong, err := time.ParseDuration(request.For)
		if err != nil {
			writeError(w, http.StatusBadRequest, fmt.Errorf("for %q is not a duration; write one like 2h or 90m", request.For))
			return
		}

		made, err := d.Drain(request.Kind, request.Name, howLong, request.Why)
		if err != nil {
			writeError(w, http.StatusUnprocessableEntity, err)
			return
		}
		writeJSON(w, http.StatusOK, made)
	})

	r.Delete("/drains/{kind}/{name}", func(w http.ResponseWriter, q *http.Request) {
		name := chi.URLParam(q, "name")
		if q.URL.RawPath != "" { // chi then matches the raw path and returns escaped values
			name, _ = url.PathUnescape(name) // net/http has already rejected invalid escapes
		}

		kind := drain.Kind(chi.URLParam(q, "kind"))
		err := d.Resume(kind, name)

		// The end of a drain overrules no probe, because the maintenance may have broken the entrance.
		if errors.Is(err, drain.ErrNone) && kind == drain.Region && reopen != nil {
			if found, failure := reopen(name); found {
				err = failure
			}
		}

		switch {
		case errors.Is(err, drain.ErrNone):
			writeError(w, http.StatusNotFound, err)
		default:
			writeResult(w, Done, err)
		}
	})
}

func refuseChangesWhile(frozen func() error) func(http.Handler) http.Handler {
	return func(next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if frozen != nil && r.Method != http.MethodGet && r.Method != http.MethodHead {
				if err := frozen(); err != nil {
					writeError(w, http.StatusServiceUnavailable, err)
					return
				}
			}
			next.ServeHTTP(w, r)
		})
	}
}

func writeError(w http.ResponseWriter, status int, err error) {
	writeJSON(w, status, map[string]string{"error": err.Error()})
}
