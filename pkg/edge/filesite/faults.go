package filesite

import (
	"context"
	"math/rand/v2"
	"net/http"
	"net/url"
	"sync/atomic"
	"time"

	"mirrornet/pkg/cache/httpcache"
)

// This file tells the operator of an origin that delivers none of its files. That changes no request's way: the site is
// still asked, because it may have the next file.

// RecheckEvery is how often [Transport.Recheck] should be called.
const RecheckEvery = searchEvery

// Fault is what an origin sends in place of all the files that it has been asked for.
type Fault struct {
	Status  int
	Type    string // the media type; may be empty
	MovedTo string // the origin's new URL, if it redirects the files there for good
}

// fault is a Fault, with what it takes to notice its end.
type fault struct {
	Fault
	form    form
	target  string
	request *http.Request // its context has the values by which the base transport finds the site
}

// isCatchAll reports whether the fault is a catch-all response of some form.
func (f *fault) isCatchAll(got form) bool {
	if f.Status != http.StatusOK {
		return false
	}

	// The type may follow each name.
	return got == f.form || (!got.hasValidator && !f.form.hasValidator)
}

// Fault returns what an origin of the dataset sends in place of its files. ok is false while it delivers any.
func (k *KnownFiles) Fault(base *url.URL) (_ Fault, ok bool) {
	f := k.faultOf(base).Load()
	if f == nil {
		return Fault{}, false
	}
	return f.Fault, true
}

func (k *KnownFiles) faultOf(base *url.URL) *atomic.Pointer[fault] {
	key := base.String()

	f, isKnown := k.faults.Load(key)
	if !isKnown {
		f, _ = k.faults.LoadOrStore(key, new(atomic.Pointer[fault]))
	}
	return f.(*atomic.Pointer[fault])
}

// Recheck asks an origin that has a fault for one file. So the fault's end is noticed while no client misses.
func (t *Transport) Recheck(ctx context.Context, base *url.URL, known *KnownFiles) {
	t.originAt(base, known).recheck(ctx)
}

func (o *origin) recheck(ctx context.Context) {
	f := o.fault.Load()
	if f == nil {
		return
	}

	s, end := o.newSearch(f.request)
	defer end()
	defer context.AfterFunc(ctx, end)()

	// Any one of the known files may be withdrawn for good, so the choice varies.
	target := f.target
	if known := o.known.except(nil); len(known) > 0 {
		target = known[rand.IntN(len(known))]
	}

	head := s.head(target)
	if head == nil || head.StatusCode != http.StatusOK || httpcache.IsDenial(target, head.StatusCode, head.Header) {
		return
	}

	// A site's real files may have the form of its catch-all response.
	if f.isCatchAll(formOf(head.Header)) {
		isCatchAll := s.isCatchAll(target, head)
		if isCatchAll {
			return
		}
	}
	o.noteDelivery()
}

// noteFault records a response that the search has found to stand for all files.
func (s *search) noteFault(resp *http.Response, movedTo string) {
	found := &fault{form: formOf(resp.Header), target: s.targetOf(s.denied.URL),
		request: furtherRequest(context.WithoutCancel(s.denied.Context()), s.denied)}
	found.Fault = Fault{Status: resp.StatusCode, Type: found.form.mediaType, MovedTo: movedTo}

	// Only this request has asked for a range.
	if found.Status == http.StatusPartialContent {
		found.Status = http.StatusOK
	}

	// The log gets one line for a fault, and not one for each request.
	last := s.fault.Swap(found)
	if last != nil && last.Status == found.Status && last.MovedTo == movedTo {
		return
	}

	log := s.transport.logger().With("site", s.base.Redacted(), "status", found.Status)
	if movedTo != "" {
		log.Warn("files: the site has moved, so clients are redirected; set the new origin", "origin", movedTo)
		return
	}
	log.Warn("files: the site delivers none of its files; stored ones are still served", "type", found.Type)
}

// noteDelivery records that the origin has delivered or confirmed a file.
func (o *origin) noteDelivery() {
	o.known.setFailedAt(time.Time{})

	last := o.fault.Swap(nil)
	if last != nil {
		o.transport.logger().Info("files: the site delivers files again", "site", o.base.Redacted())
	}
}
