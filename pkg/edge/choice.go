package edge

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route"
)

// This file lets a user choose a region on a page. The choice is kept in a cookie of the canonical host, which is the
// hostname of the whole network. A region's host cannot read or write that cookie, so redirects carry the choice:
//
//	request                               sets the cookie to  and redirects to
//	a region's host, ?mirror-region=asia  nothing             the canonical host, ?mirror-region=asia
//	canonical host, ?mirror-region=asia   "to-asia"           asia's host, ?mirror-chosen=asia
//	asia's host, ?mirror-chosen=asia      "to-asia"           the same page without the parameter
//
// The region's name has three roles on this way. It is a wish until the canonical host stores it. There it is the
// choice. What a region's host gets from there is a copy, by which its pages tell why the user is there. A wish deletes
// the copy of the host that it starts from. The copy of another host stays until the canonical host leads there again.
//
// A choice ends after 30 days, or at the next wish. An empty name asks for automatic routing: it takes the same way,
// and leaves an empty choice for as long as old copies can last. A navigation to the canonical host can end the choice
// too: redirect=force deletes the cookie, and redirect=no overwrites it.

// Query parameters of pages. On other paths they belong to the API.
const (
	wishParam = "mirror-region" // the wish, on its way to the canonical host
	copyParam = "mirror-chosen" // the copy, on its way from the canonical host to a region's host
)

// choiceQuery is the query of a page, split into the parameters of a choice and the rest.
type choiceQuery struct {
	wish    region.Name // the value of wishParam
	hasWish bool
	copied  region.Name // the value of copyParam
	hasCopy bool
	rest    string

	followsChoice bool // the request's cookie holds an earlier one
}

func parseChoice(query string) choiceQuery {
	rest, copied, hasCopy := cutParam(query, copyParam)
	rest, wish, hasWish := cutParam(rest, wishParam)

	return choiceQuery{wish: region.Name(wish), hasWish: hasWish, copied: region.Name(copied), hasCopy: hasCopy,
		rest: rest}
}

// isValid reports whether the names in the query are safe in a cookie. They need not be those of regions: a stored
// choice and an open page's menu outlive the removal of a region, and the next page tells the user about that.
func (q choiceQuery) isValid() bool {
	return isSafeRegionName(string(q.wish)) && isSafeRegionName(string(q.copied))
}

// nextPage is where a browser goes after a step of a choice. The path stays the same.
type nextPage struct {
	base  string // the URL of another host, or empty for the same host
	query string
}

// choose handles a page request whose query has a choice, and reports whether it has responded.
func (dp *dispatcher) choose(w http.ResponseWriter, r *http.Request, ex *exchange) bool {
	// Parsing allocates, and nearly all queries have neither parameter.
	if !strings.Contains(r.URL.RawQuery, "mirror-") {
		return false
	}
	if !dp.mode.hasPage(r.URL.Path) {
		return false
	}

	q := parseChoice(r.URL.RawQuery)
	if !q.hasWish && !q.hasCopy {
		return false
	}
	q.followsChoice = hasChosen(r)

	h := w.Header()
	h["Cache-Control"] = dp.responder.fixed.private
	h["Vary"] = dp.responder.fixed.varyRedirect

	if !q.isValid() {
		// An ordinary URL has only one of the two names. The message shows whichever is there, but always names the
		// parameter that users write.
		names := q.wish + q.copied
		message := fmt.Sprintf("%s: there is no region %.40q; write one of %s, or nothing for the nearest",
			wishParam, names, listRegions(ex.snapshot.Map.Regions()))
		http.Error(w, message, http.StatusBadRequest)
		return true
	}

	// The browser still sends the cookie of its last choice. "force" makes routing ignore that.
	ex.steering = steering{redirect: "force"}
	if q.wish != "" {
		ex.steering.prefer = []region.Name{q.wish}
	}
	dp.route(r, ex)

	var next nextPage
	if ex.decision.HostKind == region.Canonical {
		next = dp.chooseOnCanonicalHost(h, ex, q)
	} else {
		next = chooseOnRegionalHost(h, ex, q)
	}

	ex.outcome.Action = string(route.Redirect)
	h["Location"] = []string{next.location(r, ex)}
	w.WriteHeader(http.StatusSeeOther)
	return true
}

