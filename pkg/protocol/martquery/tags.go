package martquery

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"
)

// maxSettings limits the XML attributes of one tag.
const maxSettings = 32

// tag is a start tag, an end tag, or both in one.
type tag struct {
	name          string
	opens, closes bool
	settings      map[string]string // the XML attributes; "attribute" means a column in BioMart
}

// scanner reads the tags of a document. It is no conforming XML parser, because clients send no conforming XML:
// biomaRt leaves & and < unescaped in values.
type scanner struct {
	text string
	at   int
}

var errNoMoreTags = errors.New("the query ends before </Query>; in a URL or a form, write & as %26 and # as %23")

// next returns the next tag. It skips text, comments, the XML declaration and the DOCTYPE.
func (s *scanner) next() (tag, error) {
	for s.skipPast("<") {
		if s.take("!--") {
			s.skipPast("-->")
			continue
		}
		if s.take("?") {
			s.skipPast(">")
			continue
		}
		if !s.take("!") {
			return s.tag()
		}

		start := s.at
		s.skipPast(">")
		if strings.Contains(s.text[start:s.at], "[") {
			return tag{}, errors.New("a query cannot declare entities or hold CDATA; write <!DOCTYPE Query>")
		}
	}
	return tag{}, errNoMoreTags
}

// tag reads a tag from behind its "<".
func (s *scanner) tag() (tag, error) {
	isEnd := s.take("/")
	t := tag{name: s.name(), opens: !isEnd, closes: isEnd, settings: map[string]string{}}
	if t.name == "" {
		return t, s.expected("the name of an element")
	}

	for {
		s.skipSpace()
		if s.take(">") {
			return t, nil
		}
		if isEnd {
			return t, s.expected(">")
		}
		if s.take("/>") {
			t.closes = true
			return t, nil
		}
		if len(t.settings) == maxSettings {
			return t, fmt.Errorf("<%.40s> has more than %d XML attributes", t.name, maxSettings)
		}

		name, value, err := s.setting()
		if err != nil {
			return t, err
		}
		if _, repeated := t.settings[name]; repeated {
			return t, fmt.Errorf("<%.40s> has %.40s twice; write it once", t.name, name)
		}
		t.settings[name] = value
	}
}

// setting reads name="value".
func (s *scanner) setting() (name, value string, err error) {
	name = s.name()
	if name == "" {
		return "", "", s.expected(`name="value" or />`)
	}

	s.skipSpace()
	if !s.take("=") {
		return "", "", s.expected("=")
	}

	s.skipSpace()
	if !s.take(`"`) && !s.take("'") {
		return "", "", s.expected("a value in straight quotes")
	}

	start, quote := s.at, s.text[s.at-1:s.at]
	if !s.skipPast(quote) {
		return "", "", errNoMoreTags
	}
	return name, decodeValue(s.text[start : s.at-1]), nil
}

func (s *scanner) name() string {
	start := s.at
	for s.at < len(s.text) && !strings.ContainsRune(" \t\r\n<>/=\"'", rune(s.text[s.at])) {
		s.at++
	}
	return s.text[start:s.at]
}

func (s *scanner) skipSpace() {
	s.at = len(s.text) - len(strings.TrimLeft(s.text[s.at:], " \t\r\n"))
}

// take skips prefix if it comes next.
func (s *scanner) take(prefix string) bool {
	found := strings.HasPrefix(s.text[s.at:], prefix)
	if found {
		s.at += len(prefix)
	}
	return found
}

// skipPast skips the next mark and all before it. Without one, it skips to the end.
func (s *scanner) skipPast(mark string) bool {
	_, rest, found := strings.Cut(s.text[s.at:], mark)
	s.at = len(s.text) - len(rest)
	return found
}

func (s *scanner) expected(what string) error {
	if s.at == len(s.text) {
		return errNoMoreTags
	}

	line := 1 + strings.Count(s.text[:s.at], "\n")
	return fmt.Errorf("line %d of the query has %.30q; write %s there", line, s.text[s.at:], what)
}

var (
	lineBreaks = strings.NewReplacer("\r\n", " ", "\r", " ", "\n", " ", "\t", " ")
	reference  = regexp.MustCompile(`&(amp|lt|gt|quot|apos|#[0-9]{1,7}|#x[0-9a-fA-F]{1,6});`)
	predefined = map[string]string{"&amp;": "&", "&lt;": "<", "&gt;": ">", "&quot;": `"`, "&apos;": "'"}
)

// decodeValue turns white space into spaces, and resolves XML's five entities and references to characters. Any other &
// stands for itself.
func decodeValue(raw string) string {
	if !strings.ContainsAny(raw, "&\t\r\n") {
		return raw
	}

	return reference.ReplaceAllStringFunc(lineBreaks.Replace(raw), func(ref string) string {
		if text, ok := predefined[ref]; ok {
			return text
		}

		digits, base := strings.Trim(ref, "&#;"), 10
		if digits[0] == 'x' {
			digits, base = digits[1:], 16
		}

		code, _ := strconv.ParseInt(digits, base, 32) // the pattern admits only digits that fit
		if !utf8.ValidRune(rune(code)) || isControl(rune(code)) {
			return ref
		}
		return string(rune(code))
	})
}

// isControl reports whether XML forbids a control character.
func isControl(r rune) bool { return r < ' ' && r != '\t' && r != '\n' && r != '\r' }
