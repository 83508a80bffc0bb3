package batches

import (
	"encoding/json"
	"path"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/apispec"
)

// expandedLimit replaces the limit for genes with all their transcripts and exons.
const expandedLimit = 50

// Element is a GET request that may be combined with others of the same Group.
type Element struct {
	ID    string
	Group string
	// Target is the path and query of the POST.
	Target string
	// Limit is the most elements for one POST.
	Limit int
	Rule  *Rule

	options apispec.Values // for the body
}

// ElementOf returns the element for a canonical GET request, or nil if the request must go alone.
func ElementOf(r apispec.Request) *Element {
	rule := rules[path.Dir(r.Endpoint.Path)]
	if rule == nil || r.Format != apispec.JSON || !rule.SharesWithGet(r.Query) {
		return nil
	}

	id, target := r.Path[strings.Trim(path.Base(r.Endpoint.Path), "{}")], r.TargetPath()
	furtherSegments := r.Path["rest"] != "" || strings.Count(target, "/") != strings.Count(r.Endpoint.Path, "/")
	if furtherSegments || !rule.combines(id) {
		return nil
	}

	e := &Element{ID: id, Target: target[:strings.LastIndexByte(target, '/')], Limit: rule.limit, Rule: rule}
	e.Group = e.Target

	var query []string
	for i, v := range r.Query {
		option := v.Name + "=" + v.Value
		e.Group += " " + option

		switch {
		case i > 0 && r.Query[i-1].Name == v.Name:
			return nil
		case slices.Contains(rule.inBody, option):
			e.options = append(e.options, v)
		default:
			query = append(query, option)
		}
	}

	if len(query) > 0 {
		e.Target += "?" + strings.Join(query, "&")
	}
	if r.Query.Get("expand") != "" {
		e.Limit = expandedLimit
	}

	return e
}

// Body returns the body of the POST for some IDs of e's group.
func (e *Element) Body(ids []string) []byte {
	fields := map[string]any{e.Rule.list: ids}
	for _, option := range e.options {
		fields[option.Name] = option.Value
		if option.Value == "1" {
			fields[option.Name] = 1
		}
	}

	body, _ := json.Marshal(fields) // strings and numbers cannot fail
	return body
}
