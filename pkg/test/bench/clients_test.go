//go:build linux

package main

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/quic-go/quic-go/http3"

	"mirrornet/pkg/test/kit/selfsigned"
)

func TestParseH2load(t *testing.T) {
	const good = `TLS Protocol: TLSv1.3
Cipher: TLS_AES_128_GCM_SHA256
Server Temp Key: X25519 253 bits
Application protocol: h2
requests: 90 total, 94 started, 90 done, 90 succeeded, 0 failed, 0 errored, 0 timeout
status codes: 90 2xx, 0 3xx, 0 4xx, 0 5xx
`
	if n, err := parseH2load(good); n != 90 || err != nil {
		t.Errorf("got %d, %v; want 90", n, err)
	}
	for from, to := range map[string]string{"h2": "http/1.1", "1.3": "1.2", "128": "256", "X25519": "ECDH",
		"90 succeeded": "0 succeeded", "0 failed": "10 failed", "0 3xx": "10 3xx"} {
		if _, err := parseH2load(strings.Replace(good, from, to, 1)); err == nil {
			t.Errorf("%s was accepted", to)
		}
	}
}

func TestWrongResponsesFailVerification(t *testing.T) {
	for want, r := range map[string]row{
		"protocol":       {size: 1000, setup: setup{HTTP2: true}},
		"instead of 206": {size: 1000, setup: setup{Range: true}},
		"body":           {size: 999},
	} {
		w := httptest.NewRecorder()
		w.Write(body("/x", 1000))
		if err := r.checkResponse(w.Result(), "/x"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// runInTime makes the shortest run of a load generator. It repeats one that timed out, because a handshake has only
// 5 or 10 s, and a busy machine can stop the test for that long.
func runInTime(run func(time.Duration) (load, error)) (l load, err error) {
	for range 5 {
		l, err = run(0)

		netErr, found := errors.AsType[net.Error](err)
		if !found || !netErr.Timeout() {
			break
		}
	}
	return l, err
}

func TestHandshakerVerifiesResumption(t *testing.T) {
	file := filepath.Join(t.TempDir(), "cert.pem")
	if err := selfsigned.Write(file); err != nil {
		t.Fatal(err)
	}
	cert, certErr := tls.LoadX509KeyPair(file, file)
	roots, err := selfsigned.Roots(file)
	if err != nil || certErr != nil {
		t.Fatal(err, certErr)
	}
	for _, c := range []struct{ tickets, resume, ok bool }{{true, true, true}, {true, false, true}, {false, true, false}} {
		s := httptest.NewUnstartedServer(&origin{})
		s.TLS = &tls.Config{Certificates: []tls.Certificate{cert}, SessionTicketsDisabled: !c.tickets}
		s.StartTLS()
		h := handshaker{s.Listener.Addr().String(), "/b/100/x", 100, 2, c.resume, &tls.Config{RootCAs: roots}}
		if l, err := runInTime(h.run); (err == nil) != c.ok || l.Requests != 2 {
			t.Errorf("%+v: got %+v, %v", c, l, err)
		}
		s.Close()
	}
}

func TestSummaryJudgesEachGoal(t *testing.T) {
	two := result(hits, 1, map[string]sample{"edge": {CPU: 10}, "nginx": {CPU: 11}})
	two.Stretch = 1.2
	miss := result(misses, 1.2, map[string]sample{"edge": {CPU: 80, P50: 90}, "nginx": {CPU: 40, P50: 90},
		"origin": {P50: 30}})
	limit := result(budget, 30, map[string]sample{"edge": {CPU: 40}})
	limit.add(floorName, sample{CPU: 20}, nil)
	limit.judge()
	got := Report{Rows: []Result{two, miss, limit}}.summary()
	for _, want := range []string{"1.10 | ≥ 1.0, then 1.2 | yes, no |", "80.0 | 40.0 | – | 2.00 | ≤ 1.2 | no |",
		"60.0 | 60.0 | – | 1.00 | ≤ 1.2 | yes |", "40.0 | – | 20.0 | 2.00 × floor | ≤ 30 µs | no |"} {
		if !strings.Contains(got, want) {
			t.Errorf("missing %q in\n%s", want, got)
		}
	}
}

func TestH3LoaderVerifiesBodies(t *testing.T) {
	file := filepath.Join(t.TempDir(), "cert.pem")
	if err := selfsigned.Write(file); err != nil {
		t.Fatal(err)
	}
	cert, certErr := tls.LoadX509KeyPair(file, file)
	roots, rootsErr := selfsigned.Roots(file)
	socket, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err := errors.Join(certErr, rootsErr, err); err != nil {
		t.Fatal(err)
	}
	defer socket.Close()

	s := &http3.Server{Handler: &origin{}, TLSConfig: &tls.Config{Certificates: []tls.Certificate{cert}}}
	go s.Serve(socket)
	defer s.Close()

	h := h3Loader{"https://" + socket.LocalAddr().String(), "/b/100/x", 100, 2, &tls.Config{RootCAs: roots}}
	if l, err := runInTime(h.run); err != nil || l.Requests != 2*h3Streams {
		t.Errorf("got %+v, %v", l, err)
	}

	h.size++
	if _, err := runInTime(h.run); !strings.Contains(fmt.Sprint(err), "not the origin's") {
		t.Errorf("a wrong body: got %v, want an error that names it", err)
	}
}

// Under load, latency is mostly queueing. It must not decide the verdict.
func TestMissCostJudgesCPUOnly(t *testing.T) {
	r := result(missCost, 1.5, map[string]sample{"edge": {CPU: 60, P50: 900}, "nginx": {CPU: 50, P50: 100}})
	got := Report{Rows: []Result{r}}.summary()
	if r.Verdict != "ok" || !strings.Contains(got, "1.20 | ≤ 1.5 | yes |") {
		t.Errorf("verdict %q in\n%s", r.Verdict, got)
	}
}
