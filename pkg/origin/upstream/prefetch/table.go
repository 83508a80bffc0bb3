package prefetch

import (
	"encoding/csv"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"mirrornet/pkg/util/textfile"
)

// nameWithSeparator matches symbols such as yeast's ARG5,6 and the plants' PIP2;1.
var nameWithSeparator = regexp.MustCompile(`^[A-Za-z][\w.-]*\d[,;]\d\d?[A-Za-z]?$`)

// table finds the IDs in the rows of one file.
type table struct {
	column    string // a name, a number, or empty
	number    int    // of the column; 0 until it is known
	separator rune   // 0 until a row has one
	rows      int
	headings  []string // the first rows, if they are a title or a heading
}

func checkColumn(column string) error {
	number, err := strconv.Atoi(column)
	if err == nil && number < 1 {
		return fmt.Errorf("--column %s: write a heading, or a number from 1", column)
	}

	return nil
}

// clean removes the spaces and quotes around a value. It keeps the prime of a symbol such as the fly's PP2A-B'.
func clean(value string) string {
	value = strings.TrimFunc(value, func(r rune) bool {
		return unicode.IsSpace(r) || strings.ContainsRune("\"“”\u200b", r)
	})

	unquoted := strings.TrimLeft(value, "'‘’")
	if unquoted == value {
		return value
	}

	return strings.TrimSpace(strings.TrimRight(unquoted, "'‘’"))
}

// values returns the IDs or URLs of a row.
func (t *table) values(line string) ([]string, error) {
	if strings.HasPrefix(clean(line), "sep=") { // Excel's hint
		return nil, nil
	}

	if t.isHeader(line) {
		t.separator = separatorOf(line)
		t.number = t.find(line) + 1
		t.rows++
		return nil, nil
	}

	if t.number == 0 {
		t.number, _ = strconv.Atoi(t.column)
	}

	// Without a chosen column, or below rows of one column, ARG5,6 is one name.
	isList := t.column == "" || (t.separator == 0 && t.rows > 0)
	if isList && nameWithSeparator.MatchString(clean(line)) {
		t.rows++
		return []string{clean(line)}, nil
	}

	if t.separator == 0 && t.number > 0 {
		t.separator = separatorOf(line)
	}

	values, err := t.choose(line)
	values = slices.DeleteFunc(values, func(value string) bool { return value == "" || value == "." })
	if len(values) == 0 {
		return nil, err
	}

	t.rows++
	isAtTop := t.rows == len(t.headings)+1 && len(values) == 1
	if isAtTop && textfile.HeadingLines(slices.Concat(t.headings, values)) == t.rows {
		t.headings = append(t.headings, values[0])
		return nil, nil
	}

	return values, nil
}

// choose returns the chosen column's field. Without a chosen column, all fields must be IDs.
func (t *table) choose(line string) ([]string, error) {
	if t.column == "" {
		row := slices.DeleteFunc(fields(line, separatorOf(line)), func(field string) bool { return field == "" })
		isOther := func(field string) bool { return !stableID.MatchString(field) && !variantID.MatchString(field) }
		if len(row) > 1 && slices.ContainsFunc(row, isOther) {
			return nil, errors.New("the line has several columns; choose one with --column, or write one ID on each line")
		}

		return row, nil
	}

	row := fields(line, t.separator)
	switch {
	case t.number == 0: // a title above the headings
		return nil, nil
	case t.number <= len(row):
		return row[t.number-1 : t.number], nil
	case strings.Join(row, "") == "":
		return nil, nil
	default:
		return nil, fmt.Errorf("the line has no column %d", t.number)
	}
}

// isHeader reports whether a line has the heading that the column's name asks for.
func (t *table) isHeader(line string) bool { return t.isNamed() && t.find(line) >= 0 }

func (t *table) isNamed() bool {
	_, err := strconv.Atoi(t.column)

	return t.column != "" && err != nil
}

// find returns the position of the column's heading in a line, or -1.
func (t *table) find(line string) int {
	plain := strings.NewReplacer("_", " ", "#", "")

	return slices.IndexFunc(fields(line, separatorOf(line)), func(field string) bool {
		return strings.EqualFold(plain.Replace(field), plain.Replace(t.column))
	})
}

// finish returns an error if the file lacks the named column.
func (t *table) finish() error {
	if t.isNamed() && t.number == 0 {
		return fmt.Errorf("no column has the heading %q; write its heading or number after --column", t.column)
	}

	return nil
}

// separatorOf returns the separator of a row, or 0.
func separatorOf(line string) rune {
	if strings.Contains(line, "\t") {
		return '\t'
	}

	at := strings.IndexAny(line, ",;|")
	if at < 0 {
		return 0
	}

	return rune(line[at])
}

func fields(line string, separator rune) []string {
	if separator == 0 {
		return []string{clean(line)}
	}

	row := strings.Split(line, string(separator))
	if strings.Contains(line, `"`) {
		reader := csv.NewReader(strings.NewReader(line))
		reader.Comma, reader.LazyQuotes = separator, true

		quoted, err := reader.Read()
		if err == nil {
			row = quoted
		}
	}

	for i, field := range row {
		row[i] = clean(field)
	}

	return row
}
