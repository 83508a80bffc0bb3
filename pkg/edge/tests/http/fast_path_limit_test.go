package http_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/test/sim/rig"
	"mirrornet/pkg/util/limit/ratelimit"
)

func TestFastPathCountsEachRequestOnce(t *testing.T) {
	const first, second = "X-Forwarded-For: 192.0.2.1", "X-Forwarded-For: 192.0.2.2"

	n := rig.New(t)
	n.Skip(n.Now().Truncate(time.Hour).Add(time.Hour).Sub(n.Now()))
	c := n.Edge("europe-1", rig.FastPath, withClientLimits(edge.Limits{PerHour: 8, PerSecond: 4})).
		DialFastPath("127.0.0.1")

	want := func(what, client, target string, status, left int, byFastPath bool) {
		t.Helper()
		got := c.Do("GET", target, client)
		wantRate(t, what, got, fmt.Sprintf("%d, %d of 8 in 3600 s", status, left))
		if got.ByFastPath != byFastPath {
			t.Errorf("%s: the fast path has served it: %t", what, got.ByFastPath)
		}
	}

	want("a miss", first, "/thing/a", 200, 7, false)
	want("a first hit", first, "/thing/a", 200, 6, false)
	want("the hit that is recorded", first, "/thing/a", 200, 5, false)
	want("a repeated hit", first, "/thing/a", 200, 4, true)
	want("one too many in a second", first, "/thing/a", 429, 3, false)
	want("another client", second, "/thing/a", 200, 7, true)

	n.Skip(time.Second)
	want("the next second", first, "/thing/a", 200, 2, true)
	want("a miss between hits", first, "/thing/b", 200, 1, false)
	want("the last of the hour", first, "/thing/a", 200, 0, true)
	want("one too many in an hour", first, "/thing/a", 429, 0, false)

	if reset := c.Do("GET", "/thing/a", second).Header.Get("X-RateLimit-Reset"); reset != "3599" {
		t.Errorf("the limit resets in %s s, want 3599", reset)
	}
}

func TestFastPathShowsTheLimitToTheSameWebsites(t *testing.T) {
	for name, c := range map[string]struct {
		options []rig.Option
		fields  []string // of the origin's response
		want    int      // how often the headers are exposed
	}{
		"an API with a catalogue": {want: 1},
		"a closed API":            {options: []rig.Option{rig.NoCatalogue}},
		"an open API": {options: []rig.Option{rig.NoCatalogue}, fields: []string{"Access-Control-Allow-Origin", "*"},
			want: 1},
		"an API that exposes them itself": {options: []rig.Option{rig.NoCatalogue}, want: 1,
			fields: []string{"Access-Control-Allow-Origin", "*", "Access-Control-Expose-Headers", ratelimit.HeaderNames}},
	} {
		t.Run(name, func(t *testing.T) {
			e := rig.New(t).Edge("europe-1", append(c.options, rig.FastPath, withClientLimits(edge.Limits{PerHour: 99}))...)
			e.Origin.Handle(rig.Respond(200, "{}", append(c.fields, "Cache-Control", "max-age=60")...))
			normal, fast := e.DialFastPath("127.0.0.1").Warm("GET", "/thing/a", "Origin: https://site.test",
				"X-Forwarded-For: 192.0.2.1")
			wantRate(t, "the fast path", fast, "200, 95 of 99 in 3600 s")

			exposed := func(r *rig.Response) string { return strings.Join(r.Header["Access-Control-Expose-Headers"], ", ") }
			if exposed(fast) != exposed(normal) || strings.Count(exposed(fast), ratelimit.HeaderNames) != c.want {
				t.Errorf("the fast path exposes %q, and the handler %q", exposed(fast), exposed(normal))
			}
		})
	}
}

// The alias is recorded for an exempt client.
func TestHitAtThePathOfAPageStaysFree(t *testing.T) {
	limits := edge.Limits{PerHour: 1, Exempt: networks("192.0.2.1/32")}
	e := rig.New(t).Edge("europe-1", rig.FastPath, rig.NoCatalogue, withClientLimits(limits))
	e.Origin.Handle(rig.Respond(200, "home", "Cache-Control", "max-age=60"))
	c := e.DialFastPath("127.0.0.1")
	c.Warm("GET", "/", "X-Forwarded-For: 192.0.2.1")

	for range 2 {
		wantRate(t, "the API's own page", c.Do("GET", "/", "X-Forwarded-For: 192.0.2.2"), "200")
	}
}
