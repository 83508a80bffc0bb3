package ensembl

import (
	"context"
	"io"
)

// Series is a list or object that may not fit in memory. Its members are generated while the response is written.
type Series struct {
	// Named makes the series an object. Member names must be unique and sorted.
	Named bool
	// Each calls add for every member and stops at the first error. add encodes value like [Answer.Value] and does not
	// retain it. It ignores name unless Named is set.
	//
	// Each may be called more than once and must produce the same members. It must not keep a query open during add,
	// because add waits for the client.
	Each func(ctx context.Context, add func(name string, value any) error) error
}

// LongText is a value with one string that may not fit in memory.
type LongText struct {
	// Value has Mark in place of the string. No later field, in name order, may contain Mark.
	Value any
	Mark  string
	// Write writes the string, which must need no escaping in JSON, XML, YAML or HTML.
	Write func(context.Context, io.Writer) error
}
