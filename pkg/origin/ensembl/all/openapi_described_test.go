package all_test

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/protocol/apispec"
)

// jsonObject is a part of the OpenAPI document.
type jsonObject = map[string]any

var (
	schemaKeywords = strings.Fields(`$ref type description properties patternProperties additionalProperties
		required items prefixItems minItems maxItems anyOf oneOf allOf enum const format pattern minimum maximum default
		minProperties maxProperties examples`)
	publicName = regexp.MustCompile(`^[A-Z][A-Za-z0-9]+$`)
)

// Each schema has a public name, and each property and parameter has a type and a description. To mend a failure, edit
// the module's file in pkg/origin/describe/schemas.
func TestOpenAPIDescribesEverything(t *testing.T) {
	catalogue, err := origin.Catalogue(origin.Config{Modules: all.Modules()})
	if err != nil {
		t.Fatal(err)
	}
	text, err := origin.OpenAPI(catalogue, all.Modules())
	if err != nil {
		t.Fatal(err)
	}

	type content map[string]struct{ Schema jsonObject }
	var document struct {
		Components struct{ Schemas map[string]jsonObject }
		Paths      map[string]map[string]struct {
			OperationID string
			Parameters  []struct{ Name, Description string }
			RequestBody struct{ Content content }
			Responses   map[string]struct{ Content content }
		}
	}
	if err := json.Unmarshal(text, &document); err != nil {
		t.Fatal(err)
	}

	checkSchemaNames(t, document.Components.Schemas)
	for name, schema := range document.Components.Schemas {
		checkDescribed(t, name, schema)
	}

	for _, item := range document.Paths {
		for _, op := range item {
			for _, p := range op.Parameters {
				if p.Description == "" {
					t.Errorf("%s: the parameter %s has no description", op.OperationID, p.Name)
				}
			}

			for _, media := range []content{op.RequestBody.Content, op.Responses["200"].Content} {
				if asJSON, ok := media[apispec.JSON]; ok {
					checkTyped(t, op.OperationID, asJSON.Schema)
				}
			}
		}
	}
}

func checkSchemaNames(t *testing.T, schemas map[string]jsonObject) {
	t.Helper()
	generated := map[string]string{}

	for name := range schemas {
		if !publicName.MatchString(name) {
			t.Errorf("%s has no public name", name)
		}

		// Generators drop the dots and change the case.
		key := strings.ToLower(strings.ReplaceAll(name, ".", ""))
		if other, taken := generated[key]; taken {
			t.Errorf("%s and %s get the same name in a generated client", name, other)
		}
		generated[key] = name
	}
}

func checkDescribed(t *testing.T, where string, schema jsonObject) {
	t.Helper()

	if description, _ := schema["description"].(string); description == "" {
		t.Errorf("%s has no description", where)
	}
	checkTyped(t, where, schema)
}

// checkTyped checks that a schema and all below it state a type, and that all properties are described.
func checkTyped(t *testing.T, where string, schema jsonObject) {
	t.Helper()

	hasType := slices.ContainsFunc([]string{"type", "$ref", "anyOf", "oneOf", "allOf"}, func(keyword string) bool {
		return schema[keyword] != nil
	})
	if !hasType {
		t.Errorf("%s has no type: state one, or remove what no response has", where)
	}

	for keyword := range maps.Keys(schema) {
		if !slices.Contains(schemaKeywords, keyword) {
			t.Errorf("%s has the unknown keyword %q; a comma ends a description in braces", where, keyword)
		}
	}

	properties, _ := schema["properties"].(jsonObject)
	patterns, _ := schema["patternProperties"].(jsonObject)
	for _, byName := range []jsonObject{properties, patterns} {
		for name, property := range byName {
			checkDescribed(t, where+"."+name, property.(jsonObject))
		}
	}

	required, _ := schema["required"].([]any)
	for _, name := range required {
		if properties[name.(string)] == nil {
			t.Errorf("%s requires %s, which it does not have", where, name)
		}
	}

	below := []any{schema["items"], schema["additionalProperties"]}
	for _, keyword := range []string{"anyOf", "oneOf", "allOf", "prefixItems"} {
		list, _ := schema[keyword].([]any)
		below = append(below, list...)
	}
	for _, value := range below {
		if sub, ok := value.(jsonObject); ok {
			checkTyped(t, where+"[]", sub)
		}
	}
}
