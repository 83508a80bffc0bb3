package verdict

import (
	"bytes"
	"regexp"
)

// longestEmptyText is a length that no text without results reaches. JSON does, with a null for each ID of a batch.
const longestEmptyText = 1024

const (
	emptyYAML = `---(\s|\w+:|\[\]|\{\}|~)*`
	// Only the root of an empty XML document has attributes, such as its schema.
	emptyXML  = `(<\?xml[^>]*>\s*)?<\w[^>]*>(\s|</?\w+\s*/?>)*`
	emptyGFF3 = `(#.*\s*)+`
	emptyPage = ensemblPage + `(\s|</?\w+>)*` + emptyYAML + `(\s|</\w+>)*`
)

var emptyText = regexp.MustCompile(`^(` + emptyYAML + `|` + emptyXML + `|` + emptyGFF3 + `|` + emptyPage + `)$`)

// IsEmpty reports whether the body of a 200 holds no result, in any format of the API. The format that was asked for
// does not matter, because a failing server does not keep to it.
func IsEmpty(body []byte) bool {
	body = bytes.TrimSpace(body)

	switch {
	case len(body) == 0:
		return true
	case body[0] == '[' || body[0] == '{':
		return hasNoValue(body)
	}
	return len(body) <= longestEmptyText && emptyText.Match(body)
}

// hasNoValue reports whether JSON has nothing but brackets, names and nulls, as in [], {"data":[]} or {"A":null}. It
// stops at the first value, so a long answer costs no more than a short one.
func hasNoValue(text []byte) bool {
	const space = " \t\r\n"

	for {
		text = bytes.TrimLeft(text, "[]{},"+space)
		if len(text) == 0 {
			return true
		}

		afterNull, isNull := bytes.CutPrefix(text, []byte("null"))
		if isNull {
			text = afterNull
			continue
		}

		// A number or a boolean is a value.
		if text[0] != '"' {
			return false
		}

		// So is a string, unless a colon makes it a name.
		afterName, isName := bytes.CutPrefix(bytes.TrimLeft(afterString(text), space), []byte(":"))
		if !isName {
			return false
		}
		text = afterName
	}
}

// afterString returns what follows the JSON string at the start of text.
func afterString(text []byte) []byte {
	for i := 1; i < len(text); i++ {
		switch text[i] {
		case '\\':
			i++
		case '"':
			return text[i+1:]
		}
	}
	return nil
}
