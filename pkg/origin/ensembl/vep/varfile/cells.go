package varfile

import (
	"bytes"
	"slices"
	"strings"
	"sync/atomic"

	"mirrornet/pkg/origin/ensembl/shared/spreadsheet"
)

// Cells tells how the cells of TSV are written. Each keeps its value, except that a formula gets a leading apostrophe.
type Cells struct {
	Raw     bool          // a formula gets none
	Guarded *atomic.Int64 // if set, it counts the cells that get an apostrophe
}

// Escape escapes the cell of a result that starts at b[from].
func (c Cells) Escape(b []byte, from int) []byte {
	// The writers take each line of the results for a row, so only the user's cells can keep a line break.
	b = cellEscapes.apply(b, from)

	switch {
	case len(b) > from && b[from] == '"':
		return quoteCell(b, from)
	case c.guards(b[from:]):
		return slices.Insert(b, from, '\'')
	}
	return b
}

func (c Cells) guards(cell []byte) bool { return !c.Raw && spreadsheet.IsFormula(cell) }

// quoteCell quotes the cell that starts at b[from] as in CSV, if R or pandas would otherwise read another value.
func quoteCell(b []byte, from int) []byte {
	cell := b[from:]
	if !bytes.HasPrefix(cell, []byte{'"'}) && !bytes.ContainsAny(cell, "\t\r\n") {
		return b
	}

	quoted := `"` + strings.ReplaceAll(string(cell), `"`, `""`) + `"`
	return append(b[:from], quoted...)
}

// OfUser returns cells of the user's table, each with a tab after it. It also returns the number of those that
// get an apostrophe, for [Cells.Count].
func (c Cells) OfUser(cells []string) (row string, guarded int) {
	var b []byte
	for _, cell := range cells {
		from := len(b)
		b = append(b, cell...)
		if c.guards(b[from:]) {
			b = slices.Insert(b, from, '\'')
			guarded++
		}
		b = append(quoteCell(b, from), '\t')
	}
	return string(b), guarded
}

// Count adds the guarded cells of the user in a row that is written.
func (c Cells) Count(guarded int) {
	if c.Guarded != nil && guarded > 0 {
		c.Guarded.Add(int64(guarded))
	}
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
		if bytes.HasSuffix(before, []byte{'\t'}) && c.guards(after[:end]) {
			c.Guarded.Add(1)
		}
		rows = after[end:]
	}
}
