package purge

import (
	"fmt"
	"net/url"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Limits of one [Request].
const (
	MaxItems     = 50_000  // URLs, tags and prefixes together
	MaxBytes     = 2 << 20 // their total length
	MaxTagLength = 1024
	MaxURLLength = 8192 // also of a prefix
)

// Request selects the responses to purge. A response is purged if any item matches it.
type Request struct {
	// URLs are absolute URLs, or paths with an optional query. Each covers all hostnames, formats and variants.
	URLs []string `json:"urls,omitempty"`
	// Tags are values of Cache-Tag or Surrogate-Key.
	Tags []string `json:"tags,omitempty"`
	// Prefixes are compared with the start of the path.
	Prefixes []string `json:"prefixes,omitempty"`
	All      bool     `json:"all,omitempty"`
	// Soft makes the responses stale. They are still served if no origin responds.
	Soft bool `json:"soft,omitempty"`
	// Dataset limits the purge to one dataset, which may be "default". Without it, All covers every dataset, and the
	// items belong to the default one.
	Dataset string `json:"dataset,omitempty"`
}

// RequestError describes an invalid [Request]. Nothing was purged.
type RequestError struct {
	Field    string // such as "tags[2]"; empty for the whole request
	Problem  string
	TooLarge bool // the request exceeds MaxItems or MaxBytes
}

func (e *RequestError) Error() string {
	if e.Field == "" {
		return e.Problem
	}
	return e.Field + ": " + e.Problem
}

// Validate returns a [*RequestError] for the first problem. It does not check the hosts of URLs.
func (r Request) Validate() error {
	switch items, bytes := r.size(); {
	case items == 0 && !r.All:
		return &RequestError{Problem: "nothing to purge; give a URL, a tag, a prefix or all"}
	case items > 0 && r.All:
		return &RequestError{Field: "all", Problem: "cannot be combined with URLs, tags or prefixes; give one or the other"}
	case items > MaxItems:
		return &RequestError{TooLarge: true, Problem: fmt.Sprintf(
			"%d URLs, tags and prefixes exceed the limit of %d; split the purge, or purge all", items, MaxItems)}
	case bytes > MaxBytes:
		return &RequestError{TooLarge: true, Problem: fmt.Sprintf(
			"%d bytes of URLs, tags and prefixes exceed the limit of %d; split the purge, or purge all", bytes, MaxBytes)}
	}

	if strings.Trim(r.Dataset, datasetLetters) != "" {
		return &RequestError{Field: "dataset",
			Problem: fmt.Sprintf("%.80q is not the name of a dataset; write one from network.yaml, or default", r.Dataset)}
	}

	for _, list := range []struct {
		name    string
		items   []string
		problem func(string) string
	}{{"urls", r.URLs, urlProblem}, {"tags", r.Tags, tagProblem}, {"prefixes", r.Prefixes, prefixProblem}} {
		for i, item := range list.items {
			if problem := list.problem(item); problem != "" {
				return &RequestError{Field: fmt.Sprintf("%s[%d]", list.name, i), Problem: problem}
			}
		}
	}
	return nil
}

func (r Request) size() (items, bytes int) {
	for _, list := range [...][]string{r.URLs, r.Tags, r.Prefixes} {
		items += len(list)
		for _, item := range list {
			bytes += len(item)
		}
	}
	return items, bytes
}

func textProblem(kind, text string, limit int, example string) string {
	switch {
	case strings.TrimSpace(text) == "":
		return fmt.Sprintf("the %s is empty; write one like %s", kind, example)
	case len(text) > limit:
		return fmt.Sprintf("the %s has %d bytes; the limit is %d", kind, len(text), limit)
	case !utf8.ValidString(text) || strings.ContainsFunc(text, unicode.IsControl):
		return fmt.Sprintf("%.80q contains a control character or invalid UTF-8; write a %s like %s", text, kind, example)
	}
	return ""
}

func tagProblem(tag string) string {
	problem := textProblem("tag", tag, MaxTagLength, "species:homo_sapiens")
	if problem == "" && strings.ContainsAny(tag, ", ") {
		return fmt.Sprintf("%.80q contains a comma or a space; give each tag separately", tag)
	}
	return problem
}

func urlProblem(text string) string {
	const example = "/lookup/id/ENSG00000157764"
	if problem := textProblem("URL", text, MaxURLLength, example); problem != "" {
		return problem
	}
	u, err := ParseURL(text)
	absolute := err == nil && u.Host != "" && (u.Scheme == "http" || u.Scheme == "https")
	if err != nil || (text[0] != '/' && !absolute) {
		return fmt.Sprintf("%.80q is not a URL; write an http or https URL, or a path like %s", text, example)
	}
	return ""
}

// ParseURL parses an item of [Request.URLs]. It ignores a fragment.
func ParseURL(text string) (*url.URL, error) {
	text, _, _ = strings.Cut(text, "#")
	return url.ParseRequestURI(text)
}

func prefixProblem(prefix string) string {
	if problem := textProblem("prefix", prefix, MaxURLLength, "/lookup/"); problem != "" {
		return problem
	}
	_, err := url.PathUnescape(prefix)
	if err != nil || prefix[0] != '/' || strings.ContainsAny(prefix, "?#") || strings.HasSuffix(prefix, "*") {
		return fmt.Sprintf("%.80q is not the start of a path; write one like /lookup/, without a query or wildcard", prefix)
	}
	return ""
}
