package varfile

import (
	"slices"
	"strconv"
	"strings"
)

// These columns stand before and after those of a consequence.
var (
	firstColumns = []string{"LINE", "INPUT", "CHROM", "POS", "ID", "REF", "ALT"}
	lastColumns  = []string{"WARNING_CODES", "WARNINGS", "ERROR"}
)

// IsOwnColumn reports whether every table has a column of this name.
func IsOwnColumn(name string) bool {
	return slices.Contains(firstColumns, name) || slices.Contains(lastColumns, name)
}

// AppendTSVHeader appends the row that names the columns. fields names those of a consequence.
func (c Cells) AppendTSVHeader(b []byte, fields []string) []byte {
	return append(c.appendAll(b, slices.Concat(firstColumns, fields, lastColumns)...), '\n')
}

// AppendRowStart appends the cells before the consequence, and a tab. site holds the columns CHROM to ALT.
func (c Cells) AppendRowStart(b []byte, line int, input string, site []string) []byte {
	b = append(strconv.AppendInt(b, int64(line), 10), '\t')
	b = append(c.appendAll(b, input), '\t')
	return append(c.appendAll(b, site...), '\t')
}

// AppendRowEnd appends a tab, the cells after the consequence, and the end of the line.
func (c Cells) AppendRowEnd(b []byte, remarks Remarks) []byte {
	codes, warnings := strings.Join(remarks.Codes, ","), strings.Join(remarks.Warnings, " | ")
	return append(c.appendAll(append(b, '\t'), codes, warnings, remarks.Error), '\n')
}

func (c Cells) appendAll(b []byte, cells ...string) []byte {
	for i, cell := range cells {
		if i > 0 {
			b = append(b, '\t')
		}
		b = c.Escape(append(b, cell...), len(b))
	}
	return b
}
