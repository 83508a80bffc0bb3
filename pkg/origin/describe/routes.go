package describe

import (
	"net/url"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/protocol/apispec"
)

// route is an endpoint at one of its paths.
type route struct {
	endpoint *apispec.Endpoint
	path     string
	id       string // the operation ID, after which generators name a function
}

// usableRoutes returns the routes of e that can succeed, the main one first. An alias that lacks a required parameter
// exists only to give the Perl server's error. OpenAPI cannot express an alias that matches several segments.
func usableRoutes(e *apispec.Endpoint) []route {
	routes := []route{{endpoint: e, path: e.Path, id: e.ID}}

	for i, alias := range e.Aliases {
		routes = append(routes, route{endpoint: e, path: alias, id: e.ID + "_" + strconv.Itoa(i+1)})
	}

	return slices.DeleteFunc(routes, func(r route) bool { return apispec.PassesOver(r.path) || r.isCutOff() })
}

func hasParameter(path, name string) bool { return strings.Contains(path, "{"+name+"}") }

// correction returns what the definitions add to the declaration of p.
func (r route) correction(p apispec.Param) input {
	return embeddedDefinitions().Inputs[r.endpoint.ID][p.Name]
}

func (r route) requires(p apispec.Param) bool {
	corrected := r.correction(p).Required
	if corrected != nil {
		return *corrected
	}
	return p.Required
}

// isCutOff reports whether the path lacks a required parameter of the main path.
func (r route) isCutOff() bool {
	return slices.ContainsFunc(r.endpoint.Params, func(p apispec.Param) bool {
		return r.requires(p) && hasParameter(r.endpoint.Path, p.Name) && !hasParameter(r.path, p.Name)
	})
}

// hasSurplus reports whether the path has a parameter that the main path lacks.
func (r route) hasSurplus() bool {
	return slices.ContainsFunc(r.endpoint.Params, func(p apispec.Param) bool {
		return hasParameter(r.path, p.Name) && !hasParameter(r.endpoint.Path, p.Name)
	})
}

// examples returns the endpoint's examples that use the path. If there are none, it moves those of the main path.
func (r route) examples() []apispec.Example {
	var own, moved []apispec.Example

	for _, x := range r.endpoint.Examples {
		if _, ok := pathValues(r.path, x.Target); ok {
			own = append(own, x)
		}

		if values, ok := pathValues(r.endpoint.Path, x.Target); ok {
			_, query, hasQuery := strings.Cut(x.Target, "?")
			x.Target = fillPath(r.path, values)
			if hasQuery {
				x.Target += "?" + query
			}
			moved = append(moved, x)
		}
	}

	if len(own) > 0 {
		return own
	}
	return moved
}

// pathValues returns the parameters of a path pattern in a request target. ok is false if the target has another path.
func pathValues(pattern, target string) (values map[string]string, ok bool) {
	path, _, _ := strings.Cut(target, "?")
	segments, ok := apispec.DecodePath(path)
	parts := strings.Split(strings.Trim(pattern, "/"), "/")
	if !ok || len(segments) != len(parts) {
		return nil, false
	}

	values = map[string]string{}
	for i, part := range parts {
		if strings.HasPrefix(part, "{") {
			values[strings.Trim(part, "{}")] = segments[i]
		} else if part != segments[i] {
			return nil, false
		}
	}
	return values, true
}

// fillPath replaces the parameters of a path pattern. A parameter without a value gets its own name.
func fillPath(pattern string, values map[string]string) string {
	for name, value := range values {
		pattern = strings.ReplaceAll(pattern, "{"+name+"}", url.PathEscape(value))
	}
	return strings.NewReplacer("{", "", "}", "").Replace(pattern)
}
