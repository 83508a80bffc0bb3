// Package iditem tells how else an item of a list of IDs can be read, if it names nothing as it stands.
//
// Names contain separators: CYCB1;2 is a gene of Arabidopsis, and ARG5,6 one of yeast. Only the data can tell a name
// from a list, so an item is looked up whole before its parts are.
package iditem

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"mirrornet/pkg/util/textfile"
)

// Trim removes the white space and the invisible characters around an item.
func Trim(item string) string { return strings.TrimFunc(item, isPadding) }

func isPadding(r rune) bool { return unicode.IsSpace(r) || unicode.In(r, unicode.Cc, unicode.Cf) }

// pandasInteger matches an integer as pandas writes it in a column that has missing values.
var pandasInteger = regexp.MustCompile(`^\d+\.0$`)

// Clean undoes what programs do to an ID: typographic characters, quotes, and the apostrophe that keeps a cell as text.
func Clean(item string) string {
	if IsPlain(item) {
		return item
	}
	item = Trim(strings.Map(toASCII, item))

	for _, quote := range []string{`"`, "'"} {
		isQuoted := strings.HasPrefix(item, quote) && strings.HasSuffix(item, quote) && strings.Count(item, quote) == 2
		if isQuoted {
			item = Trim(item[1 : len(item)-1])
		}
	}
	if strings.LastIndexByte(item, '\'') == 0 {
		item = Trim(item[1:])
	}

	if pandasInteger.MatchString(item) {
		return strings.TrimSuffix(item, ".0")
	}
	return item
}

// IsPlain reports whether an item begins with a letter, and has only the characters of usual IDs. Such an item has no other
// reading.
func IsPlain(item string) bool {
	for at := range len(item) {
		c := item[at]
		isLetter := ('A' <= c && c <= 'Z') || ('a' <= c && c <= 'z')
		mayFollow := ('0' <= c && c <= '9') || c == '.' || c == '_' || c == '-'

		if !isLetter && (at == 0 || !mayFollow) {
			return false
		}
	}
	return item != ""
}

func toASCII(r rune) rune {
	switch {
	case r <= unicode.MaxASCII:
		return r
	case unicode.Is(unicode.Cf, r):
		return -1
	case unicode.IsSpace(r):
		return ' '
	case unicode.Is(unicode.Pd, r), r == '−':
		return '-'
	case strings.ContainsRune("‘’‚‛′", r):
		return '\''
	case strings.ContainsRune("“”„‟«»", r):
		return '"'
	case r == '、':
		return ','
	case r >= '！' && r <= '～':
		return r - '！' + '!'
	}
	return r
}

// separator reports whether the byte at a position separates two IDs.
type separator func(item string, at int) bool

// separators are in the order of strength, so "CYCB1;2, FLC" is cut at its comma first.
var separators = []separator{
	func(item string, at int) bool { return item[at] == '\t' || item[at] == '\n' || item[at] == '\r' },
	func(item string, at int) bool {
		endsWord := at+1 == len(item) || item[at+1] == ' '
		return endsWord && (item[at] == ',' || item[at] == ';')
	},
	plain(';'),
	plain(','),
	plain(' '),
}

func plain(mark byte) separator {
	return func(item string, at int) bool { return item[at] == mark && !joinsNumber(item, at) }
}

// Parts returns the next reading of an item: its clean form, or else its parts between the strongest separators. It
// returns nil if there is no other reading.
func Parts(item string) []string {
	if IsPlain(item) {
		return nil
	}
	return partsAt(item, separators)
}

func partsAt(item string, levels []separator) []string {
	clean := Clean(item)
	if clean != item && clean != "" {
		return []string{clean}
	}

	for _, isSeparator := range levels {
		parts := split(item, isSeparator)
		if len(parts) > 0 && parts[0] != item {
			return parts
		}
	}
	return nil
}

func split(item string, isSeparator separator) (parts []string) {
	start := 0
	for at := range len(item) + 1 {
		if at < len(item) && !isSeparator(item, at) {
			continue
		}

		// A run of marks goes at once. Otherwise each of them would need a reading of its own.
		part := strings.TrimFunc(item[start:at], func(r rune) bool { return r == ',' || r == ';' || isPadding(r) })
		if part != "" {
			parts = append(parts, part)
		}
		start = at + 1
	}
	return parts
}

// Count returns the most IDs that an item can hold.
func Count(item string) (n int) {
	if IsPlain(item) {
		return 1
	}

	isMark := func(r rune) bool { return strings.ContainsRune(marks, r) }
	for range strings.FieldsFuncSeq(Clean(item), isMark) {
		n++
	}
	return n
}

const marks = "\t\n\r,; "

var memberNumber = regexp.MustCompile(`^\d{1,2}[a-z]?(?:-\w+)?$`)

// joinsNumber reports whether the mark at a position joins a name to the number of a family's member, as in CDKA;1,
// ARG5,6 and "histone 3". Such a number must not be read as an ID of NCBI Gene.
func joinsNumber(item string, at int) bool {
	name := item[strings.LastIndexAny(item[:at], marks)+1 : at]
	number := item[at+1:]
	if end := strings.IndexAny(number, marks); end >= 0 {
		number = number[:end]
	}

	if isDigits(name) || !memberNumber.MatchString(number) {
		return false
	}

	switch item[at] {
	case ',':
		return isDigits(name[len(name)-1:])
	case ' ':
		return isDigits(number)
	}
	return item[at] == ';'
}

// isDigits is also true for "".
func isDigits(text string) bool { return strings.Trim(text, "0123456789") == "" }

// IsInNames reports whether a text has a mark, and only in names such as CDKA;1.
func IsInNames(mark byte, text string) (found bool) {
	for at := range len(text) {
		if text[at] != mark {
			continue
		}
		if !joinsNumber(text, at) {
			return false
		}
		found = true
	}
	return found
}

// CutNumber splits a name such as CDKA;1 into its stem and its number.
func CutNumber(item string) (stem, number string, found bool) {
	at := strings.IndexAny(item, marks)
	if at < 0 || at != strings.LastIndexAny(item, marks) || !joinsNumber(item, at) {
		return item, "", false
	}
	return item[:at], item[at+1:], true
}

var missingValues = []string{"NA", "N/A", "n/a", "#N/A", "<NA>", "NaN", "nan", "None", "NULL", "null", "-", "."}

// IsMissing reports whether an item is what R, pandas or a spreadsheet writes for a missing value.
func IsMissing(item string) bool { return slices.Contains(missingValues, item) }

// defaultTitles are those that R and pandas give a column without a name.
var defaultTitles = []string{"x", "V1", "0"}

// Headings returns the number of items at the top of a list that are a title or a heading.
func Headings(items []string) int {
	if len(items) > 1 && slices.Contains(defaultTitles, items[0]) {
		return 1
	}
	return textfile.HeadingLines(items)
}
