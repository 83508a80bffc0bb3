package edge

import (
	"bytes"
	"net/http"
	"strings"
	"time"

	"mirrornet/pkg/protocol/martquery"
	"mirrornet/pkg/transport/fastpath"
)

// This file lets the fast path replay a redirect, because net/http costs far more than the routing decision. The alias
// is not tied to a target: the fast path copies each request's target into the Location and the body. addRedirect
// records the alias, and sharesRedirect tells the fast path which targets and cookies it may serve.
//
// A redirect always leads to the nearest region, so it has no Link header, and no other field contains the target.

// redirectAliasTTL is how long the fast path replays a redirect, and thus how late its Date may be.
const redirectAliasTTL = time.Second

// addRedirect records the alias for a redirect that the handler has sent. h and text are the response's header and
// body. base is the Location without the target.
func (al *aliases) addRedirect(r *http.Request, ex *exchange, h http.Header, text, base string) {
	if al.table == nil {
		return
	}
	if !al.isOrdinaryRedirect(r, ex) {
		return
	}

	// The fast path leaves some requests to the handler, such as those with credentials, a range or two Cookie headers.
	key, isEligible := fastpath.AppendForwardedAnyKey(make([]byte, 0, 256), r, ex.viaProxy)
	if !isEligible {
		return
	}

	// An alias is worth its cost only if such requests come often.
	class := al.classOf(ex)
	isRepeated := al.table.Again(key, class)
	if !isRepeated {
		return
	}

	// Without lists the groups of endpoints that a region cannot serve at present. If any region has such a gap, the
	// right region depends on the target.
	for _, status := range ex.snapshot.Status {
		if len(status.Without) > 0 {
			return
		}
	}

	now := al.fastPathTime()
	head, ok := redirectAliasHead(h, base, now)
	if !ok {
		return
	}

	metrics, size := al.newMetrics(ex.outcome, http.StatusTemporaryRedirect)
	beforeURL, _, _ := strings.Cut(text, base)
	al.table.Put(&fastpath.Alias{
		Key: key, Class: class, Alike: sharesRedirect,
		Status: http.StatusTemporaryRedirect, Head: head, Body: []byte(beforeURL + base),
		At: now, Until: now.Add(redirectAliasTTL), Generation: ex.generation,
		Data: metrics, DataBytes: size,
	})
}

// isOrdinaryRedirect reports whether the redirect of this request is also right for other targets and clients.
func (al *aliases) isOrdinaryRedirect(r *http.Request, ex *exchange) bool {
	// The fast path always sends a redirect with its body, which the response to a HEAD must not have.
	if r.Method != http.MethodGet {
		return false
	}

	// The redirect may follow this client's own preference, or its choice of a region.
	if ex.isSteered(r) || strings.Contains(r.Header.Get("Cookie"), routingCookie) {
		return false
	}

	// A redirect for a dataset that the request names may be wrong for the default dataset.
	if ex.prefix != "" {
		return false
	}
	return ex.dataset == al.datasets.standard
}

// fastPathTime returns the time by the clock with which the fast path checks an alias's expiry.
func (al *aliases) fastPathTime() time.Time {
	if al.clock != nil {
		return al.clock()
	}
	return al.now()
}

// redirectAliasHead returns a redirect's header as [fastpath.Alias.Head]. That has two gaps, which the fast path fills
// with the request's target and with the length of the body. ok is false if the header must not be replayed.
func redirectAliasHead(h http.Header, base string, now time.Time) (head [3][]byte, ok bool) {
	if !isWellFormedField("Location", base) {
		return head, false
	}

	fixed := append(make([]byte, 0, 512), "HTTP/1.1 307 Temporary Redirect\r\n"...)
	fixed, ok = appendAliasFields(fixed, h, "Location")
	if !ok {
		return head, false
	}

	fixed = append(fixed, "Location: "...)
	fixed = append(fixed, base...)

	return [3][]byte{
		fixed,
		[]byte("\r\nContent-Length: "),
		[]byte("\r\nDate: " + now.UTC().Format(http.TimeFormat) + "\r\n\r\n"),
	}, true
}

// sharesRedirect reports whether the redirect's alias may serve a request. It is true only if the handler would surely
// send the same redirect, with the target unchanged. In any doubt it is false, and the handler gets the request.
func sharesRedirect(target, cookie []byte) bool {
	if !lacksRoutingCookie(cookie) {
		return false
	}

	path, query, hasQuery := bytes.Cut(target, []byte("?"))
	if !pathSharesRedirect(path) {
		return false
	}
	return !hasQuery || querySharesRedirect(query)
}

func pathSharesRedirect(path []byte) bool {
	switch {
	// Only a path with exactly one leading slash is surely a path, and not a URL or a host.
	case !bytes.HasPrefix(path, []byte("/")), bytes.HasPrefix(path, []byte("//")):
		return false

	// Each node serves these itself, so that probes and crawlers get its own response.
	case bytes.HasPrefix(path, []byte("/-/")), bytes.HasPrefix(path, []byte("/.well-known/")):
		return false
	case string(path) == robotsPath:
		return false

	// Another dataset may be served by other regions.
	case bytes.HasPrefix(path, []byte(datasetsPath)):
		return false

	// BioMart's clients are never redirected.
	case bytes.Contains(path, []byte(martquery.PathMark)):
		return false
	}

	// The handler may escape or refuse any other character.
	for _, c := range path {
		if !isNeverEscaped(c) && c != '/' {
			return false
		}
	}
	return true
}

// querySharesRedirect judges the text after the "?" of a target.
func querySharesRedirect(query []byte) bool {
	// The handler's Location drops a "?" without a query.
	if len(query) == 0 {
		return false
	}

	// A query that ends in an empty parameter is unusual, so the handler gets it.
	if isQuerySeparator(query[len(query)-1]) {
		return false
	}

	startsName := true
	for i, c := range query {
		if !isNeverEscaped(c) && strings.IndexByte("=&;%/", c) < 0 {
			return false
		}

		// A parameter such as redirect=no or mirror-avoid changes the decision.
		if startsName && maySteer(query[i:]) {
			return false
		}
		startsName = isQuerySeparator(c)
	}
	return true
}

// maySteer reports whether a parameter's name begins like one that steers routing or chooses a region.
func maySteer(parameter []byte) bool {
	return hasPrefixFold(parameter, "redirect") || hasPrefixFold(parameter, "mirror-")
}

func isQuerySeparator(c byte) bool { return c == '&' || c == ';' }

// isNeverEscaped reports whether c stands for itself in a path and in a query. Such are the unreserved characters of
// RFC 3986 §2.3, and a few more that are common in API targets.
func isNeverEscaped(c byte) bool {
	switch {
	case 'a' <= c && c <= 'z', 'A' <= c && c <= 'Z', '0' <= c && c <= '9':
		return true
	}
	return strings.IndexByte("-._~:+,@", c) >= 0
}

// hasPrefixFold reports whether b begins with prefix, in any case.
func hasPrefixFold(b []byte, prefix string) bool {
	return len(b) >= len(prefix) && bytes.EqualFold(b[:len(prefix)], []byte(prefix))
}
