package provenance

import (
	"compress/gzip"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptrace"
	"path"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
)

// This file describes the kinds of sources, and asks one for its proof.

// A kind is a program that may be a source. Its proof is a JSON object with a certain field.
type kind struct {
	headers    []string // its responses have one of these
	proofPath  string
	proofField string
}

var (
	node   = &kind{[]string{header.Region}, "/-/healthz", "state"}
	origin = &kind{[]string{header.Release, header.Fingerprint}, apispec.WellKnown, "endpoints"}
	// With its settings for production, the server sends X-Runtime. With its default settings, it sends its version.
	ensemblServer = &kind{[]string{"X-Runtime", "X-Ensembl-Rest-Version"}, "/info/ping", "ping"}
)

// elementsType begins the media type of a batch's separate results, which nodes and mirrors send without a mark.
const elementsType = "application/vnd.mirrornet."

// markOf returns the kind of source that has marked a response, or nil. A node passes on the marks of its origin, and a
// mirror those of Ensembl's server, so the outermost kind comes first.
func markOf(h http.Header) *kind {
	for _, k := range [...]*kind{node, origin, ensemblServer} {
		if k.marks(h) {
			return k
		}
	}
	return nil
}

func (k *kind) marks(h http.Header) bool {
	return slices.ContainsFunc(k.headers, func(name string) bool { return len(h[name]) > 0 })
}

// IsMarked reports whether a response's header shows that some kind of source has sent it.
func IsMarked(h http.Header) bool {
	return markOf(h) != nil || strings.HasPrefix(h.Get("Content-Type"), elementsType)
}

// IsLabelled reports whether an origin has named the data of a response.
func IsLabelled(h http.Header) bool { return origin.marks(h) }

// IsCatalogue reports whether a body is meant as a catalogue. It may still be an invalid one.
func IsCatalogue(body io.Reader) bool { return origin.isProof(body) }

// IsNodeHealth reports whether a body is a node's response to a probe.
func IsNodeHealth(body io.Reader) bool { return node.isProof(body) }

// isProof reads a body only up to the proof's field, because a catalogue is long.
func (k *kind) isProof(body io.Reader) bool {
	object := json.NewDecoder(io.LimitReader(body, apispec.MaxBytes))
	start, err := object.Token()
	if err != nil || start != json.Delim('{') {
		return false
	}

	for object.More() {
		name, err := object.Token()
		if err != nil {
			return false
		}
		if name == k.proofField {
			return true
		}

		var value json.RawMessage
		if err := object.Decode(&value); err != nil {
			return false
		}
	}
	return false
}

// proofTimeout is how long a response without its mark waits for the proof.
const proofTimeout = 2 * time.Second

// A reply is what has come for a request for the proof. The zero value means that it shows nothing.
type reply struct {
	instead    *Foreign // what has come in the proof's place
	isUnmarked bool     // the proof has come without any mark
}

// replaces reports whether the proof was replaced by a response like one with this status.
func (r reply) replaces(status int) bool {
	return r.instead != nil && claimOf(r.instead.Status) == claimOf(status)
}

// ask asks for the proof at the source of an exchange.
func (k *kind) ask(x Exchange) reply {
	// The context's values choose the way to the source. Its end and its trace concern only the first request.
	ctx, cancel := context.WithTimeout(untraced{context.WithoutCancel(x.Request.Context())}, proofTimeout)
	defer cancel()

	req, err := k.proofRequest(ctx, x)
	if err != nil {
		return reply{}
	}

	resp, err := x.Transport.RoundTrip(req)
	if err != nil {
		return reply{}
	}
	defer resp.Body.Close()

	// The source is there, or the response is an honest error.
	if IsMarked(resp.Header) || !MayBeForeign(resp.StatusCode) {
		return reply{}
	}

	if k.isProof(contentOf(resp)) {
		return reply{isUnmarked: true}
	}

	// The body has not come in time, so it may yet be the proof.
	if ctx.Err() != nil {
		return reply{}
	}
	return reply{instead: Describe(resp)}
}

func (k *kind) proofRequest(ctx context.Context, x Exchange) (*http.Request, error) {
	prefix, sent := x.Prefix, x.Request

	// A node serves a further dataset below /datasets/NAME, but has only one proof.
	if k == node {
		prefix, _ = strings.CutSuffix(prefix, "/datasets/"+path.Base(prefix))
	}

	req, err := http.NewRequestWithContext(ctx, http.MethodGet, sent.URL.Scheme+"://"+sent.URL.Host+prefix+k.proofPath, nil)
	if err != nil {
		return nil, err
	}

	req.Host, req.URL.User = sent.Host, sent.URL.User
	req.Header = http.Header{"Accept": {apispec.JSON}, "Accept-Encoding": {"gzip"}, "User-Agent": {"mirrornet-health"}}

	// A login that the first request has passed must not replace the proof.
	for _, name := range [...]string{"Authorization", "Cookie"} {
		if values := sent.Header[name]; len(values) > 0 {
			req.Header[name] = values
		}
	}
	return req, nil
}

// contentOf returns a response's body without its content coding.
func contentOf(resp *http.Response) io.Reader {
	if !strings.EqualFold(resp.Header.Get("Content-Encoding"), "gzip") {
		return resp.Body
	}

	content, err := gzip.NewReader(resp.Body)
	if err != nil {
		return http.NoBody
	}
	return content
}

// untraced keeps a further request from calling the hooks of the first one.
type untraced struct{ context.Context }

func (c untraced) Value(key any) any {
	value := c.Context.Value(key)
	if _, isTrace := value.(*httptrace.ClientTrace); isTrace {
		return nil
	}
	return value
}
