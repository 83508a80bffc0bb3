package observe

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

func outcome(text string) *Outcome {
	return &Outcome{Start: time.Date(2026, 3, 1, 9, 5, 7, 0, time.FixedZone("", 9*3600)),
		Duration: 1500 * time.Microsecond,
		Client:   netip.MustParseAddr("2001:db8::1"), Country: "JP", Method: "GET", Host: "h", Target: "/" + text,
		Endpoint: "e", Action: "serve", Region: "r", Nearest: "n", Reason: "why", Status: 200, Bytes: 12, Cache: "hit",
		Tier: "lane", Source: "s", Protocol: "HTTP/2.0", UserAgent: text}
}

func configure(t *testing.T, l *Logs, file string, f Format) {
	t.Helper()
	if err := l.Access.Configure(AccessConfig{Enabled: true, File: file, Format: f}); err != nil {
		t.Fatal(err)
	}
}

func content(t *testing.T, file string) string {
	t.Helper()
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

var combinedLine = regexp.MustCompile(`^\S+ - \S+ \[[^]]+\] "[ !#-~]+" \d{3} \d+ "[ !#-~]+" "[ !#-~]+"\n$`)

// The JSON format agrees with slog, and no text breaks out of a field of the combined format.
func FuzzAccessFormats(f *testing.F) {
	for _, s := range []string{"", "a b", "\"\\\n\x00\x7f", "é\xff\u2028\u0085😀"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, text string) {
		var reference bytes.Buffer
		LogAccess(NewLogger(&reference, false, slog.LevelInfo), *outcome(text))
		var got, want map[string]any
		json.Unmarshal(reference.Bytes(), &want)
		want["time"] = "2026-03-01T09:05:07.0015+09:00"
		if err := json.Unmarshal(new(line).format(JSON, outcome(text)), &got); err != nil || !maps.Equal(got, want) {
			t.Errorf("%v (%v), want %v", got, err, want)
		}
		if b := new(line).format(Combined, outcome(text)); !combinedLine.Match(b) {
			t.Errorf("%q", b)
		}
	})
}

func TestAccessLogChanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var standard bytes.Buffer
		file := filepath.Join(t.TempDir(), "access.log")
		os.WriteFile(file, []byte("partial"), 0o600)
		l := OpenLogs(io.Discard, &standard, false, slog.LevelInfo)
		l.Access.Log(outcome("off"))
		configure(t, l, file, Combined)
		if l.Access.Configure(AccessConfig{Enabled: true, File: file + "/x"}) == nil {
			t.Error("no error for a bad path")
		}
		l.Access.Log(outcome("\"é\\\n"))
		configure(t, l, "", JSON)
		l.Access.Log(outcome("last"))
		l.Close()
		want := "partial\n" + `2001:db8::1 - - [01/Mar/2026:09:05:07 +0900] "GET /\x22\xC3\xA9\x5C\x0A HTTP/2.0" 200 12 ` +
			`"-" "\x22\xC3\xA9\x5C\x0A"` + "\n"
		if got := content(t, file); got != want {
			t.Errorf("file: %s", got)
		}
		if !json.Valid(standard.Bytes()) || !strings.Contains(standard.String(), "/last") {
			t.Errorf("standard output: %s", &standard)
		}
	})
}

// limitFileSize makes writes beyond size fail, as on a full disk. The limit ends with the test, or with a call of lift.
func limitFileSize(t *testing.T, size uint64) (lift func()) {
	var before syscall.Rlimit
	syscall.Getrlimit(syscall.RLIMIT_FSIZE, &before)

	err := syscall.Setrlimit(syscall.RLIMIT_FSIZE, &syscall.Rlimit{Cur: size, Max: before.Max})
	if err != nil {
		t.Skip(err)
	}

	lift = func() { syscall.Setrlimit(syscall.RLIMIT_FSIZE, &before) }
	t.Cleanup(lift)

	return lift
}

