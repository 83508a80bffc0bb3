package cachekey

import (
	"net/url"
	"slices"
	"strings"
)

// WithoutParams removes the parameters whose decoded names match a pattern from a raw query. A pattern is a name, or a
// prefix followed by "*". Case matters. The other parameters keep their order and spelling.
//
// semicolons means that ";" separates parameters, as "&" does. Otherwise the meaning of ";" is unknown, and a parameter
// that contains one is kept.
func WithoutParams(query string, patterns []string, semicolons bool) string {
	if len(patterns) == 0 || query == "" {
		return query
	}
	separators := "&"
	if semicolons {
		separators = "&;"
	}
	kept, first := make([]byte, 0, 256), true
	for start, end := 0, 0; start <= len(query); start = end + 1 {
		end = len(query)
		if n := strings.IndexAny(query[start:], separators); n >= 0 {
			end = start + n
		}
		pair := query[start:end]
		if !strings.Contains(pair, ";") && matchesName(pair, patterns) {
			continue
		}
		if !first {
			kept = append(kept, query[start-1])
		}
		kept, first = append(kept, pair...), false
	}
	if len(kept) == len(query) {
		return query
	}
	return string(kept)
}

func matchesName(pair string, patterns []string) bool {
	name, _, _ := strings.Cut(pair, "=")
	if decoded, err := url.QueryUnescape(name); err == nil {
		name = decoded
	}
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		prefix, wildcard := strings.CutSuffix(pattern, "*")
		return name == pattern || (wildcard && strings.HasPrefix(name, prefix))
	})
}
