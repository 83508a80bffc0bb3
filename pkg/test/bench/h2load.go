//go:build linux

package main

import (
	"context"
	"crypto/tls"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// runH2load loads a server over HTTP/2, with four streams per connection.
func (r *rig) runH2load(ctx context.Context, s *server, row row, length time.Duration) (load, error) {
	args := []string{"-t1", "-m4", fmt.Sprintf("-c%d", row.conns), fmt.Sprintf("-D%d", int(length.Seconds())),
		"--tls13-ciphers=" + tls.CipherSuiteName(cipherSuite), "--groups=X25519"}
	for _, h := range row.headers {
		args = append(args, "-H", h)
	}
	var urls []byte
	for i := range zipf(max(1, row.keys), max(1, 4*row.keys)) {
		urls = fmt.Appendln(urls, s.url()+row.target(i))
	}
	file := filepath.Join(r.dir, "h2load.urls")
	if err := os.WriteFile(file, urls, 0o644); err != nil {
		return load{}, err
	}
	text, err := r.generate(ctx, length, "h2load", append(args, "-i", file)...)
	if err != nil {
		return load{}, err
	}
	n, err := parseH2load(text)
	return load{Requests: n, Time: length}, err
}

var h2loadTotal = regexp.MustCompile(` ([1-9]\d*) succeeded, 0 failed, 0 errored, 0 timeout`)

// parseH2load returns the number of responses. It fails after any error, or with other protocol settings.
func parseH2load(text string) (int64, error) {
	for _, want := range []string{"Application protocol: h2\n", "TLS Protocol: TLSv1.3", "Server Temp Key: X25519 ",
		"Cipher: " + tls.CipherSuiteName(cipherSuite), " 2xx, 0 3xx, 0 4xx, 0 5xx"} {
		if !strings.Contains(text, want) {
			return 0, fmt.Errorf("h2load did not report %q:\n%s", want, text)
		}
	}
	total := h2loadTotal.FindStringSubmatch(text)
	if total == nil {
		return 0, fmt.Errorf("h2load reported failed requests or no responses:\n%s", text)
	}
	return strconv.ParseInt(total[1], 10, 64)
}
