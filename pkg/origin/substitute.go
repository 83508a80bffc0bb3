package origin

import (
	"bytes"
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/render"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/transport/urlpath"
)

// lackLifetime is how long the upstream server is taken to lack an endpoint. It may be upgraded.
const lackLifetime = 10 * time.Minute

// missingEndpoints remembers which endpoints the upstream server does not have.
type missingEndpoints struct {
	mu    sync.Mutex
	since map[string]time.Time // by ID
}

func (m *missingEndpoints) add(id string) {
	m.mu.Lock()
	defer m.mu.Unlock()

	if m.since == nil {
		m.since = map[string]time.Time{}
	}
	m.since[id] = time.Now()
}

func (m *missingEndpoints) has(id string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()

	since, known := m.since[id]
	return known && time.Since(since) < lackLifetime
}

// forward passes a request to the upstream server. If that lacks the endpoint, [ensembl.Endpoint.Substitute] answers.
func (h *Handler) forward(w http.ResponseWriter, r *http.Request, s *state, m match, upstream http.Handler) {
	w = &forwarded{ResponseWriter: w, request: r, state: s}

	e := h.dispatcher.endpoints[m.id()]
	if e == nil || e.Substitute == nil {
		upstream.ServeHTTP(w, r)
		return
	}

	sub := &substitution{handler: h, upstream: upstream, request: r, state: s, match: m, header: http.Header{}}

	private := slices.ContainsFunc(e.TakesInputOf, func(name string) bool {
		return slices.Contains(h.cfg.NoForward, name)
	})
	if private || h.lacked.has(e.Spec.ID) {
		sub.respond(w, e, nil)
		return
	}

	first := catchFailure(w, func(status int) bool {
		// Another endpoint would say this of the request's path or format.
		refused := status == http.StatusBadRequest || status == http.StatusNotAcceptable ||
			status == http.StatusUnsupportedMediaType

		failed := status == http.StatusNotFound || status >= http.StatusInternalServerError
		return failed || (refused && e.Mistaken != "")
	})
	upstream.ServeHTTP(first, r)

	switch {
	case first.failure == nil:
	case first.failure.status >= http.StatusInternalServerError: // a mirror may have stored what the substitute needs
		sub.respond(w, e, first.failure)
	case first.matches(http.StatusNotFound, "page not found"), first.matches(http.StatusBadRequest, e.Mistaken):
		h.lacked.add(e.Spec.ID)
		sub.respond(w, e, nil)
	case first.failure.status == http.StatusBadRequest:
		first.failure.replay(w)
	default:
		sub.respond(w, e, nil)
	}
}

// failureCatcher passes a response on to the client, unless that is a failure.
type failureCatcher struct {
	client  http.ResponseWriter
	catches func(status int) bool
	header  http.Header
	begun   bool
	failure *recording // nil if the client gets the response
}

func catchFailure(client http.ResponseWriter, catches func(status int) bool) *failureCatcher {
	return &failureCatcher{client: client, catches: catches, header: client.Header().Clone()}
}

// matches reports whether the failure has a status and a text.
func (c *failureCatcher) matches(status int, text string) bool {
	return c.failure.status == status && bytes.Contains(c.failure.body.Bytes(), []byte(text))
}

func (c *failureCatcher) Header() http.Header { return c.header }

func (c *failureCatcher) WriteHeader(status int) {
	if c.begun || status < http.StatusOK {
		return
	}
	c.begun = true

	if c.catches(status) {
		c.failure = &recording{status: status, header: c.header}
		return
	}

	clear(c.client.Header())
	maps.Copy(c.client.Header(), c.header)
	c.client.WriteHeader(status)
}

func (c *failureCatcher) Write(b []byte) (int, error) {
	c.WriteHeader(http.StatusOK)
	if c.failure != nil {
		return c.failure.Write(b)
	}
	return c.client.Write(b)
}

// Unwrap lets http.ResponseController reach the connection, unless the response is held back.
func (c *failureCatcher) Unwrap() http.ResponseWriter {
	if c.failure != nil {
		return c.failure
	}
	return c.client
}

