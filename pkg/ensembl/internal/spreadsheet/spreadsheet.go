// Package spreadsheet tells which cells of a text file a spreadsheet would not keep as text.
package spreadsheet

import (
	"regexp"
	"strconv"
)

// dateLike matches ranges such as 3-5 and gene symbols such as SEPT2, which spreadsheets turn into dates.
var dateLike = regexp.MustCompile(
	`^(?i:\d\d?[-/]\d\d?|(?:jan|feb|mar|march|apr|may|jun|jul|aug|sep|sept|oct|nov|dec)-?\d\d?)$`)

// Misreads reports whether a spreadsheet would take a cell for a formula or a date. A leading apostrophe prevents that.
// Negative numbers are not formulas. The cell must not contain control characters.
func Misreads(cell []byte) bool {
	for len(cell) > 0 && cell[0] == ' ' {
		cell = cell[1:]
	}
	if len(cell) == 0 {
		return false
	}

	switch cell[0] {
	case '=', '+', '@':
		return true
	case '-':
		if len(cell) == 1 {
			return false
		}
		_, err := strconv.ParseFloat(string(cell), 64)
		return err != nil || cell[1] > '9' // -Inf
	}

	const shortest, longest = len("1-2"), len("MARCH-10")
	last := cell[len(cell)-1]
	return len(cell) >= shortest && len(cell) <= longest && last >= '0' && last <= '9' && dateLike.Match(cell)
}
