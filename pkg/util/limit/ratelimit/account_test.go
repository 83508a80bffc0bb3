package ratelimit

import (
	"net/netip"
	"testing"
	"time"
)

func TestAccountTakesBackOnlyWhatItHasCounted(t *testing.T) {
	now := time.Unix(0, 0)
	limiter, err := New(Config{Windows: Ensembl(4, 2), Now: func() time.Time { return now }})
	if err != nil {
		t.Fatal(err)
	}
	client := netip.MustParseAddr("192.0.2.1")
	account := limiter.Account(client)

	want := func(what string, got Verdict, isAllowed bool, remaining int) {
		t.Helper()
		if got.Allowed != isAllowed || got.Remaining != remaining {
			t.Errorf("%s: got %+v, want allowed %t and %d remaining", what, got, isAllowed, remaining)
		}
	}

	want("the first request", account.Take(), true, 3)
	account.TakeBack()
	account.TakeBack()
	want("that request again, by the limiter", limiter.Take(t.Context(), client), true, 3)
	want("the second", account.Take(), true, 2)
	want("one too many in a second", account.Take(), false, 1)

	// The new second must not gain from a request of the old one.
	now = now.Add(time.Second)
	want("the next second", limiter.Take(t.Context(), client), true, 0)
	account.TakeBack()
	want("the last of the hour", account.Take(), true, 0)

	want("one too many in an hour", account.Take(), false, 0)
	account.TakeBack()
	want("that request again", account.Take(), false, 0)
}
