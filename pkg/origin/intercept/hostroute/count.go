package hostroute

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
)

// count adds a server's response to the summary.
func (rt *Router) count(ex *exchange, a *answer) {
	name := hostname(ex.request.URL.Host)
	s := ex.server
	v := ex.judge(a)

	result := answered
	detail := s.name
	switch {
	case isOutage(a.StatusCode):
		result = failed
		detail = s.describeOutage(a.StatusCode)

	// biomaRt ignores this result, so the user must not be told to load what it lacks.
	case ex.isTestQuery():
		rt.tally.add(name, paged, "")
		return

	case v.refusal != nil:
		result = lacking
		v.refusal.Cause = ex.withoutVariants(v.refusal.Cause)

	case v.isError:
		result = rejected
		v.message = ex.withoutVariants(ex.withEndpoint(v.message))

	case len(v.missing) > 0:
		result = partial
	}

	// The user may want to know which answers still depend on that server.
	isForwarded := s.client.upstream != nil && strings.Contains(a.Header.Get(header.Source), "upstream")
	if result == answered && isForwarded {
		result, detail = forwarded, s.client.upstream.describeAnswers()
	}
	if result == rejected && isForwarded {
		detail = s.client.upstream.describeAnswers()
	}

	rt.tally.add(name, result, detail)
	rt.tally.withGaps(s, func(g *gaps) { rt.noteGaps(g, ex, v) })

	rt.watchForNull(ex, a)

	// A stream has sent status 200 before any of its lines can fail.
	watchLines(a, func(message string) {
		if result == answered {
			result = partial
			rt.tally.recount(name, answered, partial, detail)
		}

		cause := advice.ForUser(ex.withoutVariants(message), s.dataFolder())
		rt.tally.withGaps(s, func(g *gaps) { g.add(cause, "") })
	})
}

// describeOutage says whose failure a status tells of.
func (s *server) describeOutage(status int) string {
	if u := s.client.upstream; u != nil && u.IsFallback {
		return fmt.Sprintf("neither %s nor %s had an answer (status %d)", s.name, u.Name, status)
	}
	return fmt.Sprintf("the server %s answered with status %d", s.name, status)
}

// noteGaps records what one response lacks.
func (rt *Router) noteGaps(g *gaps, ex *exchange, v verdict) {
	hasOwnSource := len(rt.servers) > 0 && rt.servers[0].isOwn()
	g.needsHost = hasOwnSource && ex.server.cache != nil

	if v.refusal != nil {
		g.addRefusal(v.refusal, ex.upstream())
	} else if v.isError {
		g.add(v.message, "")
	}

	g.addMissing(v, ex.upstream())
	g.lists.follow(ex, v)

	if v.lacksDownloadableData() && rt.couldDownload(ex.promise) {
		g.downloadHelps = true
	}
}

func (v verdict) lacksDownloadableData() bool {
	if len(v.needs()) > 0 {
		return true
	}
	if slices.Contains(v.missing, refSeqLabel) || slices.Contains(v.missing, "ontology") {
		return true
	}

	// The error for a RefSeq name has no Ensembl-Missing, so only its words name the data.
	if strings.Contains(v.message, "("+refSeqLabel+")") {
		return true
	}

	// The server cannot tell the species. With --download, it would have the site's list of them.
	return v.refusal != nil && v.refusal.Missing[0].IsDownloadable()
}

// couldDownload reports whether --download would serve a promise.
func (rt *Router) couldDownload(p apispec.Promise) bool {
	// BioMart is never forwarded, so it always downloads.
	if !p.REST {
		return true
	}

	// Beside --upstream, the REST API asks that server first, and gets no other release or assembly.
	isUsersMirror := func(s *server) bool { return s.isOwn() && s.mirrored }
	return !slices.ContainsFunc(rt.servers, isUsersMirror)
}

// withEndpoint adds to an error of the REST API which request it is about.
func (ex *exchange) withEndpoint(message string) string {
	// All requests to BioMart have the same path.
	if !ex.promise.REST {
		return message
	}

	method := ex.request.Method
	target := path.Clean("/" + ex.request.URL.Path)
	if strings.HasPrefix(message, "page not found") {
		return fmt.Sprintf("The API has no endpoint for %s %.100s. Older scripts may lack the species in the path.",
			method, target)
	}

	// The first two segments name the endpoint. Without the ID, a loop over IDs repeats one message.
	segments := strings.SplitN(target, "/", 4)
	endpoint := strings.Join(segments[:min(len(segments), 3)], "/")
	return fmt.Sprintf("%s %.60s: %s", method, endpoint, message)
}

// upstream returns the value of --upstream that could add to the answer, or "".
func (ex *exchange) upstream() string {
	// BioMart is never forwarded.
	if !ex.promise.REST {
		return ""
	}

	// The server has an upstream already.
	if ex.server.mirrored {
		return ""
	}
	return "https://" + hostname(ex.request.URL.Host)
}
