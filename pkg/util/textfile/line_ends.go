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
//
// A CR within a cell is dropped too. It shows by its row, which has as many tabs up to its LF as the LF line above:
//
//	a TAB b TAB c LF
//	d TAB e CR f TAB g LF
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

	tabs      int // of the current line so far
	tabsAbove int // of the line above, if that ended with LF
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
			l.countTabs(plain)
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
			l.tabs, l.tabsAbove = 0, 0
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
			l.judgeByTabs(i, mayWait)
			return
		}
	}
}

// judgeByTabs is like judge, for the CRs among the next n bytes, which end lines unless they are within a cell.
func (l *lineEnds) judgeByTabs(n int, mayWait bool) {
	for i, tabs := 1, l.tabs; tabs > 0 && tabs <= l.tabsAbove; i++ {
		ahead := l.peek(i+1, mayWait)
		if len(ahead) <= i && !mayWait {
			return
		}

		if i < len(ahead) && ahead[i] != '\n' {
			if ahead[i] == '\t' {
				tabs++
			}
			continue
		}

		// The end of a record with many samples is out of sight.
		isLong := i == lookAhead && l.tabs < l.tabsAbove
		if isLong || (i < lookAhead && tabs == l.tabsAbove) {
			l.judged, l.areRemnant = i, true
			return
		}
		break
	}
	l.judged, l.areRemnant = n, false
}

// countTabs notes some text without CR that is passed on. Only its last two lines matter.
func (l *lineEnds) countTabs(text []byte) {
	tab := []byte{'\t'}

	if end := bytes.LastIndexByte(text, '\n'); end >= 0 {
		start := bytes.LastIndexByte(text[:end], '\n') + 1
		if start > 0 {
			l.tabs = 0
		}
		l.tabs, l.tabsAbove = 0, l.tabs+bytes.Count(text[start:end], tab)
		text = text[end:]
	}
	l.tabs += bytes.Count(text, tab)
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
