package miss

import (
	"context"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"slices"
	"time"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/cache/batch/gather"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/edge/miss/assemble"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/limit/budget"
)

// isListPost reports whether the request is a POST of a list, even one that cannot be split.
func (m *miss) isListPost() bool {
	return m.Body != nil && m.Endpoint.Body != nil && m.Endpoint.Body.ListOf != ""
}

// keepStoredResults passes on a mirror's response to a whole batch, unless it lacks results that this node has stored.
// Then it returns the stored elements if they are complete. Otherwise it fails, and the cache may serve a stale copy.
func (m *miss) keepStoredResults(ctx context.Context, r fetch.Request, a *fetch.Answer) (*fetch.Answer, error) {
	resp := a.Response
	if gather.IsProvisional(resp.Header) {
		return m.preferStoredElements(ctx, a), nil
	}

	fromMirror := m.fromMirror || resp.Header.Get(header.Source) == "upstream"
	mayLack := resp.StatusCode == http.StatusOK || resp.StatusCode == http.StatusNotFound
	if !m.isListPost() || !fromMirror || !mayLack {
		return a, nil
	}

	// What do the stored elements and the stored batch hold?
	stored := 0
	answers := m.readElements(ctx, m.Request.Request)
	if answers != nil {
		for _, i := range answers.Missing() {
			answers.UseStoredAnswer(ctx, i)
		}

		joined, _, _ := answers.Join(ctx)
		stored = countResults(joined)
		if joined == nil && answers.HasAnswer() { // they are too long to count
			stored = 1
		}
	}

	// A softly purged batch does not count, because the purge may be meant to remove a result.
	kept := m.Cache.LookUp(ctx, m.Request.Request)
	if kept.StaleCopy() == httpcache.StaleAnswer && !kept.Hit("").Purged() {
		body, _ := kept.Hit("").Entry.Body.Identity() // a damaged copy counts as none
		stored = max(stored, countResults(body))
	}

	// A 404 says that no element has a result.
	sent := 0
	if stored > 0 && resp.StatusCode == http.StatusOK {
		sent = countResults(m.peekBody(a, r))
	}
	if sent < 0 || sent >= stored {
		answers.Close()
		return a, nil
	}

	resp.Body.Close()
	if answers == nil || len(answers.Missing()) > 0 {
		answers.Close()
		return nil, ErrLostResults
	}

	complete, err := assemble.Response(ctx, answers, m.Batch.fingerprints())
	if err != nil {
		return nil, ErrLostResults
	}
	return complete, nil
}

// preferStoredElements returns the stored elements of a batch if there is one for each ID, and otherwise the partial
// response.
func (m *miss) preferStoredElements(ctx context.Context, partial *fetch.Answer) *fetch.Answer {
	stored := m.readElements(ctx, m.Request.Request)
	if stored == nil || !stored.UseStale() {
		stored.Close()
		return partial
	}

	complete, err := assemble.Response(ctx, stored, m.Batch.fingerprints())
	if err != nil {
		return partial
	}

	partial.Response.Body.Close()
	return complete
}

// peekBody returns the start of a response's content, and leaves that unread for the caller. A body that breaks off has
// no results.
func (m *miss) peekBody(a *fetch.Answer, r fetch.Request) []byte {
	httpcache.Unpack(a)

	start, err := io.ReadAll(io.LimitReader(m.Cache.Timed(a, time.Now().Add(r.Total)), elements.MaxBytes))
	if err != nil {
		return []byte("[]")
	}

	a.Through(func(body io.ReadCloser) (io.ReadCloser, bool) {
		return budget.PutBack(context.Background(), start, body), true
	})
	return start
}

// countResults returns the number of members of a JSON object or list that are not null. It is -1 for any other body.
func countResults(body []byte) int {
	var list []json.RawMessage
	if json.Unmarshal(body, &list) != nil { // null is an empty list
		var object map[string]json.RawMessage
		if json.Unmarshal(body, &object) != nil {
			return -1
		}

		list = slices.AppendSeq(list, maps.Values(object))
	}

	return len(slices.DeleteFunc(list, func(member json.RawMessage) bool { return string(member) == "null" }))
}
