package compat_test

import (
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
)

// apiDocument holds the parts of /openapi.json that give names to a generated client.
type apiDocument struct {
	Paths      map[string]map[string]apiOperation
	Components struct{ Schemas map[string]apiSchema }
}

type apiOperation struct {
	OperationID string
	Parameters  []apiParameter
	RequestBody struct {
		Content map[string]struct {
			Schema  apiSchema
			Example json.RawMessage
		}
	}
}

type apiParameter struct {
	Name, In string
	Examples map[string]struct{ Value any }
}

type apiSchema struct {
	Ref        string `json:"$ref"`
	AnyOf      []apiSchema
	Properties map[string]json.RawMessage
}

// has reports whether a client may read a property of s. In a union, each member must have it.
func (d apiDocument) has(s apiSchema, property string) bool {
	switch {
	case s.Ref != "":
		return d.has(d.Components.Schemas[strings.TrimPrefix(s.Ref, "#/components/schemas/")], property)
	case len(s.AnyOf) > 0:
		return !slices.ContainsFunc(s.AnyOf, func(member apiSchema) bool { return !d.has(member, property) })
	}
	return s.Properties[property] != nil
}

// TestOpenAPI checks that a client which is generated anew keeps its operations, parameters, types and fields. An
// operation may leave the document only if it always failed, and its path must still give the same answer.
func TestOpenAPI(t *testing.T) { eachRelease(t, compareOpenAPI) }

func compareOpenAPI(t *testing.T, before, now version) {
	oldOrigin, oldDocument := serveSample(t, before)
	newOrigin, newDocument := serveSample(t, now)
	if len(oldDocument.Paths) < 20 || len(oldDocument.Components.Schemas) < 20 {
		t.Fatal("the released document has too few paths or schemas")
	}

	for path, operations := range oldDocument.Paths {
		for method, was := range operations {
			if is, listed := newDocument.Paths[path][method]; listed {
				newDocument.compareOperation(t, method+" "+path, was, is)
				continue
			}

			oldStatus, oldBody := was.call(t, method, oldOrigin+path)
			newStatus, newBody := was.call(t, method, newOrigin+path)
			if oldStatus == http.StatusOK {
				t.Errorf("%s %s succeeded, and has left the document: %.200s", method, path, oldBody)
			}
			if newStatus != oldStatus || newBody != oldBody {
				t.Errorf("%s %s answers %d %s\nwant %d %s", method, path, newStatus, newBody, oldStatus, oldBody)
			}
		}
	}

	for name, was := range oldDocument.Components.Schemas {
		is, listed := newDocument.Components.Schemas[name]
		if !listed {
			t.Errorf("the schema %s is gone; add it to the aliases of its successor", name)
			continue
		}

		newDocument.compareProperties(t, name, was, is)
	}
}

// serveSample starts an origin on the sample genome. It returns the origin's URL and document.
func serveSample(t *testing.T, v version) (string, apiDocument) {
	t.Helper()

	m := &machine{t: t, dir: t.TempDir(), origin: freeAddress(t)}
	m.start("http://"+m.origin+"/info/ping", v.origin, "serve", "--listen", m.origin)

	var document apiDocument
	_, text := m.get(m.origin + "/openapi.json")
	if err := json.Unmarshal([]byte(text), &document); err != nil {
		t.Fatal(err)
	}
	return "http://" + m.origin, document
}

func (d apiDocument) compareOperation(t *testing.T, where string, was, is apiOperation) {
	t.Helper()

	if is.OperationID != was.OperationID {
		t.Errorf("%s has the operation ID %s, want %s", where, is.OperationID, was.OperationID)
	}

	for _, p := range was.Parameters {
		if !slices.ContainsFunc(is.Parameters, func(q apiParameter) bool { return q.Name == p.Name && q.In == p.In }) {
			t.Errorf("%s has lost the parameter %s", where, p.Name)
		}
	}

	for mediaType, body := range was.RequestBody.Content {
		kept, ok := is.RequestBody.Content[mediaType]
		if !ok {
			t.Errorf("%s has lost its body of type %s", where, mediaType)
		}
		d.compareProperties(t, "the body of "+where, body.Schema, kept.Schema)
	}
}

func (d apiDocument) compareProperties(t *testing.T, where string, was, is apiSchema) {
	t.Helper()

	for name := range was.Properties {
		if !d.has(is, name) {
			t.Errorf("%s has lost the property %s", where, name)
		}
	}
}

// call sends the operation's request to a URL with placeholders, with the document's examples as values.
func (op apiOperation) call(t *testing.T, method, target string) (status int, body string) {
	t.Helper()

	for _, p := range op.Parameters {
		example, ok := p.Examples["1"].Value.(string)
		if !ok {
			example = p.Name
		}
		target = strings.ReplaceAll(target, "{"+p.Name+"}", url.PathEscape(example))
	}

	sent := strings.NewReader(string(op.RequestBody.Content["application/json"].Example))
	req, err := http.NewRequest(strings.ToUpper(method), target, sent)
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Content-Type", "application/json")

	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()

	received, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return resp.StatusCode, string(received)
}
