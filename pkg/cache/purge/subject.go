package purge

import (
	"encoding/json"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// Verdict is the effect of purges on a response.
type Verdict uint8

const (
	Valid Verdict = iota // no purge matches
	Soft                 // the response is stale
	Hard                 // the response must not be used
)

// Subject describes a response for [Log.Check].
type Subject struct {
	Target string      // path and query of the request
	Body   []byte      // the JSON body of a batch request, or nil
	Tags   []string    // from the catalogue
	Header http.Header // of the response

	Dataset string // empty for the default dataset

	// OnlyItems leaves out the purges of everything and of prefixes, so that only those of URLs and tags count.
	OnlyItems bool
}

// selectors returns what the Request of a record purges.
func (r Request) selectors() (list []scoped) {
	if r.All {
		list = append(list, scoped{kind: everything})
	}

	for _, item := range r.Tags {
		dataset, tag := cutDataset(item)
		s := tagSelector(tag)

		list = append(list, scoped{dataset, s})
		if s.namesSpecies() {
			list = append(list, scoped{dataset, selector{kind: anySpecies}})
		}
	}

	for _, item := range r.URLs {
		dataset, target := cutDataset(item)
		path, whole := normalize(target)
		list = append(list, scoped{dataset, selector{byURL, whole}}, scoped{dataset, selector{byElement, path}})
	}

	for _, item := range r.Prefixes {
		dataset, prefix := cutDataset(item)
		list = append(list, scoped{dataset, selector{byPrefix, unescape(prefix)}})
	}
	return list
}

func (s Subject) selectors(list []selector) []selector {
	path, whole := normalize(s.Target)
	list = append(list, selector{byURL, whole}, selector{byPrefix, path})
	for _, tag := range s.Tags {
		list = appendTag(list, tag)
	}
	for _, name := range [...]string{"Cache-Tag", "Surrogate-Key"} {
		for _, line := range s.Header[name] {
			start := 0
			for i := range len(line) + 1 {
				if i == len(line) || line[i] == ',' || line[i] <= ' ' {
					list, start = appendTag(list, line[start:i]), i+1
				}
			}
		}
	}
	if s.Body != nil {
		list = appendBatch(list, path, s.Body)
	}
	return list
}

// appendBatch adds the selectors that a GET request for each string in the body's lists would have.
func appendBatch(list []selector, path string, body []byte) []selector {
	if !slices.ContainsFunc(list, selector.namesSpecies) {
		list = append(list, selector{kind: anySpecies})
	}
	var fields map[string]any
	_ = json.Unmarshal(body, &fields) // a number that is out of range does not stop the decoder
	for _, field := range fields {
		items, ok := field.([]any)
		if !ok {
			items = []any{field}
		}
		for _, item := range items {
			if id, ok := item.(string); ok {
				own := path + "/" + id
				list = append(appendTag(list, "id:"+id), selector{byElement, own}, selector{byPrefix, own})
			}
		}
	}
	return list
}

// appendTag adds a response's tag. An id with a version, such as id:ENSG01.5, also counts without it.
func appendTag(list []selector, tag string) []selector {
	if tag == "" {
		return list
	}
	s := tagSelector(tag)
	if strings.HasPrefix(tag, "id:") {
		if id, ok := strings.CutSuffix(strings.TrimRight(s.text, "0123456789"), "."); ok {
			list = append(list, selector{byTag, id})
		}
	}
	return append(list, s)
}

// tagSelector ignores percent-encoding, and the case of an id, as the API does.
func tagSelector(tag string) selector {
	tag = unescape(tag)
	if id, ok := strings.CutPrefix(tag, "id:"); ok {
		if upper := strings.ToUpper(id); upper != id {
			tag = "id:" + upper
		}
	}
	return selector{byTag, tag}
}

func (s selector) namesSpecies() bool {
	return s.kind == byTag && strings.HasPrefix(s.text, "species:")
}

// normalize returns forms of a target that do not depend on percent-encoding or the order of parameters.
// Different targets may get the same form, which only purges more.
func normalize(target string) (path, whole string) {
	path, query, _ := strings.Cut(target, "?")
	path = unescape(path)
	if query == "" {
		return path, path
	}
	pairs := strings.FieldsFunc(query, func(r rune) bool { return r == '&' || r == ';' })
	for i, pair := range pairs {
		pairs[i] = strings.ReplaceAll(unescape(pair), "+", " ")
	}
	slices.Sort(pairs)
	return path, path + "?" + strings.Join(pairs, "&")
}

func unescape(text string) string {
	if strings.Contains(text, "%") {
		if plain, err := url.PathUnescape(text); err == nil {
			return plain
		}
	}
	return text
}
