package edge

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/region"
	"mirrornet/pkg/route"
)

// The mirror network's cookies. They reach neither the API nor the cache key.
const (
	// stayCookie is the routing cookie. "no" disables redirects, and "to-asia" selects the region asia. Ensembl's own
	// redirect uses the same name.
	stayCookie = "redirect_mirror"
	// noteCookie is set by the pages of older versions, so browsers may still send it.
	noteCookie = "mirror_note"
)

// Query parameters of pages. On other paths they belong to the API.
const (
	chooseParam = "mirror-region" // the user's choice; empty means automatic
	chosenParam = "mirror-chosen" // passes the choice from the canonical host to a region's host
)

const (
	toRegion     = "to-" // prefix of a region name in stayCookie
	choiceMaxAge = 30 * 24 * time.Hour
	// Only the canonical host knows the choice. A region's host keeps it just for the page that ends a redirect.
	passedMaxAge = time.Minute
)

// choseEarlier is the value of stayCookie on a region's host after that page. The choice may have changed since, so the
// picker then claims neither a choice nor automatic routing; see pkg/dashboard.
const (
	choseEarlier       = "earlier"
	choseEarlierMaxAge = 24 * time.Hour
)

// ownCookie reports whether a Cookie header may contain one of the network's cookies.
func ownCookie(line string) bool {
	return strings.Contains(line, stayCookie) || strings.Contains(line, noteCookie)
}

// readRoutingCookie returns whether redirects are disabled, or the chosen region.
func readRoutingCookie(r *http.Request) (stay bool, chosen region.Name) {
	if len(r.Header["Cookie"]) == 0 {
		return false, ""
	}
	c, err := r.Cookie(stayCookie)
	if err != nil {
		return false, ""
	}
	name, ok := strings.CutPrefix(c.Value, toRegion)
	if !ok || !plainName(name) {
		return c.Value == "no", ""
	}
	return false, region.Name(name)
}

// setRoutingCookie sets the routing cookie. An empty value deletes it.
func setRoutingCookie(h http.Header, value string, stay time.Duration) {
	c := http.Cookie{Name: stayCookie, Value: value, Path: "/", MaxAge: int(stay / time.Second),
		SameSite: http.SameSiteLaxMode}
	if value == "" {
		c.MaxAge = -1
	}
	h.Add("Set-Cookie", c.String())
}

func setChoiceCookie(h http.Header, chosen region.Name, stay time.Duration) {
	if chosen == "" {
		setRoutingCookie(h, "", 0)
		return
	}
	setRoutingCookie(h, toRegion+string(chosen), stay)
}

// clearRoutingCookie deletes the cookie if a browser sends redirect=force.
func (ex *exchange) clearRoutingCookie(r *http.Request, h http.Header) {
	if ex.steering.redirect != "force" || !ex.navigation {
		return
	}
	if _, err := r.Cookie(stayCookie); err == nil {
		setRoutingCookie(h, "", 0)
	}
}

// forgetPassedChoice lets a region's host state a choice on this page only. A forwarded request has lost the client's
// hostname, so the first edge does it.
func (dp *dispatcher) forgetPassedChoice(r *http.Request, ex *exchange, h http.Header) {
	isPassed := ex.chosen != "" && ex.hops == 0 && ex.decision.HostKind != region.Canonical
	if isPassed && ex.navigation && dp.mode().hasPage(r.URL.Path) {
		setRoutingCookie(h, choseEarlier, choseEarlierMaxAge)
	}
}

// redirectQuery returns the query for a redirect. For a page it adds the user's choice of region.
func (dp *dispatcher) redirectQuery(r *http.Request, ex *exchange) string {
	if len(r.Header["Cookie"]) == 0 || !ex.navigation || !dp.mode().hasPage(r.URL.Path) {
		return ex.query
	}
	if _, chosen := readRoutingCookie(r); chosen == "" {
		return ex.query
	}
	return withParam(ex.query, chosenParam, string(ex.chosen))
}

