package upstream

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"mirrornet/pkg/cache/cachekey"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/util/limit/budget"
	"mirrornet/pkg/util/textfile"
)

// call is one request to the API. An empty Key bypasses the cache.
type call struct {
	httpcache.Request
	transport *Transport
	mirror    *mirror
	request   *http.Request
	// endpoint is kept out of Request, because the edges in front of this server confirm 404 responses.
	endpoint  *apispec.Endpoint
	canonical cachekey.Canonical // valid if endpoint is set
	callback  string
	arrival   time.Time
	oneShot   bool   // the body is too long to keep
	name      string // of the response; it is empty if the request bypasses the cache

	release   Release // see [call.under]
	sources   httpcache.Sources
	transient bool // the response is shared, but not stored
	// part is set if the request is for some elements of a batch. They are stored in place of its response.
	part *part
}

// uncatalogued begins the name of a response outside the catalogue. The keys in stored folders have it.
const uncatalogued = "0 "

// newCall builds the canonical request and names its response. The call has no key before [call.under].
func (t *Transport) newCall(r *http.Request) (*call, error) {
	c := &call{transport: t, mirror: t.mirror, request: r, arrival: t.now(),
		sources: httpcache.Sources{State: httpcache.MayBeSlow, Patience: staleAfter}}
	c.Request = httpcache.Request{Kind: httpcache.Upstream, Policy: httpcache.Upstream.Policy(),
		Method: r.Method, ClientHeader: r.Header}
	if err := c.readBody(); err != nil {
		return nil, err
	}

	if r.Header.Get("Authorization") != "" {
		return c, nil
	}

	if canonical, ok := t.keys.Canonical(r, c.Body); ok && !canonical.Unsafe {
		c.name = canonicalName(canonical)
		c.canonical = canonical
		c.endpoint = canonical.Endpoint
		c.callback = canonical.Callback

		if r.Method == http.MethodPost {
			c.Policy.StoreUnsafe, c.Body = true, canonical.Body
		} else {
			c.Method = http.MethodGet
		}

		c.Policy.StaleIfError = max(c.Policy.StaleIfError, c.endpoint.Freshness.StaleFor())
		return c, nil
	}

	if r.Method == http.MethodGet && r.Header.Get("Range") == "" {
		c.name = uncatalogued + cachekey.Plain(r) + "\n" + rfc9111.VaryKey(negotiated, r.Header)
		c.KeyHeaders = negotiated
		c.request = r.Clone(r.Context())
		for _, name := range [...]string{"If-None-Match", "If-Modified-Since", "Accept-Encoding"} {
			c.request.Header.Del(name)
		}
	}
	return c, nil
}

// prepare builds the request for the API, which a hit does not need.
func (c *call) prepare() error {
	if c.endpoint == nil {
		c.Header = c.request.Header
		if c.Header == nil {
			c.Header = http.Header{}
		}
		return nil
	}

	canonical := c.canonical
	address, err := c.request.URL.Parse(canonical.Target)
	if err != nil {
		return fmt.Errorf("upstream: target %q: %w", canonical.Target, err)
	}

	c.Header = http.Header{"Accept": {canonical.Accept}, "User-Agent": {"mirrornet"}}

	// Ensembl's server takes the format of a GET from Content-Type. With Accept alone, some formats fail.
	oneFormat := !strings.ContainsAny(canonical.Accept, ",*")
	switch {
	case c.Method == http.MethodPost:
		c.Header.Set("Content-Type", apispec.JSON)
	case oneFormat:
		c.Header.Set("Content-Type", canonical.Accept)
	}

	c.request = c.request.WithContext(c.request.Context()) // a shallow copy
	c.request.Method = c.Method
	c.request.URL = address
	c.request.Header = c.Header

	return nil
}

// readBody sets c.Body if the body is short enough to be part of a key, and to be sent again.
func (c *call) readBody() error {
	r := c.request
	if r.Body == nil || r.Body == http.NoBody {
		return nil
	}

	body, err := io.ReadAll(io.LimitReader(r.Body, maxPost+1))
	if err != nil {
		r.Body.Close()
		return fmt.Errorf("upstream: reading the request body: %w", err)
	}

	c.request = r.Clone(r.Context())
	if len(body) > maxPost {
		c.oneShot = true
		c.request.Body = budget.PutBack(context.Background(), body, r.Body)
		return nil
	}
	r.Body.Close()

	text := textfile.ByMark(body)
	if r.Method == http.MethodPost && len(text) != len(body) && strings.Contains(r.Header.Get("Content-Type"), "json") {
		body = text
		c.request.Header.Set("Content-Type", apispec.JSON) // drop the old charset
	}

	c.Body, c.request.Body = body, io.NopCloser(bytes.NewReader(body))
	return nil
}

// negotiated are the headers in the key of a request that has no catalogue entry.
var negotiated = []string{"Accept", "Accept-Language", "Content-Type"}

// timeLeft returns how much longer c may take.
func (c *call) timeLeft() time.Duration {
	return c.transport.sender.timeout - c.transport.now().Sub(c.arrival)
}
