package vep

import (
	"sync"

	"mirrornet/pkg/genomedb/annotation"
)

// scratch holds buffers that are reused from one variant to the next. It is not safe for concurrent use.
type scratch struct {
	fields     []string // the fields of one line
	near       []*annotation.Transcript
	neighbours neighbours
	annotator  annotator

	line      query     // the query of the current line of a stream
	biallelic biallelic // storage for its first variant
	oversized bool      // a result exceeded maxPooledJSON
}

// lineScratches passes buffers from one group of lines to the next.
var lineScratches = sync.Pool{New: func() any { return new(scratch) }}

// maxPooledJSON keeps the buffers of exceptionally large results out of lineScratches.
const maxPooledJSON = 1 << 20

// split is like strings.Split, but its result is valid only until the next call.
func (s *scratch) split(line string, at byte) []string {
	fields, from := s.fields[:0], 0
	for i := range len(line) { // most fields are too short for strings.IndexByte to pay off
		if line[i] == at {
			fields, from = append(fields, line[from:i]), i+1
		}
	}
	s.fields = append(fields, line[from:])
	return s.fields
}
