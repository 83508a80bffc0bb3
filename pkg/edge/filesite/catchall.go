package filesite

import (
	"net/http"
	"path"
	"strconv"
	"strings"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/protocol/rfc9111"
)

// This file tells a changed file or listing from a catch-all response, which a failing site sends with status 200 for
// every name. That may be a maintenance page, an empty body, or the JSON of another program.

// absentPrefix turns a file's name into one that no site has. It keeps the extension, which gives the type.
const absentPrefix = "mirrornet-absent-"

// form is what stays the same when a site replaces a file by its next version.
type form struct {
	mediaType    string
	hasValidator bool
	isEmpty      bool
}

func formOf(h http.Header) form {
	mediaType, _, _ := strings.Cut(strings.ToLower(h.Get("Content-Type")), ";")

	return form{mediaType: strings.TrimSpace(mediaType), isEmpty: lengthOf(h) == 0,
		hasValidator: h.Get("Etag") != "" || h.Get("Last-Modified") != ""}
}

// lengthOf returns the length of the whole file that a header describes, or -1 if it is unknown.
func lengthOf(h http.Header) int64 {
	at, isRange := rfc9111.ParseContentRange(h.Get("Content-Range"))
	if isRange {
		return at.Length
	}

	length, err := strconv.ParseInt(h.Get("Content-Length"), 10, 64)
	if err != nil {
		return -1
	}
	return length
}

// mayBeCatchAll reports whether a response that is no denial is worth further requests. A healthy site gets them only
// for a renewed listing.
func (o *origin) mayBeCatchAll(r *http.Request, resp *http.Response) bool {
	if resp.StatusCode != http.StatusOK && resp.StatusCode != http.StatusPartialContent {
		return false
	}
	got := formOf(resp.Header)

	// The site has sent this for every name. A client without a copy must not take it for its file either.
	last := o.fault.Load()
	if last != nil && last.isCatchAll(got) {
		return true
	}

	// The file has lost its validator. The copy may be another node's, which asks through this one.
	if isConditional(r) && !got.hasValidator {
		return true
	}

	// A new file may hold anything.
	stored := httpcache.CopyHeader(r.Context())
	if stored == nil {
		return false
	}

	// A maintenance page has the form of a listing.
	return got.isPage() || got != formOf(stored)
}

func (f form) isPage() bool { return f.mediaType == "text/html" }

func isConditional(r *http.Request) bool {
	return r.Header["If-None-Match"] != nil || r.Header["If-Modified-Since"] != nil
}

// isCatchAll reports whether a known file and an absent name get the same response as a target. If the site does not
// tell, its response counts.
func (s *search) isCatchAll(target string, resp *http.Response) bool {
	known := s.known.except([]string{target})
	if len(known) == 0 {
		s.known.recall()
		known = s.known.except([]string{target})
	}

	// A healthy site may have a page with 200 for absent names, but it does not send that for a file.
	if len(known) > 0 {
		isSame := isAlike(resp, s.head(known[0]))
		if !isSame {
			return false
		}
	}

	folder, name := path.Split(target)
	absent := s.head(folder + absentPrefix + name)
	if !isAlike(resp, absent) {
		return false
	}

	// Without a known file, only the length tells such a page from a listing. Nothing is known about the files.
	if len(known) == 0 && httpcache.NamesPage(target) {
		return !formOf(resp.Header).isPage() || hasSameLength(resp.Header, absent.Header)
	}

	s.noteFault(resp, "")
	return true
}

// isAlike reports whether the response to a HEAD request, which may be nil, could have the same body as resp.
func isAlike(resp, head *http.Response) bool {
	if head == nil || head.StatusCode != http.StatusOK {
		return false
	}

	a, b := formOf(resp.Header), formOf(head.Header)
	if a.hasValidator != b.hasValidator {
		return false
	}

	// nginx gives the text of a "return 200" the type of each name.
	return a.mediaType == b.mediaType || hasSameLength(resp.Header, head.Header)
}

func hasSameLength(a, b http.Header) bool { return lengthOf(a) >= 0 && lengthOf(a) == lengthOf(b) }
