package http_test

import (
	"fmt"
	"net/http"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/protocol/clientsig"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
	"mirrornet/pkg/util/limit/ratelimit"
)

func networks(texts ...string) (list []netip.Prefix) {
	for _, text := range texts {
		list = append(list, netip.MustParsePrefix(text))
	}
	return list
}

func setClasses(n *rig.Network, classes ...region.Class) {
	n.ChangeNetwork(func(network *region.Network) { network.Clients = classes })
}

// rateOf returns a response's status and X-RateLimit headers, such as "200, 3 of 4 in 3600 s". Doubled headers show.
func rateOf(r *rig.Response) string {
	field := func(name string) string { return strings.Join(r.Header.Values("X-RateLimit-"+name), "+") }
	if field("Limit")+field("Remaining")+field("Period")+field("Reset") == "" {
		return fmt.Sprint(r.Status)
	}
	return fmt.Sprintf("%d, %s of %s in %s s", r.Status, field("Remaining"), field("Limit"), field("Period"))
}

func wantRate(t *testing.T, what string, got *rig.Response, want string) {
	t.Helper()
	if rateOf(got) != want {
		t.Errorf("%s: got %s, want %s", what, rateOf(got), want)
	}
}

func TestClassesHaveTheirOwnRates(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		setClasses(n,
			region.Class{Name: "campus", Networks: networks("198.51.100.0/24", "2001:db8::/32"), PerHour: new(9)},
			region.Class{Name: "consortium", Networks: networks("203.0.113.0/24"), PerHour: new(0), PerSecond: new(0)},
			region.Class{Name: "guests", Networks: networks("198.51.0.0/16")},
			region.Class{Name: "robots", Networks: networks("198.51.100.64/26"), PerHour: new(0)},
			region.Class{Name: "students", Networks: networks("198.51.100.128/25"), PerHour: new(1), PerSecond: new(7)})
		e := n.Edge("europe-1", withClientLimits(edge.Limits{PerHour: 4, PerSecond: 2, Exempt: networks("198.51.100.250/32")}))

		for i, step := range []struct{ why, client, want string }{
			{"no class", "192.0.2.1", "200, 3 of 4 in 3600 s"},
			{"a class without rates", "198.51.1.1", "200, 3 of 4 in 3600 s"},
			{"a narrower network", "198.51.100.1", "200, 8 of 9 in 3600 s"},
			{"each client counts for itself", "198.51.100.2", "200, 8 of 9 in 3600 s"},
			{"NAT64 stands for the IPv4 address", "64:ff9b::198.51.100.1", "200, 7 of 9 in 3600 s"},
			{"the node's rate per second", "198.51.100.1", "429, 6 of 9 in 3600 s"},
			{"IPv6", "2001:db8::1", "200, 8 of 9 in 3600 s"},
			{"the same /64", "2001:db8::2", "200, 7 of 9 in 3600 s"},
			{"the narrowest network", "198.51.100.200", "200, 0 of 1 in 3600 s"},
			{"a rate below the node's", "198.51.100.200", "429, 0 of 1 in 3600 s"},
			{"only a rate per second", "198.51.100.65", "200, 1 of 2 in 1 s"},
			{"exempt", "198.51.100.250", "200"},
			{"no limit", "203.0.113.1", "200"},
			{"no limit", "203.0.113.1", "200"},
			{"no limit", "203.0.113.1", "200"},
		} {
			what := fmt.Sprintf("request %d, from %s (%s)", i+1, step.client, step.why)
			wantRate(t, what, e.From(step.client).Get("/thing/a"), step.want)
		}
	})
}

func TestClassIsLimitedOnANodeWithoutLimits(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		setClasses(n, region.Class{Name: "crawlers", Networks: networks("198.51.100.0/24"), PerSecond: new(1)})
		e := n.Edge("europe-1")

		wantRate(t, "another client", e.From("192.0.2.1").Get("/thing/a"), "200")
		wantRate(t, "the class", e.From("198.51.100.1").Get("/thing/a"), "200, 0 of 1 in 1 s")
		wantRate(t, "the class again", e.From("198.51.100.1").Get("/thing/a"), "429, 0 of 1 in 1 s")
	})
}