// substitution is one call of [ensembl.Endpoint.Substitute].
type substitution struct {
	handler  *Handler
	upstream http.Handler
	request  *http.Request
	state    *state
	match    match

	mu     sync.Mutex  // guards header while the substitute runs
	header http.Header // what the response takes over from the upstream server's
}

// respond sends the substitute's answer. outage, if not nil, is the upstream server's error for the request itself.
func (sub *substitution) respond(w http.ResponseWriter, e *ensembl.Endpoint, outage *recording) {
	r := sub.request
	s := sub.state
	req := sub.match.Request

	answer, body, err := sub.compute(e)
	if err != nil && outage != nil {
		outage.replay(w)
		return
	}
	if err != nil {
		maps.Copy(w.Header(), sub.header)
		sub.handler.dispatcher.fail(w, r, s, req, err)
		return
	}

	if outage != nil { // the server may have a better answer when it is back
		sub.header.Set("Cache-Control", "no-store")
	}

	setSuccessHeaders(w, s, req, answer, etag(req.Format, body))
	maps.Copy(w.Header(), sub.header)
	write(w, r, http.StatusOK, body)
}

func (sub *substitution) compute(e *ensembl.Endpoint) (answer ensembl.Answer, body []byte, err error) {
	cfg := &sub.handler.cfg

	call := cfg.call(sub.state.genome)
	call.Request = sub.match.Request
	call.Loadable = sub.handler.withoutSpeciesLists()
	if err := checkParams(call.Request); err != nil {
		return answer, nil, err
	}

	ctx, cancel := context.WithTimeout(sub.request.Context(), sub.state.upstreamTimeout(cfg.Timeout))
	defer cancel()

	answer, err = e.Substitute(ctx, call, sub.get)
	if err != nil {
		return answer, nil, err
	}

	body, err = render.Body(call.Request, answer)
	return answer, body, err
}

// get implements [ensembl.Upstream].
func (sub *substitution) get(ctx context.Context, target string, value any) error {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, target, http.NoBody)
	if err != nil {
		return err
	}
	r.RequestURI, r.RemoteAddr = target, sub.request.RemoteAddr
	r.Header.Set("Accept", apispec.JSON)
	passDirectives(r, sub.request)

	if urlpath.HasParentSegment(r.URL.Path) { // the target holds what the client wrote
		return errParentSegment
	}
	if sub.handler.keeps(r, matchOf(sub.state, r)) {
		return unavailable("This server cannot answer: it needs /" + firstSegment(r.URL.Path) + ". " + keptAdvice)
	}

	response := record(sub.upstream, r)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	sub.recordHeaders(response)

	if response.status != http.StatusOK {
		return refusalOf(response)
	}
	if err := json.Unmarshal(response.body.Bytes(), value); err != nil {
		return &ensembl.Error{Status: http.StatusBadGateway,
			Message: "The upstream server's response to /" + firstSegment(r.URL.Path) + " has an unknown form."}
	}
	return nil
}

// recordHeaders notes the release and the age of a response, and how it limits caching and retries.
func (sub *substitution) recordHeaders(response *recording) {
	sub.mu.Lock()
	defer sub.mu.Unlock()

	for _, name := range []string{header.Release, header.Data, "Retry-After"} {
		value := response.header.Get(name)
		if value != "" {
			sub.header.Set(name, value)
		}
	}

	takeAge(sub.header, response.header)

	unstorable := strings.Contains(response.header.Get("Cache-Control"), "no-store")
	if unstorable && response.status == http.StatusOK {
		sub.header.Set("Cache-Control", "no-store")
	}
}

func refusalOf(response *recording) *ensembl.Error {
	refusal := &ensembl.Error{Status: response.status}
	if response.status < http.StatusBadRequest {
		refusal.Status = http.StatusBadGateway
	}

	var body render.ErrorBody
	if json.Unmarshal(response.body.Bytes(), &body) != nil || body.Error == "" {
		body.Error = "The upstream server has answered: " + http.StatusText(response.status) + "."
	}

	refusal.Message = body.Error
	return refusal
}
