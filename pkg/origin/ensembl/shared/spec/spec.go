// Package spec holds the parts of endpoint declarations that several modules share.
package spec

import "mirrornet/pkg/protocol/apispec"

// PerRelease is the cache lifetime of responses that change only with a release. It can be long, because a new release
// invalidates them. While no origin is reachable, they may be served for a week.
var PerRelease = apispec.Freshness{MaxAge: 86_400, StaleWhileRevalidate: 86_400, StaleIfError: 7 * 86_400,
	Negative: 300}

// Rest is the parameter for extra path segments, which the Perl server ignores.
var Rest = apispec.Param{Name: "rest", In: apispec.InPath, Type: apispec.String, Description: "Ignored"}

// Species is the path parameter that names a species.
var Species = apispec.Param{Name: "species", In: apispec.InPath, Type: apispec.String, Required: true,
	Description: "Species name or alias", Examples: []string{"homo_sapiens", "human"}}

// Path declares a path parameter.
func Path(name, description string, examples ...string) apispec.Param {
	return apispec.Param{Name: name, In: apispec.InPath, Type: apispec.String, Required: true,
		Description: description, Examples: examples}
}

// Query declares an optional query parameter whose value is text.
func Query(name, description string, examples ...string) apispec.Param {
	return apispec.Param{Name: name, In: apispec.InQuery, Type: apispec.String, Description: description,
		Examples: examples}
}

// Flag declares a boolean query parameter that is off by default.
func Flag(name, description string) apispec.Param {
	return apispec.Param{Name: name, In: apispec.InQuery, Type: apispec.Boolean, Default: "0", Description: description}
}
