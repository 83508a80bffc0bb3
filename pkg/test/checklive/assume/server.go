// Package assume lists what a mirror assumes about Ensembl's server, and tests each assumption with a request or two.
// It judges the responses by the rules that a mirror applies.
package assume

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"

	"mirrornet/pkg/origin/upstream/verdict"
	"mirrornet/pkg/protocol/apispec"
)

const maxBody = 8 << 20

// Server is the server to test.
type Server struct {
	Client *http.Client
	URL    *url.URL
	// Report gets each assumption with what was seen, or with the error that refutes it.
	Report func(claim, seen string, err error)
}

// reply is a whole response.
type reply struct {
	request string   // its method, URL and body, for messages
	from    *url.URL // after redirects
	status  int
	header  http.Header
	body    []byte
	verdict verdict.Verdict
}

// ask sends a GET, or a POST if there is a body.
func (s Server) ask(ctx context.Context, path string, body []byte) (reply, error) {
	method := http.MethodGet
	if body != nil {
		method = http.MethodPost
	}

	at := s.URL.JoinPath(path)
	req, err := http.NewRequestWithContext(ctx, method, at.String(), bytes.NewReader(body))
	if err != nil {
		return reply{}, err
	}
	req.Header.Set("Accept", apispec.JSON)
	if body != nil {
		req.Header.Set("Content-Type", apispec.JSON)
	}

	resp, err := s.Client.Do(req)
	if err != nil {
		return reply{}, err
	}
	defer resp.Body.Close()

	r := reply{request: method + " " + at.Redacted(), from: resp.Request.URL, status: resp.StatusCode,
		header: resp.Header}
	if body != nil {
		r.request += " " + string(body)
	}

	r.body, err = io.ReadAll(io.LimitReader(resp.Body, maxBody))
	if err != nil {
		return reply{}, fmt.Errorf("%s: %w", r.request, err)
	}

	r.verdict = verdict.Of(resp, r.body, true, apispec.JSON)
	return r, nil
}

// answer is like ask, but fails unless a mirror would store the response as a success.
func (s Server) answer(ctx context.Context, path string, body []byte) (reply, error) {
	r, err := s.ask(ctx, path, body)
	if err == nil && (r.status != http.StatusOK || r.verdict != verdict.Answer) {
		err = r.unexpected("a result in JSON")
	}
	return r, err
}

// follow sends the later requests to where r was redirected, if that kept the path. An archive moves like this, and
// net/http would turn a redirected POST into a GET.
func (s *Server) follow(r reply, path string) {
	prefix, keepsPath := strings.CutSuffix(r.from.Path, path)
	if keepsPath {
		s.URL = &url.URL{Scheme: r.from.Scheme, User: r.from.User, Host: r.from.Host, Path: prefix + "/"}
	}
}

func (r reply) unexpected(wanted string) error {
	err := fmt.Errorf("%s: expected %s, got status %d and %#.160q", r.request, wanted, r.status,
		bytes.TrimSpace(r.body))

	// A mirror would not store this response, because a failing server sends such: a maintenance page, for example.
	if r.verdict != verdict.Answer {
		return serverFailure{err}
	}
	return err
}

// A serverFailure refutes no assumption.
type serverFailure struct{ error }

func (serverFailure) Temporary() bool { return true }
