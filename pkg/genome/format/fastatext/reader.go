// Package fastatext reads FASTA text from start to end, in constant memory.
package fastatext

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
)

// Alphabet is the letters that sequences may have.
type Alphabet struct {
	letter string    // what one letter is called
	upper  [256]byte // the stored form of each byte, or 0
}

// The alphabets of IUPAC. In DNA, masked bases and gaps are read as N.
var (
	DNA     = newAlphabet("a base", "ACGTMRWSYKVHDBN", map[byte]byte{'U': 'T', 'X': 'N', '-': 'N'})
	Protein = newAlphabet("an amino acid", "ABCDEFGHIJKLMNOPQRSTUVWXYZ*", map[byte]byte{'.': '*', '-': 'X'})
)

func newAlphabet(letter, letters string, replaced map[byte]byte) *Alphabet {
	a := &Alphabet{letter: letter}
	for _, c := range []byte(letters) {
		a.upper[c] = c
	}
	for from, to := range replaced {
		a.upper[from] = to
	}

	copy(a.upper['a':'z'+1], a.upper['A':])
	return a
}

// Header is the first line of a sequence.
type Header struct {
	Name        string
	Description string
	Line        int

	endsInSpace bool
}

const maxHeader = 1 << 20

// Reader reads one sequence after another.
type Reader struct {
	source    io.Reader
	file      string
	alphabet  *Alphabet
	buffer    []byte
	unread    []byte // part of buffer
	err       error  // of source
	line      int
	lineStart bool // the line has had only spaces so far
	afterCR   bool
}

// NewReader returns a Reader. Its errors begin with file and the line.
func NewReader(source io.Reader, file string, alphabet *Alphabet) *Reader {
	return &Reader{source: source, file: file, alphabet: alphabet, buffer: make([]byte, 128<<10), line: 1,
		lineStart: true}
}

// SkipTo discards the text before a line.
func (r *Reader) SkipTo(line int) {
	for r.line < line && r.fill() {
		r.advance()
	}
}

// Next returns the next header, or io.EOF. The previous sequence must have been read to its end.
func (r *Reader) Next() (Header, error) {
	for r.fill() && r.unread[0] != '>' {
		if !r.skipLayout() {
			return Header{}, r.errorf(`expected a FASTA header such as ">chr1", found %.30q`, r.restOfLine())
		}
	}
	if len(r.unread) == 0 {
		return Header{}, r.sourceError()
	}

	text := r.restOfLine()[1:]
	words := strings.Fields(text)
	switch {
	case len(words) == 0:
		return Header{}, r.errorf(`the header has no name: write one after ">"`)
	case len(text) >= maxHeader:
		return Header{}, r.errorf("the header is longer than 1 MiB: begin the sequence on a new line")
	}

	return Header{Name: words[0], Description: strings.Join(words[1:], " "), Line: r.line,
		endsInSpace: strings.HasSuffix(text, " ")}, nil
}

// Read reads letters of the current sequence, in upper case. It fills p unless the sequence ends, and then returns
// io.EOF.
func (r *Reader) Read(p []byte) (n int, err error) {
	for n < len(p) {
		if !r.fill() {
			return n, r.sourceError()
		}

		letters := r.alphabet.copyLetters(p[n:], r.unread)
		if letters > 0 {
			n += letters
			r.unread = r.unread[letters:]
			r.lineStart, r.afterCR = false, false
			continue
		}

		if skipped := r.skipLayout(); skipped {
			continue
		}

		switch {
		case r.unread[0] != '>':
			return n, r.errorf("%q is not %s: check that this is the right FASTA file", r.unread[0], r.alphabet.letter)
		case r.lineStart:
			return n, io.EOF
		default:
			return n, r.errorf(`">" stands inside a sequence: begin each header on a new line`)
		}
	}
	return n, nil
}

// copyLetters converts the letters at the start of from, and returns their number.
func (a *Alphabet) copyLetters(to, from []byte) int {
	from = from[:min(len(from), len(to))]
	to = to[:len(from)]

	for i, c := range from {
		letter := a.upper[c]
		if letter == 0 {
			return i
		}
		to[i] = letter
	}
	return len(from)
}

// skipLayout skips a space, a line break or a comment, and reports whether there was one.
func (r *Reader) skipLayout() bool {
	switch r.unread[0] {
	case '\n', '\r', ' ', '\t':
		r.advance()
		return true
	case '#', ';':
		if r.lineStart {
			r.restOfLine()
			return true
		}
	}
	return false
}

// advance consumes one byte. LF, CRLF and CR each end a line.
func (r *Reader) advance() {
	c := r.unread[0]
	r.unread = r.unread[1:]

	if c == '\r' || (c == '\n' && !r.afterCR) {
		r.line++
		r.lineStart = true
	}
	r.afterCR = c == '\r'
}

// restOfLine consumes the text before the next line break. It returns little more than maxHeader bytes of it.
func (r *Reader) restOfLine() string {
	var text strings.Builder
	r.afterCR = false

	for r.fill() {
		end := bytes.IndexAny(r.unread, "\r\n")
		if end == 0 {
			break
		}
		if end < 0 {
			end = len(r.unread)
		}

		if text.Len() <= maxHeader {
			text.Write(r.unread[:end])
		}
		r.unread = r.unread[end:]
	}
	return strings.ToValidUTF8(text.String(), "\uFFFD")
}

// fill reports whether there is unread text.
func (r *Reader) fill() bool {
	for len(r.unread) == 0 && r.err == nil {
		var n int
		n, r.err = r.source.Read(r.buffer)
		r.unread = r.buffer[:n]
	}
	return len(r.unread) > 0
}

func (r *Reader) sourceError() error {
	if errors.Is(r.err, io.EOF) {
		return io.EOF
	}
	return r.errorf("%w", r.err)
}

func (r *Reader) errorf(format string, args ...any) error {
	return fmt.Errorf("%s:%d: %w", r.file, r.line, fmt.Errorf(format, args...))
}
