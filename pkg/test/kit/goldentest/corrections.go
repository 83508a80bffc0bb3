package goldentest

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/apispec"
)

// A correction is a difference in a few fields of a 200 from /vep, /variant_recoder or /ga4gh. All else must be equal.
// A difference of the status is a [replacement].
//
// Each file corrections_*.go appends those of its subject in init:
//
//	correction{"no frameshift in an intron", func(a *answers) {
//		a.eachConsequence(func(result, recorded, ours object) {
//			if recorded.has("consequence_terms", "frameshift_variant") && recorded.text("intron") != "" {
//				mask(recorded, ours, "consequence_terms", "impact")
//			}
//		})
//	}}
type correction struct {
	name string
	// mask removes what must differ. Its condition is as narrow as the fault, and never names a record.
	mask func(*answers)
}

var corrections []correction

// answers holds the results of a record and of our response.
type answers struct {
	rec            Record
	recorded, ours []object
}

// object is a JSON object. An XML element has the same shape, with text in place of numbers.
type object map[string]any

// text returns a string or a number, or "".
func (o object) text(name string) string {
	switch v := o[name].(type) {
	case string:
		return v
	case json.Number:
		return v.String()
	}
	return ""
}

// list returns the elements of a list.
func (o object) list(name string) []any {
	list, _ := o[name].([]any)
	return list
}

// has reports whether a list contains a string.
func (o object) has(name, element string) bool { return slices.Contains(o.list(name), any(element)) }

// objects returns the objects of a list.
func (o object) objects(name string) (list []object) {
	for _, element := range o.list(name) {
		if child, ok := element.(map[string]any); ok {
			list = append(list, child)
		}
	}
	return list
}

// mask removes fields from both objects.
func mask(recorded, ours object, names ...string) {
	for _, name := range names {
		delete(recorded, name)
		delete(ours, name)
	}
}

// eachResult calls visit for each pair of results with the same input. The recoder's results have no input of their
// own, so they are paired in order.
func (a *answers) eachResult(visit func(recorded, ours object)) {
	eachPair(a.recorded, a.ours, []string{"input"}, visit)
}

// eachConsequence calls visit for each pair of consequences of one allele for one transcript. result is the recorded
// result that they belong to.
func (a *answers) eachConsequence(visit func(result, recorded, ours object)) {
	const list = "transcript_consequences"
	key := []string{"transcript_id", "variant_allele", "allele_num"}

	a.eachResult(func(result, ourResult object) {
		eachPair(result.objects(list), ourResult.objects(list), key, func(recorded, ours object) {
			visit(result, recorded, ours)
		})
	})
}

// eachPair pairs each recorded object with the first unpaired one of ours that agrees in the fields of key.
func eachPair(recorded, ours []object, key []string, visit func(recorded, ours object)) {
	ours = slices.Clone(ours)
	for _, r := range recorded {
		i := slices.IndexFunc(ours, func(o object) bool {
			return !slices.ContainsFunc(key, func(name string) bool { return o.text(name) != r.text(name) })
		})
		if i < 0 {
			continue
		}

		visit(r, ours[i])
		ours = slices.Delete(ours, i, i+1)
	}
}

// compareCorrected compares two bodies apart from the corrections. It names those that are needed.
func compareCorrected(rec Record, have []byte) (res result, ok bool) {
	a := answers{rec: rec}
	switch {
	case strings.HasPrefix(rec.Path, "/vep/"), strings.HasPrefix(rec.Path, "/variant_recoder/"):
		a.recorded, a.ours = resultsOf(rec.responseBody()), resultsOf(have)
	case strings.HasPrefix(rec.Path, "/ga4gh/"):
		a.recorded, a.ours = asResults(rec.responseBody()), asResults(have)
	}
	if a.recorded == nil || a.ours == nil {
		return result{}, false
	}

	res = compareMasked(a, corrections)
	if !res.held() {
		return res, true
	}

	needed := neededOf(nil, corrections, func(list []correction) bool { return compareMasked(a, list).held() })
	if len(needed) == 0 {
		return result{}, false // the bodies differ in something that results do not show
	}

	res.verdict, res.rules = verdictOnPurpose, nil
	for _, c := range needed {
		res.rules = append(res.rules, c.name)
	}
	return res, true
}

