package spelling

import (
	"regexp"
	"strconv"
	"strings"
	"unicode"
)

// Plain undoes the character substitutions of word processors and web pages. It removes the spaces and the quotes
// around the text.
func Plain(line string) string { return unquote(strings.Map(toASCII, line)) }

func toASCII(r rune) rune {
	switch {
	case r < 0x80:
		return r
	case unicode.Is(unicode.Pd, r), r == '\u2212': // dashes, and the minus sign
		return '-'
	case r == '\u2009' || r == '\u202F': // narrow spaces group digits
		return -1
	case unicode.Is(unicode.Cf, r): // zero-width characters and the byte-order mark
		return -1
	case unicode.IsSpace(r):
		return ' '
	case r == '\u2192':
		return '>'
	case r == '\u2018' || r == '\u2019':
		return '\''
	case r == '\u201C' || r == '\u201D':
		return '"'
	case r >= '\uFF01' && r <= '\uFF5E': // full-width forms
		return r - '\uFF01' + '!'
	}
	return r
}

// unquote removes the white space around a text, and a pair of quotes that encloses all of it.
func unquote(text string) string {
	text = strings.TrimSpace(text)
	for _, quote := range []string{`"`, `'`} {
		if strings.HasPrefix(text, quote) && strings.HasSuffix(text, quote) && strings.Count(text, quote) == 2 {
			return strings.TrimSpace(text[1 : len(text)-1])
		}
	}
	return text
}

// singleSpaced returns a row with one space between its columns.
func singleSpaced(line string) string {
	if strings.Contains(line, "\t") {
		return strings.ReplaceAll(line, "\t", " ")
	}
	if strings.Contains(line, "  ") {
		return strings.Join(strings.Fields(line), " ")
	}
	return line
}

func withoutSpaces(text string) string { return strings.Join(strings.Fields(text), "") }

// firstWord returns the text before the first separator, without quotes.
func firstWord(text string) string {
	if i := strings.IndexAny(text, separators); i >= 0 {
		text = text[:i]
	}
	return strings.Trim(text, `"'`)
}

var (
	decimal = regexp.MustCompile(`^([0-9]+)[.,](?:0{1,2}|0{4,})$`)
	grouped = regexp.MustCompile(`^[1-9][0-9]{0,2}(?:[,.' ][0-9]{3})+$`)
	ungroup = strings.NewReplacer(",", "", ".", "", "'", "", " ", "")
)

// Position parses a coordinate. It accepts grouped digits, and the zero decimals that tables add to a number.
// 123.000 can be either, so it is refused.
func Position(text string) (int, bool) {
	endsWithDigit := text != "" && text[len(text)-1] >= '0' && text[len(text)-1] <= '9'
	if !endsWithDigit && !strings.HasSuffix(text, ".") {
		return 0, false
	}

	n, err := strconv.Atoi(text)
	if err == nil {
		return n, true
	}

	if m := decimal.FindStringSubmatch(text); m != nil {
		text = m[1]
	} else if whole, ok := strings.CutSuffix(text, ".000"); ok && strings.Trim(whole, "0123456789") == "" {
		if len(whole) <= 3 {
			return 0, false
		}
		text = whole
	} else if grouped.MatchString(text) {
		text = ungroup.Replace(text)
	}

	n, err = strconv.Atoi(text)
	return n, err == nil
}

func isPosition(cell string) bool {
	if cell == "" || cell[0] < '0' || cell[0] > '9' {
		return false
	}
	_, ok := Position(cell)
	return ok
}
