package assemble

import (
	"crypto/sha256"
	"encoding/hex"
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
	results := make([][]byte, len(a.slots))
	for i := range a.slots {
		results[i] = a.slots[i].body
	}
	body, ok := a.job.Batch.Join(results)
	if !ok {
		return nil, ErrWhole
	}
	out, h := fetch.Answer{Source: fetch.Source{Kind: fetch.Origin, URL: &url.URL{}}}, http.Header{}
	if a.answer != nil { // it has the rate limits and the earlier hops
		out, h = *a.answer, a.answer.Response.Header
	}
	maps.Copy(h, a.slots[0].found.Entry.Header.Clone())
	h.Set("Cache-Control", a.job.Request.Endpoint.Freshness.CacheControl(http.StatusOK))
	h.Set("Content-Length", strconv.Itoa(len(body)))
	h.Set("Date", a.began.UTC().Format(http.TimeFormat))
	h.Set("Etag", etag(body))
	tags, ids := a.tags()
	h.Set("Cache-Tag", strings.Join(tags, ", "))
	h.Set(httpcache.PurgesField, a.job.Request.Since.History()) // each element has been checked
	a.setFingerprint(h)
	h.Del("Age")
	if age := a.age(); age >= time.Second {
		h.Set("Age", seconds(age))
	}
	out.RequestTime = a.began
	out.Response = &http.Response{StatusCode: http.StatusOK, Header: h, ContentLength: int64(len(body)),
		Body: &httpcache.Buffered{Body: store.NewBody(body), Tags: ids, Transient: a.Split.Stale > 0}}
	return &out, nil
}

// setFingerprint widens the first element's fingerprint in h to cover all elements. If one belongs to other data than
// the catalogue, it removes the fingerprint, so that the batch is not stored.
func (a *Assembly) setFingerprint(h http.Header) {
	current, first := a.job.Request.Fingerprints, h.Get(apispec.FingerprintField)
	for i := range a.slots {
		switch field := a.slots[i].found.Entry.Header.Get(apispec.FingerprintField); {
		case !current.Match(field):
			h.Del(apispec.FingerprintField)
			return
		case field != first:
			h.Set(apispec.FingerprintField, current.Field(apispec.AllData))
		}
	}
}

// etag returns the validator that the origin computes for a JSON body.
func etag(body []byte) string {
	sum := sha256.New()
	sum.Write([]byte(apispec.JSON + "\x00"))
	sum.Write(body)
	return `"` + hex.EncodeToString(sum.Sum(nil)[:16]) + `"`
}

func seconds(d time.Duration) string { return strconv.FormatInt(int64(d/time.Second), 10) }

// age returns the age at which the batch expires together with its first result. The short lifetime of an unknown
// element does not count, because the origin gives such a batch the full lifetime too.
func (a *Assembly) age() (age time.Duration) {
	lifetime := time.Duration(a.job.Request.Endpoint.Freshness.MaxAge) * time.Second
	for i := range a.slots {
		s := &a.slots[i]
		if age = max(age, s.found.Reuse.Age); len(s.body) > 0 || s.found.Reuse.TTL <= 0 {
			age = max(age, lifetime-s.found.Reuse.TTL)
		}
	}
	return age
}

// tags returns the elements' tags. The "id:" tags are too many for a header, so they are separate. They omit the
// elements themselves, which a purge finds in the request.
func (a *Assembly) tags() (tags, ids []string) {
	seen := map[string]bool{"": true}
	for i := range a.slots {
		for tag := range strings.SplitSeq(a.slots[i].found.Entry.Header.Get("Cache-Tag"), ", ") {
			switch id, isID := strings.CutPrefix(tag, "id:"); {
			case isID && id == a.job.Batch.IDs[i], seen[tag]:
				continue
			case isID:
				ids = append(ids, tag)
			default:
				tags = append(tags, tag)
			}
			seen[tag] = true
		}
	}
	return tags, slices.Clip(ids)
}

// Respond sends the elements to another edge.
func (a *Assembly) Respond(w http.ResponseWriter) {
	var out elements.Encoder
	for _, i := range a.positions(true) {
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
