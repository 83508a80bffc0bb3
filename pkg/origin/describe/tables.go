package describe

import (
	"strings"

	"mirrornet/pkg/protocol/apispec"
)

// rowName returns the name of the schema of a table's rows, such as TableGenesRow for the endpoint table_genes.
func rowName(e *apispec.Endpoint) string {
	var name strings.Builder
	for word := range strings.FieldsFuncSeq(e.ID, func(r rune) bool { return r == '_' }) {
		name.WriteString(strings.ToUpper(word[:1]) + word[1:])
	}
	return name.String() + "Row"
}

// rowSchema describes a line of a table in NDJSON.
func rowSchema(e *apispec.Endpoint) obj {
	properties := obj{}
	var required []string

	for _, column := range e.Columns {
		cell := obj{"type": "string"}
		if column.Type == apispec.Integer {
			cell = obj{"type": "integer"}
		}
		if column.List {
			cell = obj{"type": "array", "items": cell}
		}

		if column.Fixed {
			required = append(required, column.Name)
		} else {
			cell = nullable(cell)
		}

		cell["description"] = column.Description
		properties[column.Name] = cell
	}

	row := obj{
		"type":        "object",
		"description": "A row of " + e.Method + " " + e.Path + " in NDJSON. It has the requested columns.",
		"properties":  properties,
	}
	if len(required) > 0 {
		row["required"] = required
	}
	return row
}

// tableLines describes a table in NDJSON. The body is text, because a generated client would parse an object only
// once. The extension follows the itemSchema of OpenAPI 3.2.
func tableLines(e *apispec.Endpoint) obj {
	return obj{
		"schema":       obj{"type": "string", "description": "One " + rowName(e) + " on each line."},
		"x-itemSchema": obj{"$ref": schemaPrefix + rowName(e)},
	}
}
