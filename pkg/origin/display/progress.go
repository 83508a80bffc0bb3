// Package display prints the progress, the notes and the sizes that the origin's commands report.
package display

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"syscall"
	"time"
	"unsafe"

	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/util/bytesize"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/redact"
	"mirrornet/pkg/util/words"
)

// Progress prints the progress of a command. On a terminal it redraws one line. Otherwise it prints a line for each
// database, and one every ten seconds.
type Progress struct {
	Start time.Time

	mu       sync.Mutex // downloads report retries concurrently
	w        io.Writer
	redraw   bool
	drawn    bool
	database string
	shown    time.Time
}

func NewProgress(w io.Writer) *Progress {
	return &Progress{w: w, redraw: cli.IsTerminal(w), Start: time.Now()}
}

// Restart starts the clock again, and lets the first line wait for a whole interval.
func (p *Progress) Restart() { p.Start, p.shown = time.Now(), time.Now() }

// Show prints the progress of a load, if a line is due.
func (p *Progress) Show(now load.Progress) {
	p.Update(now.Database, func(took time.Duration) string { return shorten(progressLine(now, took), columns(p.w)) })
}

// shorten cuts the middle out of a line that would wrap, because only a terminal's last row can be redrawn. A width of
// 0 is unlimited.
func shorten(line string, width int) string {
	letters, room := []rune(line), width-2 // for the ellipsis and the cursor
	if room <= 0 || len(letters) < width {
		return line
	}
	return string(letters[:room/2]) + "…" + string(letters[len(letters)-(room-room/2):])
}

// columns returns the width of a terminal, and 0 for any other writer.
func columns(w io.Writer) int {
	f, isFile := w.(*os.File)
	if !isFile {
		return 0
	}

	var size [4]uint16 // rows, columns and pixels; they stay zero if the call fails
	syscall.Syscall(syscall.SYS_IOCTL, f.Fd(), syscall.TIOCGWINSZ, uintptr(unsafe.Pointer(&size)))
	return int(size[1])
}

// Update prints a line about the work on a database, if one is due.
func (p *Progress) Update(database string, text func(took time.Duration) string) {
	p.mu.Lock()
	defer p.mu.Unlock()

	at := time.Now()
	every := 10 * time.Second
	if p.redraw {
		every = time.Second / 10
	}

	startsDatabase := !p.redraw && database != p.database
	if at.Sub(p.shown) < every && !startsDatabase {
		return
	}

	p.shown, p.database = at, database
	line := text(at.Sub(p.Start))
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

// Retrying reports a failed attempt to download.
func (p *Progress) Retrying(_ string, err error, wait time.Duration) {
	p.PrintLine("%v; trying again in %v", err, words.Duration(wait.Round(time.Second/10)))
}

// PrintLine prints a message on its own line.
func (p *Progress) PrintLine(format string, args ...any) {
	p.End()
	p.mu.Lock()
	defer p.mu.Unlock()
	fmt.Fprintln(p.w, redact.Text(fmt.Sprintf(format, args...)))
}

// End erases the progress line.
func (p *Progress) End() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.drawn {
		fmt.Fprint(p.w, "\r\x1b[K")
		p.drawn = false
	}
}

// Notes prints the notes of a report.
func Notes(stderr io.Writer, notes []string) {
	for _, note := range notes {
		fmt.Fprintln(stderr, "note:", note)
	}
}

// Bytes writes a size in decimal units, such as 1.2 GB or 340 MB.
func Bytes(n int64) string { return bytesize.Text(n) }

// Result prints a command's report as JSON if --output asks for that, and otherwise its text.
func Result(w io.Writer, output string, report any, text string) error {
	if output == "json" {
		return json.NewEncoder(w).Encode(report)
	}

	_, err := io.WriteString(w, text)
	return err
}
