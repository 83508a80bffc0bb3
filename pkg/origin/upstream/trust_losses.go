package upstream

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"strings"

	"mirrornet/pkg/cache/batch/gather"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/origin/upstream/verdict"
	"mirrornet/pkg/protocol/apispec"
)

// isWorseThanStored reports whether a client would lose a stored result by getting this response.
func (c *call) isWorseThanStored(ctx context.Context, o outcome) bool {
	// The server is an origin whose own upstream has failed, so its response is partial.
	if gather.IsProvisional(o.resp.Header) && c.storedAnswer(ctx) != nil {
		return true
	}

	if c.Method == http.MethodPost {
		return c.batchLosesResults(ctx, o)
	}
	return c.getLosesResult(ctx, o)
}

// getLosesResult is isWorseThanStored for a GET.
func (c *call) getLosesResult(ctx context.Context, o outcome) bool {
	// Any other error says nothing about the data.
	if !o.succeeded() && !o.saysNotFound() {
		return c.storedAnswer(ctx) != nil
	}

	// A lab may delete a gene. And only a release promises that the data stays.
	if o.isFromOrigin || c.release.Name == "" {
		return false
	}

	// The client wants the server's current answer. An edge asks like this after a purge.
	if c.saysNoCache() {
		return false
	}

	// JSON that parses is whole, so it is a correction even if it is shorter. Most misses end here, without a read.
	isWholeJSON := o.body != nil && c.canonical.Request.Format == apispec.JSON
	if isWholeJSON && !o.hasNoResult() {
		return false
	}

	stored := c.storedAnswer(ctx)
	if stored == nil || isEmpty(stored.Body) {
		return false
	}

	// A machine that lagged behind the switch may have sent that answer, about an ID that this release has retired.
	if stored.Header.Get("Cache-Control") == probationFreshness {
		return false
	}

	// A long body goes to the client while it arrives, so only its declared length can show that it is truncated.
	if o.body == nil {
		return o.length >= 0 && o.length < int64(stored.Body.Len())
	}
	return o.hasNoResult() || isTruncated(o.body, stored.Body)
}

// saysNoCache reports whether the client has sent no-cache.
func (c *call) saysNoCache() bool {
	directives := c.ClientHeader["Cache-Control"]
	if directives == nil {
		directives = c.ClientHeader["Pragma"] // RFC 9111 §5.4
	}
	return strings.Contains(strings.ToLower(strings.Join(directives, ",")), "no-cache")
}

// batchLosesResults is isWorseThanStored for a POST.
func (c *call) batchLosesResults(ctx context.Context, o outcome) bool {
	// A lab may delete a gene.
	if o.isFromOrigin && (o.succeeded() || o.saysNotFound()) {
		return false
	}

	if stored := c.storedAnswer(ctx); stored != nil {
		if !o.succeeded() {
			return true
		}

		// The data of a release does not change, so a shorter batch has lost results.
		if o.body != nil && len(o.body) < stored.Body.Len() {
			return true
		}
	}

	// A doubtful response to one part would become that of the whole batch, and hide its stored elements.
	if o.verdict != verdict.Answer {
		return c.part != nil && c.part.batch.hasAnyAnswer(ctx)
	}
	return o.hasNoResult() && c.hidesElements(ctx, o)
}

// hidesElements reports whether a response without results would reach the client in place of stored elements.
func (c *call) hidesElements(ctx context.Context, o outcome) bool {
	if c.part == nil {
		b := c.newBatch()
		return b != nil && b.hasAnyAnswer(ctx)
	}

	// A response in the usual form is taken apart, and each element then keeps its stored answer.
	rule := c.part.batch.rule
	_, isExact := rule.Split(rule.Elements(c.Body), o.resp.StatusCode, o.body)
	return !isExact && c.part.hasAnyAnswer(ctx)
}

// storedAnswer returns the stored response if it is a 200 with a body, whatever its age and the client's directives.
func (c *call) storedAnswer(ctx context.Context) *store.Response {
	cache, req := c.transport.cache, &httpcache.Request{Kind: c.Kind, Method: c.Method, Policy: c.Policy, Lasting: true}
	cache.SetKey(req, c.keyOf(c.name))

	found := cache.LookUp(ctx, req)
	if found.Status() != http.StatusOK {
		return nil
	}

	stored := found.Hit("").Entry
	if stored.Body.Len() == 0 {
		return nil
	}
	return stored
}

// isEmpty is [verdict.IsEmpty] for a stored body. A damaged one is empty too, because no client can get its results.
func isEmpty(stored store.Body) bool {
	if stored.Len() > httpcache.MaxBody {
		return false
	}

	content, err := stored.Identity()
	return err != nil || verdict.IsEmpty(content)
}

// isTruncated reports whether text is only the start of a stored body. It reads no more of that body than it needs.
func isTruncated(text []byte, stored store.Body) bool {
	if len(text) >= stored.Len() {
		return false
	}

	start := startMatcher{unmatched: text}
	_, _ = stored.WriteTo(&start) // the matcher ends it with an error
	return len(start.unmatched) == 0
}

// A startMatcher takes what is written to it off the start of a text. It fails at a difference, and at the text's end.
type startMatcher struct{ unmatched []byte }

func (m *startMatcher) Write(p []byte) (int, error) {
	n := min(len(p), len(m.unmatched))
	if !bytes.Equal(p[:n], m.unmatched[:n]) {
		return 0, io.ErrShortWrite
	}

	m.unmatched = m.unmatched[n:]
	if n < len(p) {
		return n, io.ErrShortWrite
	}
	return n, nil
}
