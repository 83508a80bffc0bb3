// Package apidoc tells what a server offers, so that the pages of origins and edges agree: its endpoints, their pages
// in Ensembl's documentation, and the values that were tried on its data.
package apidoc

import (
	"slices"
	"strings"

	"mirrornet/pkg/protocol/apispec"
)

// CountEndpoints returns the number of endpoints that a server lists. Each method of a path counts, and aliases do not.
func CountEndpoints(c *apispec.Catalogue) (n int) {
	for i := range c.Endpoints {
		if c.Endpoints[i].Unavailable == "" {
			n++
		}
	}
	return n
}

// WorkingEndpoint returns an endpoint if its examples work on this server, and otherwise nil.
func WorkingEndpoint(c *apispec.Catalogue, id string) *apispec.Endpoint {
	i := slices.IndexFunc(c.Endpoints, func(e apispec.Endpoint) bool { return e.ID == id })
	if i < 0 || c.Endpoints[i].Unavailable != "" || c.Endpoints[i].NoData {
		return nil
	}
	return &c.Endpoints[i]
}

// Ping is the path that works without any data.
const Ping = "/info/ping"

// ExamplePath returns a path that looks up a gene of this server, or else [Ping].
func ExamplePath(c *apispec.Catalogue) string {
	for _, id := range []string{"lookup_symbol", "lookup_id"} {
		if e := WorkingEndpoint(c, id); e != nil && len(e.Examples) > 0 {
			path, _, _ := strings.Cut(e.Examples[0].Target, "?")
			return path
		}
	}
	return Ping
}

// DescribeData says which release a server has and where it comes from, as in "Release 115, held locally". upstream
// names the mirrored server, if there is one.
func DescribeData(c *apispec.Catalogue, upstream string, localData bool) string {
	source := "mirrored from " + upstream
	if c.Offline {
		source = "served from stored answers"
	}

	switch {
	case upstream == "":
		source = "held locally"
	case localData:
		source = "held locally; the rest is " + source
	}

	if c.Release == "" || c.Release == apispec.NoRelease {
		return strings.ToUpper(source[:1]) + source[1:]
	}
	return "Release " + c.Release + ", " + source
}
