package upstream

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/cachekey"
	"mirrornet/pkg/internal/httpcache"
	"mirrornet/pkg/rfc9111"
)

// call is one request to the API. An empty Key bypasses the cache.
type call struct {
	httpcache.Request
	transport *Transport
	request   *http.Request
	// endpoint is kept out of Request, because the edges in front of this server confirm 404 responses.
	endpoint *apispec.Endpoint
	callback string
	arrival  time.Time

	canonical  cachekey.Canonical // valid if endpoint is set
	release    Release            // of a mirror, when the request arrived
	name       string             // the part of the key that does not depend on the release
	serverSlow bool               // a mirror's server is slow or down, so a stale response is served at once
	staleAfter time.Duration      // replaces the constant if it is not zero
	// part is set if the request is for some elements of a batch. They are stored in place of its response.
	part *part
}

// newCall builds the canonical request and its key.
func (t *Transport) newCall(r *http.Request) (*call, error) {
	q := &call{transport: t, request: r, arrival: t.now(), release: t.Release()}
	q.Request = httpcache.Request{Method: r.Method, ClientHeader: r.Header, ShareErrors: true,
		Policy: rfc9111.Policy{StaleIfError: httpcache.DefaultStaleIfError}}
	if err := q.readBody(); err != nil {
		return nil, err
	}

	body := q.Body
	if r.Header.Get("Authorization") != "" {
		return q, nil
	}
	if t.keys != nil {
		if c, ok := t.keys.Canonical(r, body); ok && !c.Unsafe {
			if t.mirror == nil {
				q.setKey(c.Key)
			} else {
				q.setKey(canonicalName(c))
			}
			q.canonical, q.endpoint, q.callback = c, c.Endpoint, c.Callback
			if r.Method == http.MethodPost {
				q.Policy.StoreUnsafe, q.Body = true, c.Body
			} else {
				q.Method = http.MethodGet
			}

			q.Policy.StaleIfError = max(q.Policy.StaleIfError, q.endpoint.Freshness.StaleFor())
			return q, nil
		}
	}
	if r.Method == http.MethodGet && r.Header.Get("Range") == "" {
		q.setKey(strconv.FormatUint(t.changes.Load(), 10) + " " + cachekey.Plain(r) + "\n" +
			rfc9111.VaryKey(negotiated, r.Header))
		q.KeyHeaders = negotiated
		q.request = r.Clone(r.Context())
		for _, name := range [...]string{"If-None-Match", "If-Modified-Since", "Accept-Encoding"} {
			q.request.Header.Del(name)
		}
	}
	return q, nil
}

// prepare builds the request for the API, which a hit does not need.
func (q *call) prepare() error {
	if q.endpoint == nil {
		q.Header = q.request.Header
		if q.Header == nil {
			q.Header = http.Header{}
		}
		return nil
	}

	c := q.canonical
	address, err := q.request.URL.Parse(c.Target)
	if err != nil {
		return fmt.Errorf("upstream: target %q: %w", c.Target, err)
	}

	q.Header = http.Header{"Accept": {c.Accept}, "User-Agent": {"mirrornet"}}

	// Ensembl's server takes the format of a GET from Content-Type. With Accept alone, some formats fail.
	oneFormat := !strings.ContainsAny(c.Accept, ",*")
	switch {
	case q.Method == http.MethodPost:
		q.Header.Set("Content-Type", apispec.JSON)
	case q.transport.mirror != nil && oneFormat:
		q.Header.Set("Content-Type", c.Accept)
	}

	q.request = q.request.WithContext(q.request.Context()) // a shallow copy
	q.request.Method, q.request.URL, q.request.Header = q.Method, address, q.Header
	return nil
}

// readBody sets q.Body if the request is a POST whose body is short enough to be part of a key.
func (q *call) readBody() error {
	r := q.request
	if r.Method != http.MethodPost || r.Body == nil || r.ContentLength > maxPost {
		return nil
	}

	body, err := io.ReadAll(io.LimitReader(r.Body, maxPost+1))
	if err != nil {
		r.Body.Close()
		return fmt.Errorf("upstream: reading the request body: %w", err)
	}

	q.request = r.Clone(r.Context())
	if len(body) > maxPost { // its length was unknown
		q.request.Body = prependStart(body, r.Body)
		return nil
	}
	r.Body.Close()

	text := apispec.UTF8(body)
	if len(text) != len(body) && strings.Contains(r.Header.Get("Content-Type"), "json") {
		body = text
		q.request.Header.Set("Content-Type", apispec.JSON) // drop the old charset
	}

	q.Body, q.request.Body = body, io.NopCloser(bytes.NewReader(body))
	return nil
}

// negotiated are the headers in the key of a request that has no catalogue entry.
var negotiated = []string{"Accept", "Accept-Language", "Content-Type"}

// timeLeft returns how much longer q may take.
func (q *call) timeLeft() time.Duration {
	return q.transport.sender.timeout - q.transport.now().Sub(q.arrival)
}

// patience returns how long q waits for the API if a stale response would do.
func (q *call) patience() time.Duration { return cmp.Or(q.staleAfter, staleAfter) }
