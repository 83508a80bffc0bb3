package hostroute

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync"
)

// serveFile answers a request for the download site. A file is the same everywhere, so Ensembl may replace a mirror.
func (rt *Router) serveFile(w http.ResponseWriter, r *http.Request) {
	resp, name, err := rt.mirrors.fetch(r, !rt.strict)
	if err != nil {
		rt.passOn(w, r, err.Error())
		return
	}
	defer resp.Body.Close()

	result := answered
	isComplete := resp.StatusCode == http.StatusRequestedRangeNotSatisfiable // as wget -c finds out
	if resp.StatusCode >= http.StatusBadRequest && !isComplete {
		result = rejected
	}

	rt.tally.add(fileHost, result, name)
	rt.deliver(w, r, &answer{Response: resp})
}

func (rt *Router) mirrorsHost(host string) bool { return len(rt.mirrors) > 0 && isFileHost(host) }

// Mirrors describes the servers' copies of the download site for [ThroughMirrors], which may run in another process.
// The text may hold credentials. It is nil if there is no copy.
func (rt *Router) Mirrors() (text []byte) {
	if len(rt.described) > 0 {
		text, _ = json.Marshal(rt.described)
	}
	return text
}

// ThroughMirrors returns a transport that asks the mirrors before the download site. Its responses have the site's
// URLs. next reaches both. The first failure of the mirrors is told on stderr.
func ThroughMirrors(text []byte, next http.RoundTripper, stderr io.Writer) http.RoundTripper {
	var described []mirrorSpec
	if json.Unmarshal(text, &described) != nil {
		return next
	}
	return &mirrorTransport{mirrors: openMirrors(described, next), next: next, stderr: stderr}
}

type mirrorTransport struct {
	mirrors mirrors
	next    http.RoundTripper
	stderr  io.Writer
	warning sync.Once
}

func (t *mirrorTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	resp, _, err := t.mirrors.fetch(r, true)
	if err == nil {
		return resp, nil
	}

	if !errors.Is(err, errNotMirrored) && r.Context().Err() == nil {
		t.warning.Do(func() { fmt.Fprintf(t.stderr, "origin run: %v; the download uses %s itself\n", err, fileHost) })
	}
	return t.next.RoundTrip(r)
}

// cancellingBody ends the context of its request when it is closed.
type cancellingBody struct {
	io.ReadCloser
	cancel context.CancelCauseFunc
}

func (b cancellingBody) Close() error {
	defer b.cancel(nil)
	return b.ReadCloser.Close()
}