// chooseOnCanonicalHost stores the user's choice in the response header h, and returns the next page.
func (dp *dispatcher) chooseOnCanonicalHost(h http.Header, ex *exchange, q choiceQuery) nextPage {
	sameHost := nextPage{query: q.rest}

	// The query has only copyParam, which is meant for a region's host. It must not replace the stored choice.
	if !q.hasWish {
		return sameHost
	}

	// Regions' hosts may still have copies of earlier choices. An empty choice makes the next redirect there replace them.
	if q.wish == "" && q.followsChoice {
		setRoutingCookie(h, toRegion, choiceMaxAge)
	} else {
		setChoiceCookie(h, q.wish)
	}

	// Nearest is the chosen region if that can serve, and otherwise the best one that can. There may be none.
	nearest, exists := ex.snapshot.Map.Region(ex.decision.Nearest)
	if !exists {
		return sameHost
	}

	// Routing has picked this region, and the user has not named it. It can serve the page under the canonical host.
	isPickedByRouting := nearest.Name != q.wish
	if nearest.Name == dp.region && isPickedByRouting {
		return sameHost
	}

	// The user goes to the region's own host, even if that is this region's. Under the canonical host, a browser without
	// cookies would be routed away again.
	return nextPage{base: nearest.URLFor(ex.scheme), query: withParam(q.rest, copyParam, string(q.wish))}
}

// chooseOnRegionalHost is chooseOnCanonicalHost for any other hostname.
func chooseOnRegionalHost(h http.Header, ex *exchange, q choiceQuery) nextPage {
	sameHost := nextPage{query: q.rest}

	// The canonical host has sent a copy of the choice. A cookie takes it to the page, so that the URL which the user
	// sees and shares does not contain it.
	if !q.hasWish {
		setChoiceCookie(h, q.copied)
		return sameHost
	}

	// A single edge has no canonical host, and nothing to choose from.
	canonical := ex.snapshot.Map.CanonicalURL()
	if canonical == "" {
		return sameHost
	}

	// Only the canonical host can store the choice, and this host's copy is out of date.
	deleteRoutingCookie(h)
	return nextPage{base: canonical, query: withParam(q.rest, wishParam, string(q.wish))}
}

// location returns the value of the Location header. It stays within the request's dataset.
func (p nextPage) location(r *http.Request, ex *exchange) string {
	to := ex.prefix + rootedPath(r)
	if p.base != "" {
		to = strings.TrimSuffix(p.base, "/") + ex.regionalPrefix() + rootedPath(r)
	}

	if p.query != "" {
		to += "?" + p.query
	}
	return to
}

// redirectQuery returns the query for an ordinary redirect to a region. It adds a copy of the user's choice, if any.
func (dp *dispatcher) redirectQuery(r *http.Request, ex *exchange) string {
	// Only a page shows the choice. On other paths, the parameter would reach the API.
	if !dp.opensPage(r, ex) {
		return ex.query
	}

	if !hasChosen(r) {
		return ex.query
	}

	// ex.chosen is the choice that routing has used. It is empty after a return to automatic routing, and under
	// redirect=force, which makes the region's host delete its cookie.
	return withParam(ex.query, copyParam, string(ex.chosen))
}

// opensPage reports whether a browser navigates to one of the edge's own pages.
func (dp *dispatcher) opensPage(r *http.Request, ex *exchange) bool {
	return ex.navigation && dp.mode.hasPage(r.URL.Path)
}

// hasPage reports whether path is always one of the edge's own pages.
func (m Mode) hasPage(path string) bool {
	// Without a catalogue, the API may use "/" and "/network" itself.
	if m == None && !strings.HasPrefix(path, "/-/") {
		return false
	}
	return isPage(path)
}

// listRegions returns the names of the first 20 regions, for an error message.
func listRegions(regions []region.Region) string {
	var list []string
	for _, r := range regions[:min(len(regions), 20)] {
		list = append(list, string(r.Name))
	}
	return strings.Join(list, ", ")
}

// cutParam removes a parameter, and leaves the rest of the query unchanged. If it is repeated, its last value counts.
func cutParam(query, name string) (rest, value string, found bool) {
	pairs := strings.Split(query, "&")
	kept := slices.DeleteFunc(pairs, func(pair string) bool {
		pairName, pairValue, _ := strings.Cut(pair, "=")
		if pairName != name {
			return false
		}
		value, found = pairValue, true
		return true
	})
	return strings.Join(kept, "&"), value, found
}

// withParam appends a parameter to a query.
func withParam(query, name, value string) string {
	if query != "" {
		query += "&"
	}
	return query + name + "=" + value
}
