package explorer

import (
	"slices"
	"strings"
	"unicode"

	"mirrornet/pkg/protocol/apispec"
)

type group struct {
	Name, Anchor string
	Fragment     string // of the group in an origin's /documentation
	Entries      []entry
	Hidden       bool // no entry matches the search
}

// entry is one endpoint in the list.
type entry struct {
	ID, Method, Summary string
	Path                []segment
	Words               string // search keywords that are not in the visible text
	Hidden              bool
	NoData              bool // no example works on the served data

	all string // visible text plus Words
}

// segment is a piece of a path: literal text or a parameter.
type segment struct {
	Text  string
	Param bool
	Slash bool // follows it
}

func groups(c *apispec.Catalogue) (list []group) {
	at := map[string]int{}
	for i := range c.Endpoints {
		e := &c.Endpoints[i]
		if e.Unavailable != "" {
			continue
		}

		n, ok := at[e.Group]
		if !ok {
			n = len(list)
			at[e.Group] = n
			fragment := strings.ReplaceAll(strings.ToLower(e.Group), " ", "-")
			list = append(list, group{Name: e.Group, Anchor: anchor(e.Group), Fragment: fragment})
		}
		g := &list[n]
		seen := strings.ToLower(e.Method + " " + DisplayPath(e.Path) + " " + e.Summary)
		line := entry{ID: e.ID, Method: e.Method, Summary: e.Summary, Path: segmentsOf(e.Path), Words: keywords(e, seen)}
		line.NoData = e.NoData
		line.all = seen + " " + line.Words
		g.Entries = append(g.Entries, line)
	}
	return list
}

// search hides the entries that do not contain all words. It does not modify list.
func search(list []group, words []string) []group {
	if len(words) == 0 {
		return list
	}
	list = slices.Clone(list)
	for i := range list {
		g := &list[i]
		g.Entries, g.Hidden = slices.Clone(g.Entries), true
		for j := range g.Entries {
			line := &g.Entries[j]
			line.Hidden = slices.ContainsFunc(words, func(w string) bool { return !strings.Contains(line.all, w) })
			g.Hidden = g.Hidden && line.Hidden
		}
	}
	return list
}

// keywords returns the distinct words that describe an endpoint, except those in seen.
func keywords(e *apispec.Endpoint, seen string) string {
	text := []string{e.ID, e.Path, e.Group, e.Description}
	text = append(text, e.Formats...)
	add := func(p apispec.Param) {
		text = append(text, p.Name, p.Description)
		text = append(append(text, p.Aliases...), p.Allowed...)
	}

	for _, p := range e.Params {
		if p.In == apispec.InQuery || inPattern(e, p.Name) {
			add(p)
		}
		if p.In == apispec.InPath { // so that a search for a gene name finds the endpoints that accept one
			text = append(text, p.Examples...)
		}
	}

	if e.Body != nil {
		text = append(text, "batch")
		for _, p := range e.Body.Fields {
			add(p)
		}
	}

	had := map[string]bool{}
	var list []string
	for w := range strings.FieldsSeq(strings.ToLower(strings.Join(text, " "))) {
		w = strings.Trim(w, ".,;:()'\"")
		if len(w) > 1 && !had[w] && !strings.Contains(seen, w) {
			had[w] = true
			list = append(list, w)
		}
	}
	return strings.Join(list, " ")
}

func anchor(name string) string {
	return "topic-" + strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return '-'
	}, name)
}

// DisplayPath formats a path as the API's documentation does: /lookup/{id} becomes lookup/:id.
func DisplayPath(path string) string {
	return strings.NewReplacer("{", ":", "}", "").Replace(strings.TrimPrefix(path, "/"))
}

func segmentsOf(path string) (list []segment) {
	for s := range strings.SplitAfterSeq(DisplayPath(path), "/") {
		name, slash := strings.CutSuffix(s, "/")
		list = append(list, segment{name, strings.HasPrefix(name, ":"), slash})
	}
	return list
}
