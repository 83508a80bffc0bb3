package trail

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

var (
	origin = Source{Name: "http://192.0.2.1"}
	parent = Source{Name: "europe-1", IsNode: true}
)

func listOf(t *Trail) List { return t.List("asia-1", func(string) string { return "origin-1" }) }

func TestWhatATryShows(t *testing.T) {
	const behind = `route;dur=0.01, try;dur=7;desc="europe-1 asked origin-2: dns_error"`

	for want, c := range map[string]struct {
		source Source
		end    func(*Try)
	}{
		"asia-1 asked origin-1: unanswered after 3000 ms": {origin, func(*Try) {}},
		"asia-1 asked origin-1: unanswered after 1000 ms": {origin, func(try *Try) { try.Fail("") }},
		"asia-1 asked origin-1: dns_error after 1000 ms":  {origin, func(try *Try) { try.Fail("dns_error") }},
		"asia-1 asked origin-1: 200 after 1000 ms":        {origin, func(try *Try) { try.Respond(200, []string{behind}) }},

		"asia-1 asked europe-1: 503 after 1000 ms; europe-1 asked origin-2: dns_error after 7 ms": {parent,
			func(try *Try) { try.Respond(503, []string{behind}) }},

		"asia-1 asked origin-1: 200 (body broke off) after 1500 ms": {origin, func(try *Try) {
			try.Respond(200, nil)
			try.Read(500 * time.Millisecond)
			try.Note("body broke off")
			try.Note("invalid")
		}},
	} {
		synctest.Test(t, func(t *testing.T) {
			var own Trail
			try := own.Start(c.source)
			time.Sleep(time.Second)
			c.end(try)
			time.Sleep(2 * time.Second)

			if got := listOf(&own).String(); got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}

func TestRequestAdoptsOnlyWhatItHasWaitedFor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var own, leader Trail
		leader.Start(origin).Fail("dns_error")
		leader.Start(parent).Respond(200, nil) // its body still arrives
		time.Sleep(time.Second)

		own.Adopt(&leader, time.Now())
		own.Adopt(&leader, time.Now())
		own.Adopt(nil, time.Now())

		if got, want := listOf(&own).String(), "asia-1 asked europe-1: 200 after 0 ms"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	})
}

func TestLongListKeepsBothEnds(t *testing.T) {
	var far, near Trail
	for i := range 40 {
		far.Start(origin).Respond(500+i, nil)
	}
	near.Start(parent).Respond(503, []string{listOf(&far).ServerTiming()})

	list := listOf(&near)
	first, last := list.Items[1].Result, list.Items[len(list.Items)-1].Result
	if len(list.Items) != maxItems || list.Omitted != 41-maxItems || first != "500" || last != "539" {
		t.Errorf("got %s", list)
	}
	if !strings.Contains(list.String(), fmt.Sprint(list.Omitted, " more")) {
		t.Errorf("%q does not tell that it is cut", list)
	}
}

func FuzzParse(f *testing.F) {
	f.Add(`try;dur=2418;desc="asia-1 asked europe-1: 200 (other data)", more;desc=3, cache;desc="hit";dur=0.1`)
	f.Add(`try;dur=1;desc="a asked http://192.0.2.1: 200"`)
	f.Add("try;dur=99999999999999999999;desc=\"a asked b: \r\n\"")

	f.Fuzz(func(t *testing.T, value string) {
		list := parse([]string{value})
		written := list.ServerTiming()

		if len(list.Items) > maxItems || strings.ContainsAny(written, "/\\\r\n") {
			t.Errorf("%q gives %q", value, written)
		}
		if again := parse([]string{written}); !reflect.DeepEqual(again, list) {
			t.Errorf("%q gives %v, and then %v", value, list, again)
		}
	})
}
