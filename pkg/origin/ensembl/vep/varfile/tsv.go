package varfile

import (
	"slices"
	"strconv"
	"strings"
)

// These columns stand before and after those of a consequence.
var (
	inputTitles  = []string{"LINE", "INPUT"}
	siteTitles   = []string{"CHROM", "POS", "ID", "REF", "ALT"}
	remarkTitles = []string{"WARNING_CODES", "WARNINGS", "ERROR"}
)

const filterTitle = "FILTER"

// IsOwnColumn reports whether a table has a column of this name, whatever its input is.
func IsOwnColumn(name string) bool {
	return slices.Contains(slices.Concat(inputTitles, siteTitles, remarkTitles), name)
}

// TSV is the layout of the table for spreadsheets.
type TSV struct {
	Cells
	OmitsSite bool // the columns CHROM to ALT are left out
	// HasFilter repeats the input's FILTER. That follows the consequence, whose columns scripts take by their numbers.
	HasFilter bool
}

// AppendHeader appends the row that names the columns. fields names those of a consequence.
func (t TSV) AppendHeader(b []byte, fields []string) []byte {
	titles := slices.Clone(inputTitles)
	if !t.OmitsSite {
		titles = append(titles, siteTitles...)
	}
	titles = append(titles, fields...)

	if t.HasFilter {
		// A table of scores may have a FILTER too. Its PASS must not be taken for that of the call.
		if i := slices.Index(titles, filterTitle); i >= 0 {
			titles[i] = CSQ + "_" + filterTitle
		}
		titles = append(titles, filterTitle)
	}
	return append(t.appendAll(b, append(titles, remarkTitles...)...), '\n')
}

// AppendRowStart appends the cells before the consequence, and a tab. site holds the columns CHROM to ALT.
func (t TSV) AppendRowStart(b []byte, line int, input string, site []string) []byte {
	b = append(strconv.AppendInt(b, int64(line), 10), '\t')
	b = append(t.appendAll(b, input), '\t')
	if t.OmitsSite {
		return b
	}
	return append(t.appendAll(b, site...), '\t')
}

// AppendRowEnd appends a tab, the cells after the consequence, and the end of the line. input is the record that the
// row describes, or the zero value.
func (t TSV) AppendRowEnd(b []byte, input Record, remarks Remarks) []byte {
	if t.HasFilter {
		b = t.appendAll(append(b, '\t'), input.column(filterColumn))
	}

	codes, warnings := strings.Join(remarks.Codes, ","), strings.Join(remarks.Warnings, " | ")
	return append(t.appendAll(append(b, '\t'), codes, warnings, remarks.Error), '\n')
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
