package httpcache_test

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/netip"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"mirrornet/pkg/cache/fileparts"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/transport/htslib"
)

const (
	part      = fileparts.Size
	twoParts  = part + 100 // the length of a file
	hugeFile  = httpcache.MaxBody + part
	fileStart = part + htslib.ShortSeek

	secondVersion = minute + `|Etag: "2"`
	nodeValidates = "Cache-Control: max-age=0, mirror-file"
)

// fileBytes is the start of each file. It repeats after 251 bytes.
var fileBytes = sync.OnceValue(func() []byte {
	var period [251]byte
	for i := range period {
		period[i] = byte(i)
	}
	return bytes.Repeat(period[:], (2<<20)/len(period))
})

// bytesAt returns at most 2 MB of a file.
func bytesAt(offset, length int64) []byte {
	rest := fileBytes()[offset%251:]
	return rest[:min(length, int64(len(rest)))]
}

// fileSite is a rig with a disk tier, whose source serves ranges of one file.
type fileSite struct {
	*rig
	length int64
	lines  string // the header of the file
	client *fetch.Client

	mu       sync.Mutex
	next     []*http.Response // replace the site's next responses; a nil one replaces nothing
	requests []http.Header
}

func withFile(t *testing.T, length int64, test func(*fileSite)) {
	t.Helper()

	withRig(t, func(r *rig) {
		r.addDisk()
		r.Logger = slog.New(slog.DiscardHandler)
		r.Background = func(work func(context.Context)) bool {
			go work(r.t.Context())
			return true
		}

		s := &fileSite{rig: r, length: length, lines: tagged}
		s.client = fetch.New(fetch.Config{Transport: s})
		test(s)
	})
}

// span returns the site's 206 for the bytes from start up to end.
func (s *fileSite) span(start, end int64) *http.Response {
	at := rfc9111.ContentRange{First: start, Last: end - 1, Length: s.length}
	resp := reply(206, s.lines+"|Content-Range: "+at.String(), "")
	resp.Body, resp.ContentLength = io.NopCloser(bytes.NewReader(bytesAt(start, end-start))), end-start
	return resp
}

// whole returns the site's 200.
func (s *fileSite) whole() *http.Response {
	resp := s.span(0, s.length)
	resp.StatusCode = 200
	resp.Header.Del("Content-Range")
	resp.Header.Set("Content-Length", fmt.Sprint(s.length))
	return resp
}

// answerWith replaces the site's next responses, and forgets its earlier requests.
func (s *fileSite) answerWith(next ...*http.Response) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.next, s.requests = next, nil
}

func (s *fileSite) RoundTrip(out *http.Request) (*http.Response, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.requests = append(s.requests, out.Header)

	if len(s.next) > 0 {
		resp := s.next[0]
		s.next = s.next[1:]
		if resp != nil {
			return resp, nil
		}
	}

	if tag := out.Header.Get("If-None-Match"); tag != "" && tag == header(s.lines).Get("Etag") {
		return reply(304, s.lines, ""), nil
	}

	start, end := s.spanOf(out.Header)
	if start >= end {
		return reply(416, "", ""), nil
	}
	return s.span(start, end), nil
}

// spanOf returns the bytes that the Range in h asks for, or all bytes.
func (s *fileSite) spanOf(h http.Header) (start, end int64) {
	wanted, ok := rfc9111.ParseRange(h)
	switch {
	case !ok:
		return 0, s.length
	case wanted.First < 0:
		return max(0, s.length-wanted.Last), s.length
	case wanted.Last < 0:
		return wanted.First, s.length
	}
	return wanted.First, min(wanted.Last, s.length-1) + 1
}

// sent returns a header of each request since answerWith.
func (s *fileSite) sent(name string) []string {
	s.mu.Lock()
	defer s.mu.Unlock()

	values := []string{}
	for _, h := range s.requests {
		values = append(values, strings.Join(h[name], ", "))
	}
	return values
}

func (s *fileSite) Hops() int { return 0 }

func (s *fileSite) Further(ctx context.Context, h http.Header) (*fetch.Answer, error) {
	return s.client.Do(ctx, []fetch.Source{s.source}, fetch.Request{Method: "GET", Target: "/a.bam", Header: h})
}

