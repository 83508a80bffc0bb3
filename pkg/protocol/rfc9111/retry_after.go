package rfc9111

import (
	"net/http"
	"strings"
	"time"
)

// maxDelay is the longest delay that [RetryAfter] returns. It is the value to
// which a cache reduces delta-seconds that it cannot represent (§1.2.2).
const maxDelay = (1 << 31) * time.Second

// RetryAfter returns the delay in the Retry-After header (RFC 9110 §10.2.3) of a response received at now. It accepts
// seconds, HTTP-dates, and the fractional seconds that some servers send. A date in the past gives 0. ok is false if
// the header is absent or invalid.
//
// A date is taken relative to the response's Date, so the server's clock offset does not matter.
func RetryAfter(h http.Header, now time.Time) (delay time.Duration, ok bool) {
	value := strings.Trim(h.Get("Retry-After"), " \t")
	if at, isDate := ParseDate(value); isDate {
		if sent, dated := ParseDate(h.Get("Date")); dated {
			now = sent
		}
		return min(max(at.Sub(now), 0), maxDelay), true
	}
	seconds, fraction, decimal := strings.Cut(value, ".")
	if !digits(seconds) || (decimal && !digits(fraction)) {
		return 0, false
	}
	seconds = strings.TrimLeft(seconds, "0")
	if len(seconds) > 9 {
		return maxDelay, true
	}
	for _, c := range seconds {
		delay = delay*10 + time.Duration(c-'0')*time.Second
	}
	unit := time.Second
	for _, c := range fraction[:min(len(fraction), 9)] {
		unit /= 10
		delay += time.Duration(c-'0') * unit
	}
	return min(delay, maxDelay), true
}

// digits reports whether s is one or more ASCII digits.
func digits(s string) bool {
	return s != "" && strings.Trim(s, "0123456789") == ""
}
