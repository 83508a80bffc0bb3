package assemble

import (
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/elements"
	"mirrornet/pkg/internal/httpcache"
	"mirrornet/pkg/store"
)

// Join returns the response that the origin would give to the whole batch.
func (a *Assembly) Join() (*fetch.Answer, error) {
	body, ok := a.joinBodies()
	if !ok {
		return nil, ErrWhole
	}
	out, h := fetch.Answer{Source: fetch.Source{Kind: fetch.Origin, URL: &url.URL{}}}, http.Header{}
	if a.answer != nil { // it has the rate limits and the earlier hops
		out, h = *a.answer, a.answer.Response.Header
	}

	h.Del(apispec.DataField) // the elements decide
	maps.Copy(h, a.slots[0].found.Entry.Header.Clone())
	a.summary.setRelease(h)
	if a.summary.source != "" {
		h.Set(sourceField, a.summary.source)
	}

	h.Set("Cache-Control", a.job.Request.Endpoint.Freshness.CacheControl(http.StatusOK))
	if a.unstored {
		h.Set("Cache-Control", "no-store")
	}

	h.Set("Content-Length", strconv.Itoa(len(body)))
	h.Set("Date", a.began.UTC().Format(http.TimeFormat))
	h.Set("Etag", elements.OriginTag(body))
	h.Set("Cache-Tag", strings.Join(a.summary.tags, ", "))
	h.Set(httpcache.PurgesField, a.job.Request.Since.History()) // each element has been checked

	h.Del(apispec.FingerprintField)
	if !a.summary.otherData && a.summary.fingerprint != "" {
		h.Set(apispec.FingerprintField, a.summary.fingerprint)
	}

	h.Del("Age")
	if age := a.summary.age; age >= time.Second {
		h.Set("Age", seconds(age))
	}

	out.RequestTime = a.began
	out.Response = &http.Response{StatusCode: http.StatusOK, Header: h, ContentLength: int64(len(body)),
		Body: &httpcache.Buffered{Body: store.NewBody(body), Tags: slices.Clip(a.summary.ids),
			Transient: a.Split.Stale > 0 || a.standby || a.hasDoubtfulNull()}}
	return &out, nil
}

func (a *Assembly) joinBodies() (body []byte, ok bool) {
	results := make([][]byte, len(a.slots))
	for i := range a.slots {
		results[i] = a.slots[i].body
	}
	return a.job.Batch.Join(results)
}

func seconds(d time.Duration) string { return strconv.FormatInt(int64(d/time.Second), 10) }

// Respond sends the elements to another edge.
func (a *Assembly) Respond(w http.ResponseWriter) {
	out := elements.NewEncoder(a.job.Request.ClientHeader)
	for _, i := range a.positions(done) {
		s := &a.slots[i]
		h := maps.Clone(s.found.Entry.Header)
		h.Set("Age", seconds(s.found.Reuse.Age))
		out.Add(elements.Result{ID: a.job.Batch.IDs[i], BatchOnly: s.batchOnly, Header: h, Body: s.body})
	}
	if a.answer != nil {
		h := a.answer.Response.Header
		maps.Copy(w.Header(), fetch.RateLimits(h))
		for _, name := range [...]string{"Cache-Status", "Via"} {
			w.Header()[name] = slices.Concat(h[name], w.Header()[name])
		}
	}
	out.Respond(w)
}
