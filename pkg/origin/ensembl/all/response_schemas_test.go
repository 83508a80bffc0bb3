package all_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"mirrornet/pkg/protocol/apispec"
)

// responseSchemas validates JSON responses against an OpenAPI document. Unlike the document, it refuses a field that
// no schema declares.
type responseSchemas struct {
	compiler *jsonschema.Compiler
	compiled map[string]*jsonschema.Schema // by location in the document
}

func newResponseSchemas(t *testing.T, document []byte) *responseSchemas {
	t.Helper()
	parsed, err := jsonschema.UnmarshalJSON(bytes.NewReader(document))
	if err != nil {
		t.Fatal(err)
	}

	closeObjects(parsed)
	allowMiscAttributes(t, parsed)

	s := &responseSchemas{compiler: jsonschema.NewCompiler(), compiled: map[string]*jsonschema.Schema{}}
	if err := s.compiler.AddResource("file:///openapi.json", parsed); err != nil {
		t.Fatal(err)
	}
	return s
}

// closeObjects forbids undeclared fields in every object, unless its schema gives them a type. It also closes the
// objects that allow other fields of any type, because those would hide every missing declaration.
func closeObjects(node any) {
	switch node := node.(type) {
	case []any:
		for _, child := range node {
			closeObjects(child)
		}

	case map[string]any:
		for _, child := range node {
			closeObjects(child)
		}

		others, _ := node["additionalProperties"].(map[string]any)
		typed := others["type"] != nil || others["$ref"] != nil || others["anyOf"] != nil
		if node["properties"] != nil && !typed {
			node["additionalProperties"] = false
		}
	}
}

// allowMiscAttributes opens OverlapFeature again for misc features, whose attributes are named by the data.
func allowMiscAttributes(t *testing.T, document any) {
	t.Helper()
	schemas := document.(map[string]any)["components"].(map[string]any)["schemas"].(map[string]any)
	feature := schemas["OverlapFeature"].(map[string]any)

	const rule = `{
		"if": {"properties": {"feature_type": {"const": "misc"}}},
		"then": {"additionalProperties": {"type": "string"}}
	}`
	var misc map[string]any
	if err := json.Unmarshal([]byte(rule), &misc); err != nil {
		t.Fatal(err)
	}

	then := misc["then"].(map[string]any)
	then["properties"], then["required"] = feature["properties"], feature["required"]
	misc["else"] = feature
	schemas["OverlapFeature"] = misc
}

var escapePointer = strings.NewReplacer("~", "~0", "/", "~1", "{", "%7B", "}", "%7D")

// check validates a response against the schema for its endpoint and status.
func (s *responseSchemas) check(e *apispec.Endpoint, status int, body []byte) error {
	location := "file:///openapi.json#/components/schemas/Error"
	if status == http.StatusOK {
		location = fmt.Sprintf("file:///openapi.json#/paths/%s/%s/responses/200/content/application~1json/schema",
			escapePointer.Replace(e.Path), strings.ToLower(e.Method))
	}

	if s.compiled[location] == nil {
		schema, err := s.compiler.Compile(location)
		if err != nil {
			return err
		}
		s.compiled[location] = schema
	}

	value, err := jsonschema.UnmarshalJSON(bytes.NewReader(body))
	if err != nil {
		return err
	}
	return s.compiled[location].Validate(value)
}
