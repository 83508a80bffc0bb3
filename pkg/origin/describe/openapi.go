// Package describe generates the OpenAPI document and the documentation pages from an endpoint catalogue.
//
// The document's schemas are derived from the modules' response types. The files in the folder "schemas" add their
// names and descriptions.
package describe

import (
	"encoding/json"
	"slices"
	"strings"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/render"
	"mirrornet/pkg/protocol/apispec"
)

type obj = map[string]any

// OpenAPI returns the OpenAPI 3.1 document for a valid catalogue. Each path at which an endpoint can succeed becomes
// an operation. The modules supply the response types.
func OpenAPI(c *apispec.Catalogue, modules []ensembl.Module) []byte {
	responses, named := responseSchemas(modules, embeddedDefinitions())

	paths := map[string]obj{}
	for i := range c.Endpoints {
		e := &c.Endpoints[i]
		if e.IsTable() && e.Offers(apispec.NDJSON) {
			named[rowName(e)] = rowSchema(e)
		}

		for _, r := range usableRoutes(e) {
			op := operation{route: r, response: responses[e.ID]}
			if paths[r.path] == nil {
				paths[r.path] = obj{}
			}
			paths[r.path][strings.ToLower(e.Method)] = op.describe()
		}
	}

	document, err := json.Marshal(obj{
		"openapi":    "3.1.0",
		"info":       info(c),
		"servers":    []obj{{"url": "/"}},
		"tags":       tags(c),
		"paths":      paths,
		"components": components(named),
	})
	if err != nil { // only a fault in the embedded files can cause this
		panic(err)
	}
	return document
}

func info(c *apispec.Catalogue) obj {
	about := obj{"title": c.Title, "version": c.Version}
	if c.Release != "" && c.Release != apispec.NoRelease {
		about["summary"] = "Ensembl release " + c.Release
	}
	if c.Data == apispec.SampleData {
		about["description"] = "Sample data. " + render.SampleNote
	}
	return about
}

// tags lists the groups of endpoints in the catalogue's order.
func tags(c *apispec.Catalogue) []obj {
	list := []obj{}
	var groups []string

	for _, e := range c.Endpoints {
		if e.Group != "" && !slices.Contains(groups, e.Group) {
			groups = append(groups, e.Group)
			list = append(list, obj{"name": e.Group})
		}
	}
	return list
}

// operation is a route with its response.
type operation struct {
	route
	response obj // schema of the JSON response; nil if unknown
}

func (o operation) describe() obj {
	e := o.endpoint
	examples := o.examples()
	shown := shownExample(e, examples)

	op := obj{
		"operationId": o.id,
		"summary":     e.Summary,
		"parameters":  o.parameters(shown),
		"responses":   o.responses(),
		"x-freshness": e.Freshness,
	}
	if e.Group != "" {
		op["tags"] = []string{e.Group}
	}
	if e.Description != "" {
		op["description"] = e.Description
	}
	if o.hasSurplus() {
		op["deprecated"] = true
	}
	if len(examples) > 0 {
		op["x-examples"] = examples
	}
	if e.NoData {
		op["x-no-data"] = true
	}
	if e.Body != nil {
		op["requestBody"] = o.requestBody(shown)
	}
	return op
}

// shownExample chooses the example whose values the parameters and the body show. It prefers the default format.
// Without examples, it returns the zero value.
func shownExample(e *apispec.Endpoint, examples []apispec.Example) apispec.Example {
	if len(examples) == 0 {
		return apispec.Example{}
	}

	inDefault := slices.IndexFunc(examples, func(x apispec.Example) bool { return x.ContentType == e.Formats[0] })
	return examples[max(inDefault, 0)]
}

func (o operation) responses() obj {
	content := obj{}
	for _, format := range o.endpoint.Formats {
		switch {
		case format == apispec.NDJSON && o.endpoint.IsTable():
			content[format] = tableLines(o.endpoint)
		case format != apispec.JSON:
			content[format] = obj{"schema": obj{"type": "string"}}
		case o.response != nil:
			content[format] = obj{"schema": o.response}
		default:
			content[format] = obj{"schema": obj{}}
		}
	}

	headers := obj{}
	for name := range responseHeaders {
		headers[name] = obj{"$ref": "#/components/headers/" + name}
	}

	failure := obj{"$ref": "#/components/responses/Error"}
	return obj{
		"200":     obj{"description": "Success.", "content": content, "headers": headers},
		"400":     failure,
		"404":     failure,
		"default": failure,
	}
}