func TestOnlyAChangedLimitCountsAnew(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		campus := region.Class{Name: "campus", Networks: networks("198.51.100.0/24"), PerHour: new(20)}
		setClasses(n, campus)
		e := n.Edge("europe-1", withClientLimits(edge.Limits{PerHour: 10}))

		reconfigure := func(limits edge.Limits) {
			settings := e.Settings
			settings.Limits = limits
			if err := e.Reconfigure(settings); err != nil {
				t.Fatal(err)
			}
		}
		want := func(after, ofCampus, ofOthers string) {
			t.Helper()
			wantRate(t, "the campus, "+after, e.From("198.51.100.1").Get("/thing/a"), "200, "+ofCampus+" in 3600 s")
			wantRate(t, "another client, "+after, e.From("192.0.2.1").Get("/thing/a"), "200, "+ofOthers+" in 3600 s")
		}
		want("at first", "19 of 20", "9 of 10")

		setClasses(n, region.Class{Name: "abbey", Networks: networks("203.0.113.0/24"), PerHour: new(1)}, campus)
		want("after a further class", "18 of 20", "8 of 10")

		reconfigure(edge.Limits{PerHour: 10, PerSecond: 50, Exempt: networks("10.0.0.0/8")})
		want("after a rate per second", "17 of 20", "7 of 10")

		reconfigure(edge.Limits{PerHour: 12})
		want("after a new rate of the node", "16 of 20", "11 of 12")

		campus.PerHour = new(30)
		setClasses(n, campus)
		want("after a new rate of the class", "29 of 30", "10 of 12")

		setClasses(n)
		want("without classes", "11 of 12", "9 of 12")
	})
}

func TestEachCountedResponseTellsWhatIsLeft(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		const limit = 13
		n.Configure(withClientLimits(edge.Limits{PerHour: limit}))
		n.ChangeNetwork(func(network *region.Network) { network.API = "proxy" })
		europe, _ := n.Edge("europe-1"), n.Edge("asia-1")
		client := europe.From(rig.Japan.String())
		n.Skip(n.Now().Truncate(time.Hour).Add(time.Hour + 20*time.Minute).Sub(n.Now()))

		left := limit
		want := func(what string, got *rig.Response, status int) {
			t.Helper()
			left = max(0, left-1)
			wantRate(t, what, got, fmt.Sprintf("%d, %d of %d in 3600 s", status, left, limit))

			if reset := got.Header.Get("X-RateLimit-Reset"); reset != "2400" {
				t.Errorf("%s: the limit resets in %s s, want 2400", what, reset)
			}
			if exposed := got.Header.Get("Access-Control-Expose-Headers"); !strings.Contains(exposed, ratelimit.HeaderNames) {
				t.Errorf("%s: a website may read only %q", what, exposed)
			}
		}

		miss := client.Get("/thing/a")
		want("a miss", miss, 200)
		want("a hit", client.Get("/thing/a"), 200)
		want("HEAD", client.Do("HEAD", "/thing/a", ""), 200)
		want("a condition", client.Get("/thing/a", "If-None-Match", miss.Header.Get("ETag")), 304)
		want("a range", client.Get("/thing/a", "Range", "bytes=0-1"), 206)
		want("a batch", client.Post("/thing", `{"ids":["a","b"]}`), 200)
		want("a passed request", client.Do("DELETE", "/other", ""), 200)
		want("a bad callback", client.Get("/thing/a?callback=1;content-type=text/javascript"), 400)

		proxied := client.Get("/thing/b", "Host", "rest.test")
		want("a proxied request", proxied, 200)
		if served := proxied.Header.Get("Mirror-Region"); served != "asia" {
			t.Errorf("%s has served the client in Tokyo, want asia", served)
		}

		europe.Origin.Handle(rig.Respond(200, string(edgetest.Content(3<<20)), "Cache-Control", "max-age=60"))
		want("a long body", client.Get("/long"), 200)
		europe.Origin.Handle(rig.Respond(404, "{}", "Content-Type", "application/json"))
		want("the origin's error", client.Get("/thing/c"), 404)
		europe.Origin.Kill()
		want("the edge's error", client.Get("/thing/d"), 503)

		wantRate(t, "a page", client.Get("/-/status.json"), "200")
		want("the last request", client.Get("/thing/a"), 200)
		want("a refusal", client.Get("/thing/a"), 429)
	})
}

