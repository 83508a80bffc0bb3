package textfile

import (
	"bufio"
	"bytes"
	"io"
	"strings"
)

// lookAhead limits the bytes that are searched for the LF behind a CR.
const lookAhead = 32 << 10

// UnixLines returns a reader of the decoded text r, in which each line ends with LF alone.
//
// A CR ends a line, unless it is a remnant of CRLF. Such a CR is dropped:
//
//	a CR LF          Windows
//	a CR CR LF       Python's csv module there
//	a CR TAB b LF    paste has added a column to such a file
//
// In a CR TAB b CR, no LF follows, so the second line begins with an empty cell.
func UnixLines(r io.Reader) io.Reader { return &lineEnds{in: bufio.NewReaderSize(r, lookAhead)} }

// WithUnixLines is [UnixLines] for a text in memory.
func WithUnixLines(text string) string {
	if !strings.Contains(text, "\r") {
		return text
	}

	var unix strings.Builder
	unix.Grow(len(text))
	_, _ = io.Copy(&unix, UnixLines(strings.NewReader(text))) // neither side fails
	return unix.String()
}

type lineEnds struct {
	in  *bufio.Reader
	err error // of in, which reports it only once

	judged     int  // the bytes ahead for which areRemnant holds
	areRemnant bool // the CRs among them are dropped
}

// Read waits for input only while it has nothing to return, because the sender may be waiting for a line's result.
func (l *lineEnds) Read(p []byte) (n int, err error) {
	for n < len(p) {
		ahead := l.peek(1, n == 0)
		if len(ahead) == 0 {
			break
		}

		plain := ahead[:min(len(ahead), len(p)-n)]
		if end := bytes.IndexByte(plain, '\r'); end >= 0 {
			plain = plain[:end]
		}
		if len(plain) > 0 {
			n += copy(p[n:], plain)
			l.skip(len(plain))
			continue
		}

		if l.judged == 0 {
			l.judge(n == 0)
		}
		if l.judged == 0 {
			break
		}

		if !l.areRemnant {
			p[n] = '\n'
			n++
		}
		l.skip(1)
	}

	if n == 0 && l.in.Buffered() == 0 {
		return 0, l.err
	}
	return n, nil
}

// judge decides about the CR that comes next, and those that share its fate. It decides nothing if it would have to wait
// and may not.
func (l *lineEnds) judge(mayWait bool) {
	for i := 1; ; i++ {
		ahead := l.peek(i+1, mayWait)
		if len(ahead) <= i && !mayWait {
			return
		}

		hasEnded := len(ahead) <= i
		if !hasEnded && ahead[i] == '\n' {
			l.judged, l.areRemnant = i, true
			return
		}

		beginsLine := !hasEnded && ahead[i-1] == '\r' && strings.IndexByte("\r\t,;", ahead[i]) < 0
		if hasEnded || beginsLine {
			l.judged, l.areRemnant = i, false
			return
		}
	}
}

// peek returns all buffered bytes. If it may, it waits until they are as many as wanted.
func (l *lineEnds) peek(wanted int, mayWait bool) []byte {
	if mayWait && l.err == nil && wanted <= lookAhead {
		_, l.err = l.in.Peek(wanted)
	}

	ahead, _ := l.in.Peek(l.in.Buffered())
	return ahead
}

func (l *lineEnds) skip(n int) {
	_, _ = l.in.Discard(n) // they are buffered
	l.judged = max(l.judged-n, 0)
}
