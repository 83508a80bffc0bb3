package describe

import (
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
)

const schemaPrefix = "#/components/schemas/"

// responseSchemas returns the schemas of the JSON responses by endpoint ID, and the named schemas that they refer to.
func responseSchemas(modules []ensembl.Module, defs *definitions) (responses map[string]obj, named obj) {
	types := schemas{publicNames: defs.publicNames, named: map[string]obj{}}
	responses = map[string]obj{}

	for _, m := range modules {
		for _, e := range m.Endpoints {
			if e.Answer != nil {
				responses[e.Spec.ID] = types.answer(e.Answer)
			}
			if written, ok := defs.Responses[e.Spec.ID]; ok {
				responses[e.Spec.ID] = written
			}
		}
	}

	r := resolver{derived: types.named, written: defs.Schemas, named: obj{}}
	r.add("Error")
	for id, schema := range responses {
		responses[id] = r.resolve(schema)
	}
	return responses, r.named
}

// resolver collects the named schemas that are in use.
type resolver struct {
	derived map[string]obj
	written map[string]definition
	named   obj
}

// resolve returns a copy of a schema whose references are JSON pointers instead of names. It adds their targets.
func (r *resolver) resolve(schema any) obj {
	resolved := mapSubschemas(schema.(obj), r.resolve)

	if name, ok := resolved["$ref"].(string); ok {
		resolved["$ref"] = schemaPrefix + name
		r.add(name)
	}
	return resolved
}

// add publishes a named schema.
func (r *resolver) add(name string) {
	if _, added := r.named[name]; added {
		return
	}

	written := r.written[name]
	r.named[name] = nil // ends the recursion for recursive types
	r.named[name] = r.resolve(overlay(r.derived[name], written.Schema))
}

// responseHeaders describes the headers of a successful response.
var responseHeaders = map[string]string{
	header.Release:  "Release of the data.",
	header.Data:     `"sample" if the response contains invented data; absent otherwise.`,
	"ETag":          "Validator for conditional requests.",
	"Cache-Control": "How long the response may be cached.",
}

// components returns the definitions that all operations share.
func components(named obj) obj {
	headers := obj{}
	for name, description := range responseHeaders {
		headers[name] = obj{"description": description, "schema": obj{"type": "string"}}
	}

	failure := obj{
		"description": "The request failed.",
		"content":     obj{apispec.JSON: obj{"schema": obj{"$ref": schemaPrefix + "Error"}}},
	}
	return obj{"schemas": named, "responses": obj{"Error": failure}, "headers": headers}
}
