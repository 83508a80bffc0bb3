package main

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"mirrornet/pkg/test/kit/edgefiles"
)

// SIGHUP turns the log on for a response that is already in the fast path, changes the format, and completes a rotation
// even if edge.yaml is invalid.
func TestAccessLogOnHangup(t *testing.T) {
	needFastPath(t)
	parallelWithoutDetector(t)
	e := newConfiguredEdge(t, "--origins="+startOrigin(t, helloOrigin).String(), "--catalogue=none")
	e.serve("access_log: false")
	e.await("lane", func() string { return e.send("GET", "/x") })

	const combined = `] "GET /x HTTP/1.1" 200 5 "-" "Go-http-client/1.1"`
	for _, step := range []struct{ settings, file, want string }{
		{"{access_log: true, access_log_file: a.log}", "a.log", `"tier":"lane"`},
		{"{access_log: true, access_log_file: b.log, access_log_format: combined}", "b.log", combined},
		{"{access_log: true, access_log_file: missing/c.log}", "b.log", combined},
	} {
		file := filepath.Join(filepath.Dir(e.file), step.file)
		os.Rename(file, file+".1")
		edgefiles.WriteFile(t, e.file, []byte(step.settings))
		e.process.Process.Signal(syscall.SIGHUP)

		e.await(step.want, func() string {
			e.send("GET", "/x")
			text, _ := os.ReadFile(file)
			return string(text)
		})
	}
}
