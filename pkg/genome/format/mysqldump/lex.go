package mysqldump

import (
	"fmt"
	"strconv"
	"strings"
)

// Error is an error at a line of a dump file.
type Error struct {
	File string
	Line int // 1-based
	Err  error
}

func (e *Error) Error() string { return fmt.Sprintf("%s:%d: %v", e.File, e.Line, e.Err) }
func (e *Error) Unwrap() error { return e.Err }

type kind byte

const (
	end    kind = iota
	word        // bare word or number
	name        // `quoted identifier`
	text        // 'string' or "string"
	symbol      // one byte
)

type token struct {
	kind kind
	text string // a word as written; a name or string without its quotes and escapes
	line int
}

// is reports whether t is the bare word or symbol s, ignoring case.
func (t token) is(s string) bool {
	return (t.kind == word || t.kind == symbol) && strings.EqualFold(t.text, s)
}

func (t token) String() string {
	switch t.kind {
	case end:
		return "the end of the file"
	case name:
		return "`" + clip(t.text) + "`"
	case text:
		return "'" + clip(t.text) + "'"
	}
	return clip(t.text)
}

func clip(s string) string {
	if len(s) > 60 {
		return strings.ToValidUTF8(s[:60], "") + "…"
	}
	return s
}

// lexer splits SQL into tokens. It drops comments, except for version comments (/*!40101 … */), which MySQL executes.
type lexer struct {
	file      string
	src       string
	pos, line int
	versioned bool // inside /*! */
}

func (l *lexer) errorf(line int, format string, args ...any) error {
	return &Error{l.file, line, fmt.Errorf(format, args...)}
}

func (l *lexer) at(s string) bool { return strings.HasPrefix(l.src[l.pos:], s) }

func (l *lexer) skip(n int) {
	l.line += strings.Count(l.src[l.pos:l.pos+n], "\n")
	l.pos += n
}

func (l *lexer) skipLine() {
	if i := strings.IndexByte(l.src[l.pos:], '\n'); i >= 0 {
		l.skip(i + 1)
	} else {
		l.pos = len(l.src)
	}
}

func (l *lexer) skipComment() error {
	i := strings.Index(l.src[l.pos+2:], "*/")
	if i < 0 {
		return l.errorf(l.line, "comment without */")
	}
	l.skip(i + 4)
	return nil
}

// noVersion is higher than any server version, such as 80400 or 110400. Comments with such a version are meant for
// clients: MariaDB's dumps start with /*!999999\- enable the sandbox mode */.
const noVersion = 200_000

func (l *lexer) next() (token, error) {
	for l.pos < len(l.src) {
		c := l.src[l.pos]
		switch {
		case c == ' ' || c == '\t' || c == '\r' || c == '\n' || c == '\f' || c == '\v':
			l.skip(1)
		case c == '#' || l.at("-- ") || l.at("--\n") || l.at("--\r") || l.at("--\t") || l.src[l.pos:] == "--":
			l.skipLine()
		case l.at("/*!") && !l.versioned:
			digits := l.src[l.pos+3:]
			digits = digits[:len(digits)-len(strings.TrimLeft(digits, "0123456789"))]
			if version, _ := strconv.Atoi(digits); version >= noVersion {
				if err := l.skipComment(); err != nil {
					return token{}, err
				}
				continue
			}
			l.versioned = true
			l.skip(3 + len(digits))
		case l.versioned && l.at("*/"):
			l.versioned = false
			l.skip(2)
		case l.at("/*"):
			if err := l.skipComment(); err != nil {
				return token{}, err
			}
		case c == '`' || c == '\'' || c == '"':
			return l.quoted(c)
		case wordByte(c):
			start := l.pos
			for l.pos < len(l.src) && wordByte(l.src[l.pos]) {
				l.pos++
			}
			return token{word, l.src[start:l.pos], l.line}, nil
		default:
			l.pos++
			return token{symbol, string(rune(c)), l.line}, nil
		}
	}

	if l.versioned {
		return token{}, l.errorf(l.line, "comment without */")
	}
	return token{end, "", l.line}, nil
}

func wordByte(c byte) bool {
	return c == '_' || c == '$' || c == '.' || c == '@' || c >= 0x80 ||
		(c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z')
}

// quoted reads a quoted token. A doubled quote is a literal quote. Strings may contain backslash escapes.
func (l *lexer) quoted(q byte) (token, error) {
	t := token{text, "", l.line}
	if q == '`' {
		t.kind = name
	}
	var b strings.Builder
	for i := l.pos + 1; i < len(l.src); i++ {
		switch c := l.src[i]; {
		case c == '\\' && q != '`' && i+1 < len(l.src):
			i++
			b.WriteByte(unescape(l.src[i]))
		case c == q && i+1 < len(l.src) && l.src[i+1] == q:
			i++
			b.WriteByte(q)
		case c == q:
			l.skip(i + 1 - l.pos)
			t.text = b.String()
			return t, nil
		default:
			b.WriteByte(c)
		}
	}
	return t, l.errorf(t.line, "quote %c is not closed", q)
}

// unescape returns the byte for MySQL's escape sequence \c.
func unescape(c byte) byte {
	switch c {
	case '0':
		return 0
	case 'b':
		return '\b'
	case 'n':
		return '\n'
	case 'r':
		return '\r'
	case 't':
		return '\t'
	case 'Z':
		return 0x1a
	}
	return c
}
