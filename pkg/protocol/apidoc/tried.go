package apidoc

import (
	"slices"
	"strings"

	"mirrornet/pkg/protocol/apispec"
)

// TriedValues returns the values that the examples give to each parameter of the path and the query, without
// repeats. The origin tries the examples on its data, but not those of a parameter. An endpoint with NoData has none.
func TriedValues(e *apispec.Endpoint) map[string][]string {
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
		given, _ := apispec.DecodePath(path)
		for i, part := range strings.Split(strings.Trim(e.Path, "/"), "/") {
			name, isParam := strings.CutPrefix(part, "{")
			if isParam && i < len(given) {
				add(strings.TrimSuffix(name, "}"), given[i])
			}
		}

		for _, v := range apispec.ParseQuery(query) {
			add(v.Name, v.Value)
		}
	}
	return values
}

// TriedFirst returns the examples of a parameter, led by the values that were tried. One without examples gets none.
func TriedFirst(tried, examples []string) []string {
	if len(examples) == 0 {
		return nil
	}

	others := slices.DeleteFunc(slices.Clone(examples), func(v string) bool { return slices.Contains(tried, v) })
	return slices.Concat(tried, others)
}
