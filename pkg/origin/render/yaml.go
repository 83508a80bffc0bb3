package render

import (
	"bytes"
	"regexp"
	"strconv"
	"strings"
	"unicode"
)

// encodeYAML encodes t in the layout of the Perl server's text/plain responses for /info.
func encodeYAML(t tree) []byte {
	var b bytes.Buffer
	b.WriteString("--- ")
	writeYAML(&b, t, "")
	return b.Bytes()
}

// writeYAML writes a value after "key: " or "- ". indent applies to nested lines.
func writeYAML(b *bytes.Buffer, t tree, indent string) {
	switch {
	case t.kind == list && len(t.list) == 0:
		b.WriteString("[]\n\n")
	case t.kind == object && len(t.fields) == 0:
		b.WriteString("{}\n\n")
	case t.kind == list:
		b.WriteString("\n")
		for _, e := range t.list {
			b.WriteString(indent + "- ")
			writeYAML(b, e, indent+"  ")
		}
	case t.kind == object:
		b.WriteString("\n")
		for _, f := range t.fields {
			b.WriteString(indent + yamlValue(f.name) + ": ")
			writeYAML(b, f.value, indent+"  ")
		}
	case t.kind == null:
		b.WriteString("~\n")
	case t.kind == number:
		b.WriteString(t.text + "\n")
	default:
		b.WriteString(yamlValue(t.text) + "\n")
	}
}

// errorYAML encodes an error as the Perl server does, which uses a different library for errors. An unquoted string
// wraps at the first space after column 80.
func errorYAML(message string) []byte {
	s := yamlErrorValue(message)
	var b strings.Builder
	b.WriteString("---\nerror: ")
	column := len("error: ")
	for i, c := range s {
		lastSpace := c == ' ' && i+1 < len(s) && s[i+1] != ' '
		if lastSpace && column > 80 && s == message {
			b.WriteString("\n  ")
			column = 2
			continue
		}
		b.WriteRune(c)
		column++
	}
	b.WriteString("\n")
	return []byte(b.String())
}

// yamlNonString matches strings that YAML would parse as another type.
var yamlNonString = regexp.MustCompile(`^(?i:null|true|false|yes|no|on|off|y|n|[0-9][0-9_]*\.[0-9.eE+-]*)$`)

// yamlSpecial matches strings that contain YAML syntax.
var yamlSpecial = regexp.MustCompile("^[-#\\[\\]{}*&!%@|>^:,\"'` ]|: | #|[: ]$|\n")

// yamlMarker matches strings that would be read as a list item, a complex key, a merge or the end of the document.
var yamlMarker = regexp.MustCompile(`^(-|\?|<<|\.\.\.)( |$)`)

// yamlValue quotes s as the Perl server does in successful responses, and also where that would not be valid YAML.
func yamlValue(s string) string {
	dashed := strings.HasPrefix(s, "-") && !strings.HasPrefix(s, "- ")

	switch {
	case s == "" || s == "~" || yamlNonString.MatchString(s):
		return "'" + s + "'"
	case strings.ContainsFunc(s, func(c rune) bool { return !unicode.IsPrint(c) }), yamlMarker.MatchString(s):
		return strconv.Quote(s)
	case yamlSpecial.MatchString(s) && (!dashed || yamlSpecial.MatchString(s[1:])):
		return strconv.Quote(s)
	}
	return s
}

func yamlErrorValue(s string) string {
	if strings.ContainsFunc(s, func(c rune) bool { return !unicode.IsPrint(c) }) {
		return strconv.Quote(s)
	}
	plain := s != "" && (s[0] == '_' || s[0] == '/' || s[0] == '(' || (s[0] >= '0' && s[0] <= '9') ||
		(s[0]|0x20 >= 'a' && s[0]|0x20 <= 'z')) &&
		!strings.HasSuffix(s, " ") && !strings.HasSuffix(s, ":") && !strings.Contains(s, ": ") && !strings.Contains(s, " #")
	if plain && !yamlNonString.MatchString(s) {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", "''") + "'"
}
