package describe

import (
	"encoding/json"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/protocol/apispec"
)

// parameters describes the parameters of the path and the query. Only those that the example uses get an example of
// their own, because tools send all such values together. Other sample values stand in the schemas.
func (o operation) parameters(example apispec.Example) []obj {
	e := o.endpoint
	inPath, _ := pathValues(o.path, example.Target)
	_, rawQuery, _ := strings.Cut(example.Target, "?")
	query := apispec.ParseQuery(rawQuery)

	list := []obj{}
	for _, p := range e.Params {
		switch {
		case p.In == apispec.InQuery:
			list = append(list, o.parameter(p, query.All(p.Name)))
		case inPath[p.Name] != "":
			list = append(list, o.parameter(p, []string{inPath[p.Name]}))
		case hasParameter(o.path, p.Name):
			list = append(list, o.parameter(p, nil))
		}
	}

	if len(e.Formats) > 1 && e.Method == http.MethodGet {
		list = append(list, o.formatParameter(example))
	}
	if e.Offers(apispec.JSONP) {
		callback := apispec.Param{Name: "callback", In: apispec.InQuery,
			Description: "Function to call in a JSONP response."}
		list = append(list, o.parameter(callback, nil))
	}
	return list
}

func (o operation) formatParameter(example apispec.Example) obj {
	formats := o.endpoint.Formats
	p := apispec.Param{Name: "content-type", In: apispec.InQuery, Allowed: formats, Default: formats[0],
		Description: "Media type of the response, for clients that cannot set headers."}

	if slices.Contains(formats[1:], example.ContentType) {
		return o.parameter(p, []string{example.ContentType})
	}
	return o.parameter(p, nil)
}

// parameter describes p. example holds its values in the operation's example.
func (o operation) parameter(p apispec.Param, example []string) obj {
	described := obj{
		"name":     p.Name,
		"in":       string(p.In),
		"required": o.requires(p) || p.In == apispec.InPath,
		"schema":   o.valueSchema(p),
	}
	if p.Description != "" {
		described["description"] = p.Description
	}
	if len(p.Aliases) > 0 {
		described["x-aliases"] = p.Aliases
	}
	if p.Repeated {
		described["schema"] = obj{"type": "array", "items": described["schema"]}
		described["explode"] = true
	}

	switch {
	case len(example) == 0:
		return described
	case p.Repeated:
		described["examples"] = obj{"1": obj{"value": typedValues(p, example)}}
	default:
		described["examples"] = obj{"1": obj{"value": typedValue(p, example[0])}}
	}
	return described
}

// valueSchema returns the schema of one value of p.
func (o operation) valueSchema(p apispec.Param) obj {
	schema := obj{}
	switch p.Type {
	case apispec.Integer:
		schema["type"] = "integer"
	case apispec.Float:
		schema["type"] = "number"
	case apispec.Boolean: // the API writes booleans as 0 and 1
		schema["type"] = "integer"
		schema["enum"] = []int{0, 1}
	default:
		schema["type"] = "string"
	}

	if types := o.correction(p).Types; len(types) > 0 {
		schema["type"] = types
	}
	if len(p.Allowed) > 0 {
		schema["enum"] = typedValues(p, p.Allowed)
	}
	if p.Default != "" {
		schema["default"] = typedValue(p, p.Default)
	}
	if len(p.Examples) > 0 {
		schema["examples"] = typedValues(p, p.Examples)
	}
	return schema
}

// typedValue returns text as a number if p takes numbers, and otherwise unchanged.
func typedValue(p apispec.Param, text string) any {
	numeric := p.Type == apispec.Integer || p.Type == apispec.Float || p.Type == apispec.Boolean
	number, err := strconv.ParseFloat(text, 64)

	if !numeric || err != nil || math.IsNaN(number) || math.IsInf(number, 0) {
		return text
	}
	return number
}

func typedValues(p apispec.Param, texts []string) []any {
	values := make([]any, len(texts))
	for i, text := range texts {
		values[i] = typedValue(p, text)
	}
	return values
}

func (o operation) requestBody(example apispec.Example) obj {
	e := o.endpoint

	asJSON := obj{"schema": o.bodySchema()}
	if json.Valid([]byte(example.Body)) {
		asJSON["example"] = json.RawMessage(example.Body)
	}
	content := obj{apispec.JSON: asJSON}

	if e.Streams(apispec.NDJSON) {
		content[apispec.NDJSON] = textBody("Any number of elements, one per line. By default, the response is also " +
			"NDJSON.")

		if e.Offers(apispec.VCF) {
			content[apispec.VCF] = textBody("A VCF file of any length, plain or compressed. By default, the " +
				"response is the same file with the INFO field CSQ.")
		}
	}
	return obj{"required": true, "content": content}
}

func textBody(description string) obj {
	return obj{"schema": obj{"type": "string", "description": description}}
}

func (o operation) bodySchema() obj {
	body := o.endpoint.Body
	properties := obj{}
	var required []string

	for _, field := range body.Fields {
		schema := o.valueSchema(field)
		isBatch := field.Name == body.ListOf

		if field.Repeated || isBatch {
			schema = obj{"type": "array", "items": schema}
		}
		if isBatch && body.MaxItems > 0 {
			schema["maxItems"] = body.MaxItems
		}
		if field.Description != "" {
			schema["description"] = field.Description
		}
		properties[field.Name] = schema

		if o.requires(field) {
			required = append(required, field.Name)
		}
	}

	schema := obj{"type": "object", "properties": properties}
	if len(required) > 0 {
		schema["required"] = required
	}
	return schema
}
