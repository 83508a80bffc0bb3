// Package spreadsheet tells which cells a spreadsheet would run as a formula, and which it should get as numbers.
package spreadsheet

import (
	"bytes"
	"regexp"
	"strings"
)

// These values begin with a sign, but programs compare them. The dashboard's spreadsheet.js has the same patterns.
var (
	// numberOrSigns matches a fold change and a strand.
	numberOrSigns = regexp.MustCompile(`(?i)^(?:[-+](?:[\d.,]+(?:e[-+]?\d+)?%?|inf(?:inity)?|nan)|[-+?./]+)$`)
	// alleles matches -/TG, +/fl and the amino acids -/L*.
	alleles = regexp.MustCompile(`(?i)^[-+](?:[/|,>](?:[-+.?]|[a-z\d*]+))+$`)
)

// IsFormula reports whether a spreadsheet would run a cell. A leading apostrophe prevents that.
func IsFormula(cell []byte) bool {
	// Spreadsheets may trim a cell first.
	for len(cell) > 0 && cell[0] <= ' ' {
		cell = cell[1:]
	}
	if len(cell) == 0 || strings.IndexByte("=@+-", cell[0]) < 0 {
		return false
	}

	// Every second row of results has this strand, and the patterns are slow.
	if string(cell) == "-1" {
		return false
	}

	cell = bytes.TrimSpace(cell)
	return !numberOrSigns.Match(cell) && !alleles.Match(cell)
}
