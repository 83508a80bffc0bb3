package main

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net/http"
	"syscall"
	"testing"
	"time"

	"github.com/quic-go/quic-go/http3"
	"golang.org/x/net/http2"
)

func (r *restartRig) http3Client() *http.Client {
	transport := &http3.Transport{TLSClientConfig: r.tls.Clone()}
	r.t.Cleanup(func() { transport.Close() })
	return &http.Client{Transport: transport, Timeout: time.Minute}
}

// download returns a response whose body ends after finishDownload.
func (r *restartRig) download(client *http.Client) *http.Response {
	r.t.Helper()
	response, err := client.Get("https://" + r.https + "/download")
	r.check(err)
	return response
}

// handOver returns when the old process no longer accepts clients.
func (r *restartRig) handOver() {
	r.t.Helper()
	http.DefaultClient.CloseIdleConnections() // they lead to an earlier process
	r.restartCommand(0, "restarted")
	r.followHandover()
}

func (r *restartRig) waitForExit(pid int) {
	r.t.Helper()
	r.within(time.Minute, "the old process exits", func() error {
		if syscall.Kill(pid, 0) == nil {
			return errors.New("it is running")
		}
		return nil
	})
}

func TestHTTP3DownloadsOutliveHandovers(t *testing.T) {
	r := newLoneRig(t, false)
	first := r.pid

	var downloads []*http.Response
	for range 2 {
		downloads = append(downloads, r.download(r.http3Client()))
		r.handOver()
		r.check(expectHello(r.http3Client().Get("https://" + r.https + "/a")))
	}

	r.finishDownload()
	for _, response := range downloads {
		r.check(expectHello(response, nil))
	}
	r.waitForExit(first)
}

func TestTLSSessionsResumeAfterHandover(t *testing.T) {
	r := newLoneRig(t, false)
	resumes := map[string]func() bool{}
	for name, newClient := range map[string]func() *http.Client{
		"TCP":  func() *http.Client { return r.client(false, false) },
		"QUIC": r.http3Client,
	} {
		sessions := tls.NewLRUClientSessionCache(1)
		resumes[name] = func() bool {
			r.tls.ClientSessionCache = sessions
			response, err := newClient().Get("https://" + r.https + "/a")
			r.check(expectHello(response, err))
			return response.TLS.DidResume
		}

		r.within(time.Minute, "a session resumes", func() error {
			if !resumes[name]() {
				return errors.New("no ticket yet")
			}
			return nil
		})
	}

	r.handOver()
	for name, resumes := range resumes {
		if !resumes() {
			t.Errorf("the session over %s did not resume", name)
		}
	}
}

func TestUnusedHTTP2ConnectionGetsGoAway(t *testing.T) {
	r := newLoneRig(t, false)
	config := r.tls.Clone()
	config.NextProtos = []string{"h2"}
	c, err := tls.Dial("tcp", r.https, config)
	r.check(err)
	defer c.Close()

	io.WriteString(c, http2.ClientPreface)
	frames := http2.NewFramer(c, c)
	r.check(frames.WriteSettings())

	r.handOver()
	for {
		frame, err := frames.ReadFrame()
		r.check(err)
		if frame.Header().Type == http2.FrameGoAway {
			return
		}
	}
}

// systemd sees the exit of the new process only after the old one has exited.
func TestOldProcessExitsWithItsSuccessor(t *testing.T) {
	for signal, wantCode := range map[syscall.Signal]int{syscall.SIGKILL: 1, syscall.SIGTERM: 0} {
		t.Run(signal.String(), func(t *testing.T) {
			r := newLoneRig(t, false)
			defer r.download(r.client(true, true)).Body.Close()
			r.handOver()

			r.check(syscall.Kill(r.pid, signal))
			select {
			case <-r.exited:
			case <-time.After(30 * time.Second):
				t.Fatal("the old process keeps running")
			}

			logged := contains(r.log.String(), "the new process has ended") == nil
			if r.exitCode != wantCode || logged != (wantCode != 0) {
				t.Errorf("exit code %d, want %d\n%s", r.exitCode, wantCode, tailOf(r.log.String()))
			}
		})
	}
}

// The end of a process that was replaced in turn does not concern its predecessor.
func TestDownloadOutlivesKilledMiddleProcess(t *testing.T) {
	r := newLoneRig(t, false)
	download := r.download(r.http3Client())
	r.handOver()
	middle := r.pid
	defer r.download(r.client(true, true)).Body.Close()
	r.handOver()

	r.check(syscall.Kill(middle, syscall.SIGKILL))
	r.waitForExit(middle)
	r.finishDownload()
	r.check(expectHello(download, nil))
}

// With socket activation, the next process starts only after the old one has exited.
func TestStoppingProcessAcceptsDuringDownloads(t *testing.T) {
	for _, kind := range []string{"HTTP/3", "begun during the stop"} {
		t.Run(kind, func(t *testing.T) {
			r := newLoneRig(t, true)
			client := r.client(true, true)
			if kind == "HTTP/3" {
				client = r.http3Client()
			}
			download := r.download(client)

			r.check(syscall.Kill(r.pid, syscall.SIGTERM))
			r.notification("STOPPING=1")
			r.waitForEndOfKeepAlive()
			if kind != "HTTP/3" {
				earlier := download
				download = r.download(r.client(true, true))
				earlier.Body.Close()
			}
			r.keepsServing(3 * time.Second)

			r.finishDownload()
			r.check(expectHello(download, nil))
			r.waitForExit(r.pid)
		})
	}
}

// waitForEndOfKeepAlive returns when a stopping process has begun to wait for its requests.
func (r *restartRig) waitForEndOfKeepAlive() {
	r.t.Helper()
	client := r.client(true, false)
	r.within(time.Minute, "responses end their connections", func() error {
		response, err := client.Get("http://" + r.config.HTTP + "/a")
		r.check(expectHello(response, err))
		if !response.Close {
			return errors.New("the connection stays open")
		}
		return nil
	})
}

// keepsServing sends requests on new connections for a time. None may wait long.
func (r *restartRig) keepsServing(duration time.Duration) {
	r.t.Helper()
	ctx, cancel := context.WithTimeout(r.t.Context(), duration)
	defer cancel()

	var load steadyLoad
	for _, newClient := range []func() *http.Client{
		func() *http.Client { return r.client(false, false) },
		r.http3Client,
	} {
		load.start(ctx, func() error {
			client := newClient()
			client.Timeout = 15 * time.Second
			defer client.CloseIdleConnections()
			return expectHello(client.Get("https://" + r.https + "/a"))
		})
	}

	load.clients.Wait()
	r.check(errors.Join(load.failures...))
}
