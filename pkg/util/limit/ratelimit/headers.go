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

	for _, f := range v.fields() {
		h.Set(f.name, strconv.Itoa(f.value))
	}
}

// AppendLines appends the headers of [Verdict.Report] as lines of HTTP/1.1.
func (v Verdict) AppendLines(b []byte) []byte {
	for _, f := range v.fields() {
		b = append(b, f.name...)
		b = append(b, ": "...)
		b = strconv.AppendInt(b, int64(f.value), 10)
		b = append(b, "\r\n"...)
	}
	return b
}

// field is a header. Its name is spelt as net/http sends it.
type field struct {
	name  string
	value int
}

func (v Verdict) fields() [4]field {
	return [...]field{
		{"X-Ratelimit-Limit", v.Limit},
		{"X-Ratelimit-Period", int(v.Period / time.Second)},
		{"X-Ratelimit-Remaining", v.Remaining},
		{"X-Ratelimit-Reset", int(math.Ceil(v.Reset.Seconds()))},
	}
}
