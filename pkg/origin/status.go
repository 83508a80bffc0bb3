package origin

import (
	"context"
	"net/http"
	"net/netip"
	"sync/atomic"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/util/observe"
)

// counts holds the number of API requests since start-up, in total and per endpoint.
type counts struct {
	start time.Time
	total atomic.Int64
	by    map[string]*atomic.Int64 // fixed after init
}

func (c *counts) init(specs []apispec.Endpoint) {
	c.start = time.Now()
	c.by = make(map[string]*atomic.Int64, len(specs))
	for i := range specs {
		c.by[specs[i].ID] = new(atomic.Int64)
	}
}

func (c *counts) add(id string) {
	c.total.Add(1)
	if n := c.by[id]; n != nil {
		n.Add(1)
	}
}

// Status is the body of /-/status.json.
type Status struct {
	Requests   int64            `json:"requests"` // API requests, including 304s and errors
	ByEndpoint map[string]int64 `json:"requests_by_endpoint"`
	Release    string           `json:"release"`
	Catalogue  string           `json:"catalogue"` // hash
	UptimeS    int64            `json:"uptime_s"`
	State      string           `json:"state"` // serving or draining
	Pull       *apispec.Pull    `json:"pull,omitempty"`

	Upstream *apispec.UpstreamStatus `json:"upstream,omitempty"` // nil unless the origin mirrors a server
}

// Status returns the current status. It omits endpoints that have had no request.
func (h *Handler) Status() Status {
	s := h.documented()
	st := Status{Requests: h.counts.total.Load(), ByEndpoint: map[string]int64{}, Release: s.catalogue.Release,
		Catalogue: s.hash, UptimeS: int64(time.Since(h.counts.start).Seconds()), State: "serving", Pull: h.pull(),
		Upstream: h.upstreamStatus()}
	if h.stopping.Load() {
		st.State = "draining"
	}
	for id, n := range h.counts.by {
		if v := n.Load(); v > 0 {
			st.ByEndpoint[id] = v
		}
	}
	return st
}

// upstreamStatus returns the public status of the mirrored server, or nil.
func (h *Handler) upstreamStatus() *apispec.UpstreamStatus {
	if h.cfg.UpstreamStatus == nil {
		return nil
	}

	status := h.cfg.UpstreamStatus()
	status.Started, status.LocalData = h.counts.start, h.cfg.Genome != nil
	status.TimeoutSeconds = h.cfg.upstreamSeconds()

	public, ok := status.Public()
	if !ok {
		return nil
	}
	return &public
}

func (h *Handler) serveStatus(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Cache-Control", "no-store")
	writeJSON(w, r, http.StatusOK, h.Status())
}

// serveReady serves the readiness check.
func (h *Handler) serveReady(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Cache-Control", "no-store")
	s := h.use()
	defer s.leave()
	body := map[string]string{"state": "serving", "release": s.catalogue.Release, "catalogue": s.documented().hash}
	status := http.StatusOK
	if h.stopping.Load() {
		body["state"], status = "draining", http.StatusServiceUnavailable
	} else if err := h.ready(r.Context(), s); err != nil {
		h.cfg.Logger.Warn("not ready", "err", err)
		body["state"], status = "unreachable", http.StatusServiceUnavailable
	}
	writeJSON(w, r, status, body)
}

func (h *Handler) ready(ctx context.Context, s *state) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	switch {
	case h.cfg.Ready != nil:
		return h.cfg.Ready(ctx)
	case s.genome != nil:
		return s.genome.Ping(ctx)
	}
	return nil
}

// observe records a finished request in the metrics and the access log.
func (h *Handler) observe(rec *recorder, r *http.Request, id string, start time.Time) {
	if h.cfg.Metrics == nil && h.cfg.Access == nil {
		return
	}
	o := observe.Outcome{Start: start, Duration: time.Since(start), Method: r.Method, Host: r.Host, Target: r.RequestURI,
		Endpoint: id, Action: "serve", Status: rec.status, Bytes: rec.bytes, Dataset: h.cfg.archive}
	if ap, err := netip.ParseAddrPort(r.RemoteAddr); err == nil {
		o.Client = ap.Addr().Unmap()
	}
	if h.cfg.Metrics != nil {
		h.cfg.Metrics.Request(o)
	}
	if h.cfg.Access != nil && !h.isPassedProbe(r, id, rec.status) {
		observe.LogAccess(h.cfg.Access, o)
	}
}

// isPassedProbe reports whether a request is an edge's health check that has succeeded. Such lines would bury those of
// the clients. The user agent alone does not decide, because any client could hide behind it.
func (h *Handler) isPassedProbe(r *http.Request, id string, status int) bool {
	isProbe := r.UserAgent() == probeAgent && (id == pingID || h.state.Load().canaries[r.RequestURI])
	return isProbe && status == http.StatusOK
}

// pingID is the endpoint that operators give as health_path.
const pingID = "info_ping"
