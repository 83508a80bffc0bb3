package upstream

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"mirrornet/pkg/advice"
	"mirrornet/pkg/apispec"
	"mirrornet/pkg/internal/elements"
	"mirrornet/pkg/rfc9111"
	"mirrornet/pkg/store"
	"mirrornet/pkg/words"
)

// join returns the server's response to the whole batch. It is as old as its oldest element.
func (b *batch) join() (*store.Response, bool) {
	results := make([][]byte, len(b.slots))
	lead, age := b.slots[0], time.Duration(0)

	for i, s := range b.slots {
		results[i], age = s.Body, max(age, s.age)
		if len(lead.Body) == 0 || (len(s.Body) > 0 && s.age < lead.age) { // the newest may be on probation
			lead = s
		}
	}

	status := http.StatusOK
	text, ok := b.JoinWithin(b.limit, results)
	if len(lead.Body) == 0 && b.rule.NoResults != "" {
		status, text, ok = http.StatusNotFound, []byte(b.rule.NoResults), true
	}
	if !ok {
		return nil, false
	}

	h := lead.header.Clone()
	h.Set("Date", b.whole.transport.now().UTC().Format(http.TimeFormat))
	h.Set("ETag", elements.MirrorTag(h.Get("Content-Type"), text))
	h.Del("Age")
	if b.fetched < len(b.slots) || age > 0 {
		h.Set("Age", ageField(age))
	}

	b.joinLabels(h)
	return &store.Response{Status: status, Header: h, Body: store.NewBody(text)}, true
}

// joinLabels sets the headers in which elements may differ.
func (b *batch) joinLabels(h http.Header) {
	var tags []string
	seen := map[string]bool{"": true}

	for _, s := range b.slots {
		if s.header.Get("Cache-Control") == "no-store" {
			h.Set("Cache-Control", "no-store")
		}
		if s.header.Get(apispec.ReleaseField) != h.Get(apispec.ReleaseField) {
			h.Set(apispec.ReleaseField, b.whole.release.Name)
		}

		for name := range strings.SplitSeq(s.header.Get("Cache-Tag"), ", ") {
			if !seen[name] && !strings.HasPrefix(name, "id:") { // a purge finds the IDs in the request
				seen[name] = true
				tags = append(tags, name)
			}
		}
	}

	if len(tags) > 0 {
		h.Set("Cache-Tag", strings.Join(tags, ", "))
	}
}

// separately returns the elements in the form that edges store.
func (b *batch) separately(r *http.Request) *http.Response {
	out := elements.NewEncoder(r.Header)

	for i, s := range b.slots {
		h := s.header.Clone()
		h.Set("Access-Control-Allow-Origin", "*")
		if s.age > 0 {
			h.Set("Age", ageField(s.age))
		}
		out.Add(elements.Result{ID: b.IDs[i], BatchOnly: s.BatchOnly, Header: h, Body: s.Body})
	}

	h := http.Header{}
	body := out.Body(h)
	return newResponse(r, http.StatusOK, h, store.NewBody(body))
}

func (b *batch) cacheStatus() rfc9111.CacheStatus {
	stored := len(b.slots) - b.fetched
	status := rfc9111.CacheStatus{Cache: "origin",
		Detail: fmt.Sprintf("elements: %d store + %d upstream", stored, b.fetched)}

	switch {
	case b.fetched == 0:
		status.Hit = true
	case stored == 0:
		status.Fwd, status.Stored = "uri-miss", true
	default:
		status.Fwd, status.Stored = "partial", true
	}
	return status
}

func ageField(d time.Duration) string { return strconv.FormatInt(int64(d/time.Second), 10) }

// missingElements returns the error of an offline mirror that lacks a part of a batch.
func missingElements(ids []string, total int) *failure {
	const named = 10

	list := strings.Join(ids[:min(len(ids), named)], ", ")
	if len(ids) > named {
		list += ", …"
	}

	return &failure{status: http.StatusGatewayTimeout, message: fmt.Sprintf("%d of %s not in the mirror, "+
		"which is offline: %s. %s", len(ids), words.Count(total, "element is", "elements are"), list,
		advice.Prefetch())}
}
