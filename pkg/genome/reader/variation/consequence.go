package variation

import "strings"

// ranks orders consequences by severity, starting at 1. Unknown terms rank last.
var ranks = func() map[string]int {
	out := map[string]int{}
	for i, c := range Consequences() {
		out[c.Term] = i + 1
	}
	return out
}()

// worse reports whether a is more severe than b. "" is not a consequence type.
func worse(a, b string) bool {
	if a == "" || b == "" {
		return b == ""
	}
	of := func(term string) int {
		if n, ok := ranks[term]; ok {
			return n
		}
		return len(ranks) + 1
	}
	x, y := of(a), of(b)
	return x < y || (x == y && a < b)
}

// MostSevere returns the most severe term of a comma-separated list. For an empty list it returns
// sequence_variant.
func MostSevere(list string) string {
	if list == "" {
		return "sequence_variant"
	}
	most := ""
	for term := range strings.SplitSeq(list, ",") {
		if worse(term, most) {
			most = term
		}
	}
	return most
}

// Terms selects variants by consequence. A nil map matches every variant, and an empty map matches no variant.
type Terms map[string]bool

// has reports whether one of the consequences in list is wanted.
func (t Terms) has(list string) bool {
	if t == nil {
		return true
	}
	for term := range strings.SplitSeq(list, ",") {
		if t[term] {
			return true
		}
	}
	return false
}
