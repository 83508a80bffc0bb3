// Package textfile reads text as editors, Windows and spreadsheets save it.
//
// # Decisions
//
// Only a byte-order mark tells an encoding, and text without one is UTF-8. No other encoding is guessed, because
// Windows-1252 would garble Cyrillic and Japanese in silence. Bytes that are not UTF-8 pass unchanged, so a reader that
// only passes them on keeps them. A reader that needs them names the line, and the encoding as the cause.
package textfile

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"unicode/utf8"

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

// These are the two faults of an encoding.
const (
	NotUTF8 = "the text is not UTF-8"
	HasNUL  = "the text has a NUL byte, as UTF-16 without a byte-order mark and UTF-32 do"
)

// Gunzip returns a reader that decompresses r if it begins as a gzip file does. Other bytes pass unchanged.
func Gunzip(r io.Reader) (io.Reader, error) {
	buffered := bufio.NewReader(r)
	magic, _ := buffered.Peek(2) // the next read gets the error again
	if string(magic) != "\x1f\x8b" {
		return buffered, nil
	}
	return gzip.NewReader(buffered)
}

func newDecoder() transform.Transformer { return unicode.BOMOverride(transform.Nop) }

// NewReader returns a reader that decodes r according to its byte-order mark. Text without a mark passes unchanged.
func NewReader(r io.Reader) io.Reader { return transform.NewReader(r, newDecoder()) }

// ByMark is [NewReader] for a text in memory.
func ByMark(data []byte) []byte {
	// No mark begins with ASCII, so the usual body of a request needs no copy.
	if len(data) == 0 || data[0] < utf8.RuneSelf {
		return data
	}

	text, _, _ := transform.Bytes(newDecoder(), data) // the decoders accept all bytes
	return text
}

// Decode is [ByMark] for a text of which every character is needed. Its error is that of [Check].
func Decode(data []byte) ([]byte, error) {
	text := ByMark(data)
	if err := Check(text); err != nil {
		return nil, err
	}
	return text, nil
}

// Check returns an [*EncodingError] for the first byte of a decoded text that is NUL or not UTF-8.
func Check(text []byte) error {
	line, column := 1, 1
	for len(text) > 0 {
		r, size := utf8.DecodeRune(text)
		switch {
		case r == 0:
			return &EncodingError{line, column, HasNUL}
		case r == utf8.RuneError && size == 1:
			return &EncodingError{line, column, fmt.Sprintf("%s: byte 0x%X, which is %q in Windows-1252 and Latin-1",
				NotUTF8, text[0], charmap.Windows1252.DecodeByte(text[0]))}
		case r == '\n':
			line, column = line+1, 0
		}

		column++
		text = text[size:]
	}
	return nil
}

// Doubt returns a sentence for the error about a line, if the line's encoding may be the cause. Otherwise it returns "".
func Doubt(text string, line int) string {
	// This also finds the bytes that an earlier step has replaced.
	if !strings.ContainsRune(text, utf8.RuneError) {
		return ""
	}
	return fmt.Sprintf("The encoding of line %d is not UTF-8, which may be the cause; %s", line, Advice)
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
