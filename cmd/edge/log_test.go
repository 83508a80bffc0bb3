package main

import (
	"bufio"
	"encoding/json"
	"io"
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
	must(t, err)
	c.Path = path
	c.Args = append([]string{"edge", "serve", "--node=asia-1", "--region=asia", "--regions=" + dir,
		"--listen-http=127.0.0.1:0",
		"--origins=" + origin, "--catalogue=none", "--access-log"}, more...)
	must(t, c.Start())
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
	parallelWithoutDetector(t)
	r, w, err := os.Pipe()
	must(t, err)
	defer r.Close()
	c := &exec.Cmd{Stdout: w, Stderr: w}
	startEdge(t, c, startOrigin(t, helloOrigin).String())
	w.Close()
	at, _ := servingAt(t, r)
	target := "http://" + at + "/" + strings.Repeat("x", 4000)
	for range 100 { // 400 kB of log lines; a pipe holds 64 KiB
		resp, err := oneShot.Get(target)
		must(t, err)
		resp.Body.Close()
	}
	must(t, c.Process.Signal(syscall.SIGTERM))
	defer time.AfterFunc(stepLimit, func() { c.Process.Kill() }).Stop()
	must(t, c.Wait())
}
