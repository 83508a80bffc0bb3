package ratelimit

import (
	"math"
	"net/http"
	"strconv"
	"time"
)

// HeaderNames lists the headers that [Verdict.Report] sets, in the form of Access-Control-Expose-Headers.
const HeaderNames = "X-RateLimit-Limit, X-RateLimit-Period, X-RateLimit-Remaining, X-RateLimit-Reset"

// Report tells the client its limit, in the headers of rest.ensembl.org. Reset and Period are in seconds.
//
// h may already have those of another server's limit. They stay unless they leave the client more requests, because a
// client must pace itself by the limit that it will meet first.
func (v Verdict) Report(h http.Header) {
	others, err := strconv.ParseFloat(h.Get("X-RateLimit-Remaining"), 64)
	if err == nil && others <= float64(v.Remaining) {
		return
	}

	h.Set("X-RateLimit-Limit", strconv.Itoa(v.Limit))
	h.Set("X-RateLimit-Remaining", strconv.Itoa(v.Remaining))
	h.Set("X-RateLimit-Reset", strconv.Itoa(int(math.Ceil(v.Reset.Seconds()))))
	h.Set("X-RateLimit-Period", strconv.Itoa(int(v.Period/time.Second)))
}
