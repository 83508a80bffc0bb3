package upstream

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/cache/batch/gather"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/respond"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/transport/gzipbody"
	"mirrornet/pkg/util/words"
)

// respond returns the response to a complete batch. It closes the results, at the latest with the response's body.
func (b *batch) respond(r *http.Request, results *gather.Results, mode string) (resp *http.Response, err error) {
	ctx, c := r.Context(), b.whole

	var long io.ReadCloser
	defer func() {
		if err != nil || long == nil {
			results.Close()
		}
	}()

	for _, element := range results.Elements {
		if element.Response != nil && element.FromStore {
			c.transport.noteServed(c, element.Entry)
		}
	}

	canList := !results.Irregular && results.CanList(r.Header)
	if mode == elements.Part && canList {
		return separately(r, results), nil
	}

	status, text := http.StatusNotFound, []byte(b.rule.NoResults)
	if results.HasAnswer() || b.rule.NoResults == "" {
		status = http.StatusOK
		text, long, err = results.Join(ctx)
	}

	switch {
	case err != nil:
		return nil, err
	case long != nil && (results.Irregular || mode == elements.Part):
		return nil, gather.ErrWhole
	case mode == elements.Whole && canList:
		long = nil
		return separately(r, results), nil
	}

	// The header is that of a result, whose lifetime would let the next cache keep a false null for a day.
	h, _ := results.Header()
	if slices.ContainsFunc(results.Elements, func(e gather.Element) bool { return e.Length == 0 }) {
		c.limitToNotFound(h)
	}

	if long != nil {
		return withStatus(c.streamed(r, h, long), results), nil
	}

	h.Set("ETag", elements.MirrorTag(h.Get("Content-Type"), text))
	joined := &store.Response{Status: status, Header: h, Body: store.NewBody(text)}
	if results.Irregular {
		b.keepWhole(ctx, joined)
	}

	if mode == elements.Part {
		return nil, gather.ErrWhole
	}
	resp = c.transport.reply(r, c, httpcache.Result{Response: &httpcache.Response{Entry: joined, Stored: true}})
	return withStatus(resp, results), nil
}

// streamed returns a 200 response whose body is joined while it is read.
func (c *call) streamed(r *http.Request, h http.Header, body io.ReadCloser) *http.Response {
	var content io.Reader = body
	if c.callback != "" {
		content = io.MultiReader(strings.NewReader(c.callback+"("), content, strings.NewReader(");"))
		h.Set("Content-Type", apispec.JSONP+"; charset=UTF-8")
	}

	resp := newResponse(r, http.StatusOK, h, store.Body{})
	resp.ContentLength = -1
	resp.Body = struct {
		io.Reader
		io.Closer
	}{content, body}

	h.Add("Vary", "Accept-Encoding")
	if respond.AcceptsGzip(r.Header) {
		h.Set("Content-Encoding", "gzip")
		resp.Body = gzipbody.Compress(resp.Body)
	}
	return resp
}

// separately returns the elements in the form that edges store.
func separately(r *http.Request, results *gather.Results) *http.Response {
	// Each element has its header within the body, where the handler cannot adapt it.
	changed := http.Header{"Access-Control-Allow-Origin": {"*"}}
	for _, name := range hostFields {
		changed[name] = nil
	}

	h := http.Header{}
	body := results.Encode(r.Context(), r.Header, changed).Body(h)
	return withStatus(newResponse(r, http.StatusOK, h, store.NewBody(body)), results)
}

// withStatus adds Cache-Status to the response to a batch.
func withStatus(resp *http.Response, results *gather.Results) *http.Response {
	split := results.Split()
	stored := split.Store + split.Stale
	status := rfc9111.CacheStatus{Cache: "origin", Hit: split.Origin == 0, Stored: split.Origin > 0,
		Detail: fmt.Sprintf("elements: %d store + %d upstream", stored, split.Origin)}

	if !status.Hit && stored == 0 {
		status.Fwd = "uri-miss"
	} else if !status.Hit {
		status.Fwd = "partial"
	}

	resp.Header.Set("Cache-Status", status.String())
	return resp
}

// missingElements returns the error of an offline mirror that lacks a part of a batch.
func missingElements(results *gather.Results) *failure {
	const named = 10

	var ids []string
	for i, id := range results.Batch.IDs {
		if results.Elements[i].Response == nil {
			ids = append(ids, id)
		}
	}
	total := len(results.Batch.IDs)

	list := strings.Join(ids[:min(len(ids), named)], ", ")
	if len(ids) > named {
		list += ", …"
	}

	return &failure{status: http.StatusGatewayTimeout, message: fmt.Sprintf("%d of %s not in the mirror, "+
		"which is offline: %s. %s", len(ids), words.Count(total, "element is", "elements are"), list,
		advice.Prefetch())}
}
