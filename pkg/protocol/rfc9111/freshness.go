package rfc9111

import (
	"net/http"
	"strings"
	"sync/atomic"
	"time"
)

// maxHeuristic is the cap on heuristic lifetimes.
const maxHeuristic = 24 * time.Hour

// FreshnessLifetime returns how long resp is fresh after its generation (§4.2.1). An explicit lifetime comes from
// CDN-Cache-Control (RFC 9213), or else from s-maxage, max-age or Expires. An invalid value counts as 0. Without an
// explicit lifetime, the result is a tenth of the time since Last-Modified, at most a day (§4.2.2).
func FreshnessLifetime(resp Response) (d time.Duration, explicit bool) {
	return freshnessLifetime(resp, parseResponse(resp.Header))
}

func freshnessLifetime(resp Response, d responseDirectives) (time.Duration, bool) {
	switch expires := resp.Header["Expires"]; {
	case d.sMaxAge.set:
		return d.sMaxAge.d, true
	case d.maxAge.set:
		return d.maxAge.d, true
	case len(expires) > 0 && !d.targeted:
		var shortest delta
		for _, s := range expires {
			var life time.Duration // invalid: expired (§5.3)
			if t, ok := ParseDate(s); ok {
				life = max(0, t.Sub(date(resp)))
			}
			shortest.keepMin(min(life, maxDelta))
		}
		return shortest.d, true
	}
	if !d.public && !heuristicallyCacheable(resp.Status) {
		return 0, false
	}
	modified, ok := ParseDate(resp.Header.Get("Last-Modified"))
	if !ok {
		return 0, false
	}
	return min(max(0, date(resp).Sub(modified)/10), maxHeuristic), false
}

// CurrentAge estimates the time since the origin generated or validated resp (§4.2.3). The result is never negative.
func CurrentAge(resp Response, now time.Time) time.Duration {
	var apparent, delay time.Duration
	if t, ok := ParseDate(first(resp.Header, "Date")); ok {
		apparent = max(0, resp.ResponseTime.Sub(t))
	}
	if !resp.RequestTime.IsZero() {
		delay = min(max(0, resp.ResponseTime.Sub(resp.RequestTime)), maxDelta)
	}
	corrected := StatedAge(resp.Header) + delay
	resident := max(0, now.Sub(resp.ResponseTime)-resp.ClockSet)
	// Cap both terms, because a sum of saturated durations would overflow.
	return min(max(apparent, corrected), maxDelta) + min(resident, maxDelta)
}

// StatedAge parses the first member of Age (§5.1). It returns 0 if that is not a number.
func StatedAge(h http.Header) time.Duration {
	lines := h["Age"]
	if len(lines) == 0 {
		return 0
	}
	member, _, _ := strings.Cut(lines[0], ",")
	age, _ := deltaSeconds(strings.Trim(member, " \t"))
	return age
}

// first is like h.Get for a name in canonical form, and faster.
func first(h http.Header, name string) string {
	if values := h[name]; len(values) > 0 {
		return values[0]
	}
	return ""
}

// date returns the Date of resp, or the time of receipt if Date is missing or invalid (RFC 9110 §6.6.1).
func date(resp Response) time.Time {
	if t, ok := ParseDate(first(resp.Header, "Date")); ok {
		return t
	}
	return resp.ResponseTime
}

// ParseDate parses the three forms of an HTTP-date (RFC 9110 §5.6.7), ignoring case. Unlike [http.ParseTime], it
// rejects other time zones, one-digit hours and repeated spaces.
func ParseDate(s string) (time.Time, bool) {
	if last := lastDate.Load(); last != nil && last.text == s {
		return last.time, true
	}
	t, ok := parseDate(s)
	if ok {
		lastDate.Store(&parsedDate{strings.Clone(s), t}) // s may point into a long record
	}
	return t, ok
}

// lastDate is the last valid date. One request needs a date several times, and all responses of one second share it.
var lastDate atomic.Pointer[parsedDate]

type parsedDate struct {
	text string
	time time.Time
}

func parseDate(s string) (time.Time, bool) {
	s = strings.Trim(s, " \t")
	const imf, asctime = "Mon, 02 Jan 2006 15:04:05 GMT", "Mon Jan  2 15:04:05 2006"
	switch {
	case len(s) == len(imf):
		if !sameShape(s, imf) {
			return time.Time{}, false
		}
		t, err := time.Parse(http.TimeFormat, s[:len(s)-3]+"GMT")
		return t, err == nil
	case len(s) == len(asctime):
		if !sameShape(s, asctime) && !sameShape(s, "Mon Jan 02 15:04:05 2006") {
			return time.Time{}, false
		}
		t, err := time.Parse(time.ANSIC, s)
		return t, err == nil
	}
	_, rest, ok := strings.Cut(s, ", ")
	if !ok || !sameShape(rest, "02-Jan-06 15:04:05 GMT") {
		return time.Time{}, false
	}
	t, err := time.Parse(time.RFC850, s[:len(s)-3]+"GMT")
	return t, err == nil
}

// sameShape reports whether s has digits and letters in the same positions as like. Other bytes and the zone GMT must
// be equal.
func sameShape(s, like string) bool {
	if len(s) != len(like) {
		return false
	}
	for i := range len(s) {
		a, b := class(s[i]), class(like[i])
		if a != b {
			return false
		}
	}
	return !strings.HasSuffix(like, "GMT") || strings.EqualFold(s[len(s)-3:], "GMT")
}

func class(c byte) byte {
	switch {
	case '0' <= c && c <= '9':
		return '0'
	case 'a' <= c && c <= 'z', 'A' <= c && c <= 'Z':
		return 'a'
	}
	return c
}
