package describe

import (
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"sync"

	"go.yaml.in/yaml/v4"
)

// definitionFiles say what Go types cannot: the public names of the schemas, and the meaning of each field.
// pkg/origin/ensembl/README.md describes their format.
//
//go:embed schemas/*.yaml
var definitionFiles embed.FS

var embeddedDefinitions = sync.OnceValue(func() *definitions {
	defs, err := readDefinitions(definitionFiles)
	if err != nil { // the files are embedded and tested
		panic(err)
	}
	return defs
})

// definitions is the content of one or several files. It is not changed after it is read.
type definitions struct {
	Schemas   map[string]definition       `yaml:"schemas"`   // by public name
	Responses map[string]obj              `yaml:"responses"` // by endpoint ID; replaces the derived schema
	Inputs    map[string]map[string]input `yaml:"inputs"`    // by endpoint ID and name

	publicNames map[string]string // by Go type
}

// definition is a named schema.
type definition struct {
	GoType string `yaml:"go"`      // empty if Schema is complete
	Schema obj    `yaml:",inline"` // laid over the schema of GoType
}

// input corrects a parameter or a body field for the document. The catalogue cannot say the same, because its
// declarations select error messages and cache keys.
type input struct {
	Required *bool    `yaml:"required"`
	Types    []string `yaml:"type"`
}

// readDefinitions joins the files of the folder "schemas".
func readDefinitions(files fs.FS) (*definitions, error) {
	names, err := fs.Glob(files, "schemas/*.yaml")
	if err != nil {
		return nil, err
	}

	all := &definitions{
		Schemas:     map[string]definition{},
		Responses:   map[string]obj{},
		Inputs:      map[string]map[string]input{},
		publicNames: map[string]string{},
	}
	for _, name := range names {
		if err := all.addFile(files, name); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
	}
	return all, nil
}

func (d *definitions) addFile(files fs.FS, name string) error {
	text, err := fs.ReadFile(files, name)
	if err != nil {
		return err
	}

	var file definitions
	if err := yaml.Unmarshal(text, &file); err != nil {
		return err
	}

	var faults []error
	for name, schema := range file.Schemas {
		schema.Schema = expand(schema.Schema)
		faults = append(faults, addOnce(d.Schemas, name, schema))

		if schema.GoType != "" {
			faults = append(faults, addOnce(d.publicNames, schema.GoType, name))
		}
	}
	for id, schema := range file.Responses {
		faults = append(faults, addOnce(d.Responses, id, expand(schema)))
	}
	for id, inputs := range file.Inputs {
		faults = append(faults, addOnce(d.Inputs, id, inputs))
	}
	return errors.Join(faults...)
}

func addOnce[V any](to map[string]V, key string, value V) error {
	if _, taken := to[key]; taken {
		return fmt.Errorf("%s is defined twice; remove or rename one", key)
	}

	to[key] = value
	return nil
}

// expand turns each subschema that is written as a string into a schema with that description.
func expand(written any) obj {
	schema, isSchema := written.(obj)
	if !isSchema {
		return obj{"description": written}
	}
	return mapSubschemas(schema, expand)
}

// mapSubschemas returns a copy of schema in which change has replaced each direct subschema.
func mapSubschemas(schema obj, change func(any) obj) obj {
	changed := maps.Clone(schema)

	for _, keyword := range []string{"items", "additionalProperties"} {
		if sub, ok := schema[keyword].(obj); ok {
			changed[keyword] = change(sub)
		}
	}

	for _, keyword := range []string{"properties", "patternProperties"} {
		if byName, ok := schema[keyword].(obj); ok {
			subs := make(obj, len(byName))
			for name, sub := range byName {
				subs[name] = change(sub)
			}
			changed[keyword] = subs
		}
	}

	for _, keyword := range []string{"anyOf", "oneOf", "allOf", "prefixItems"} {
		if list, ok := schema[keyword].([]any); ok {
			subs := make([]any, len(list))
			for i, sub := range list {
				subs[i] = change(sub)
			}
			changed[keyword] = subs
		}
	}
	return changed
}

// overlay adds a written schema to a derived one. A written schema that states its own type replaces the derived one.
// Either may be nil, and neither is changed.
func overlay(derived, written obj) obj {
	statesType := slices.ContainsFunc([]string{"type", "$ref", "anyOf", "oneOf"}, func(keyword string) bool {
		return written[keyword] != nil
	})
	if statesType || derived == nil {
		return written
	}

	joined := maps.Clone(derived)
	for keyword, value := range written {
		below, _ := derived[keyword].(obj)
		above, isObject := value.(obj)

		switch {
		case !isObject:
			joined[keyword] = value
		case keyword == "properties":
			joined[keyword] = overlayProperties(below, above)
		default:
			joined[keyword] = overlay(below, above)
		}
	}
	return joined
}

func overlayProperties(derived, written obj) obj {
	joined := obj{}
	maps.Copy(joined, derived)

	for name, value := range written {
		below, _ := derived[name].(obj)
		joined[name] = overlay(below, value.(obj))
	}
	return joined
}