// The disk fills up within a line, while a rotation closes the file. The rotated file keeps no part of that line.
func TestRotationDuringFailedWrite(t *testing.T) {
	const room = 1 << 20
	limitFileSize(t, room)

	oneLine := strings.Repeat("x", 9999) + "\n"
	lines := []byte(strings.Repeat(oneLine, 2*room/len(oneLine)))
	path := filepath.Join(t.TempDir(), "access.log")

	open := func(path string) *os.File {
		f, err := openLog(path)
		if err != nil {
			t.Fatal(err)
		}

		return f
	}

	for round := range 50 {
		os.Remove(path)
		rotated, next := open(path), open(os.DevNull)

		var log logFile
		log.current.Store(rotated)

		var writer sync.WaitGroup
		writer.Go(func() { log.Write(lines) })

		for fileSize(rotated) == 0 {
			runtime.Gosched()
		}

		log.replace(next)
		writer.Wait()
		next.Close()

		size := len(content(t, path))
		if size%len(oneLine) != 0 {
			t.Fatalf("round %d: %d bytes in lines of %d", round, size, len(oneLine))
		}
	}
}

// After a full disk, the rotated file ends with a whole line, and the new file gets the rest.
func TestAccessLogFullDisk(t *testing.T) {
	liftLimit := limitFileSize(t, 1<<20+1)

	synctest.Test(t, func(t *testing.T) {
		var events bytes.Buffer
		l := &Logs{Access: &AccessLog{events: NewLogger(&events, true, slog.LevelInfo)}}
		file, o := filepath.Join(t.TempDir(), "access.log"), outcome(strings.Repeat("x", 5000))
		configure(t, l, file, Combined)
		for range 1000 {
			l.Access.Log(o)
		}

		time.Sleep(time.Second)
		synctest.Wait() // a write in progress would finish in the rotated file, once there is room

		os.Rename(file, file+".1")
		configure(t, l, file, Combined)
		liftLimit()
		l.Access.close()

		one, dropped := string(new(line).format(Combined, o)), int(l.Access.losses.lines.Load())
		old, next := content(t, file+".1"), content(t, file)
		if len(old)%len(one) != 0 || next == "" || old+next != strings.Repeat(one, 1000-dropped) {
			t.Errorf("%d and %d bytes in lines of %d; %d dropped", len(old), len(next), len(one), dropped)
		}
		if !strings.Contains(events.String(), outageMessage) || !strings.Contains(events.String(), "lines_dropped=") ||
			dropped == 0 || l.Access.losses.writes.Load() == 0 {
			t.Errorf("%d dropped; events: %s", dropped, &events)
		}
	})
}

// Two writers share a file, as during a restart, while logrotate rotates it. GoAccess then reads all files.
func TestAccessLogRotation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, program := range []string{"logrotate", "goaccess"} {
			if _, err := exec.LookPath(program); err != nil {
				t.Skip(program + " is not installed")
			}
		}
		t.Chdir(t.TempDir())
		file, _ := filepath.Abs("access.log")
		os.WriteFile("conf", []byte(file+" {\nrotate 9\ncreate\n}\n"), 0o600)
		logs := []*Logs{OpenLogs(io.Discard, io.Discard, false, 0), OpenLogs(io.Discard, io.Discard, false, 0)}
		var writers sync.WaitGroup
		for round := range 5 {
			for i, l := range logs {
				configure(t, l, file, Combined)
				writers.Go(func() {
					for n := range 1000 {
						l.Access.Log(outcome(fmt.Sprintf(`"%d.%d.%d`, round, i, n)))
					}
				})
			}
			time.Sleep(flushEvery) // the lines are written while logrotate starts
			if out, err := exec.Command("logrotate", "-f", "-s", "state", "conf").CombinedOutput(); err != nil {
				t.Errorf("%v: %s", err, out)
			}
		}
		writers.Wait()
		logs[0].Close()
		logs[1].Close()
		files, _ := filepath.Glob(file + "*")
		seen := map[string]bool{}
		for _, f := range files {
			for l := range strings.Lines(content(t, f)) {
				if seen[l] || !combinedLine.MatchString(l) {
					t.Fatalf("%s: repeated or torn: %q", f, l)
				}
				seen[l] = true
			}
		}
		out, err := exec.Command("goaccess", append(files, "--log-format=COMBINED", "-o", "json")...).Output()
		if len(seen) != 10000 || len(files) != 6 || !regexp.MustCompile(`"valid_requests": *10000,`).Match(out) {
			t.Errorf("%d lines in %d files; goaccess: %v %.300s", len(seen), len(files), err, out)
		}
	})
}
