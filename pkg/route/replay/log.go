package replay

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"iter"
	"net/netip"

	"mirrornet/pkg/util/textfile"
)

// maxLine is the maximum line length. Longer lines count as broken.
const maxLine = 128 << 10

// A Log reads the access log of an edge, nginx or Apache. It skips lines that are not requests.
type Log struct {
	proxies *[]netip.Prefix // see TrustProxies; a pointer, so that Logs stay comparable
	r       *bufio.Reader
	line    int // current line number, from 1

	// These counters grow as Entries is consumed. Read counts the lines that became entries. Forwarded counts requests
	// from another edge. Other counts lines that are not routed requests or have no client. Broken counts lines that
	// are invalid JSON or too long.
	Read, Forwarded, Other, Broken int

	Unread Unread // the first line that could not be parsed
	err    error
}

// Unread describes a line that could not be parsed.
type Unread struct {
	Line   int    `json:"line"` // from 1; 0 if there is no such line
	Reason string `json:"reason"`
}

// ReadLog returns a Log that reads from r.
func ReadLog(r io.Reader) *Log { return &Log{r: bufio.NewReaderSize(textfile.NewReader(r), maxLine)} }

// TrustProxies sets the networks whose X-Forwarded-For is trusted in nginx and Apache logs. Private networks are always
// trusted. Call it before Entries.
func (l *Log) TrustProxies(networks []netip.Prefix) { l.proxies = &networks }

// Err returns the read error that ended Entries early, if any.
func (l *Log) Err() error { return l.err }

// Entries returns a single-use iterator over the log's requests.
func (l *Log) Entries() iter.Seq[Entry] {
	return func(yield func(Entry) bool) {
		for {
			line, err := l.r.ReadSlice('\n')
			l.line++
			if errors.Is(err, bufio.ErrBufferFull) {
				l.skip(&l.Broken, fmt.Sprintf("the line is longer than %d bytes", maxLine))
				for errors.Is(err, bufio.ErrBufferFull) {
					_, err = l.r.ReadSlice('\n')
				}
				line = nil
			}
			if e, ok := l.parse(line); ok && !yield(e) {
				return
			}
			if err != nil {
				if !errors.Is(err, io.EOF) {
					l.err = err
				}
				return
			}
		}
	}
}
