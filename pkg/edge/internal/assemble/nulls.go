package assemble

import (
	"context"
	"net/http"
	"slices"
	"strings"

	"mirrornet/pkg/edge/internal/leader"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/elements"
	"mirrornet/pkg/internal/httpcache"
	"mirrornet/pkg/rfc9111"
	"mirrornet/pkg/store"
)

// fromUpstream is the value of sourceField in a mirror's responses. It also marks those of an offline mirror, whose
// catalogue names no upstream server.
const fromUpstream = "upstream"

// isDoubtful reports whether an element is a null that has passed a mirror.
func (a *Assembly) isDoubtful(h http.Header, length int) bool {
	return length == 0 && (a.job.FromMirror || h.Get(sourceField) == fromUpstream)
}

func (a *Assembly) hasDoubtfulNull() bool {
	return slices.ContainsFunc(a.slots, func(s slot) bool { return a.isDoubtful(s.found.Entry.Header, len(s.body)) })
}

// takeNull fills a slot for a doubtful null that must not be stored. It reports false for any other result.
func (a *Assembly) takeNull(ctx context.Context, s *slot, answer *fetch.Answer, r elements.Result) bool {
	if len(r.Body) == 0 && answer.Response.Header.Get(sourceField) == fromUpstream {
		r.Header.Set(sourceField, fromUpstream)
	}
	if !a.isDoubtful(r.Header, len(r.Body)) {
		return false
	}

	// The store is read again, because an answer may have arrived during the fetch.
	if a.useStoredAnswer(ctx, s) {
		s.state = done
		if s.found.Reuse.Verdict == rfc9111.Fresh {
			a.Split.Store++
		} else {
			a.Split.Stale++
		}
		return true
	}

	noStore := strings.Contains(r.Header.Get("Cache-Control"), "no-store")
	if !noStore || a.job.Judge(answer.Source, r.Header, true) == leader.Refused {
		return false
	}

	s.found = &httpcache.Response{Entry: &store.Response{Status: http.StatusOK, Header: r.Header}}
	s.state, s.batchOnly, a.unstored = done, true, true
	a.Split.Origin++
	return true
}

// useStoredAnswer puts the element's stored answer into its slot, however old it is. It reports false if there is none,
// or if a GET has since got an error for the element.
func (a *Assembly) useStoredAnswer(ctx context.Context, s *slot) bool {
	get := a.Cache.Peek(ctx, s.get)
	if isAnswer(get) {
		s.found, s.batchOnly = get, false
		return true
	}

	second := a.Cache.Peek(ctx, s.second)
	if !isAnswer(second) || (get != nil && get.Entry.ResponseTime.After(second.Entry.ResponseTime)) {
		return false
	}

	s.found, s.batchOnly = second, true
	return true
}

func isAnswer(f *httpcache.Response) bool {
	return f != nil && f.Entry.Status == http.StatusOK && f.Entry.Body.Len() > 0
}

// StoredAnswers joins a job's stored answers, however old they are. body treats the other elements as unknown. complete
// is the whole response, or nil if there are such elements.
func (as *Assembler) StoredAnswers(ctx context.Context, job Job) (body []byte, complete *fetch.Answer) {
	a := as.newAssembly(job)
	defer a.Close()

	if a.readStore(ctx, a.positions(missing)) != nil {
		return nil, nil
	}
	for _, i := range a.positions(missing) {
		if a.useStoredAnswer(ctx, &a.slots[i]) {
			a.slots[i].state = done
			a.Split.Stale++
		}
	}
	if a.prepare(a.positions(done)) != nil {
		return nil, nil
	}

	if a.complete() {
		complete, _ = a.Join() // nil if only the origin knows the response
	}
	body, _ = a.joinBodies()
	return body, complete
}
