package main

import (
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"mirrornet/pkg/cli"
	"mirrornet/pkg/genomedb/load"
	"mirrornet/pkg/redact"
	"mirrornet/pkg/words"
)

// progress prints the progress of a command. On a terminal it redraws one line. Otherwise it prints a line for each
// database, and one every ten seconds.
type progress struct {
	mu       sync.Mutex // downloads report retries concurrently
	w        io.Writer
	redraw   bool
	drawn    bool
	database string
	start    time.Time
	shown    time.Time
}

func newProgress(w io.Writer) *progress {
	return &progress{w: w, redraw: cli.IsTerminal(w), start: time.Now()}
}

func (p *progress) show(now load.Progress) {
	p.update(now.Database, func(took time.Duration) string { return progressLine(now, took) })
}

// update prints a line about the work on a database, if one is due.
func (p *progress) update(database string, text func(took time.Duration) string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	at := time.Now()
	every := 10 * time.Second
	if p.redraw {
		every = time.Second / 10
	}
	if at.Sub(p.shown) < every && (p.redraw || database == p.database) {
		return
	}
	p.shown, p.database = at, database
	line := text(at.Sub(p.start))
	if p.redraw {
		fmt.Fprintf(p.w, "\r\x1b[K%s", line)
		p.drawn = true
	} else {
		fmt.Fprintln(p.w, line)
	}
}

// progressLine formats the percentage, the speed, the estimated time left and the current step. The percentage counts
// bytes of input, so it says nothing about the work that follows the last of them.
func progressLine(now load.Progress, took time.Duration) string {
	step := strings.TrimSpace(now.Database + "  " + now.Doing)
	if now.BytesDone >= now.BytesTotal {
		state := "finishing"
		if now.BytesTotal == 0 {
			state = "working"
		}
		return strings.TrimSpace(fmt.Sprintf("%s  %s so far  %s", state, words.Duration(took.Round(time.Second)), step))
	}

	line := fmt.Sprintf("%3d %%", 100*now.BytesDone/now.BytesTotal)

	done := now.BytesDone - now.BytesResumed
	if done > 0 && took > time.Second/2 {
		rate := float64(done) / took.Seconds()
		left := time.Duration(float64(now.BytesTotal-now.BytesDone) / rate * float64(time.Second))
		line += fmt.Sprintf("  %.1f MB/s  %s left", rate/1e6, words.Duration(left.Round(time.Second)))
	}
	return strings.TrimRight(line+"  "+step, " ")
}

// retrying reports a failed attempt to download.
func (p *progress) retrying(_ string, err error, wait time.Duration) {
	p.printLine("%v; trying again in %v", err, words.Duration(wait.Round(time.Second/10)))
}

// printLine prints a message on its own line.
func (p *progress) printLine(format string, args ...any) {
	p.end()
	p.mu.Lock()
	defer p.mu.Unlock()
	fmt.Fprintln(p.w, redact.Text(fmt.Sprintf(format, args...)))
}

// end erases the progress line.
func (p *progress) end() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.drawn {
		fmt.Fprint(p.w, "\r\x1b[K")
		p.drawn = false
	}
}
