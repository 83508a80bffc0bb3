// Package display formats the values that appear on more than one page, or also in the list of problems.
package display

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/dustin/go-humanize"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/util/geo"
)

// Origin returns the scheme and host of a URL, or "" if they are not safe to put in a header.
func Origin(url string) string {
	scheme, rest, ok := strings.Cut(url, "://")
	host, _, _ := strings.Cut(rest, "/")
	if !ok || host == "" || strings.ContainsAny(host, " ;,'\"") {
		return ""
	}
	return scheme + "://" + host
}

// FindRegion returns the named region, or the zero Region if there is none.
func FindRegion(regions []status.Region, name region.Name) status.Region {
	for _, r := range regions {
		if r.Name == name {
			return r
		}
	}
	return status.Region{}
}

// Thousands formats n with commas, as in "1,234".
func Thousands(n int) string { return humanize.Comma(int64(n)) }

// Ago formats the time from t to now, as in "5 min". It returns "" if t is zero.
func Ago(now, t time.Time) string {
	d := now.Sub(t)
	switch {
	case t.IsZero():
		return ""
	case d < 2*time.Second:
		return "just now"
	case d < 2*time.Minute:
		return strconv.Itoa(int(d.Seconds())) + " s"
	case d < 2*time.Hour:
		return strconv.Itoa(int(d.Minutes())) + " min"
	case d < 48*time.Hour:
		return strconv.Itoa(int(d.Hours())) + " h"
	}
	return strconv.Itoa(int(d.Hours()/24)) + " days"
}

// Moment formats t as in "14:05 UTC". It adds the date if that differs from now's.
func Moment(now, t time.Time) string {
	now, t = now.UTC(), t.UTC()
	if t.YearDay() == now.YearDay() && t.Year() == now.Year() {
		return t.Format("15:04 UTC")
	}
	return t.Format("2 Jan 15:04 UTC")
}

// CanonicalURL returns the base URL of the visit's dataset on the canonical name, or "" if there is none.
func CanonicalURL(v *status.Visit) string {
	base := Origin(v.StayURL)
	if base == "" || v.Report.Dataset == "" {
		return base
	}
	return base + v.Report.Dataset.Prefix()
}

// RequestURLs returns the base URL that code examples call, and the canonical one that they retry on. If this region
// has no URL of its own, base is the canonical URL and again is "".
func RequestURLs(v *status.Visit) (base, again string) {
	base = strings.TrimSuffix(FindRegion(v.Report.Regions, v.Report.Region).URL, "/")
	if len(v.Report.Canonical) > 0 {
		again = strings.TrimSuffix(v.Report.Canonical[0], "/")
	}

	if base == "" {
		return ForPrograms(again), ""
	}
	return ForPrograms(base), ForPrograms(again)
}

var belowLocalhost = regexp.MustCompile(`^http://[^/:]+\.localhost(:|/|$)`)

// ForPrograms replaces a hostname such as the demo's with the loopback address. Browsers and curl resolve names below
// localhost, but on many systems other programs do not. An https URL keeps its name, which the certificate needs.
func ForPrograms(url string) string {
	return belowLocalhost.ReplaceAllString(url, "http://127.0.0.1$1")
}

// BasePath returns the path of the pages below a base URL: "", or "/-" if / and /network belong to the API.
func BasePath(v *status.Visit) string {
	if v.Uncatalogued {
		return "/-"
	}
	return ""
}

// Place formats a location, as in "Tokyo, Japan".
func Place(p status.Place) string {
	country := geo.CountryName(p.Country)
	if p.City != "" && country != "" {
		return p.City + ", " + country
	}
	return cmp.Or(country, p.Country)
}

// StateClass returns the CSS class that gives a state its colour and shape.
func StateClass(state string) string {
	switch state {
	case "serving", "draining", "unreachable", "canary", "overloaded", "dead", "suspect", "alive":
		return state
	case status.Held:
		return "draining"
	}
	return "unknown"
}

// Truncate cleans s and shortens it with an ellipsis if it is longer than its [Prefix].
func Truncate(s string) string {
	s = Clean(s)
	if begins := Prefix(s); begins != s {
		return begins + "…"
	}
	return s
}

const maxLength = 80

// Prefix returns at most the first 80 characters of s.
func Prefix(s string) string { return fmt.Sprintf("%.*s", maxLength, s) }

// Clean removes control characters and replaces invalid UTF-8, so that s fits a single-line input.
func Clean(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return -1
		}
		return r
	}, strings.ToValidUTF8(s, "\uFFFD"))
}
