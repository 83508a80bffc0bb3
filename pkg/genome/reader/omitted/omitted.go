// Package omitted stores the transcripts that the load of an annotation left out, and finds them by place and by name.
// They are one row of the core database's meta table.
package omitted

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"sort"
	"strings"

	"mirrornet/pkg/genome/genomedb"
)

// MetaKey ends with the version of the format. Its value is a JSON list of [Transcript].
const MetaKey = "mirrornet.omitted_transcripts.v1"

// Transcript is a transcript that was left out.
type Transcript struct {
	ID     string   `json:"id"`
	Names  []string `json:"names"` // of it, its protein and its gene, unless a loaded feature has them
	Line   int      `json:"line"`
	Cause  string   `json:"cause"`
	Places []Place  `json:"places"`
	Exons  []Place  `json:"exons,omitempty"` // absent in data of 0.10.0 and before
}

// Place is a stretch that a transcript's rows span: 1-based and inclusive.
type Place struct {
	Sequence string `json:"sequence"`
	Start    int    `json:"start"`
	End      int    `json:"end"`
}

// Reason tells a client why the transcript is missing.
func (t *Transcript) Reason() string {
	return fmt.Sprintf("the load left it out for a fault in line %d of the annotation (%s)", t.Line, t.Cause)
}

// Span is one place of a transcript.
type Span struct {
	Place
	Transcript *Transcript
	reach      int // the highest end of this span and those before it
}

// Index holds the omitted transcripts of a database.
type Index struct {
	spans map[string][]Span // by sequence, sorted by start
	names map[string]*Transcript
}

// Of returns the index of a database, which is empty for most.
func Of(ctx context.Context, db *genomedb.Database) (*Index, error) {
	// A database that cannot be opened just now has no meta rows either. That must not be remembered.
	if len(db.Meta(MetaKey)) == 0 {
		return &none, nil
	}

	return genomedb.Derived(ctx, db, read)
}

var none Index

func read(_ context.Context, db *genomedb.Database) (*Index, error) {
	var list []*Transcript

	err := json.Unmarshal([]byte(db.MetaFirst(MetaKey)), &list)
	if err != nil {
		return nil, fmt.Errorf("%s: the list of omitted transcripts is damaged, load the genome again: %w", db.Name, err)
	}

	index := &Index{spans: map[string][]Span{}, names: map[string]*Transcript{}}

	for _, t := range list {
		for _, name := range t.Names {
			folded := strings.ToUpper(name)
			index.names[folded] = cmp.Or(index.names[folded], t)
		}

		for _, place := range t.Places {
			index.spans[place.Sequence] = append(index.spans[place.Sequence], Span{Place: place, Transcript: t})
		}
	}

	for _, spans := range index.spans {
		slices.SortStableFunc(spans, func(a, b Span) int { return cmp.Compare(a.Start, b.Start) })

		reach := 0
		for i := range spans {
			reach = max(reach, spans[i].End)
			spans[i].reach = reach
		}
	}

	return index, nil
}

// Named returns the transcript with a name in any case, or nil.
func (idx *Index) Named(name string) *Transcript {
	if len(idx.names) == 0 {
		return nil
	}

	return idx.names[strings.ToUpper(name)]
}

// Overlapping returns the spans that overlap an interval.
func (idx *Index) Overlapping(sequence string, start, end int) (found []Span) {
	spans := idx.spans[sequence]
	first := sort.Search(len(spans), func(i int) bool { return spans[i].reach >= start })

	for _, span := range spans[first:] {
		if span.Start > end {
			break
		}

		if span.End >= start {
			found = append(found, span)
		}
	}

	return found
}
