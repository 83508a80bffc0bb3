package vep

import (
	"fmt"
	"strings"
	"sync/atomic"

	"mirrornet/pkg/origin/ensembl/vep/annotate"
	"mirrornet/pkg/util/lists"
)

// TableReport tells what the score tables gave to a stream. Read it after the stream has ended.
type TableReport struct {
	Variants atomic.Int64 // those that were annotated
	Tables   []TableCount

	// These have a sentence for each value that is not written under its own name.
	RenamedColumns []string // in VCF and TSV
	RenamedFields  []string // in JSON
}

// TableCount counts the variants that got a value from a table.
type TableCount struct {
	Label   string
	Matched atomic.Int64
}

// start lists the tables of a request. r may be nil, as in the other methods.
func (r *TableReport) start(requested []annotate.RequestedScores) {
	if r == nil {
		return
	}

	r.Tables = make([]TableCount, len(requested))
	for i, s := range requested {
		r.Tables[i].Label = s.Label()
		for _, column := range s.Chosen {
			if field := s.Renamed[strings.ToLower(column)]; field != "" {
				r.RenamedFields = lists.AppendNew(r.RenamedFields, renaming(&s, column, field))
			}
		}
	}
}

// nameColumn notes the name that a column has got.
func (r *TableReport) nameColumn(s *annotate.RequestedScores, own, given string) {
	if r != nil && own != given {
		r.RenamedColumns = lists.AppendNew(r.RenamedColumns, renaming(s, own, given))
	}
}

func renaming(s *annotate.RequestedScores, own, given string) string {
	reason := "another field has that name"
	if notInColumns.MatchString(own) {
		reason = "a header cannot hold that name"
	}
	return fmt.Sprintf("%s: %s is written as %s, because %s", s.Label(), own, given, reason)
}

// count adds the variants of a line, unless it has failed with err.
func (r *TableReport) count(an *annotate.Annotator, variants int, err error) {
	if r == nil || len(r.Tables) == 0 {
		return
	}

	for i := range r.Tables {
		if n := an.TakeMatches(i); n > 0 && err == nil {
			r.Tables[i].Matched.Add(int64(n))
		}
	}
	if err == nil {
		r.Variants.Add(int64(variants))
	}
}
