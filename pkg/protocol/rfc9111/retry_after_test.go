package rfc9111

import (
	"net/http"
	"testing"
	"time"
)

func TestRetryAfter(t *testing.T) {
	now := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	for _, tc := range []struct {
		value, date string
		want        time.Duration
		ok          bool
	}{
		{value: "40", want: 40 * time.Second, ok: true},
		{value: "40.0", want: 40 * time.Second, ok: true},
		{value: "0.25", want: 250 * time.Millisecond, ok: true},
		{value: " 7 ", want: 7 * time.Second, ok: true},
		{value: "0", ok: true},
		{value: "0010", want: 10 * time.Second, ok: true},
		{value: "0.12345678901234567890", want: 123456789, ok: true},
		{value: "9999999999", want: maxDelay, ok: true},
		{value: "99999999999999999999999999", want: maxDelay, ok: true},
		{value: "Fri, 02 Jan 2026 03:05:05 GMT", want: time.Minute, ok: true},
		{value: "Friday, 02-Jan-26 03:05:05 GMT", want: time.Minute, ok: true},
		{value: "Fri, 02 Jan 2026 03:04:00 GMT", ok: true},
		{value: "Fri, 02 Jan 2026 05:01:00 GMT", date: "Fri, 02 Jan 2026 05:00:00 GMT", want: time.Minute, ok: true},
		{value: ""}, {value: "-5"}, {value: "+5"}, {value: "5s"}, {value: "5."}, {value: ".5"}, {value: "1e3"},
		{value: "NaN"}, {value: "5, 6"}, {value: "soon"},
	} {
		h := http.Header{"Retry-After": {tc.value}}
		if tc.date != "" {
			h.Set("Date", tc.date)
		}
		if got, ok := RetryAfter(h, now); got != tc.want || ok != tc.ok {
			t.Errorf("%q: %v %v, want %v %v", tc.value, got, ok, tc.want, tc.ok)
		}
	}
	if _, ok := RetryAfter(http.Header{}, now); ok {
		t.Error("an absent field was read")
	}
}

func FuzzRetryAfter(f *testing.F) {
	for _, s := range []string{"40.0", "Fri, 02 Jan 2026 03:05:05 GMT", "99999999999", "-1", "1.2.3"} {
		f.Add(s, s)
	}
	f.Fuzz(func(t *testing.T, value, date string) {
		d, ok := RetryAfter(http.Header{"Retry-After": {value}, "Date": {date}}, time.Unix(1e9, 0))
		if d < 0 || d > maxDelay || !ok && d != 0 {
			t.Errorf("%q: %v %v", value, d, ok)
		}
	})
}
