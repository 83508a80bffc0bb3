package batches

import (
	"bytes"
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"strings"

	"mirrornet/pkg/cache/batch/elements"
)

// A Portion is one element's part of a response.
type Portion struct {
	Body      []byte // empty if the element has no result
	BatchOnly bool   // the GET has another response
	// Guessed means that the portion completes this batch, but may belong to another of its elements.
	Guessed bool
}

// AnswersGet reports whether the portion is certain to be the response to the element's GET, given the right options.
func (p Portion) AnswersGet() bool { return len(p.Body) > 0 && !p.BatchOnly && !p.Guessed }

// Elements returns the distinct elements in the body of a POST, or nil if it has no list.
func (rule *Rule) Elements(body []byte) []string {
	var items []json.RawMessage
	if json.Unmarshal(elements.Fields(body)[rule.list], &items) != nil {
		return nil
	}

	listed := make([]string, len(items))
	for i, item := range items {
		if json.Unmarshal(item, &listed[i]) != nil { // Perl takes a number for a string
			listed[i] = string(item)
		}
	}

	seen := make(map[string]bool, len(listed))
	return slices.DeleteFunc(listed, func(element string) bool {
		repeated := seen[element]
		seen[element] = true
		return repeated
	})
}

// Split returns the portion of each of the distinct ids in a JSON response, or nil if the response holds no results in
// the usual form. exact means that the portions make up the whole response.
func (rule *Rule) Split(ids []string, status int, text []byte) (portions []Portion, exact bool) {
	switch {
	case status == http.StatusNotFound && rule.NoResults != "" && string(bytes.TrimSpace(text)) == rule.NoResults:
		return make([]Portion, len(ids)), true
	case status != http.StatusOK:
		return nil, false
	case rule.echo == "":
		return rule.splitObject(ids, text)
	}

	return rule.splitList(ids, text)
}

// HasGaps reports whether a response, which [Rule.Split] has divided into portions, lacks the result of an element.
func (rule *Rule) HasGaps(portions []Portion, text []byte) bool {
	gap := slices.IndexFunc(portions, func(p Portion) bool { return len(p.Body) == 0 })
	if gap < 0 {
		return false
	}

	// A list may have that result under another spelling, unless it is too short.
	var items []json.RawMessage
	if portions[gap].Guessed && json.Unmarshal(text, &items) == nil {
		return len(items) < len(portions)
	}
	return true
}

func (rule *Rule) splitList(ids []string, text []byte) (portions []Portion, exact bool) {
	var items []json.RawMessage
	if json.Unmarshal(text, &items) != nil {
		return nil, false
	}

	exact = true
	byID := make(map[string][][]byte, len(ids))
	for _, item := range items {
		var id string
		fields := resultFields(item)
		if json.Unmarshal(fields[rule.echo], &id) != nil {
			exact = false
			continue
		}
		if rule.judgesLists && dependsOnList(id, fields) {
			return nil, false
		}
		byID[id] = append(byID[id], item)
	}

	portions = make([]Portion, len(ids))
	for i, id := range ids {
		own := byID[id]
		delete(byID, id)

		switch {
		case len(own) == 0:
		case len(own) > 1 && !rule.several: // another spelling of the ID is in the batch
			portions[i], exact = Portion{Body: own[0], Guessed: true}, false
		case len(own) > 1 || rule.asList:
			list := slices.Concat([]byte("["), bytes.Join(own, []byte(",")), []byte("]"))
			portions[i] = Portion{Body: list, BatchOnly: !rule.asList}
		default:
			portions[i].Body = own[0]
		}
	}

	exact = exact && len(byID) == 0
	if !exact { // the server has changed the spelling of some IDs
		guess(portions, nil)
	}
	return portions, exact
}

// dependsOnList reports whether an origin of this project may have given a result of /vep because of the other inputs.
// It refuses all positions of a list of another assembly, and lets NAME:POSITION:REF:ALT count as its list does.
func dependsOnList(input string, result map[string]json.RawMessage) bool {
	return bytes.Contains(result["warning_codes"], []byte(`"not_annotated"`)) || strings.Count(input, ":") >= 3
}

func (rule *Rule) splitObject(ids []string, text []byte) (portions []Portion, exact bool) {
	var members map[string]json.RawMessage
	if json.Unmarshal(text, &members) != nil || members == nil || members["error"] != nil {
		return nil, false
	}

	mayRename := rule.renames && len(members) > 0

	var lacking []int
	portions, exact = make([]Portion, len(ids)), true
	for i, id := range ids {
		value, found := members[id]
		delete(members, id)

		switch {
		case resultFields(value) != nil:
			portions[i].Body = value
		case found && string(value) != "null", !found && rule.nulls:
			exact = false
		default:
			lacking = append(lacking, i)
		}
	}

	unclaimed := slices.Collect(maps.Values(members))
	oneSynonym := len(lacking) == 1 && len(unclaimed) == 1 && resultFields(unclaimed[0]) != nil

	switch {
	case mayRename && oneSynonym:
		portions[lacking[0]], unclaimed = Portion{Body: unclaimed[0], BatchOnly: true}, nil
	case mayRename:
		unclaimed = guess(portions, unclaimed)
	}
	return portions, exact && len(unclaimed) == 0
}

// guess marks the portions without a result as guessed, and hands out results to them. It returns those that are left.
func guess(portions []Portion, results []json.RawMessage) []json.RawMessage {
	for i := range portions {
		if len(portions[i].Body) > 0 {
			continue
		}

		portions[i].Guessed = true
		if len(results) > 0 && resultFields(results[0]) != nil {
			portions[i].Body, results = results[0], results[1:]
		}
	}

	return results
}

// resultFields returns the fields of a member or item, or nil if it is no result.
func resultFields(value []byte) map[string]json.RawMessage {
	fields := elements.Fields(value)
	if len(fields) == 0 || fields["error"] != nil {
		return nil
	}

	return fields
}