// neededOf returns kept and those of the candidates without which the corrections do not suffice. Most records need
// one or two, so it tries to drop half of the candidates at once. later are the corrections that follow them.
func neededOf(kept, candidates []correction, suffice func([]correction) bool, later ...correction) []correction {
	if suffice(slices.Concat(kept, later)) {
		return kept
	}
	if len(candidates) == 1 {
		return slices.Concat(kept, candidates)
	}

	first, second := candidates[:len(candidates)/2], candidates[len(candidates)/2:]
	kept = neededOf(kept, first, suffice, slices.Concat(second, later)...)
	return neededOf(kept, second, suffice, later...)
}

// compareMasked applies corrections to a copy of the results, and compares what remains.
func compareMasked(a answers, list []correction) result {
	a.recorded, a.ours = copyResults(a.recorded), copyResults(a.ours)
	for _, c := range list {
		c.mask(&a)
	}
	a.dropIdentical()

	// Decoded values can always be encoded.
	recorded, _ := json.Marshal(a.recorded)
	ours, _ := json.Marshal(a.ours)
	a.rec.Text, a.rec.Bytes = nil, recorded
	return compareBody(a.rec, apispec.JSON, ours)
}

// dropIdentical removes the results and consequences that both sides have at the same place. They cannot change the
// verdict, and comparing them in full would take most of the time.
func (a *answers) dropIdentical() {
	const list = "transcript_consequences"

	a.recorded, a.ours = withoutPairs(a.recorded, a.ours, func(recorded, ours object) bool {
		return maps.EqualFunc(recorded, ours, identical)
	})

	pairedInOrder := len(a.recorded) == len(a.ours) && a.rec.Stability != "unordered"
	if !pairedInOrder {
		return
	}
	for i, recorded := range a.recorded {
		ours := a.ours[i]
		if len(recorded.list(list)) > 0 && len(ours.list(list)) > 0 {
			recorded[list], ours[list] = withoutPairs(recorded.list(list), ours.list(list), identical)
		}
	}
}

// withoutPairs removes from two lists of one length the elements that are the same in both.
func withoutPairs[T any](a, b []T, same func(T, T) bool) (restOfA, restOfB []T) {
	if len(a) != len(b) {
		return a, b
	}

	restOfA, restOfB = []T{}, []T{}
	for i := range a {
		if !same(a[i], b[i]) {
			restOfA, restOfB = append(restOfA, a[i]), append(restOfB, b[i])
		}
	}
	return restOfA, restOfB
}

func copyResults(results []object) []object {
	copies := make([]object, len(results))
	for i, o := range results {
		copies[i] = copyFields(o)
	}
	return copies
}

func copyFields(fields map[string]any) map[string]any {
	copies := maps.Clone(fields)
	for name, value := range fields {
		switch value.(type) {
		case []any, map[string]any:
			copies[name] = copyValue(value)
		}
	}
	return copies
}

func copyValue(value any) any {
	switch value := value.(type) {
	case map[string]any:
		return copyFields(value)
	case []any:
		copies := slices.Clone(value)
		for i, element := range value {
			copies[i] = copyValue(element)
		}
		return copies
	}
	return value
}

// resultsOf returns the results in a JSON, JSONP or XML body, or nil if it is no list of objects.
func resultsOf(body []byte) []object {
	root := object{}
	if strings.HasPrefix(string(body), "<") {
		tree := outlineXML(body, true)
		if tree == nil || len(tree.children) != 1 {
			return nil
		}
		root = objectOf(tree.children[0])
	} else {
		_, text := cutCall(body)
		root["data"], _ = decode(text)
		if root.list("data") == nil {
			return nil
		}
	}

	results := root.objects("data")
	if len(results) != len(root.list("data")) {
		return nil
	}
	return append([]object{}, results...)
}

// objectOf converts an XML element. Its attributes become strings, and its children lists.
func objectOf(n *node) object {
	o := object{}
	for _, c := range n.children {
		attribute, isAttribute := strings.CutPrefix(c.name, "@")
		switch {
		case isAttribute:
			o[attribute] = c.value
		case len(c.children) == 0:
			o[c.name] = append(o.list(c.name), c.value)
		default:
			o[c.name] = append(o.list(c.name), map[string]any(objectOf(c)))
		}
	}
	return o
}
