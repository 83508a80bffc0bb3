package observe

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// disk is a writer with room for some bytes, as a file on a disk that fills up.
type disk struct {
	mu   sync.Mutex
	text []byte
	room int
}

func (d *disk) Write(p []byte) (int, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	n := min(len(p), d.room)
	d.text, d.room = append(d.text, p[:n]...), d.room-n
	if n < len(p) {
		return n, syscall.ENOSPC
	}
	return n, nil
}

func (d *disk) setRoom(n int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.room = n
}

func (d *disk) lines() []string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return strings.Split(strings.TrimSuffix(string(d.text), "\n"), "\n")
}

func runBuffer(t *testing.T, b *Buffer) (stop func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- b.Run(ctx) }()
	return func() {
		t.Helper()
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	}
}

// A full disk cuts a line short. When space is available, that line is completed and the queued lines follow in
// order. One line reports the dropped lines.
func TestBufferFullDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := &disk{room: 25}
		b := NewBuffer(d)
		var reported []error
		b.onOutage = func(err error) { reported = append(reported, err) }
		stop := runBuffer(t, b)
		const kept, dropped = maxQueue / 10, 7
		for i := range 5 {
			fmt.Fprintf(b, "early %03d\n", i)
		}
		time.Sleep(time.Second)
		for i := range kept + dropped {
			fmt.Fprintf(b, "%09d\n", i)
		}
		time.Sleep(10 * time.Second)
		if got := b.Dropped(); got != dropped {
			t.Errorf("%d dropped", got)
		}
		d.setRoom(1 << 30)
		time.Sleep(time.Second)
		fmt.Fprintln(b, "afterwards")
		stop()
		lines := d.lines()
		if len(lines) != 5+kept+2 {
			t.Fatalf("%d lines", len(lines))
		}
		for i, line := range lines[:5] {
			if line != fmt.Sprintf("early %03d", i) {
				t.Errorf("line %d: %q", i, line)
			}
		}
		for i, line := range lines[5 : 5+kept] {
			if line != fmt.Sprintf("%09d", i) {
				t.Fatalf("line %d: %q", i, line)
			}
		}
		if gap := lines[len(lines)-2]; !strings.Contains(gap,
			`"msg":"the log could not be written for a while","since":"2000-01-01T00:00:00.2Z",`+
				`"reason":"no space left on device","lines_dropped":7}`) {
			t.Error(gap)
		}
		if last := lines[len(lines)-1]; last != "afterwards" {
			t.Error(last)
		}
		if len(reported) != 1 || !errors.Is(reported[0], syscall.ENOSPC) {
			t.Errorf("told %v", reported)
		}
	})
}

// A log without a reader blocks neither logging nor shutdown.
func TestBufferWithoutReader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, hung := make(chan bool), make(chan bool)
		b := NewBuffer(writerFunc(func(p []byte) (int, error) { close(hung); <-r; return len(p), nil }))
		stop := runBuffer(t, b)
		line := bytes.Repeat([]byte("x"), 1023)
		line = append(line, '\n')
		b.Write(line)
		<-hung
		for range maxQueue/1024 + 3 {
			b.Write(line)
		}
		begin := time.Now()
		stop()
		if took := time.Since(begin); took > closeTime || b.Dropped() != 3 {
			t.Errorf("ended after %s, %d dropped", took, b.Dropped())
		}
		hung = make(chan bool, 1) // let the writer end
		close(r)
	})
}

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(p []byte) (int, error) { return f(p) }

// If the log is truncated, the interrupted line is written again in full. If the log ends within a line, the
// next entry starts on a new line.
func TestBufferLogFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "log")
	if err := os.WriteFile(path, []byte("{\"cut"), 0o644); err != nil {
		t.Fatal(err)
	}
	f, err := os.OpenFile(path, os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	b := NewBuffer(f)
	b.Write([]byte("first\n"))
	b.flush()
	if text, _ := os.ReadFile(path); string(text) != "{\"cut\nfirst\n" {
		t.Errorf("%q", text)
	}
	b.chunk, b.sent, b.size = []byte("second\nthird\n"), len("second\nth"), 100 // as a failed write left them
	if err := f.Truncate(0); err != nil {
		t.Fatal(err)
	}
	b.flush()
	if text, _ := os.ReadFile(path); string(text) != "third\n" {
		t.Errorf("%q", text)
	}
}

