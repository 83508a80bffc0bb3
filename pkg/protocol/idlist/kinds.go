package idlist

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/protocol/idlist/iditem"
	"mirrornet/pkg/util/textfile"
	"mirrornet/pkg/util/textfile/idtitles"
)

// This file tells what the values and the title of a column look like.

// kind is what a value, or a whole column, looks like.
type kind int

const (
	none     kind = iota // a column without values
	integer              // may be an ID of NCBI Gene
	decimal              // is no ID
	stableID             // such as ENSG00000157764
	words                // in lower case
	name                 // anything else
)

func (k kind) isNumeric() bool { return k == integer || k == decimal }

var (
	integerPattern  = regexp.MustCompile(`^\d+$`)
	decimalPattern  = regexp.MustCompile(`(?i)^[-+]?(?:(?:\d+(?:[.,]\d+)*|\.\d+)(?:e[-+]?\d+)?%?|inf)$`)
	stableIDPattern = regexp.MustCompile(`^[A-Za-z_]+\d{6,}(?:\.\d+)?$`)
	wordsPattern    = regexp.MustCompile(`^[a-z_]+$| `)
	punctuation     = regexp.MustCompile(`[ ._()-]`)

	// idWord tells the titles of IDs from other usual ones, such as baseMean.
	idWord = regexp.MustCompile(`(?i)` + idtitles.Words.IDParts.Pattern() +
		`|^\W*` + idtitles.Words.IDTitles.Pattern() + `s?$`)
)

// isColumnName reports whether a cell is a usual title, such as gene or baseMean.
func isColumnName(cell string) bool {
	return len(cell) <= longestID && textfile.HeadingLines([]string{cell}) == 1
}

// isIDTitle reports whether a cell is a usual title of IDs.
func isIDTitle(cell string) bool { return isColumnName(cell) && idWord.MatchString(cell) }

// isNumberTitle reports whether a cell is a usual title of numbers, such as Rank or adj.P.Val.
func isNumberTitle(cell string) bool {
	return slices.Contains(idtitles.Words.NumberTitles, punctuation.ReplaceAllString(strings.ToLower(cell), ""))
}

func kindOfValue(value string) kind {
	switch {
	case len(value) > longestID:
		return words
	case integerPattern.MatchString(value):
		return integer
	case decimalPattern.MatchString(value):
		return decimal
	case stableIDPattern.MatchString(value):
		return stableID
	case wordsPattern.MatchString(value):
		return words
	}
	return name
}

// shapeOf is like kindOfValue, but also tells the IDs of genes from those of transcripts.
func shapeOf(value string) string {
	k := kindOfValue(value)
	if k == stableID {
		return strings.TrimRight(value, "0123456789.")
	}
	return strconv.Itoa(int(k))
}

func isNumber(value string) bool { return kindOfValue(value).isNumeric() }

func kindOf(values []string) (all kind) {
	for _, value := range values {
		switch k := kindOfValue(value); {
		case all == none || all == k:
			all = k
		case all.isNumeric() && k.isNumeric():
			all = decimal
		default:
			return name
		}
	}
	return all
}

// kindOfColumn is like kindOf, but a footnote or a second header does not make names of numbers.
func kindOfColumn(values []string) kind {
	// In a short table, the footnotes may be as many as the numbers.
	end := len(values)
	for end > 1 && strings.Contains(values[end-1], " ") {
		end--
	}
	if k := kindOf(values[:end]); k.isNumeric() {
		return k
	}

	all := kindOf(values)

	switch {
	case all != name:
		return all
	case 2*count(values, integerPattern.MatchString) > len(values):
		return integer
	case 2*count(values, isNumber) > len(values):
		return decimal
	}
	return name
}

// valuesOf returns the cells of a column that are not missing.
func valuesOf(rows []Row, column int) (values []string) {
	for _, r := range rows {
		cell := iditem.Clean(r.Cell(column))
		if cell != "" && !iditem.IsMissing(cell) {
			values = append(values, cell)
		}
	}
	return values
}

// countsRows reports whether several values count up from 0 or 1.
func countsRows(values []string) bool { return len(values) > 1 && countsUp(values) }

func countsUp(values []string) bool {
	first := 1
	if slices.Contains(values, "0") {
		first = 0
	}

	for i, value := range values {
		if value != strconv.Itoa(first+i) {
			return false
		}
	}
	return len(values) > 0
}
