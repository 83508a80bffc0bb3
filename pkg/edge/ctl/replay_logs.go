package ctl

import (
	"fmt"
	"io"
	"iter"
	"net/netip"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"mirrornet/pkg/route/replay"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/counting"
	"mirrornet/pkg/util/textfile"
)

// lineCounts counts the log lines by kind.
type lineCounts struct {
	Read      int `json:"read"`
	Forwarded int `json:"forwarded"` // by another edge, which logged them too
	Other     int `json:"other"`
	Broken    int `json:"broken"`

	Unread *unreadLine `json:"first_unread,omitempty"`
}

// unreadLine is the first line that could not be parsed.
type unreadLine struct {
	File string `json:"file"`
	replay.Unread
}

func (u unreadLine) String() string { return fmt.Sprintf("%s:%d: %s", u.File, u.Line, u.Reason) }

// noRequests returns the error for logs without any usable request.
func (l lineCounts) noRequests(names []string) error {
	const advice = "give access logs of edges, or of nginx or Apache in the common or combined format"
	if l.Unread != nil {
		return fmt.Errorf("the logs contain no readable request. First error: %s\n%s", l.Unread, advice)
	}
	if l.Other > 0 {
		return fmt.Errorf("%s: an edge's log without requests; set access_log: true, and give its standard output",
			strings.Join(names, ", "))
	}
	return fmt.Errorf("%s: no lines; %s", strings.Join(names, ", "), advice)
}

// logFiles reads logs one after the other.
type logFiles struct {
	names   []string
	stdin   io.Reader
	proxies []netip.Prefix
	done    atomic.Int64 // bytes read, before decompression
	total   int64        // 0 if unknown
	err     error
}

func (l *logFiles) entries(result *replayResult) iter.Seq[replay.Entry] {
	return func(yield func(replay.Entry) bool) {
		for _, name := range l.names {
			l.err = l.readFile(name, result, yield)
			if l.err != nil {
				l.err = fmt.Errorf("%s: %w", name, l.err)
				return
			}
		}
	}
}

func (l *logFiles) readFile(name string, result *replayResult, yield func(replay.Entry) bool) error {
	var file io.Reader = l.stdin
	if name != "-" {
		f, err := os.Open(name)
		if err != nil {
			return err
		}
		defer f.Close()
		file = f
	}

	text, err := textfile.Gunzip(counting.Reader(file, &l.done))
	if err != nil {
		return err
	}

	log := replay.ReadLog(text)
	log.TrustProxies(l.proxies)
	for e := range log.Entries() {
		if !yield(e) {
			break
		}
	}

	result.Lines.Read += log.Read
	result.Lines.Forwarded += log.Forwarded
	result.Lines.Other += log.Other
	result.Lines.Broken += log.Broken
	if log.Unread.Line > 0 && result.Lines.Unread == nil {
		result.Lines.Unread = &unreadLine{name, log.Unread}
	}

	return log.Err()
}

// progress prints the reading progress until stop is called. It prints nothing unless w is a terminal.
func (l *logFiles) progress(w io.Writer) (stop func()) {
	if !cli.IsTerminal(w) {
		return func() {}
	}

	for _, name := range l.names {
		if info, err := os.Stat(name); err == nil && info.Mode().IsRegular() {
			l.total += info.Size()
		}
	}

	end, ended := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(ended)
		tick := time.NewTicker(500 * time.Millisecond)
		defer tick.Stop()

		for {
			select {
			case <-tick.C:
				done := l.done.Load()
				if l.total > 0 {
					fmt.Fprintf(w, "\r%d of %d MiB, %d %% ", done>>20, l.total>>20, min(100, done*100/l.total))
				} else {
					fmt.Fprintf(w, "\r%d MiB ", done>>20)
				}
			case <-end:
				fmt.Fprint(w, "\r\x1b[K")
				return
			}
		}
	}()

	return func() { close(end); <-ended }
}
