package upstream

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/cachekey"
	"mirrornet/pkg/internal/budget"
	"mirrornet/pkg/internal/httpcache"
	"mirrornet/pkg/rfc9111"
)

// call is one request to the API. An empty Key bypasses the cache.
type call struct {
	httpcache.Request
	transport *Transport
	request   *http.Request
	// endpoint is kept out of Request, because the edges in front of this server confirm 404 responses.
	endpoint  *apispec.Endpoint
	canonical cachekey.Canonical // valid if endpoint is set
	callback  string
	arrival   time.Time
	oneShot   bool   // the body is too long to keep
	name      string // of the response; it is empty if the request bypasses the cache

	// A mirror replaces the remaining fields.

	guard     guard
	sources   httpcache.Sources
	transient bool // the response is shared, but not stored
}

// guard adds a mirror's rules to a fetch.
type guard interface {
	// beforeFetch returns when the API may be asked.
	beforeFetch(context.Context) error
	// afterFetch may edit a response that could be stored. It returns an error if the client must not get it.
	afterFetch(ctx context.Context, o outcome, began time.Time) error
	// outdated reports whether the keys have changed since the request arrived.
	outdated() bool
}

type unguarded struct{}

func (unguarded) beforeFetch(context.Context) error                    { return nil }
func (unguarded) afterFetch(context.Context, outcome, time.Time) error { return nil }
func (unguarded) outdated() bool                                       { return false }

// newCall builds the canonical request and names its response.
func (t *Transport) newCall(r *http.Request) (*call, error) {
	q := &call{transport: t, request: r, arrival: t.now(), guard: unguarded{},
		sources: httpcache.Sources{State: httpcache.MayBeSlow, Patience: staleAfter}}
	q.Request = httpcache.Request{Method: r.Method, ClientHeader: r.Header, ShareErrors: true,
		Policy: rfc9111.Policy{StaleIfError: httpcache.DefaultStaleIfError}}
	if err := q.readBody(); err != nil {
		return nil, err
	}

	if r.Header.Get("Authorization") != "" {
		return q, nil
	}
	if t.keys != nil {
		if c, ok := t.keys.Canonical(r, q.Body); ok && !c.Unsafe {
			q.name = c.Key
			q.canonical = c
			q.endpoint = c.Endpoint
			q.callback = c.Callback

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
		q.name = strconv.FormatUint(t.changes.Load(), 10) + " " + cachekey.Plain(r) + "\n" +
			rfc9111.VaryKey(negotiated, r.Header)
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
	case q.transport.sender.formatByContentType && oneFormat:
		q.Header.Set("Content-Type", c.Accept)
	}

	q.request = q.request.WithContext(q.request.Context()) // a shallow copy
	q.request.Method = q.Method
	q.request.URL = address
	q.request.Header = q.Header

	return nil
}

// readBody sets q.Body if the body is short enough to be part of a key, and to be sent again.
func (q *call) readBody() error {
	r := q.request
	if r.Body == nil || r.Body == http.NoBody {
		return nil
	}

	body, err := io.ReadAll(io.LimitReader(r.Body, maxPost+1))
	if err != nil {
		r.Body.Close()
		return fmt.Errorf("upstream: reading the request body: %w", err)
	}

	q.request = r.Clone(r.Context())
	if len(body) > maxPost {
		q.oneShot = true
		q.request.Body = budget.PutBack(context.Background(), body, r.Body)
		return nil
	}
	r.Body.Close()

	text := apispec.UTF8(body)
	if r.Method == http.MethodPost && len(text) != len(body) && strings.Contains(r.Header.Get("Content-Type"), "json") {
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
