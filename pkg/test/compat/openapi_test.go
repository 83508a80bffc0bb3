package compat_test

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
)

// apiDocument holds the parts of /openapi.json that give names to a generated client.
type apiDocument struct {
	Paths      map[string]map[string]apiOperation
	Components struct{ Schemas map[string]apiSchema }
}

type apiOperation struct {
	OperationID string
	Parameters  []struct{ Name, In string }
	RequestBody struct {
		Content map[string]struct{ Schema apiSchema }
	}
}

type apiSchema struct {
	Ref        string `json:"$ref"`
	AnyOf      []apiSchema
	Properties map[string]json.RawMessage
}

func (d apiDocument) has(method, path string) bool {
	_, listed := d.Paths[path][strings.ToLower(method)]
	return listed
}

// list adds the operations with their parameters to routes, and the schemas with their properties to fields.
func (d apiDocument) list(routes, fields listing) {
	for path, operations := range d.Paths {
		for method, operation := range operations {
			route := "api " + strings.ToUpper(method) + " " + path
			routes.add("%s is %s", route, operation.OperationID)

			for _, p := range operation.Parameters {
				routes.add("%s %s %s", route, p.In, p.Name)
			}
			for mediaType, body := range operation.RequestBody.Content {
				d.addSchema(routes, route+" body "+mediaType, body.Schema)
			}
		}
	}

	for name, schema := range d.Components.Schemas {
		d.addSchema(fields, "api "+name, schema)
	}
}

func (d apiDocument) addSchema(lines listing, name string, s apiSchema) {
	lines[name] = true
	for _, property := range d.properties(s) {
		lines.add("%s .%s", name, property)
	}
}

// properties returns what a client may read of s. In a union, each member must have it.
func (d apiDocument) properties(s apiSchema) []string {
	if s.Ref != "" {
		return d.properties(d.Components.Schemas[strings.TrimPrefix(s.Ref, "#/components/schemas/")])
	}
	if len(s.AnyOf) == 0 {
		return slices.Collect(maps.Keys(s.Properties))
	}

	common := d.properties(s.AnyOf[0])
	for _, member := range s.AnyOf[1:] {
		own := d.properties(member)
		common = slices.DeleteFunc(common, func(name string) bool { return !slices.Contains(own, name) })
	}
	return common
}
