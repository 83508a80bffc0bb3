package scores

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"mirrornet/pkg/util/textfile"
)

// This file knows how R and spreadsheets save a table.

// columnSeparators are tried in order. R's write.table uses a space.
var columnSeparators = []string{"\t", ";", ",", " "}

// splitRow returns the cells of a line, without their quotes and the spaces around them. open is the number of the
// first cell that starts with a quote and does not end with one, or 0. That cell is taken as it is.
func splitRow(line, separator string) (cells []string, open int) {
	endsCell := func(rest string) bool {
		between, _, _ := strings.Cut(rest, separator)
		return strings.TrimSpace(between) == ""
	}

	for more := true; more; {
		cell, rest, quoted := textfile.CutQuoted(strings.TrimLeft(line, " "), endsCell)
		if quoted {
			_, line, more = strings.Cut(rest, separator)
		} else {
			if open == 0 && textfile.IsUnclosed(line) {
				open = len(cells) + 1
			}
			cell, line, more = strings.Cut(line, separator)
		}
		cells = append(cells, strings.TrimSpace(cell))
	}
	return cells, open
}

// startsWithRowName reports whether a row has a first cell without a title, as R writes it. An untitled last cell looks
// the same, so the first must be what R writes: a number, a text in quotes, or a copy of the next cell.
func startsWithRowName(line string, cells []string, titles int) bool {
	if len(cells) != titles+1 {
		return false
	}

	_, err := strconv.Atoi(cells[0])
	isName := err == nil || cells[0] == cells[1]
	return isName || (strings.HasPrefix(line, `"`) && cells[titles] != "")
}

var (
	commaNumber = regexp.MustCompile(`^[-+]?\d+,\d+(?:[eE][-+]?\d+)?$`)
	// fraction matches those of them that are neither grouped thousands nor a likely list.
	fraction = regexp.MustCompile(`^[-+]?0,|,0\d?$|,0\d{3}|[eE]`)
	grouped  = regexp.MustCompile(`,\d{3}$`)
)

// readDecimalCommas turns 0,25 into 0.25 in a column, unless its commas may separate thousands or the items of a list.
// It then returns such a cell. isNumber rules out a list.
func (t *table) readDecimalCommas(column int, isNumber bool) (unread string) {
	var found [][]string
	isCertain, hasOthers := false, false

	for _, rows := range t.rows {
		for _, cells := range rows {
			cell := cells[column]
			switch {
			case strings.Contains(cell, ",") && commaNumber.MatchString(cell):
				found = append(found, cells)
				isCertain = isCertain || fraction.MatchString(cell) || (isNumber && !grouped.MatchString(cell))
			case !absent(cell) && strings.ContainsAny(cell, ".,"):
				hasOthers = true
			}
		}
	}

	if len(found) > 0 && (hasOthers || !isCertain) {
		return found[0][column]
	}

	for _, cells := range found {
		cells[column] = strings.Replace(cells[column], ",", ".", 1)
	}
	return ""
}

// needsNumber reports whether a value is parsed as a number, which ends at a comma. Other values are served as written.
func (s *settings) needsNumber(t Type) bool {
	return t == Number || s.rows == meanRow || s.rows == leastRow
}

func commaError(column, cell string) error {
	return fmt.Errorf("column %s has %.40q, which would be cut at the comma: write numbers with a decimal point and "+
		"without grouping", column, cell)
}

// checkCommas returns an error if the first rows of an indexed table have commas within numbers. In VCF, and in a row
// with several alleles, commas separate the items of a list. So do those of a rare cell such as 12,15.
func (t *table) checkCommas(s *settings) error {
	var numbers []placed
	for i, p := range t.values {
		if s.needsNumber(s.values[i].Type) && p.isWholeCell() {
			numbers = append(numbers, p)
		}
	}
	if len(numbers) == 0 || t.isVCF() {
		return nil
	}

	var misread error
	rows, commas := 0, make([]int, len(numbers))
	examples := make([]string, len(numbers))

	err := t.firstRows(context.Background(), t.spellings, func(_ spelling, r *Row) {
		if strings.Contains(at(r.cells, t.cells["alt"].at), ",") {
			return
		}

		rows++
		for i, p := range numbers {
			cell := at(r.cells, p.at)
			if !commaNumber.MatchString(cell) {
				continue
			}

			commas[i]++
			examples[i] = strings.Clone(cell)
			if fraction.MatchString(cell) || grouped.MatchString(cell) {
				misread = commaError(p.column.text, cell)
			}
		}
	})

	for i, p := range numbers {
		if isUsual := commas[i] > max(rows/2, 1); isUsual {
			misread = commaError(p.column.text, examples[i])
		}
	}
	return cmp.Or(err, misread)
}