func (s *fileSite) First(ctx context.Context, h http.Header, stale httpcache.Lookup) (*fetch.Answer,
	*httpcache.Response, error) {
	a, err := s.Further(ctx, h)
	if err == nil && a.Response.StatusCode == 503 && stale.StaleIfError() {
		a.Response.Body.Close()
		return nil, new(httpcache.Request).Stale(stale, ""), nil
	}
	return a, nil, err
}

// An edit changes a request.
type edit func(*httpcache.Request)

func byHtslib(p *httpcache.Request)  { p.Htslib, _ = new(htslib.Requests).Begin(netip.Addr{}, p.Target) }
func unchanged(*httpcache.Request)   {}
func asHead(p *httpcache.Request)    { p.Method = "HEAD" }
func notStrict(p *httpcache.Request) { p.Kind = httpcache.OtherPath }
func lasting(p *httpcache.Request)   { p.Lasting = true }

func ofKind(kind httpcache.Kind) edit { return func(p *httpcache.Request) { p.Kind = kind } }

func forTarget(target string) edit { return func(p *httpcache.Request) { p.Target = target } }

func withRange(wanted string) edit {
	return func(p *httpcache.Request) {
		p.Range = "bytes=" + wanted
		p.ClientHeader.Set("Range", p.Range)
	}
}

// withHeader adds header lines of the client, which the sources get too.
func withHeader(lines string) edit {
	return func(p *httpcache.Request) {
		for name, values := range header(lines) {
			p.ClientHeader[name], p.Header[name] = values, values
		}
	}
}

func bytesFrom(first, last int64) string { return fmt.Sprint(first, "-", last) }

// rangesOf returns the Range headers for the given ranges.
func rangesOf(ranges ...string) []string {
	headers := []string{}
	for _, r := range ranges {
		headers = append(headers, "bytes="+r)
	}
	return headers
}

// edited returns a request for a file that htslib would seek in.
func (r *rig) edited(edits ...edit) *httpcache.Request {
	p := r.request("")
	p.Target = "/a.bam"
	for _, change := range edits {
		change(p)
	}
	return p
}

func (r *rig) lookUp(edits ...edit) httpcache.Lookup {
	return r.LookUp(r.t.Context(), r.edited(edits...))
}

// reading is what a client has got from ReadParts.
type reading struct {
	*httpcache.Response                // if it came from parts
	answer              *http.Response // if it is the source's
	body                []byte         // that answer's, or the first wanted bytes
	err                 error
}

// read has ReadParts serve a request, and reads the first ten bytes that it wants.
func (s *fileSite) read(edits ...edit) reading {
	defer synctest.Wait()

	p := s.edited(edits...)
	res, a, err := s.ReadParts(s.t.Context(), p, s.LookUp(s.t.Context(), p), s)
	if err != nil {
		return reading{err: err}
	}

	if a != nil {
		defer a.Response.Body.Close()
		body, err := io.ReadAll(a.Response.Body)
		return reading{answer: a.Response, body: body, err: err}
	}
	defer res.Close()

	start, end := s.spanOf(p.ClientHeader)
	if p.Method == "HEAD" || start >= end {
		return reading{Response: res.Response}
	}

	var body bytes.Buffer
	blocks, _ := res.Entry.Body.Source().Open()
	_, err = store.CopyBlocks(&body, blocks, start, min(10, end-start))
	if err == nil && !bytes.Equal(body.Bytes(), bytesAt(start, min(10, end-start))) {
		s.t.Errorf("Range %q: got the bytes %v", p.Range, body.Bytes())
	}
	return reading{Response: res.Response, body: body.Bytes(), err: err}
}

// etag returns the ETag of a response from parts, or else the error.
func (got reading) etag() any {
	if got.Response == nil || got.err != nil {
		return cmp.Or[any](got.err, "the source's answer")
	}
	return got.Entry.Header.Get("Etag")
}

// storeParts stores the file's first parts.
func (s *fileSite) storeParts(count int64) {
	for number := range count {
		s.read(withRange(bytesFrom(number*part, number*part+9)))
	}
	s.answerWith()
}
