// Package textfile reads text as editors, Windows and spreadsheets save it: UTF-8
// with or without a byte-order mark, and UTF-16.
package textfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// An EncodingError reports an unsupported text encoding and the position at which it was detected.
type EncodingError struct {
	Line, Column int    // 1-based; Column counts characters
	What         string // describes the apparent encoding
}

func (e *EncodingError) Error() string {
	return fmt.Sprintf("line %d, column %d: %s; %s", e.Line, e.Column, e.What, Advice)
}

// Advice is the suggested fix for an EncodingError.
const Advice = "save the file as UTF-8"

// Decode converts UTF-8 or UTF-16 text to UTF-8 without a byte-order mark. Other encodings cannot be identified
// reliably and cause an EncodingError.
func Decode(data []byte) ([]byte, error) {
	if bytes.HasPrefix(data, []byte{0xFF, 0xFE, 0, 0}) || bytes.HasPrefix(data, []byte{0, 0, 0xFE, 0xFF}) {
		return nil, &EncodingError{1, 1, "the text is UTF-32, not UTF-8"}
	}

	var decoder transform.Transformer = unicode.BOMOverride(encoding.Nop.NewDecoder())
	if len(data) >= 2 && (data[0] == 0) != (data[1] == 0) { // UTF-16 without a mark, assuming an ASCII first character
		order := unicode.LittleEndian
		if data[0] == 0 {
			order = unicode.BigEndian
		}
		decoder = unicode.UTF16(order, unicode.IgnoreBOM).NewDecoder()
	}

	text, _, err := transform.Bytes(decoder, data)
	if err != nil {
		return nil, err
	}
	if utf8.Valid(text) {
		return text, nil
	}

	line, column := 1, 1
	for rest := text; ; {
		r, size := utf8.DecodeRune(rest)
		if r == utf8.RuneError && size == 1 {
			as := charmap.Windows1252.DecodeByte(rest[0])
			return nil, &EncodingError{line, column,
				fmt.Sprintf("the text is not UTF-8: byte 0x%X, which is %q in Windows-1252 and Latin-1", rest[0], as)}
		}
		column++
		if r == '\n' {
			line, column = line+1, 1
		}
		rest = rest[size:]
	}
}

// Read reads and decodes a file. Errors include the path.
func Read(path string) ([]byte, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	text, err := Decode(data)
	if wrong, ok := errors.AsType[*EncodingError](err); ok {
		return nil, fmt.Errorf("%s: %w", path, wrong)
	}
	return text, err
}

// NewReader returns a reader that decodes r according to its byte-order mark. Text without a mark passes unchanged.
func NewReader(r io.Reader) io.Reader {
	return transform.NewReader(r, unicode.BOMOverride(encoding.Nop.NewDecoder()))
}

// hardSpaces are the Unicode spaces that web pages, word processors and phones insert. YAML does not treat them as
// whitespace.
const hardSpaces = "\u00a0\u2007\u202f\u3000"

// typographicQuotes are the characters that such programs substitute for " and '.
const typographicQuotes = "“”„‟«»‘’‚‛"

// PlainSpaces replaces non-breaking and ideographic spaces with ASCII spaces, and reports whether it found any.
func PlainSpaces(text []byte) ([]byte, bool) {
	if !bytes.ContainsAny(text, hardSpaces) {
		return text, false
	}
	return bytes.Map(func(r rune) rune {
		if strings.ContainsRune(hardSpaces, r) {
			return ' '
		}
		return r
	}, text), true
}

// Value trims whitespace and enclosing typographic quotes from a setting.
func Value(text string) string {
	text = strings.TrimSpace(text)
	first, a := utf8.DecodeRuneInString(text)
	last, b := utf8.DecodeLastRuneInString(text)
	if a+b <= len(text) && strings.ContainsRune(typographicQuotes, first) &&
		strings.ContainsRune(typographicQuotes, last) {
		return strings.TrimSpace(text[a : len(text)-b])
	}
	return text
}
