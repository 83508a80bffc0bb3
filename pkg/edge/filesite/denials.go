package filesite

import (
	"bytes"
	"cmp"
	"context"
	"html"
	"io"
	"net/http"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/cache/httpcache"
)

// This file tells a file that a site has withdrawn or moved from a site that has lost its files. It asks the site for
// other files with HEAD, in this order, until one is delivered:
//
//	the known files     the latest that this node has served, and after a start some from its store
//	the new place       of a file that is redirected under its own name
//	two neighbours      from the listing of the file's own folder

const (
	// searchTimeout limits those requests together. The denial waits for them.
	searchTimeout = 5 * time.Second
	// searchEvery is how often a failing site gets all of them. In between, it is asked only for one known file.
	searchEvery = 10 * time.Second
	// maxNeighbours allows for one entry of a listing that cannot be read.
	maxNeighbours = 2
)

// judge returns what a response means if it is a denial, or else [httpcache.NoDenial].
func (o *origin) judge(r *http.Request, resp *http.Response) httpcache.Denial {
	target := o.targetOf(r.URL)

	failsCondition := isFailedCondition(resp.StatusCode)
	if !failsCondition && !httpcache.IsDenial(target, resp.StatusCode, resp.Header) {
		return o.judgeContent(r, resp)
	}

	readAhead(resp)
	s, end := o.newSearch(r)
	defer end()

	// The file itself may fail a condition, but so may a maintenance page in its place.
	if failsCondition {
		if httpcache.NamesPage(target) {
			return httpcache.NoDenial
		}

		head := s.head(target)
		if head != nil && httpcache.IsFile(target, head.StatusCode, head.Header) {
			return o.judgeContent(r, head)
		}
	}

	judged := s.judge(resp)

	// The site says where the file is now. Its copy would stay old for ever, beside new files from there.
	if isMove(r.URL, resp) {
		return httpcache.Confirmed
	}
	if judged != httpcache.Confirmed {
		return judged
	}

	// The site has refused only this request, as it does at a limit of its client's rate.
	if resp.StatusCode == http.StatusForbidden {
		hasFile := s.delivers(target)
		if hasFile {
			return httpcache.Outage
		}
	}

	o.known.forget(target)
	return httpcache.Confirmed
}

// judgeContent is judge for a response that does not look like a denial.
func (o *origin) judgeContent(r *http.Request, resp *http.Response) httpcache.Denial {
	target := o.targetOf(r.URL)

	if o.mayBeCatchAll(r, resp) {
		readAhead(resp)
		s, end := o.newSearch(r)
		defer end()

		isCatchAll := s.isCatchAll(target, resp)
		if isCatchAll {
			return httpcache.Outage
		}
	}

	confirmsFile := resp.StatusCode == http.StatusNotModified && !httpcache.NamesPage(target)
	if confirmsFile || httpcache.IsFile(target, resp.StatusCode, resp.Header) {
		o.noteDelivery()
	}
	return httpcache.NoDenial
}

func isFailedCondition(status int) bool {
	return status == http.StatusPreconditionFailed || status == http.StatusRequestedRangeNotSatisfiable
}

// readAhead reads a short body into memory, which frees its place and its connection for further requests.
func readAhead(resp *http.Response) {
	start, _ := io.ReadAll(io.LimitReader(resp.Body, shortBody)) // the next read repeats the error
	resp.Body = readCloser{io.MultiReader(bytes.NewReader(start), resp.Body), resp.Body}
}

type readCloser struct {
	io.Reader
	io.Closer
}

// search looks for a file that the site delivers, after it has denied a request.
type search struct {
	*origin
	ctx    context.Context
	denied *http.Request

	lacksHEAD  bool   // the site has refused that method
	deniesMore bool   // the site has denied one of the search's requests too
	movedTo    string // the new URL of the origin, if the site has redirected a file there for good
}

func (o *origin) newSearch(denied *http.Request) (_ *search, end func()) {
	ctx, cancel := context.WithTimeout(untraced{denied.Context()}, searchTimeout)
	return &search{origin: o, ctx: ctx, denied: denied}, cancel
}