// If both logs go to one pipe, their lines are not mixed.
func TestLogsToOneOutput(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, w, err := os.Pipe()
		if err != nil {
			t.Fatal(err)
		}
		defer r.Close()
		same, err := syscall.Dup(int(w.Fd()))
		if err != nil {
			t.Fatal(err)
		}
		l := OpenLogs(w, os.NewFile(uintptr(same), "stdout"), false, slog.LevelInfo)
		if l.events != l.requests {
			t.Error("two writers for one pipe")
		}
		l.Events.Info("one")
		l.Requests.Info("two")
		l.Close()
		w.Close()
		got := make([]byte, 1000)
		n, _ := r.Read(got)
		text := string(got[:n])
		if strings.Count(text, "\n") != 2 || strings.Index(text, "one") > strings.Index(text, "two") {
			t.Errorf("%q", text)
		}
	})
}

// A closed pipe must be a write error, not a SIGPIPE that ends the process.
func TestLogsClosedPipe(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, w, err := os.Pipe()
		if err != nil {
			t.Fatal(err)
		}
		defer w.Close()
		var events bytes.Buffer
		l := OpenLogs(&events, w, false, slog.LevelInfo)
		r.Close()
		l.Requests.Info("request")
		l.Close()
		if err := l.requests.outage(); !errors.Is(err, syscall.EPIPE) {
			t.Errorf("outage %v", err)
		}
	})
}

func BenchmarkBuffer(b *testing.B) {
	buffer := NewBuffer(writerFunc(func(p []byte) (int, error) { return len(p), nil }))
	ctx, cancel := context.WithCancel(b.Context())
	done := make(chan error, 1)
	go func() { done <- buffer.Run(ctx) }()
	line := append(bytes.Repeat([]byte("x"), 350), '\n')
	b.ReportAllocs()
	for b.Loop() {
		buffer.Write(line)
	}
	cancel()
	<-done
}

// logrotate's copytruncate empties a log that a shell opened by > and not >>.
func TestBufferAfterTruncation(t *testing.T) {
	path := filepath.Join(t.TempDir(), "log")
	f, err := os.Create(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	b := NewBuffer(f)
	b.Write([]byte("before\n"))
	b.flush()
	if err := os.Truncate(path, 0); err != nil {
		t.Fatal(err)
	}
	b.Write([]byte("after\n"))
	b.flush()
	if got, err := os.ReadFile(path); string(got) != "after\n" {
		t.Errorf("%q, %v; want the line at the log's beginning", got, err)
	}
}

func TestLogsShareFileWithStdout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for redirection, open := range map[string]func(*os.File) (*os.File, error){
			">log 2>&1": func(f *os.File) (*os.File, error) {
				fd, err := syscall.Dup(int(f.Fd()))
				return os.NewFile(uintptr(fd), f.Name()), err
			},
			">log 2>log": func(f *os.File) (*os.File, error) { return os.Create(f.Name()) },
		} {
			stdout, err := os.Create(filepath.Join(t.TempDir(), "log"))
			if err != nil {
				t.Fatal(err)
			}
			stderr, err := open(stdout)
			if err != nil {
				t.Fatal(err)
			}

			original := os.Stdout
			os.Stdout = stdout
			l := OpenLogs(stderr, stderr, false, slog.LevelInfo)
			os.Stdout = original

			l.Events.Info("first")
			l.Close()
			stdout.WriteString("serving\n")
			stderr.WriteString("error\n")
			stdout.Close()
			stderr.Close()

			text, _ := os.ReadFile(stdout.Name())
			if !bytes.HasPrefix(text, []byte("{")) || !bytes.HasSuffix(text, []byte("}\nserving\nerror\n")) {
				t.Errorf("%s: %q", redirection, text)
			}
		}
	})
}
