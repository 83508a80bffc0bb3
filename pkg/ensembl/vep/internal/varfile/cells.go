package varfile

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
)

// Cells tells how the cells of TSV are written. The zero value guards them for spreadsheets, as [EscapeCell] does.
type Cells struct {
	Raw     bool          // each cell keeps its value, for programs
	Guarded *atomic.Int64 // if set, it counts the cells that get an apostrophe
}

// Escape escapes the cell that starts at b[from].
func (c Cells) Escape(b []byte, from int) []byte {
	if !c.Raw {
		return EscapeCell(b, from)
	}

	// The writers take each line of the results for a row, so only the user's cells can keep a line break.
	return quoteCell(cellEscapes.apply(b, from), from)
}

// quoteCell quotes the cell that starts at b[from] as in CSV, if R or pandas would otherwise read another value.
func quoteCell(b []byte, from int) []byte {
	cell := b[from:]
	if !bytes.HasPrefix(cell, []byte{'"'}) && !bytes.ContainsAny(cell, "\t\r\n") {
		return b
	}

	quoted := `"` + strings.ReplaceAll(string(cell), `"`, `""`) + `"`
	return append(b[:from], quoted...)
}

// genotypeAllele is a number, a sign, bases or a name. A number with a leading zero is part of a date.
const genotypeAllele = `(?:0|[1-9]\d*|[-+.?]|[a-z]+)`

// Scripts compare these values of the user, and none of them can run as a formula. So they get no apostrophe. The
// dashboard's spreadsheet.js has the same patterns.
var (
	// genotype matches 1/1, 1|2, 0/1/1, ./. and -/A.
	genotype = regexp.MustCompile(`(?i)^ *` + genotypeAllele + `(?:[/|]` + genotypeAllele + `)+ *$`)
	// numberOrSigns matches a fold change and a strand.
	numberOrSigns = regexp.MustCompile(`(?i)^(?:[-+](?:[\d.,]+(?:e[-+]?\d+)?%?|inf|infinity|nan)|[-+?./]+)$`)
)

// OfUser returns width cells of the user's table, each with a tab after it. Further cells join the last.
func (c Cells) OfUser(cells []string, width int) string {
	cells = append(cells, make([]string, max(width-len(cells), 0))...)
	if strings.Join(cells[width:], "") != "" {
		cells[width-1] = strings.TrimSpace(strings.Join(cells[width-1:], " "))
	}

	var b []byte
	for _, cell := range cells[:width] {
		b = append(c.appendOfUser(b, cell), '\t')
	}
	return string(b)
}

func (c Cells) appendOfUser(b []byte, cell string) []byte {
	from := len(b)
	if c.Raw {
		return quoteCell(append(b, cell...), from)
	}

	b = appendEscaped(b, cell, &cellEscapes)
	if !needsApostrophe(b[from:]) {
		return b
	}
	if genotype.MatchString(cell) || numberOrSigns.MatchString(cell) {
		return b
	}

	if c.Guarded != nil {
		c.Guarded.Add(1)
	}
	return slices.Insert(b, from, '\'')
}

// CountGuarded counts the guarded cells in finished rows of results. Escape cannot count them, because an escaped cell
// is copied into many rows.
func (c Cells) CountGuarded(rows []byte) {
	if c.Raw || c.Guarded == nil {
		return
	}

	for {
		before, after, found := bytes.Cut(rows, []byte{'\''})
		if !found {
			return
		}

		// A row begins with its line's number, so a tab precedes every guarded cell.
		end := bytes.IndexAny(after, "\t\n")
		if bytes.HasSuffix(before, []byte{'\t'}) && needsApostrophe(after[:end]) {
			c.Guarded.Add(1)
		}
		rows = after[end:]
	}
}
