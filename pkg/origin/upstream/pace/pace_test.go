package pace

import (
	"net/http"
	"testing"
	"time"
)

// Ensembl sends decimal seconds, other APIs an HTTP-date.
func TestEveryFormOfRetryAfter(t *testing.T) {
	now := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	for value, want := range map[string]time.Duration{
		"40":                            40 * time.Second,
		"40.0":                          40 * time.Second,
		"Fri, 02 Jan 2026 03:05:05 GMT": time.Minute,
		"0":                             time.Second,
		"soon":                          time.Second,
	} {
		p := New(0)
		permit, _ := p.Take(now)
		p.Finish(permit, &http.Response{StatusCode: 429, Header: http.Header{"Retry-After": {value}}}, true, now)

		if _, got := p.Take(now); got != want {
			t.Errorf("%q: requests are held for %v, want %v", value, got, want)
		}
	}
}

func FuzzPace(f *testing.F) {
	f.Add("55000", "54999", "1800.5", "3600", "2", 200)
	f.Add("-1", "NaN", "1e999", "0", "99999999999999999999", 429)
	f.Fuzz(func(t *testing.T, limit, remaining, reset, period, after string, status int) {
		resp := &http.Response{StatusCode: status, Header: http.Header{"X-Ratelimit-Limit": {limit},
			"X-Ratelimit-Remaining": {remaining}, "X-Ratelimit-Reset": {reset}, "X-Ratelimit-Period": {period},
			"Retry-After": {after}}}

		p, now := New(0), time.Now()
		permit, _ := p.Take(now)
		p.Finish(permit, resp, Refuses(resp), now)

		permit, wait := p.Take(now)
		if (permit == nil) != (wait > 0) || wait > longestWait+time.Second {
			t.Errorf("permit %v, wait %s", permit, wait)
		}
	})
}