// hasPage reports whether path is always a page, regardless of the API.
func (m Mode) hasPage(path string) bool {
	return isPage(path) && (m != None || strings.HasPrefix(path, "/-/"))
}

// choose handles a page request that selects a region, and reports whether it did. The canonical host stores the
// choice in a cookie and redirects to the region's host, which displays it once.
func (dp *dispatcher) choose(w http.ResponseWriter, r *http.Request, ex *exchange) bool {
	if !strings.Contains(r.URL.RawQuery, "mirror-") || !dp.mode().hasPage(r.URL.Path) {
		return false
	}
	rest, chosen, told := cutParam(r.URL.RawQuery, chosenParam)
	rest, wish, chooses := cutParam(rest, chooseParam)
	if !told && !chooses {
		return false
	}
	h := w.Header()
	h["Cache-Control"], h["Vary"] = dp.responder.fixed.private, dp.responder.fixed.varyRedirect
	if _, ok := ex.snapshot.Map.Region(region.Name(wish)); (wish != "" && !ok) || !plainName(chosen) {
		http.Error(w, fmt.Sprintf("%s: there is no region %.40q; write one of %s, or nothing for the nearest",
			chooseParam, wish+chosen, names(ex.snapshot.Map.Regions())), http.StatusBadRequest)
		return true
	}
	ex.steering = steering{redirect: "force"}
	if wish != "" {
		ex.steering.prefer = []region.Name{region.Name(wish)}
	}
	dp.route(r, ex)
	base := ""
	switch canonical := ex.decision.HostKind == region.Canonical; {
	case chooses && canonical:
		setChoiceCookie(h, region.Name(wish), choiceMaxAge)
		// Redirect even if this region was chosen, so that browsers without cookies stay here.
		near, ok := ex.snapshot.Map.Region(ex.decision.Nearest)
		if ok && (near.Name != dp.region() || wish == string(dp.region())) {
			base, rest = near.URLFor(ex.scheme), withParam(rest, chosenParam, wish)
		}
	case chooses && ex.snapshot.Map.CanonicalURL() == "": // a single edge has no other host to pass the choice to
	case chooses:
		if wish == "" {
			setRoutingCookie(h, "", 0)
		} else {
			setRoutingCookie(h, choseEarlier, choseEarlierMaxAge)
		}
		base, rest = ex.snapshot.Map.CanonicalURL(), withParam(rest, chooseParam, wish)
	case !canonical:
		setChoiceCookie(h, region.Name(chosen), passedMaxAge)
	}

	to := ex.prefix + rootedPath(r)
	if base != "" {
		to = strings.TrimSuffix(base, "/") + ex.regionalPrefix() + rootedPath(r)
	}
	if rest != "" {
		to += "?" + rest
	}
	ex.outcome.Action = string(route.Redirect)
	h["Location"] = []string{to}
	w.WriteHeader(http.StatusSeeOther)
	return true
}

// plainName reports whether name can be a region name, and so is safe in a cookie and a URL.
func plainName(name string) bool {
	return len(name) <= 32 && !strings.ContainsFunc(name, func(c rune) bool {
		return c != '-' && (c < '0' || c > '9') && (c < 'a' || c > 'z')
	})
}

func names(regions []region.Region) string {
	var list []string
	for _, r := range regions[:min(len(regions), 20)] {
		list = append(list, string(r.Name))
	}
	return strings.Join(list, ", ")
}

// cutParam removes one parameter and leaves the rest of the query unchanged.
func cutParam(query, name string) (rest, value string, found bool) {
	pairs := strings.Split(query, "&")
	kept := slices.DeleteFunc(pairs, func(pair string) bool {
		n, v, _ := strings.Cut(pair, "=")
		if n != name {
			return false
		}
		value, found = v, true
		return true
	})
	return strings.Join(kept, "&"), value, found
}

func withParam(query, name, value string) string {
	if query != "" {
		query += "&"
	}
	return query + name + "=" + value
}
