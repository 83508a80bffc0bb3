package variation

import (
	"strings"
	"unicode"
)

// longestName is the width of the name columns.
const longestName = 255

// nameSet groups requested names by their normalized form.
type nameSet struct {
	by map[string][]string
	// keys lists the keys of by in request order.
	keys []string
}

// newNameSet normalizes names for the species owner. Human variant names may contain "+", which URL decoding
// turns into a space.
func newNameSet(names []string, owner string) nameSet {
	set := nameSet{by: make(map[string][]string, len(names))}
	for _, name := range names {
		key := fold(name)
		if i := strings.IndexFunc(key, unicode.IsSpace); i >= 0 && owner == "homo_sapiens" {
			key = key[:i] + "+" + key[i+1:]
		}
		if key == "" || len(key) > longestName || strings.ContainsFunc(key, func(c rune) bool {
			return c > unicode.MaxASCII
		}) {
			continue // cannot be a variant name, and would cause a full table scan
		}
		if _, ok := set.by[key]; !ok {
			set.keys = append(set.keys, key)
		}
		set.by[key] = append(set.by[key], name)
	}
	return set
}

// unresolved returns the keys that have no ID yet.
func (s nameSet) unresolved(ids map[string]int64) (rest []string) {
	for _, key := range s.keys {
		if _, ok := ids[key]; !ok {
			rest = append(rest, key)
		}
	}
	return rest
}

// fold converts a name to lower case and trims spaces and byte-order marks.
func fold(name string) string {
	return strings.ToLower(strings.TrimFunc(name, func(c rune) bool {
		return unicode.IsSpace(c) || c == '\uFEFF' || c == '\u200B'
	}))
}