func TestFilesTellWhatIsLeft(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		site := edgetest.NewMirroredSite(t, n, edgetest.ShortFile)
		n.Configure(withClientLimits(edge.Limits{PerHour: 3}))
		_, asia := site.TwoRegions()
		client := asia.From("192.0.2.1")

		for _, step := range []struct{ target, byteRange, want string }{
			{edgetest.MirroredFile, "", "200, 2 of 3 in 3600 s"},
			{edgetest.MirroredFile, "bytes=1-2", "206, 1 of 3 in 3600 s"},
			{edgetest.MirroredFile + "2", "bytes=1-2", "206, 0 of 3 in 3600 s"},
			{edgetest.MirroredFile, "", "429, 0 of 3 in 3600 s"},
		} {
			fields := []string{"Origin", "https://viewer.test"}
			if step.byteRange != "" {
				fields = append(fields, "Range", step.byteRange)
			}

			got := client.Get(step.target, fields...)
			wantRate(t, step.target+" "+step.byteRange, got, step.want)

			exposed := got.Header.Get("Access-Control-Expose-Headers")
			if !strings.Contains(exposed, "Content-Range") || strings.Count(exposed, ratelimit.HeaderNames) != 1 {
				t.Errorf("%s: a website may read %q", step.want, exposed)
			}
		}
	})
}

// An API without a catalogue decides which websites may read its responses, and the limit must not change that.
func TestRateLimitOpensNoAPIToWebsites(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", rig.NoCatalogue, withClientLimits(edge.Limits{PerHour: 5}))

		closed := e.From("192.0.2.1").Get("/closed", "Origin", "https://site.test")
		wantRate(t, "a closed API", closed, "200, 4 of 5 in 3600 s")
		if exposed := closed.Header.Values("Access-Control-Expose-Headers"); exposed != nil {
			t.Errorf("a closed API exposes %q", exposed)
		}

		e.Origin.Handle(rig.Respond(200, "x", "Access-Control-Allow-Origin", "https://site.test"))
		open := e.From("192.0.2.1").Get("/open", "Origin", "https://site.test")
		if exposed := open.Header.Get("Access-Control-Expose-Headers"); exposed != ratelimit.HeaderNames {
			t.Errorf("an open API exposes %q, want %q", exposed, ratelimit.HeaderNames)
		}
	})
}

func TestClientLearnsTheNearerLimit(t *testing.T) {
	keys, err := clientsig.New([][]byte{[]byte("secret of edges and origin")})
	if err != nil {
		t.Fatal(err)
	}

	for originLeaves, want := range map[string]string{"3": "200, 3 of 70 in 60 s", "5": "200, 4 of 5 in 3600 s"} {
		rig.RunCase(t, originLeaves, func(t *testing.T, n *rig.Network) {
			n.Origin("origin", rig.Respond(200, "{}", "Content-Type", "application/json", "X-RateLimit-Limit", "70",
				"X-RateLimit-Remaining", originLeaves, "X-RateLimit-Period", "60", "X-RateLimit-Reset", "9"))
			e := n.Edge("europe-1", withClientLimits(edge.Limits{PerHour: 5}),
				func(c *rig.Config) { c.ClientKeys = func() *clientsig.Keys { return keys } })

			wantRate(t, "a miss", e.From("192.0.2.1").Get("/thing/a"), want)
			wantRate(t, "a passed request", e.From("192.0.2.2").Do("DELETE", "/other", ""), want)

			hit := e.From("192.0.2.3").Get("/thing/a")
			wantRate(t, "another client's hit", hit, "200, 4 of 5 in 3600 s")
			if exposed := hit.Header.Get("Access-Control-Expose-Headers"); strings.Count(exposed, ratelimit.HeaderNames) != 1 {
				t.Errorf("a website may read %q", exposed)
			}
		})
	}
}

