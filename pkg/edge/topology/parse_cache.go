package topology

import "sync"

// A parseCache holds the parsed statements of one topic. Every snapshot reads all statements, and few of them change
// between two snapshots. The zero value is ready to use and safe for concurrent use.
type parseCache[T any] struct {
	mu      sync.Mutex
	byValue map[string]T
}

// read returns the parsed value of each statement, in the same order. It parses only the values that the previous call
// did not have. Callers must not modify the results.
func (c *parseCache[T]) read(statements []Statement, parse func(value []byte) T) []T {
	c.mu.Lock()
	defer c.mu.Unlock()

	results := make([]T, len(statements))
	byValue := make(map[string]T, len(statements))
	for i, s := range statements {
		result, known := c.byValue[string(s.Value)]
		if !known {
			result = parse(s.Value)
		}
		results[i], byValue[string(s.Value)] = result, result
	}

	c.byValue = byValue
	return results
}
