package main

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

// SIGHUP turns the log on for a response that is already in the lane, changes the format, and completes a rotation
// even if edge.yaml is invalid.
func TestAccessLogOnHangup(t *testing.T) {
	if testing.Short() {
		t.Skip("long: starts an edge")
	}
	origin := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Cache-Control", "max-age=600")
	}))
	defer origin.Close()
	dir := t.TempDir()
	config := filepath.Join(dir, "edge.yaml")
	os.WriteFile(config, []byte("access_log: false"), 0o600)
	c := exec.Command("edge", "serve", "-c", config, "--node=asia-1", "--region=asia", "--regions="+regionFolder(t),
		"--listen-http=127.0.0.1:0", "--origins="+origin.URL, "--catalogue=none")
	events, _ := c.StderrPipe()
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	defer c.Wait()
	defer c.Process.Kill()
	at, _ := servingAt(t, events)
	get := func() {
		resp, err := http.Get("http://" + at + "/x")
		if err != nil {
			t.Fatal(err)
		}
		io.Copy(io.Discard, resp.Body)
		resp.Body.Close()
	}
	for range 5 {
		get()
	}
	const combined = `] "GET /x HTTP/1.1" 200 0 "-" "Go-http-client/1.1"`
	for _, step := range []struct{ settings, file, want string }{
		{"{access_log: true, access_log_file: a.log}", "a.log", `"tier":"lane"`},
		{"{access_log: true, access_log_file: b.log, access_log_format: combined}", "b.log", combined},
		{"{access_log: true, access_log_file: missing/c.log}", "b.log", combined},
	} {
		file := filepath.Join(dir, step.file)
		os.Rename(file, file+".1")
		os.WriteFile(config, []byte(step.settings), 0o600)
		c.Process.Signal(syscall.SIGHUP)
		deadline := time.Now().Add(30 * time.Second)
		for now := range time.Tick(20 * time.Millisecond) {
			get()
			if text, _ := os.ReadFile(file); strings.Contains(string(text), step.want) {
				break
			} else if now.After(deadline) {
				t.Fatalf("%s: %s holds %.500s", step.settings, step.file, text)
			}
		}
	}
}
