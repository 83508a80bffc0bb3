package varfile

import (
	"regexp"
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
func AppendTSVHeader(b []byte, fields []string) []byte {
	return append(appendCells(b, slices.Concat(firstColumns, fields, lastColumns)...), '\n')
}

// numberOrSigns matches a fold change, a strand and 0/1, which need no apostrophe.
var numberOrSigns = regexp.MustCompile(`(?i)^(?:[-+](?:[\d.,]+(?:e[-+]?\d+)?%?|inf|infinity|nan)|[-+?./]+|0/\d|\d/0)$`)

// UserCells returns width cells of the user's table, each with a tab after it. Further cells join the last.
func UserCells(cells []string, width int) string {
	cells = append(cells, make([]string, max(width-len(cells), 0))...)
	cells[width-1] = strings.TrimSpace(strings.Join(cells[width-1:], " "))

	var b []byte
	for _, cell := range cells[:width] {
		b = append(b, cell...)
		if !numberOrSigns.MatchString(cell) {
			b = EscapeCell(b, len(b)-len(cell))
		}
		b = append(b, '\t')
	}
	return string(b)
}

// AppendRowStart appends the cells before the consequence, and a tab. site holds the columns CHROM to ALT.
func AppendRowStart(b []byte, line int, input string, site []string) []byte {
	b = append(strconv.AppendInt(b, int64(line), 10), '\t')
	b = append(appendCells(b, input), '\t')
	return append(appendCells(b, site...), '\t')
}

// AppendRowEnd appends a tab, the cells after the consequence, and the end of the line.
func AppendRowEnd(b []byte, remarks Remarks) []byte {
	codes, warnings := strings.Join(remarks.Codes, ","), strings.Join(remarks.Warnings, " | ")
	return append(appendCells(append(b, '\t'), codes, warnings, remarks.Error), '\n')
}

func appendCells(b []byte, cells ...string) []byte {
	for i, cell := range cells {
		if i > 0 {
			b = append(b, '\t')
		}
		b = EscapeCell(append(b, cell...), len(b))
	}
	return b
}
