package fetch

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/header"
)

// buildRequest returns the request that the call's source gets.
func (c *call) buildRequest() (*http.Request, error) {
	out, err := c.requestForTarget()
	if err != nil {
		return nil, err
	}

	out.Host = c.try.source.Host
	if c.req.Body != nil {
		out.ContentLength, out.Trailer = c.req.ContentLength, c.req.Trailer
	}

	c.copyHeader(out.Header)
	c.addNetworkFields(out)
	return out, nil
}

// requestForTarget returns a request without header fields, for the client's target at the call's source.
func (c *call) requestForTarget() (*http.Request, error) {
	base := c.try.source.URL

	// A request target has no fragment, so # is data.
	target := base.EscapedPath() + strings.ReplaceAll(c.req.Target, "#", "%23")

	// The target is appended to the source's address. With one such as "@other/", a client could choose the host.
	if !endsAuthority(target) {
		return nil, fmt.Errorf("fetch: target %q must begin with a slash", c.req.Target)
	}

	address := base.Scheme + "://" + base.Host + target
	out, err := http.NewRequestWithContext(c.ctx, c.req.Method, address, c.body.reader(c.timer.restart))
	if err != nil {
		return nil, fmt.Errorf("fetch: target %q: %w", c.req.Target, err)
	}

	// net/url may escape characters that the client did not, but it sends Opaque as it is. A target that begins with
	// two slashes cannot go there, because it would be read as a host.
	if target != out.URL.RequestURI() && !strings.HasPrefix(target, "//") {
		out.URL.Opaque = target
		out.URL.RawQuery = ""
		out.URL.ForceQuery = false
	}
	return out, nil
}

// endsAuthority reports whether a URL's host and port stay as they are when target is appended to them.
func endsAuthority(target string) bool {
	if target == "" {
		return true
	}
	return target[0] == '/' || target[0] == '?'
}

// copyHeader fills h with the caller's header, and adapts that to net/http.
func (c *call) copyHeader(h http.Header) {
	for name, values := range c.req.Header {
		h[name] = slices.Clip(values) // a later Add must not write into the caller's slice
	}

	// Without this field, net/http would send its default User-Agent.
	if _, ok := h["User-Agent"]; !ok {
		h.Set("User-Agent", "mirrornet")
	}

	// The body is in memory, so waiting for 100 Continue saves nothing.
	if c.body.replayable() {
		delete(h, "Expect")
	}

	// If an idle connection turns out to be closed, net/http retries a POST only with this field. A field without a
	// value is not sent.
	if _, ok := h["Idempotency-Key"]; !ok && c.req.Repeatable {
		h["Idempotency-Key"] = nil
	}
}

// addNetworkFields adds the header fields by which this network's nodes and origins talk to each other.
func (c *call) addNetworkFields(out *http.Request) {
	source := c.try.source
	out.Header.Add("Cdn-Loop", c.loop)

	// These two fields name the client. The source must get only this node's word on that.
	delete(out.Header, header.Hop)
	delete(out.Header, header.Client)

	// Another edge learns the client's address and scheme.
	if source.Kind.Edge() && c.hopKeys != nil {
		hop := Hop{c.node, c.req.Client, c.req.Proto, c.now()}
		asked := Asked{out.Method, out.URL.RequestURI(), cmp.Or(out.Host, out.URL.Host)}
		out.Header[header.Hop] = []string{c.hopKeys().Sign(hop, asked)}
	}

	// An origin learns the client's address, if this node has a key to sign it.
	if keys := c.clientKeys(); keys != nil && source.Kind == Origin {
		out.Header[header.Client] = []string{keys.Sign(c.req.Client, c.now())}
	}

	// Another edge may have the same origins, and should spare them.
	if source.Kind.Edge() {
		c.req.Failures.Set(out.Header)
	}

	// A shield must fetch from its origins, and not pass the request on to another edge.
	if source.Shield {
		out.Header[header.LastHop] = []string{"?1"}
	}

	if source.StoreOnly {
		out.Header[header.StoreOnly] = []string{"?1"}
	}

	// A node of another region answers for that region, but a sibling only for itself.
	if source.StoreOnly && source.Kind == Sibling {
		out.Header[header.LastHop] = []string{"?1"}
	}

	// The origin needs the dataset's name to keep the links of its pages inside that dataset.
	if source.Kind == Origin && source.Dataset != "" {
		out.Header[header.Dataset] = []string{source.Dataset}
	}
}
