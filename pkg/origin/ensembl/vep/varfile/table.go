package varfile

import (
	"bytes"
	"strings"
)

// Table is the layout of a table as VEP writes it.
type Table struct {
	Fields []string
	// Columns is the number of fields that have a column of their own. The others share the last column, Extra.
	Columns int
}

// AppendHeader appends the comments and the line that names the columns.
func (t *Table) AppendHeader(b []byte, a Annotation) []byte {
	b = append(b, "## ENSEMBL VARIANT EFFECT PREDICTOR format\n"...)
	b = appendMeta(b, "## Output produced by ", a.Source)
	b = appendMeta(b, "## VEP command-line: ", a.Command)
	b = appendMeta(b, "## Warning: ", a.Warnings...)

	b = append(b, '#')
	b = append(b, strings.Join(t.Fields[:t.Columns], "\t")...)
	if t.Columns < len(t.Fields) {
		b = append(b, "\tExtra"...)
	}
	return append(b, '\n')
}

// AppendRows appends lines of escaped cells in the layout of the table. If a line has a cell fewer than there are
// fields, last is the value of the last field.
func (t *Table) AppendRows(b, lines []byte, last string) []byte {
	lastCell := []byte(last)
	for line := range bytes.Lines(lines) {
		rest, extras := line[:len(line)-1], 0

		for i, name := range t.Fields {
			cell := lastCell
			if rest != nil {
				cell, rest, _ = bytes.Cut(rest, []byte{'\t'})
			}

			switch {
			case i < t.Columns && len(cell) == 0:
				b = append(b, "-\t"...)
			case i < t.Columns:
				b = append(append(b, cell...), '\t')
			case len(cell) > 0:
				b = append(append(append(append(b, name...), '='), cell...), ';')
				extras++
			}
		}

		if t.Columns < len(t.Fields) && extras == 0 {
			b = append(b, "-\t"...)
		}
		b[len(b)-1] = '\n'
	}
	return b
}
