package assemble

import (
	"context"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"sync"
	"time"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/cache/batch/gather"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/transport/gzipbody"
)

// Response returns the response that the origin would give to the whole batch. It closes the results, at the latest
// with the response's body.
func Response(ctx context.Context, gathered *gather.Results, current apispec.Fingerprints) (*fetch.Answer, error) {
	short, long, err := gathered.Join(ctx)
	if long == nil {
		defer gathered.Close()
	}
	if err != nil {
		return nil, err
	}

	// The client will wait for the gzip, so another core makes that while this one builds the header.
	joined := store.NewBody(short)
	wantsGzip := long == nil && gathered.Request.AcceptsGzip()

	var compressing sync.WaitGroup
	if wantsGzip {
		compressing.Go(func() { joined.Gzip() })
	}

	out, h := fetch.Answer{Source: fetch.Source{Kind: fetch.Origin, URL: &url.URL{}}}, http.Header{}
	if gathered.Answer != nil { // it has the rate limits and the earlier hops
		out, h = *gathered.Answer, gathered.Answer.Response.Header
	}
	idTags, doubted := describe(gathered, h, current)

	out.RequestTime = gathered.Began
	out.Response = &http.Response{StatusCode: http.StatusOK, Header: h, ContentLength: -1}

	if long != nil { // only its elements are stored
		body := httpcache.NewLong(gzipbody.Compress(long), func() {})
		body.Transient = true
		body.Gzip = true
		out.Response.Body = body
		return &out, nil
	}

	h.Set("Content-Length", strconv.Itoa(len(short)))
	h.Set("Etag", elements.OriginTag(short))
	out.Response.ContentLength = int64(len(short))

	// The memory tier would otherwise copy the content, and replace it with the gzip later.
	compressing.Wait()
	if wantsGzip {
		joined = joined.Packed(h)
	}

	out.Response.Body = &httpcache.Buffered{Body: joined, Tags: slices.Clip(idTags),
		Transient: gathered.Split().Stale > 0 || gathered.Irregular || doubted}
	return &out, nil
}

// IsJoined reports whether a response comes from [Response].
func IsJoined(resp *http.Response) bool {
	switch resp.Body.(type) {
	case *httpcache.Buffered, *httpcache.Long:
		return true
	}
	return false
}

// describe puts the header of the joined response into h. The batch gets its endpoint's lifetime, and the age with
// which it expires together with its first result.
func describe(gathered *gather.Results, h http.Header, current apispec.Fingerprints) (idTags []string, doubted bool) {
	freshness := gathered.Request.Endpoint.Freshness
	lifetime := time.Duration(freshness.MaxAge) * time.Second

	var age time.Duration
	var fingerprint string
	var otherData bool

	for _, result := range gathered.Elements {
		doubted = doubted || (result.Length == 0 && gathered.Doubts(result.Entry.Header))

		// An absence has a short lifetime, but the origin gives such a batch the full one too.
		age = max(age, result.Reuse.Age)
		if result.Length > 0 || result.Reuse.TTL <= 0 {
			age = max(age, lifetime-result.Reuse.TTL)
		}

		switch own := result.Entry.Header.Get(header.Fingerprint); {
		case !current.Match(own):
			otherData = true
		case fingerprint == "":
			fingerprint = own
		case own != fingerprint:
			fingerprint = current.Field(apispec.AllData)
		}
	}

	h.Del(header.Data) // the elements decide
	h.Del("Content-Length")
	joined, idTags := gathered.Header()
	maps.Copy(h, joined)

	if h.Get("Cache-Control") != "no-store" {
		h.Set("Cache-Control", freshness.CacheControl(http.StatusOK))
	}
	h.Set(header.Purges, gathered.Request.Since.History()) // each element has been checked

	h.Del(header.Fingerprint)
	if !otherData && fingerprint != "" {
		h.Set(header.Fingerprint, fingerprint)
	}

	h.Del("Age")
	if age >= time.Second {
		h.Set("Age", gather.Seconds(age))
	}
	return idTags, doubted
}

// Respond sends the elements to another edge.
func Respond(ctx context.Context, w http.ResponseWriter, gathered *gather.Results) {
	if gathered.Answer != nil {
		h := gathered.Answer.Response.Header
		maps.Copy(w.Header(), fetch.RateLimits(h))
		for _, name := range [...]string{"Cache-Status", "Via"} {
			w.Header()[name] = slices.Concat(h[name], w.Header()[name])
		}
	}

	gathered.Encode(ctx, gathered.Request.ClientHeader, nil).Respond(w)
}