func TestSharedFetchGivesEachClientItsOwnRate(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		setClasses(n,
			region.Class{Name: "campus", Networks: networks("198.51.100.0/24"), PerHour: new(9)},
			region.Class{Name: "consortium", Networks: networks("203.0.113.0/24"), PerHour: new(0)})
		origin := n.Origin("origin", rig.After(500*time.Millisecond, rig.Echo))
		e := n.Edge("europe-1", withClientLimits(edge.Limits{PerHour: 4}))

		start := func(client string) <-chan *rig.Response {
			defer synctest.Wait()
			return e.From(client).Start(e.From(client).NewRequest(http.MethodGet, "/thing/a", nil))
		}
		leader, campus, consortium := start("192.0.2.1"), start("198.51.100.1"), start("203.0.113.1")

		wantRate(t, "the first client", <-leader, "200, 3 of 4 in 3600 s")
		wantRate(t, "the campus", <-campus, "200, 8 of 9 in 3600 s")
		wantRate(t, "the consortium", <-consortium, "200")
		wantRate(t, "a later hit", e.From("203.0.113.1").Get("/thing/a"), "200")
		if origin.Count() != 1 {
			t.Errorf("the origin got %d requests, want 1", origin.Count())
		}
	})
}

func TestFastPathFollowsTheClasses(t *testing.T) {
	const limited, free = "X-Forwarded-For: 192.0.2.1", "X-Forwarded-For: 203.0.113.1"

	n := rig.New(t)
	consortium := region.Class{Name: "consortium", Networks: networks("203.0.113.0/24"), PerHour: new(0)}
	setClasses(n, consortium)
	c := n.Edge("europe-1", rig.FastPath, withClientLimits(edge.Limits{PerHour: 9})).DialFastPath("127.0.0.1")

	want := func(what, client, rate string, byFastPath bool) {
		t.Helper()
		got := c.Do("GET", "/thing/a", client)
		wantRate(t, what, got, rate)
		if got.ByFastPath != byFastPath {
			t.Errorf("%s: the fast path has served it: %t", what, got.ByFastPath)
		}
	}

	// These hits record the alias.
	for left := 8; left > 5; left-- {
		want("a limited client", limited, fmt.Sprintf("200, %d of 9 in 3600 s", left), false)
	}
	want("a limited client", limited, "200, 5 of 9 in 3600 s", true)
	want("a class without a limit", free, "200", true)

	consortium.PerHour = new(2)
	setClasses(n, consortium)
	want("the class with a new limit", free, "200, 1 of 2 in 3600 s", false)
}

func TestUncountedHitsTellNoRate(t *testing.T) {
	const client = "X-Forwarded-For: 198.51.100.1"

	n := rig.New(t)
	setClasses(n, region.Class{Name: "campus", Networks: networks("198.51.100.0/24"), PerHour: new(9)})
	e := n.Edge("europe-1", rig.FastPath, withClientLimits(edge.Limits{PerHour: 4, MissesOnly: true}))
	c := e.DialFastPath("127.0.0.1")

	wantRate(t, "a miss", c.Do("GET", "/thing/a", client), "200, 8 of 9 in 3600 s")
	normal, fast := c.Warm("GET", "/thing/a", client)
	wantRate(t, "a hit", normal, "200")
	wantRate(t, "a hit on the fast path", fast, "200")
	wantRate(t, "the next miss", c.Do("GET", "/thing/b", client), "200, 7 of 9 in 3600 s")
}

func TestPublicRoutesNameNoClass(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		setClasses(n, region.Class{Name: "campus", Networks: networks("198.51.100.0/24"), PerHour: new(9)})
		e := n.Edge("europe-1")

		for _, path := range []string{"/-/status.json", "/.well-known/mirrors.json", "/-/route"} {
			got := e.From("198.51.100.7").Get(path)
			if got.Status != 200 || strings.Contains(got.Body, "campus") || strings.Contains(got.Body, "198.51.100.0") {
				t.Errorf("%s: got %v", path, got)
			}
		}
	})
}
