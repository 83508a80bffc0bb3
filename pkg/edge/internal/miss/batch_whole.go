package miss

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"slices"

	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/elements"
	"mirrornet/pkg/internal/httpcache"
	"mirrornet/pkg/respond"
)

// isListPost reports whether the request is a POST of a list, even one that cannot be split.
func (m *miss) isListPost() bool {
	return m.Body != nil && m.Endpoint.Body != nil && m.Endpoint.Body.ListOf != ""
}

// keepStoredResults passes on a mirror's response to a whole batch, unless it lacks results that this node has stored.
// Then it returns the stored elements if they are complete. Otherwise it fails, and the cache may serve a stale copy.
func (m *miss) keepStoredResults(ctx context.Context, r fetch.Request, a *fetch.Answer, err error) (*fetch.Answer,
	error) {
	if err != nil {
		return nil, err
	}

	resp := a.Response
	fromMirror := m.fromMirror || resp.Header.Get("Ensembl-Source") == "upstream"
	_, joined := resp.Body.(*httpcache.Buffered)
	mayLack := resp.StatusCode == http.StatusOK || resp.StatusCode == http.StatusNotFound
	if !m.isListPost() || !fromMirror || joined || !mayLack {
		return a, nil
	}

	// What do the stored elements and the stored batch hold?
	var ofElements, ofBatch []byte
	var complete *fetch.Answer
	if job, ok := m.storeJob(m.Request.Request, r); ok {
		ofElements, complete = m.assembler.StoredAnswers(ctx, job)
	}

	whole := *m.Request.Request
	if f := m.Cache.Peek(ctx, &whole); f != nil && f.Entry.Status == http.StatusOK && f.Reuse.StaleIfError {
		ofBatch, _ = f.Entry.Body.Identity() // a damaged copy counts as none
	}

	stored := max(countResults(ofElements), countResults(ofBatch))
	if stored <= 0 {
		return a, nil
	}

	// A 404 says that no element has a result.
	sent := 0
	if resp.StatusCode == http.StatusOK {
		sent = countResults(peekBody(a, r))
	}
	if sent < 0 || sent >= stored {
		return a, nil
	}

	resp.Body.Close()
	if complete == nil {
		return nil, ErrLostResults
	}
	return complete, nil
}

// peekBody returns the start of a response's content, and leaves the body unread for the caller.
func peekBody(a *fetch.Answer, r fetch.Request) []byte {
	var read bytes.Buffer
	length := a.Response.ContentLength

	a.Within(r.Total)
	a.Through(func(body io.ReadCloser) (io.ReadCloser, bool) {
		var rest io.Reader = body
		if _, err := read.ReadFrom(io.LimitReader(body, elements.MaxBytes)); err != nil {
			rest = errorReader{err}
		}

		return struct {
			io.Reader
			io.Closer
		}{io.MultiReader(bytes.NewReader(read.Bytes()), rest), body}, true
	})
	a.Within(0)

	a.Response.ContentLength = length

	decoded, compressed := respond.Decode(a.Response.Header.Get("Content-Encoding"),
		io.NopCloser(bytes.NewReader(read.Bytes())))
	if !compressed {
		return read.Bytes()
	}

	content, _ := io.ReadAll(io.LimitReader(decoded, elements.MaxBytes)) // a part of it is no valid JSON
	return content
}

type errorReader struct{ err error }

func (f errorReader) Read([]byte) (int, error) { return 0, f.err }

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

	n := 0
	for _, member := range list {
		if string(member) != "null" {
			n++
		}
	}
	return n
}
