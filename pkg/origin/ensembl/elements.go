package ensembl

import "context"

// Elements calls add once for each element of a batch that has a result, in any order. It stops at the first error.
// If an element affects the results of others, Elements returns an [*Error], and the batch is handled as a whole.
type Elements func(ctx context.Context, add func(Element) error) error

// Element is the result for one element of a batch.
type Element struct {
	ID string // as in the request
	// Answer is the answer that the GET endpoint gives for ID, including its tags.
	Answer Answer
	// BatchOnly marks a result that the GET endpoint does not give.
	BatchOnly bool
}
