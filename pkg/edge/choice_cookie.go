package edge

import (
	"net/http"
	"strings"
	"time"

	"mirrornet/pkg/protocol/region"
)

// This file reads and writes the routing cookie. choice.go describes how a user's choice of a region gets into it.

// routingCookie keeps a user's setting for routing. Ensembl's own redirect uses the same name. The canonical host and
// each region's host have their own:
//
//	value    host       lasts    means
//	to-asia  canonical  30 days  the user has chosen the region asia
//	to-asia  regional   30 days  the same, as a copy for that host's pages
//	to-      canonical  30 days  the user has returned to automatic routing
//	no       both       a day    do not redirect; redirect=no sets it, in place of any other value
//
// It is never part of a cache key. It is removed from a forwarded request unless its path is a page's, because another
// region needs it to render a page. A request on such a path that goes to the API, such as a POST, keeps it too.
const routingCookie = "redirect_mirror"

// Values of routingCookie.
const (
	noRedirects = "no"
	toRegion    = "to-" // a region's name follows
)

const choiceMaxAge = 30 * 24 * time.Hour

// ownCookie reports whether a Cookie header may contain the network's cookie.
func ownCookie(line string) bool { return strings.Contains(line, routingCookie) }

// readRoutingCookie returns whether the routing cookie disables redirects, and which region it chooses, if any.
func readRoutingCookie(r *http.Request) (forbidsRedirects bool, chosen region.Name) {
	c, err := r.Cookie(routingCookie)
	if err != nil {
		return false, ""
	}
	if c.Value == noRedirects {
		return true, ""
	}

	// The name is copied into URLs and pages, so the client must not be able to put other text there.
	name, isChoice := strings.CutPrefix(c.Value, toRegion)
	if isChoice && isSafeRegionName(name) {
		return false, region.Name(name)
	}
	return false, ""
}

// hasChosen reports whether the routing cookie holds a choice, even an empty one.
func hasChosen(r *http.Request) bool {
	c, err := r.Cookie(routingCookie)
	if err != nil {
		return false
	}

	name, isChoice := strings.CutPrefix(c.Value, toRegion)
	return isChoice && isSafeRegionName(name)
}

// isSafeRegionName reports whether name is empty or can be a region's name. It is then safe in a cookie and in a URL.
func isSafeRegionName(name string) bool {
	return len(name) <= 32 && strings.Trim(name, "abcdefghijklmnopqrstuvwxyz0123456789-") == ""
}

// setRoutingCookie adds the routing cookie to a response header. An empty value deletes the cookie.
func setRoutingCookie(h http.Header, value string, lifetime time.Duration) {
	c := http.Cookie{Name: routingCookie, Value: value, Path: "/", MaxAge: int(lifetime / time.Second),
		SameSite: http.SameSiteLaxMode}
	if value == "" {
		c.MaxAge = -1
	}
	h.Add("Set-Cookie", c.String())
}

func deleteRoutingCookie(h http.Header) { setRoutingCookie(h, "", 0) }

// setChoiceCookie stores a choice in the routing cookie. An empty name means automatic routing, which needs no cookie.
func setChoiceCookie(h http.Header, chosen region.Name) {
	if chosen == "" {
		deleteRoutingCookie(h)
		return
	}
	setRoutingCookie(h, toRegion+string(chosen), choiceMaxAge)
}

// clearRoutingCookie deletes the routing cookie if the user opens a URL with redirect=force. The cookie would otherwise
// keep the next page from the nearest region.
func (ex *exchange) clearRoutingCookie(r *http.Request, h http.Header) {
	if ex.steering.redirect != "force" {
		return
	}

	// A script's request must not change the user's setting.
	if !ex.navigation {
		return
	}

	// Set-Cookie makes a response private, so it is sent only if there is a cookie to delete.
	if _, err := r.Cookie(routingCookie); err == nil {
		deleteRoutingCookie(h)
	}
}
