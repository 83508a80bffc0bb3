package idlist

import (
	"iter"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/idlist/iditem"
	"mirrornet/pkg/util/textfile"
)

// wholeLines is the separator of a list.
const wholeLines = '\n'

// mostColumns limits the memory for a row. Further cells are not read.
const mostColumns = 1000

// Row is a line that is neither blank nor a comment. A quoted cell may continue it on later lines.
type Row struct {
	Text     string // the row as it was written
	IsQuoted bool   // a cell has quotes
	IsOpen   bool   // a cell begins with a quote that the text does not close
	line     int    // from 1
	cells    []string
}

// Cell returns a cell without its quotes and padding, or "" if the row is shorter.
func (r Row) Cell(column int) string {
	if column < 0 || column >= len(r.cells) {
		return ""
	}
	return r.cells[column]
}

// width returns the number of cells, without empty ones at the end.
func (r Row) width() int {
	n := len(r.cells)
	for n > 0 && r.cells[n-1] == "" {
		n--
	}
	return n
}

// separatorNote matches the line in which Excel names the separator.
var separatorNote = regexp.MustCompile(`^"?sep=([\t;,| ]?)"?[\t;,]*(?:\n|$)`)

// rowsOf yields the rows of a text, and counts its comments. A line that begins with # is a row if it has as many cells
// as a row above it, because samples and clones have such names.
func rowsOf(text string, separator byte, comments *int) iter.Seq[Row] {
	return func(yield func(Row) bool) {
		lengths := map[int]bool{} // of the rows that have several cells
		standsByItself := func(line string) bool {
			r, _ := CutRow(line, separator)
			return isComment(line) || lengths[r.Len()]
		}

		for line, rest := 1, text; rest != ""; line++ {
			firstLine, afterLine, _ := strings.Cut(rest, "\n")
			isBlank := iditem.Trim(strings.Trim(firstLine, " \t,;\"")) == ""
			if isBlank || separatorNote.MatchString(firstLine) {
				rest = afterLine
				continue
			}

			r, afterRow := CutRow(rest, separator)

			// A quotation may run from one comment to another, with rows between them.
			if isComment(firstLine) && slices.ContainsFunc(strings.Split(r.Text, "\n")[1:], standsByItself) {
				r, _ = CutRow(firstLine, separator)
				afterRow = afterLine
			}

			if isComment(firstLine) && !lengths[r.Len()] {
				*comments++
				rest = afterLine
				continue
			}

			lengths[r.Len()] = isDivided(r)
			r.line, rest = line, afterRow
			line += strings.Count(r.Text, "\n")
			if !yield(r) {
				return
			}
		}
	}
}

// isComment spares a single word after #, because that may be a name.
func isComment(line string) bool {
	if !textfile.IsComment(line) {
		return false
	}

	// The numbers of a table's rows may have the title #.
	cells := strings.FieldsFunc(line, func(r rune) bool { return r == '\t' || r == ',' || r == ';' })
	if cells[0] == "#" && slices.ContainsFunc(cells[1:], isColumnName) {
		return false
	}

	line = strings.TrimSpace(line)
	return line == "#" || line[1] == '#' || strings.ContainsAny(line, " \t,;")
}

// CutRow returns the row with which a text begins, and the text after it.
func CutRow(text string, separator byte) (r Row, rest string) {
	r.cells = make([]string, 0, 8)
	rest = text
	for {
		rest = strings.TrimLeft(rest, " ")
		cell, length, quoted := firstCell(rest, separator)
		r.IsOpen = r.IsOpen || (!quoted && textfile.IsUnclosed(rest))
		rest = rest[length:]

		isPadding := separator == ' ' && length == 0
		if len(r.cells) < mostColumns && !isPadding {
			r.cells = append(r.cells, iditem.Trim(cell))
		}
		r.IsQuoted = r.IsQuoted || quoted

		if rest == "" || rest[0] == '\n' {
			r.Text = text[:len(text)-len(rest)]
			return r, strings.TrimPrefix(rest, "\n")
		}
		rest = rest[1:]
	}
}

// firstCell returns the cell with which a text begins, and its length there. A quoted cell may contain separators and
// line breaks.
func firstCell(text string, separator byte) (cell string, length int, quoted bool) {
	isEnd := func(i int) bool { return i == len(text) || text[i] == separator || text[i] == '\n' }

	if strings.HasPrefix(text, `"`) {
		cell, _, quoted = textfile.CutQuoted(text, func(rest string) bool {
			length = len(text) - len(rest)
			for !isEnd(length) && text[length] == ' ' {
				length++
			}
			return isEnd(length)
		})
		if quoted {
			return cell, length, true
		}
	}

	end := 0
	for !isEnd(end) {
		end++
	}
	return text[:end], end, false
}

// quotedCells returns the cells of a line such as "BRAF", "TP53". Any other line is one cell.
func quotedCells(line string) (cells []string) {
	for rest := line; rest != ""; {
		end := textfile.QuotedLength(rest, `""`)
		after := strings.TrimLeft(rest[end:], " \t,;")

		isCell := end > 0 && (after == "" || len(after) < len(rest)-end)
		if !isCell {
			return []string{line}
		}

		cells = append(cells, iditem.Trim(strings.ReplaceAll(rest[1:end-1], `""`, `"`)))
		rest = after
	}
	return cells
}