// judge returns what the denial means.
func (s *search) judge(denial *http.Response) httpcache.Denial {
	target := s.targetOf(s.denied.URL)
	known := s.known.except([]string{target})
	s.movedTo = s.newBase(s.denied.URL, denial)

	// Each client's request must not cost a failing site many more.
	if len(known) > 0 && s.known.hasFailedWithin(searchEvery) {
		isBack := s.deliversKnown(known[:1])
		if isBack {
			return httpcache.Confirmed
		}
		return s.judgeFailure(denial)
	}

	works := s.deliversKnown(known)

	// After a start, most of the evidence is in the store.
	if !works {
		s.known.recall()
		recalled := s.known.except(append(known, target))
		known = append(known, recalled...)
		works = s.deliversKnown(recalled)
	}

	// These files speak only for the denied one, so they are not remembered. The site's other storage may be lost.
	if !works {
		works = s.deliversMoved(denial)
	}
	if !works {
		works = s.deliversNeighbour(target)
	}

	if works {
		return httpcache.Confirmed
	}

	// The site has lost no other file that this node knows of.
	if len(known) == 0 && s.movedTo == "" {
		return httpcache.Doubtful
	}

	// A search that the client has cut short says nothing about later requests.
	if s.denied.Context().Err() == nil {
		s.known.setFailedAt(time.Now())
	}
	return s.judgeFailure(denial)
}

// judgeFailure judges a denial after the site has not delivered its known files.
func (s *search) judgeFailure(denial *http.Response) httpcache.Denial {
	// The files have moved, and so has their top folder, although it may have another name now.
	isTopFolder := s.targetOf(s.denied.URL) == "/"
	isRedirectedForGood := isMove(s.denied.URL, denial) || (isTopFolder && isPermanent(denial.StatusCode))
	if s.movedTo != "" && isRedirectedForGood {
		s.noteFault(denial, s.movedTo)
		return httpcache.Confirmed
	}

	if s.lacksHEAD {
		return httpcache.Doubtful
	}

	// One denial may be true, and further requests that have merely failed add nothing to it.
	if s.deniesMore {
		s.noteFault(denial, "")
	}

	// The whole site may be elsewhere for a while. A client without a copy can follow it.
	if newPlace(s.denied.URL, denial) != nil {
		return httpcache.Doubtful
	}
	return httpcache.Outage
}

// deliversKnown reports whether the site delivers one of some known files. That one is asked first the next time.
func (s *search) deliversKnown(targets []string) bool {
	i := slices.IndexFunc(targets, s.delivers)
	if i < 0 {
		return false
	}

	s.known.add(targets[i])
	s.noteDelivery()
	return true
}

// deliversNeighbour reports whether the site delivers another file that the folder of a target lists.
func (s *search) deliversNeighbour(target string) bool {
	folder, name := path.Split(target)
	if name == "" {
		return false
	}

	resp, err := s.ask(http.MethodGet, folder)
	if err != nil {
		return false
	}
	listing, _ := io.ReadAll(io.LimitReader(resp.Body, shortBody)) // its start suffices
	resp.Body.Close()

	if resp.StatusCode != http.StatusOK {
		return false
	}
	return slices.ContainsFunc(neighbours(target, listing), s.delivers)
}

// linkInFolder matches a link that is only a name.
var linkInFolder = regexp.MustCompile(`(?i)<a href="([^"/?#:]+)"`)

// neighbours returns the first targets that a folder's listing has beside one of its files.
func neighbours(target string, listing []byte) (found []string) {
	folder, _ := path.Split(target)

	for _, link := range linkInFolder.FindAllSubmatch(listing, -1) {
		name, err := url.PathUnescape(html.UnescapeString(string(link[1])))
		if err != nil || strings.HasPrefix(name, ".") || strings.ContainsAny(name, `/\%`) {
			continue
		}

		neighbour := folder + strings.TrimPrefix((&url.URL{Path: "/" + name}).EscapedPath(), "/")
		if neighbour != target && !httpcache.NamesPage(neighbour) {
			found = append(found, neighbour)
		}
		if len(found) == maxNeighbours {
			break
		}
	}
	return found
}

// delivers reports whether the site has a file at a target.
func (s *search) delivers(target string) bool {
	resp := s.head(target)
	return resp != nil && httpcache.IsFile(target, resp.StatusCode, resp.Header)
}

// head returns the site's response to HEAD for a target, or nil if there is none.
func (s *search) head(target string) *http.Response {
	resp, err := s.ask(http.MethodHead, target)
	if err != nil {
		return nil
	}

	if resp.StatusCode == http.StatusMethodNotAllowed || resp.StatusCode == http.StatusNotImplemented {
		s.lacksHEAD = true
	}
	if httpcache.IsDenial(target, resp.StatusCode, resp.Header) {
		s.deniesMore = true
	}
	s.movedTo = cmp.Or(s.movedTo, s.newBase(s.urlOf(target), resp))
	return resp
}

// ask sends one request of the search. It does not wait behind downloads, because a stored file may depend on it.
func (s *search) ask(method, target string) (*http.Response, error) {
	if s.ctx.Err() != nil {
		return nil, s.ctx.Err()
	}

	r := furtherRequest(s.ctx, s.denied)
	r.Method, r.URL = method, s.urlOf(target)

	p, err := s.awaitBriefPlace(s.ctx)
	if err != nil {
		return nil, err
	}
	return s.send(r, p)
}
