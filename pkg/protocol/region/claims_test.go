package region

import (
	"net/netip"
	"testing"
)

func TestAnnouncedURLMustMatchWhole(t *testing.T) {
	allowed := Announced{URLs: []string{"https://one.test", "https://*.many.test:81"}}

	for url, want := range map[string]bool{
		"https://one.test": true, "https://one.test.other": false, "https://one.test:81": false,
		"http://one.test": false, "https://a.one.test": false, "https://a.many.test:81": true,
		"https://a.many.test": false, "https://a.many.test:811": false, "https://a.b.many.test:81": false,
		"https://many.test:81": false, "http://a.many.test:81": false,
	} {
		if allowed.AllowsURL(url) != want {
			t.Errorf("%s: want %v", url, want)
		}
	}
}

func TestAnnouncedNetworkMustLieInAnAllowedOne(t *testing.T) {
	allowed := Announced{Networks: []netip.Prefix{netip.MustParsePrefix("10.0.0.0/16")}}

	for text, want := range map[string]int{"10.0.0.0/16": 1, "10.0.128.0/17": 1, "10.0.0.0/15": 0, "10.1.0.0/16": 0} {
		r := Region{Serves: Rules{Networks: []netip.Prefix{netip.MustParsePrefix(text)}}}
		if notes := dropForbidden(&r, allowed); len(r.Serves.Networks) != want || len(notes) != 1-want {
			t.Errorf("%s: %v, %q", text, r.Serves.Networks, notes)
		}
	}
}

func TestFiveContinentsAreMostOfTheWorld(t *testing.T) {
	all := []string{"AF", "AS", "EU", "NA", "OC"}
	if four, five := claimsAll(Rules{Continents: all[:4]}), claimsAll(Rules{Continents: all}); four != "" || five == "" {
		t.Errorf("%q, %q", four, five)
	}
}

func TestAnnouncedHTTPURLMustBeAllowed(t *testing.T) {
	for pattern, want := range map[string]string{"http://*.a.test": "http://b.a.test", "https://*.a.test": ""} {
		r := Region{HTTPURL: "http://b.a.test"}
		dropForbidden(&r, Announced{URLs: []string{pattern}})
		if r.HTTPURL != want {
			t.Errorf("%s: %q", pattern, r.HTTPURL)
		}
	}
}

func TestEveryLimitIsLowerThanNone(t *testing.T) {
	for pair, want := range map[[2]float64]bool{{1, 0}: true, {1, 2}: true, {2, 2}: false, {0, 1}: false, {0, 0}: false} {
		if isLowerLimit(pair[0], pair[1]) != want {
			t.Errorf("%v: want %v", pair, want)
		}
	}
}

// Nodes of different versions must break a tie alike.
func TestHigherDigestBreaksATie(t *testing.T) {
	vote := func(digest string) ballot { return ballot{digest: digest, outcomes: []*Outcome{{}}} }
	o := overlay{texts: []ballot{vote("b"), vote("c"), vote("a")}}
	if got := o.ballots()[0].winner().digest; got != "c" {
		t.Error(got)
	}
}
