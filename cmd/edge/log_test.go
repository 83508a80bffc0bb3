package main

import (
	"bufio"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"
)

// startEdge starts the real binary as c, with one region, the given origin and extra flags.
func startEdge(t *testing.T, c *exec.Cmd, origin string, more ...string) {
	t.Helper()
	dir := regionFolder(t)
	path, err := exec.LookPath("edge") // testscript.Main puts it first on PATH
	if err != nil {
		t.Fatal(err)
	}
	c.Path = path
	c.Args = append([]string{"edge", "serve", "--node=asia-1", "--region=asia", "--regions=" + dir,
		"--listen-http=127.0.0.1:0",
		"--origins=" + origin, "--catalogue=none", "--access-log"}, more...)
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Process.Kill() })
}

// servingAt reads log up to the "serving" line and returns the addresses in it.
func servingAt(t *testing.T, log io.Reader) (http, https string) {
	t.Helper()
	for lines := bufio.NewScanner(log); lines.Scan(); {
		var line struct{ Msg, HTTP, HTTPS string }
		if json.Unmarshal(lines.Bytes(), &line) == nil && line.Msg == "serving" {
			return line.HTTP, line.HTTPS
		}
	}
	t.Fatal("the edge exited before serving")
	return "", ""
}

// An edge whose logs are not read keeps serving, and still stops on SIGTERM.
func TestServeWithUnreadLogs(t *testing.T) {
	origin := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Cache-Control", "max-age=60")
	}))
	defer origin.Close()
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	c := &exec.Cmd{Stdout: w, Stderr: w}
	startEdge(t, c, origin.URL)
	w.Close()
	at, _ := servingAt(t, r)
	client := &http.Client{Timeout: time.Minute}
	target := "http://" + at + "/" + strings.Repeat("x", 4000)
	for range 100 { // 400 kB of log lines; a pipe holds 64 KiB
		resp, err := client.Get(target)
		if err != nil {
			t.Fatal(err)
		}
		resp.Body.Close()
	}
	if err := c.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- c.Wait() }()
	select {
	case err := <-ended:
		if err != nil {
			t.Error(err)
		}
	case <-time.After(15 * time.Second):
		t.Error("the edge did not stop on SIGTERM")
	}
}
