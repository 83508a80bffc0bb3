package main

import (
	"io"
	"net/http"
	"strings"
	"testing"
	"time"
)

// zeros is an endless body.
type zeros struct{}

func (zeros) Read(b []byte) (int, error) { clear(b); return len(b), nil }

// One HTTP/2 connection carries all requests between two edges. An upload that the origin does not read must not block
// the others.
func TestStuckUpload(t *testing.T) {
	parallelWithoutDetector(t)
	stuck, release := make(chan struct{}), make(chan struct{})
	c, trust := httpsConfig(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/stuck" {
			close(stuck)
			<-release
			return
		}
		body, _ := io.ReadAll(r.Body)
		w.Write(body)
	})
	defer close(release)

	c.Timeouts.Body = time.Hour
	n := start(t, c)
	tr := &http.Transport{TLSClientConfig: trust, ForceAttemptHTTP2: true}
	defer tr.CloseIdleConnections()
	put := func(path string, body io.Reader) (string, error) {
		r, err := http.NewRequestWithContext(t.Context(), "PUT", "https://"+n.config.HTTPS+path, body)
		if err != nil {
			return "", err
		}
		resp, err := tr.RoundTrip(r)
		if err != nil {
			return "", err
		}
		defer resp.Body.Close()
		got, err := io.ReadAll(resp.Body)
		return string(got), err
	}
	const small = 50_000
	if got, err := put("/small", strings.NewReader(strings.Repeat("x", small))); len(got) != small || err != nil {
		t.Fatalf("%d bytes, %v", len(got), err)
	}
	sent := make(chan struct{}, 1<<20)
	go put("/stuck", io.TeeReader(zeros{}, signalWriter(sent)))
	<-stuck
	for quiet := false; !quiet; { // until the upload stalls
		select {
		case <-sent:
		case <-time.After(500 * time.Millisecond):
			quiet = true
		}
	}
	done := make(chan error, 1)
	go func() {
		_, err := put("/small", strings.NewReader(strings.Repeat("x", small)))
		done <- err
	}()
	select {
	case err := <-done:
		if err != nil {
			t.Error(err)
		}
	case <-time.After(50 * time.Second): // before a timeout of the edge ends the first upload
		t.Error("another upload over the same connection does not get through")
	}
}

// signalWriter signals each write on its channel.
type signalWriter chan struct{}

func (c signalWriter) Write(b []byte) (int, error) {
	select {
	case c <- struct{}{}:
	default:
	}
	return len(b), nil
}
