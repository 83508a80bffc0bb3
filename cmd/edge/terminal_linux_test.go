package main

import (
	"bufio"
	"encoding/json"
	"io"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"mirrornet/pkg/test/kit/edgefiles"
)

// The printed URLs work. The stream that is no terminal has only JSON lines.
func TestServePrintsURLsOnTerminal(t *testing.T) {
	parallelWithoutDetector(t)
	for _, redirected := range []string{"stdout", "stderr"} {
		t.Run(redirected, func(t *testing.T) {
			config, trust := httpsConfig(t, protocolOrigin)
			terminal, screen := edgefiles.Terminal(t)

			var log strings.Builder
			process := &exec.Cmd{Stdout: &log, Stderr: terminal}
			if redirected == "stderr" {
				process = &exec.Cmd{Stdout: terminal, Stderr: &log}
			}
			startEdge(t, process, config.Origins[0].String(), "--listen-https-listen=127.0.0.1:0",
				"--listen-https-cert-file="+config.CertFile, "--listen-https-key-file="+config.CertKeyFile)
			terminal.Close()
			defer time.AfterFunc(time.Minute, func() { process.Process.Kill() }).Stop()

			client := &http.Transport{TLSClientConfig: trust, DisableKeepAlives: true}
			for _, url := range printedURLs(t, screen, "http", "https") {
				if resp, _ := getVia(t, client, url+"/a"); resp.StatusCode != http.StatusOK {
					t.Errorf("GET %s/a: got status %d, want 200", url, resp.StatusCode)
				}
			}

			go io.Copy(io.Discard, screen)
			process.Process.Signal(syscall.SIGTERM)
			if err := process.Wait(); err != nil || log.Len() == 0 {
				t.Fatalf("the edge ended with %v and the log %q, want no error and some lines", err, &log)
			}
			for line := range strings.Lines(log.String()) {
				if !json.Valid([]byte(line)) {
					t.Errorf("%s has the line %q, want only JSON", redirected, line)
				}
			}
		})
	}
}

// printedURLs reads the screen until it has shown one URL for each scheme.
func printedURLs(t *testing.T, screen *os.File, schemes ...string) (urls []string) {
	t.Helper()
	var shown strings.Builder

	lines := bufio.NewScanner(io.TeeReader(screen, &shown))
	for len(urls) < len(schemes) && lines.Scan() {
		url, found := strings.CutPrefix(lines.Text(), "serving ")
		if found && strings.HasPrefix(url, schemes[len(urls)]+"://") {
			urls = append(urls, url)
		}
	}

	if len(urls) < len(schemes) {
		t.Fatalf("got the URLs %q (%v), want one for each of %q; the terminal shows:\n%s",
			urls, lines.Err(), schemes, &shown)
	}
	return urls
}
