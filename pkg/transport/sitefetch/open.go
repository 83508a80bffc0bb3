package sitefetch

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"mirrornet/pkg/transport/rangefetch"
)

// Request names a file, or a part of it.
type Request struct {
	URL    *url.URL
	Header http.Header // further fields; may be nil

	Offset int64
	Length int64 // if not 0, the caller reads no more than that
	// Version is that of the bytes before Offset. The zero value accepts any.
	Version Validator
}

// Body is the content of a file from Offset on. All its bytes belong to one version of the file.
type Body struct {
	io.ReadCloser
	Version Validator
	// Offset is that of the request. It is 0 if the site has another version, or serves no ranges.
	Offset int64
	URL    *url.URL // after redirects

	hasNoEnd bool // only the closed connection marks its end, so a break looks the same
}

var (
	errOtherRange   = errors.New("the server sent another range of the file")
	errOtherVersion = errors.New("the server sent another version of the file")
)

// Open makes one try at a download. It fetches a long file in as many ranges at once as [Client.Connections]
// allows. The error for a response without the file is a [*StatusError]. No error has a part of the URL's path or
// query.
func (c *Client) Open(ctx context.Context, r Request) (*Body, error) {
	return c.open(ctx, http.MethodGet, r)
}

func (c *Client) open(ctx context.Context, method string, r Request) (*Body, error) {
	req, err := http.NewRequest(method, r.URL.String(), nil)
	if err != nil {
		return nil, withoutURL(err)
	}

	req.Header.Set("Accept-Encoding", "identity") // the files are already compressed
	req.Header.Set("User-Agent", "mirrornet-origin-load")
	maps.Copy(req.Header, r.Header)
	r.setRange(req.Header)

	server := c.Connections.to(r.URL.Host)
	release, err := server.Connect(ctx)
	if err != nil {
		return nil, err
	}

	res, err := c.send(ctx, server, req, release)
	if err != nil {
		return nil, err
	}
	body, err := r.accept(res)
	if err != nil {
		return nil, err
	}

	if r.Length == 0 && body.Version.strong() != "" && welcomesRanges(res) {
		further := furtherRanges{client: c, server: server, first: res.Request, version: body.Version}
		file := rangefetch.File{Server: server, Start: body.Offset, End: body.Version.Size, Fetch: further.fetch}
		body.ReadCloser = rangefetch.NewReader(ctx, file, res.Body)
	}
	return body, nil
}

// welcomesRanges reports whether the rest of a response may be requested in ranges. They would use up a limit on
// requests. A cache that is still fetching the file may store it only if a client reads all of this response.
func welcomesRanges(res *http.Response) bool {
	caches := strings.Join(res.Header.Values("Cache-Status"), ",")
	nearestCache := caches[strings.LastIndexByte(caches, ',')+1:]

	isRevalidated := strings.Contains(nearestCache, "fwd-status=304")
	isMiss := strings.Contains(nearestCache, "fwd=") && !isRevalidated
	countsRequests := res.Header.Get("X-RateLimit-Limit") != ""
	servesRanges := res.StatusCode == http.StatusPartialContent || res.Header.Get("Accept-Ranges") == "bytes"

	return servesRanges && !isMiss && !countsRequests
}

func (r Request) setRange(h http.Header) {
	switch {
	case r.Length > 0:
		h.Set("Range", fmt.Sprintf("bytes=%d-%d", r.Offset, r.Offset+r.Length-1))
	case r.Offset > 0:
		h.Set("Range", fmt.Sprintf("bytes=%d-", r.Offset))
	default:
		return
	}

	if validator := r.Version.strong(); validator != "" {
		h.Set("If-Range", validator)
	}
}

// accept checks a response with the status 200 or 206. After an error, the response is closed.
func (r Request) accept(res *http.Response) (*Body, error) {
	version := Validator{res.Header.Get("ETag"), res.Header.Get("Last-Modified"), res.ContentLength}
	body := &Body{ReadCloser: res.Body, Version: version, URL: res.Request.URL}
	if res.StatusCode == http.StatusOK {
		body.hasNoEnd = res.ContentLength < 0 && len(res.TransferEncoding) == 0 && res.ProtoMajor == 1
		return body, nil
	}

	body.Offset, body.Version.Size = parseContentRange(res.Header.Get("Content-Range"))
	wantsRange := r.Offset > 0 || r.Length > 0

	switch {
	case !wantsRange || body.Offset != r.Offset:
		body.Close()
		return nil, errOtherRange
	case r.Version == Validator{}:
		return body, nil
	case r.Version.contradicts(body.Version): // some servers ignore If-Range
		body.Close()
		return nil, errOtherVersion
	}

	body.Version.ETag, body.Version.LastModified = r.Version.ETag, r.Version.LastModified // a 206 may omit them
	body.Version.Size = max(body.Version.Size, r.Version.Size)
	return body, nil
}

// parseContentRange returns the first position and the size of the file. Each is -1 if the field lacks it.
func parseContentRange(field string) (start, size int64) {
	span, total, _ := strings.Cut(strings.TrimPrefix(field, "bytes "), "/")
	first, _, _ := strings.Cut(span, "-")

	number := func(text string) int64 {
		n, err := strconv.ParseUint(text, 10, 63)
		if err != nil {
			return -1
		}
		return int64(n)
	}
	return number(first), number(total)
}

// furtherRanges requests more of a file whose download has begun.
type furtherRanges struct {
	client  *Client
	server  *rangefetch.Server
	first   *http.Request // after redirects, because a publisher may count each request as a download
	version Validator
}

func (f furtherRanges) fetch(ctx context.Context, start, end int64) (io.ReadCloser, error) {
	wanted := Request{Offset: start, Length: end - start, Version: f.version}
	req := f.first.Clone(ctx)
	wanted.setRange(req.Header)
	if req.URL.User != nil {
		req.Header.Del("Authorization") // net/http derives it again, and then keeps it from a redirect
	}

	res, err := f.client.send(ctx, f.server, req, func() {})
	if refusal, isRefused := errors.AsType[*StatusError](err); isRefused && !refusal.Temporary() {
		// A redirect's signature may have expired, so this status must not keep the caller from a new try.
		return nil, fmt.Errorf("%v for a range", refusal)
	}
	if err != nil {
		return nil, err
	}

	if res.StatusCode == http.StatusOK {
		res.Body.Close()
		f.server.StopRanges()
		return nil, errOtherVersion
	}

	body, err := wanted.accept(res)
	if err != nil {
		f.server.StopRanges()
		return nil, err
	}
	return body, nil
}
