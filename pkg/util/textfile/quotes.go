package textfile

import "strings"

// CutQuoted returns the value of the quoted cell with which a text begins, and the text after its closing quote. Quotes
// that do not enclose a whole cell are text, so endsCell must accept that rest.
func CutQuoted(text string, endsCell func(rest string) bool) (value, rest string, ok bool) {
	// R's write.table puts a backslash before a quote, and all others double it.
	for _, escaped := range []string{`\"`, `""`} {
		end := QuotedLength(text, escaped)
		if end > 0 && endsCell(text[end:]) {
			return strings.ReplaceAll(text[1:end-1], escaped, `"`), text[end:], true
		}
	}
	return "", text, false
}

// IsUnclosed reports whether a text that [CutQuoted] refuses begins with a quote that may lack its end.
func IsUnclosed(text string) bool {
	return strings.HasPrefix(text, `"`) && (QuotedLength(text, `""`) == 0 || QuotedLength(text, `\"`) == 0)
}

// QuotedLength returns the length of the quoted string with which a text begins, or 0.
func QuotedLength(text, escapedQuote string) int {
	if !strings.HasPrefix(text, `"`) {
		return 0
	}

	for i := 1; i < len(text); i++ {
		switch {
		case strings.HasPrefix(text[i:], escapedQuote):
			i++
		case text[i] == '"':
			return i + 1
		}
	}
	return 0
}
