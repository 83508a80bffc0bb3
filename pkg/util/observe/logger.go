package observe

import (
	"context"
	"fmt"
	"io"
	"log"
	"log/slog"
	"net/url"
	"os"
	"os/signal"
	"reflect"
	"strings"
	"sync"
	"syscall"
	"time"

	"mirrornet/pkg/util/redact"
)

// NewLogger returns a logger that writes text if terminal is true, and JSON otherwise.
func NewLogger(w io.Writer, terminal bool, level slog.Level) *slog.Logger {
	return slog.New(newHandler(w, terminal, level))
}

func newHandler(w io.Writer, terminal bool, level slog.Level) slog.Handler {
	opts := &slog.HandlerOptions{Level: level, ReplaceAttr: hideSecrets}
	if terminal {
		return slog.NewTextHandler(w, opts)
	}
	return slog.NewJSONHandler(w, opts)
}

// hideSecrets applies [redact.Text] to strings, errors and URLs.
func hideSecrets(_ []string, a slog.Attr) slog.Attr {
	switch a.Value.Kind() {
	case slog.KindString:
		a.Value = slog.StringValue(redact.Text(a.Value.String()))
	case slog.KindAny:
		switch value := a.Value.Any().(type) {
		case error, *url.URL:
			a.Value = slog.StringValue(redact.Text(fmt.Sprint(value)))
		}
	}
	return a
}

// SetDefault gives a logger to the packages that use the default one of log/slog or of log.
func SetDefault(logger *slog.Logger) {
	slog.SetDefault(logger)
	log.SetOutput(libraryLog{logger})
}

// libraryLog takes the lines of package log. net/http quotes there what a server sends after the end of its response.
type libraryLog struct{ logger *slog.Logger }

func (l libraryLog) Write(line []byte) (int, error) {
	l.logger.Info(redact.Quotations(strings.TrimSpace(string(line))))
	return len(line), nil
}

// Logs holds a server's event log and access log. Logging never blocks on the output; see [Buffer].
type Logs struct {
	Events   *slog.Logger // event log
	Requests *slog.Logger // access log, one JSON line per request
	Access   *AccessLog   // access log with a choice of file and format; off until it is configured

	events, requests *Buffer // identical if both logs go to the same file or pipe
	stop             context.CancelFunc
	running          sync.WaitGroup
}

const outageMessage = "the access log cannot be written; lines are dropped once the queue is full"

// OpenLogs starts writing both logs. terminal must be true if events is a terminal. OpenLogs makes the process ignore
// SIGPIPE, so a closed pipe is only a write error.
func OpenLogs(events, requests io.Writer, terminal bool, level slog.Level) *Logs {
	signal.Ignore(syscall.SIGPIPE)
	if sameOutput(events, os.Stdout) { // >log 2>log opens the file twice
		setAppend(os.Stdout)
	}

	l := &Logs{events: NewBuffer(events)}
	l.events.terminal = terminal
	l.Events = NewLogger(lineFlusher{l.events}, terminal, level)
	l.requests = l.events
	if !sameOutput(events, requests) {
		l.requests = NewBuffer(requests)
		l.requests.onOutage = func(err error) {
			l.Events.Error(outageMessage, "error", err)
		}
	}
	l.Requests = slog.New(slog.NewJSONHandler(l.requests, nil))
	l.Access = &AccessLog{events: l.Events, standard: l.requests}
	ctx, stop := context.WithCancel(context.Background())
	l.stop = stop
	l.running.Go(func() { l.requests.Run(ctx) })
	if l.requests != l.events {
		l.running.Go(func() { l.events.Run(ctx) })
	}
	return l
}

// Close flushes the queued lines. It waits at most a second for a blocked output.
func (l *Logs) Close() {
	l.Access.close() // first, because it may log an event
	l.stop()
	l.running.Wait()
}

// Publish registers the counters of dropped lines and failed writes with m.
func (l *Logs) Publish(m *Metrics) {
	if l.events == nil { // not made by OpenLogs
		return
	}
	if l.requests == l.events {
		publishLosses(m, "all", l.events.losses, &l.Access.losses)
		return
	}
	publishLosses(m, "events", l.events.losses, new(losses))
	publishLosses(m, "requests", l.requests.losses, &l.Access.losses)
}

// publishLosses registers the sum of a log's losses in a standard stream and in files.
func publishLosses(m *Metrics, log string, standard, files *losses) {
	labels := map[string]string{"log": log}
	m.Counter("mirrornet_log_lines_dropped_total", "Log lines dropped because the output was too slow or failed.",
		labels, func() float64 { return float64(standard.lines.Load() + files.lines.Load()) })
	m.Counter("mirrornet_log_write_errors_total", "Failed writes to a log. They are retried.",
		labels, func() float64 { return float64(standard.writes.Load() + files.writes.Load()) })
}

// PrintError writes a command's final message. It waits at most a second, because w may be a blocked pipe.
func PrintError(w io.Writer, message string) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		fmt.Fprintln(w, message)
	}()
	select {
	case <-done:
	case <-time.After(closeTime):
	}
}

// sameOutput reports whether a and b are the same file, pipe or socket. They must then share a Buffer, or partial
// writes would interleave their lines.
func sameOutput(a, b io.Writer) bool {
	f, isFile := a.(*os.File)
	g, isFileToo := b.(*os.File)
	if isFile && isFileToo {
		fi, err := f.Stat()
		gi, err2 := g.Stat()
		return err == nil && err2 == nil && os.SameFile(fi, gi)
	}
	return reflect.TypeOf(a).Comparable() && a == b
}
