package edge

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/edge/internal/catalogue"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/elements"
	"mirrornet/pkg/internal/httpcache"
)

// lastResortTimeout limits the wait for unreachable origins after a standby's response was refused.
const lastResortTimeout = 900 * time.Millisecond

// send is like [fetch.Client.Do], but keeps other data than the catalogue's from clients where it would mislead them.
// If it refuses a response, it tries the other sources. If they fail, the error is [httpcache.ErrOtherData].
func (p *plan) send(ctx context.Context, sources []fetch.Source, r fetch.Request) (*fetch.Answer, error) {
	a, err := p.sendInOrder(ctx, sources, r)
	if err == nil || ctx.Err() != nil || !p.dataset.catalogue.Replicated() {
		return a, err
	}

	a = p.askOverlooked(ctx, sources, r, err)
	if a == nil {
		return nil, err
	}
	return a, nil
}

func (p *plan) sendInOrder(ctx context.Context, sources []fetch.Source, r fetch.Request) (*fetch.Answer, error) {
	pl := p.planner
	if p.dataset.catalogue.Current() == nil {
		return p.withoutMisdirected(pl.fetcher.Do(ctx, p.dataset.withPatience(sources, r), r))
	}

	body, rewinds := r.Body.(*bytes.Reader)
	retries := r.Repeatable && (rewinds || r.Body == nil)
	total, began := r.Total, time.Now()

	for refused := false; ; refused = true {
		reachable := p.dataset.topology.Snapshot().ReachableOrigins(apispec.ClassOf(p.Target))
		usable := p.order(sources, reachable)
		if len(usable) == 0 && len(sources) > 0 {
			return nil, httpcache.ErrOtherData
		}
		if onlyLastResorts(usable, reachable) && (r.Total == 0 || r.Total > lastResortTimeout) {
			r.Total = lastResortTimeout
		}

		a, err := p.withoutMisdirected(pl.fetcher.Do(ctx, p.dataset.withPatience(usable, r), r))
		switch {
		case err != nil && refused && ctx.Err() == nil:
			return nil, httpcache.ErrOtherData
		case err != nil || p.admits(a):
			return a, err
		}
		a.Response.Body.Close()

		sources = without(usable, a.Source)
		if len(sources) == 0 || !retries {
			return nil, httpcache.ErrOtherData
		}
		if rewinds {
			_, _ = body.Seek(0, io.SeekStart) // cannot fail; Do has copied the bytes
		}
		if total > 0 {
			r.Total = max(1, total-time.Since(began))
		}
	}
}

// onlyLastResorts reports whether all sources are unreachable origins, although another origin is reachable. Health
// checks do not end a request to such origins.
func onlyLastResorts(sources, reachable []fetch.Source) bool {
	return len(reachable) > 0 && !slices.ContainsFunc(sources, func(s fetch.Source) bool {
		return s.Kind != fetch.Origin || includes(reachable, s)
	})
}

// screened passes on the result of a fetch, unless [plan.admits] refuses it.
func (p *plan) screened(a *fetch.Answer, err error) (*fetch.Answer, error) {
	a, err = p.withoutMisdirected(a, err)
	if err == nil && !p.admits(a) {
		a.Response.Body.Close()
		return nil, httpcache.ErrOtherData
	}
	return a, err
}

// admits reports whether the data behind a response is good enough for the client.
func (p *plan) admits(a *fetch.Answer) bool {
	resp := a.Response
	switch {
	case httpcache.Unusable(resp.StatusCode):
		return true // it says nothing about the data
	case resp.Header.Get("Content-Type") == elements.MediaType:
		return true // each element is checked
	case !p.dataset.catalogue.Screen(a.Source, resp.Header, p.Leader):
	case p.dataset.catalogue.View().Admits(a.Source, resp.Header, p.reportsAbsence(resp)):
		return true
	}

	p.dataset.catalogue.PollNow() // the source may be ahead of the catalogue

	// The source may have carried out an unsafe request, so the client must learn the result.
	return !p.repeatable && !p.planner.isSafePost(p.dataset, p.incoming)
}

// reportsAbsence reports whether a response says that something does not exist, or may say so in its body.
func (p *plan) reportsAbsence(resp *http.Response) bool {
	switch resp.StatusCode {
	case http.StatusBadRequest, http.StatusNotFound, http.StatusGone: // Ensembl answers an unknown ID with 400
		return true
	case http.StatusOK:
	default:
		return false
	}

	namesSpecies := p.Endpoint != nil && strings.Contains(p.Endpoint.Path, "{species}")
	if namesSpecies || catalogue.Species(resp.Header) != "" { // the source holds the species
		return false
	}

	emptyList := resp.ContentLength >= 0 && resp.ContentLength <= int64(len("[]\n"))
	return emptyList || p.Method == http.MethodPost // a batch leaves out what it does not find
}
