package apispec

import (
	"slices"
	"strings"
)

// ExampleValues returns the values that the examples give to each parameter of the path and the query, without
// repeats. The origin tries the examples on its data, but not [Param.Examples]. An endpoint with NoData has no values.
func (e *Endpoint) ExampleValues() map[string][]string {
	if e.NoData {
		return nil
	}

	values := map[string][]string{}
	add := func(name, value string) {
		if !slices.Contains(values[name], value) {
			values[name] = append(values[name], value)
		}
	}

	for _, x := range e.Examples {
		path, query, _ := strings.Cut(x.Target, "?")

		// An alias may leave out the last parameters.
		given, _ := DecodePath(path)
		for i, part := range segments(e.Path) {
			name, isParam := paramSegment(part)
			if isParam && i < len(given) {
				add(name, given[i])
			}
		}

		for _, v := range ParseQuery(query) {
			add(v.Name, v.Value)
		}
	}
	return values
}
