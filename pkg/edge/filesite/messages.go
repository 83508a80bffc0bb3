package filesite

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path"
	"strconv"
	"strings"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/protocol/header"
)

// freshness applies to files and listings. Sites replace files even within a release, and a validation costs a download
// only one round trip.
const freshness = "max-age=60"

// Only these fields pass. Any other could hold a client's secret, or let a site set a cookie or a policy for the
// hostnames of the network.
var (
	requestFields = []string{"Accept-Encoding", "Cache-Control", "Cdn-Loop", "If-Match", "If-Modified-Since",
		"If-None-Match", "If-Range", "If-Unmodified-Since", "Range", "User-Agent", "Via"}
	responseFields = []string{"Accept-Ranges", "Age", "Content-Disposition", "Content-Encoding", "Content-Length",
		"Content-Range", "Content-Type", "Date", "Etag", "Last-Modified", "Location", "Retry-After", "Via"}
)

// siteFields may reach a site. [Anonymous] drops a client's Origin, so only the edge's question about a website has it.
var siteFields = append([]string{"Origin"}, requestFields...)

func only(h http.Header, names []string) http.Header {
	kept := http.Header{}
	for _, name := range names {
		if values := h[name]; values != nil {
			kept[name] = values
		}
	}
	return kept
}

// Anonymous returns r without all that could give a file a second key, or a way past the caches. Only another edge may
// give cache directives.
func Anonymous(r *http.Request, fromEdge bool) *http.Request {
	file := *r
	file.URL = Canonical(r.URL)
	file.RequestURI = file.URL.RequestURI()

	file.Header = only(r.Header, requestFields)
	if !fromEdge {
		file.Header.Del("Cache-Control")
	}
	return &file
}

// Canonical returns the one spelling of a file's URL, which is only a path.
func Canonical(u *url.URL) *url.URL {
	clean := path.Clean("/" + u.Path)
	if strings.HasSuffix(u.Path, "/") && clean != "/" {
		clean += "/"
	}
	return &url.URL{Path: clean}
}

// furtherRequest returns a copy of r without its conditions and its range.
func furtherRequest(ctx context.Context, r *http.Request) *http.Request {
	further := r.WithContext(ctx)
	further.Header = only(r.Header, []string{"Cdn-Loop", "User-Agent", "Via"})
	return further
}

// mirroredHeader returns the header with which the network stores and serves a site's response.
func mirroredHeader(target string, resp *http.Response, judged httpcache.Denial) http.Header {
	h := only(resp.Header, responseFields)
	h.Set("Content-Security-Policy", "sandbox allow-downloads")
	h.Set("X-Content-Type-Options", "nosniff")

	if strings.Contains(strings.ToLower(strings.Join(resp.Header["Vary"], ",")), "accept-encoding") {
		h.Set("Vary", "Accept-Encoding")
	}

	if judged == httpcache.NoDenial {
		if resp.StatusCode < http.StatusBadRequest {
			h.Set("Cache-Control", freshness)
		}
		return h
	}

	h.Set(header.Denial, string(judged))
	h.Set("Cache-Control", "no-store")

	// htslib asks for this index before each read of a file. Nor may it get one that was withdrawn.
	if judged == httpcache.Confirmed && httpcache.IsAbsentCSI(target, resp.StatusCode) {
		h.Set("Cache-Control", freshness)
	}
	return h
}

// outageResponse returns what replaces the denial of a site that fails.
func outageResponse(r *http.Request, denial *http.Response) *http.Response {
	sent := fmt.Sprint("status ", denial.StatusCode)
	if denial.StatusCode < http.StatusMultipleChoices {
		sent = "the same content for every name,"
	}
	if denial.StatusCode < http.StatusMultipleChoices && formOf(denial.Header).isPage() {
		sent = "a web page"
	}

	resp := unavailable(r, "the site answers with "+sent+" in place of files that it has delivered before, "+
		"and this mirror has no copy of this one; try again")
	resp.Header.Set(header.Denial, string(httpcache.Outage))

	if wanted := denial.Header["Retry-After"]; wanted != nil {
		resp.Header["Retry-After"] = wanted
	}
	return resp
}

// unavailable returns a 503 like those of the edge itself. The caches prefer a stored copy to it.
func unavailable(r *http.Request, message string) *http.Response {
	body, _ := json.Marshal(map[string]string{"error": message})
	body = append(body, '\n')

	h := http.Header{"Content-Type": {"application/json"}, "Content-Length": {strconv.Itoa(len(body))},
		"Cache-Control": {"no-store"}, "Retry-After": {"5"}, "X-Content-Type-Options": {"nosniff"}}
	resp := &http.Response{StatusCode: http.StatusServiceUnavailable, Header: h, Request: r,
		ContentLength: int64(len(body)), Body: io.NopCloser(bytes.NewReader(body))}

	if r.Method == http.MethodHead {
		resp.Body = http.NoBody
	}
	return resp
}
