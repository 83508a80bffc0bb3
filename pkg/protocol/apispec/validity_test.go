package apispec

import (
	"net/http"
	"strings"
	"testing"
)

func TestNoncharactersAreNoValidText(t *testing.T) {
	for r, want := range map[rune]bool{0xFDCF: true, 0xFDD0: false, 0xFDEF: false, 0xFDF0: true, 0xFFFD: true,
		0xFFFE: false, 0x1FFFF: false} {
		if ValidQuery(Values{{"a", string(r)}}) != want || ValidQuery(Values{{string(r), "a"}}) != want {
			t.Errorf("%U: want %v", r, want)
		}
	}
}

func TestAskedTypes(t *testing.T) {
	for _, c := range [][4]string{ // the method, the parameter, Accept, and the types
		{"GET", "0", "a/b", "a/b"},
		{"GET", "c/d", "a/b", "c/d a/b"},
		{"POST", "c/d", "a/b", "a/b"},
		{"POST", CSV, "a/b", CSV + " a/b"},
		{"GET", "", `a/b;x="\",c/d", e/f`, "a/b e/f"},
		{"GET", "", `a/b;x="c/d,\`, "a/b"},
		{"GET", "", `a/b;q="0.1", c/d;q=.5, e/f;x=1;q=0`, "e/f c/d a/b"},
	} {
		if got := strings.Join(Asked(c[0], c[1], "", http.Header{"Accept": {c[2]}}), " "); got != c[3] {
			t.Errorf("%q: %s", c, got)
		}
	}
}

func TestFaultsOfADeclaration(t *testing.T) {
	for want, change := range map[string]func(*Endpoint){
		"declared by both":         func(e *Endpoint) { e.Aliases = []string{"/a"} },
		"end it without one":       func(e *Endpoint) { e.Path = "/b/" },
		"does not declare in path": func(e *Endpoint) { e.Path, e.Params = "/{x}", []Param{{Name: "x", In: InQuery}} },
		"negative":                 func(e *Endpoint) { e.Freshness.Negative = -1 },
	} {
		c := &Catalogue{Endpoints: []Endpoint{{ID: "a", Method: "GET", Path: "/a", Formats: []string{JSON}},
			{ID: "b", Method: "GET", Path: "/b", Formats: []string{JSON}}}}
		change(&c.Endpoints[1])
		if _, err := NewIndex(c); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}

func TestUnknownScopeMatchesNoFingerprint(t *testing.T) {
	for field, want := range map[string]bool{"all=1": true, "all=2": false, "yeti=": false, "": false} {
		if (Fingerprints{AllData: "1"}).Match(field) != want || !(Fingerprints{}).Match(field) {
			t.Errorf("%q: want %v", field, want)
		}
	}
}

func TestPublicCountsAreNotNegative(t *testing.T) {
	for n, want := range map[int]int{-1: 0, 3: 3} {
		s, _ := UpstreamStatus{State: UpstreamUp, Waiting: n, Running: 2 * n, StoredAnswers: int64(3 * n),
			StoredBytes: int64(4 * n), Quota: &UpstreamQuota{Left: 5 * n, Limit: n}}.Public()

		got := [...]int{s.Waiting, s.Running, int(s.StoredAnswers), int(s.StoredBytes), s.Quota.Left, s.Quota.Limit}
		if got != [...]int{want, 2 * want, 3 * want, 4 * want, 5 * want, 5 * want} {
			t.Errorf("%d: %v", n, got)
		}
	}
}

func TestQuotaIsLowBelowATenth(t *testing.T) {
	for left, want := range map[int]bool{0: true, 9: true, 10: false} {
		if (&UpstreamQuota{Left: left, Limit: 100}).Low() != want {
			t.Errorf("%d of 100: want %v", left, want)
		}
	}
}
