package main

import (
	"crypto/tls"
	"errors"
	"io"
	"net/http"
	"syscall"
	"testing"
	"time"

	"golang.org/x/net/http2"

	"mirrornet/pkg/transport/sockets"
)

func (r *restartRig) http3Client() *http.Client {
	return &http.Client{Transport: http3Transport(r.t, r.tls), Timeout: time.Minute}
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
	r.restartCommand(0, "restarted")
	r.followHandover()
}

func (r *restartRig) waitForExit(pid int) {
	r.t.Helper()
	waitUntilTrue(r.t, "the old process exits", func() bool { return syscall.Kill(pid, 0) != nil })
}

func TestHTTP3DownloadsOutliveHandovers(t *testing.T) {
	parallel(t)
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
	parallel(t)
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

		waitUntilTrue(t, "a session resumes", resumes[name])
	}

	r.handOver()
	for name, resumes := range resumes {
		if !resumes() {
			t.Errorf("the session over %s did not resume", name)
		}
	}
}

func TestUnusedHTTP2ConnectionGetsGoAway(t *testing.T) {
	parallelWithoutDetector(t)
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
	parallelWithoutDetector(t)
	for signal, wantCode := range map[syscall.Signal]int{syscall.SIGKILL: 1, syscall.SIGTERM: 0} {
		t.Run(signal.String(), func(t *testing.T) {
			r := newLoneRig(t, false)
			defer r.download(r.client(true, true)).Body.Close()
			r.handOver()

			r.check(syscall.Kill(r.pid, signal))
			select {
			case <-r.exited:
			case <-time.After(stepLimit):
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
	parallelWithoutDetector(t)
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
	parallelWithoutDetector(t)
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
			r.keepsServing()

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
	r.eventually("responses end their connections", func() error {
		response, err := client.Get("http://" + r.config.HTTP + "/a")
		r.check(expectHello(response, err))
		if !response.Close {
			return errors.New("the connection stays open")
		}
		return nil
	})
}

// keepsServing sends requests on new connections, until a stopping process has paused its listeners and resumed.
func (r *restartRig) keepsServing() {
	r.t.Helper()
	end := time.Now().Add(3 * sockets.ExitGrace)

	waitUntilTrue(r.t, "the end of the pause", func() bool {
		client := r.http3Client()
		defer client.CloseIdleConnections()

		r.check(expectHello(client.Get("https://" + r.https + "/a")))
		r.check(r.http1Sender("GET", false, false)())
		return time.Now().After(end)
	})
}
