package region

import (
	"cmp"
	"fmt"
	"io/fs"
	"slices"
	"strings"
)

// A Problem is one error in a file.
type Problem struct {
	File   string `json:"file"`
	Line   int    `json:"line"` // from 1
	Col    int    `json:"col"`  // from 1
	What   string `json:"what"`
	Advice string `json:"advice"` // what to write instead

	denied bool // the user may not read the file
}

func (p Problem) String() string {
	return fmt.Sprintf("%s:%d:%d: %s; %s", p.File, p.Line, p.Col, p.What, p.Advice)
}

// Problems lists the errors in a set of files, sorted by position. Error prints one per line.
type Problems []Problem

func (ps Problems) Error() string {
	lines := make([]string, len(ps))
	for i, p := range ps {
		lines[i] = p.String()
	}
	return strings.Join(lines, "\n")
}

// Is reports a file that the user may not read as [fs.ErrPermission].
func (ps Problems) Is(target error) bool {
	return target == fs.ErrPermission && slices.ContainsFunc(ps, func(p Problem) bool { return p.denied })
}

func (ps Problems) sort() {
	slices.SortStableFunc(ps, func(a, b Problem) int {
		return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line), cmp.Compare(a.Col, b.Col))
	})
}

// err sorts ps and returns it as an error. It returns nil if ps is empty.
func (ps Problems) err() error {
	if len(ps) == 0 {
		return nil
	}
	ps.sort()
	return ps
}
