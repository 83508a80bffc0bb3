package main

import (
	"bufio"
	"context"
	"crypto/tls"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/miekg/dns"
)

var restartCount = flag.Int("restarts", 2, "number of restarts in TestRestartUnderLoad")

// A region's only node restarts under 1,000 HTTP requests a second. No TCP client sends a request twice.
// A short run has one handover, under a fifth of that load.
// This test runs alone, because its load would starve the nodes of other tests.
func TestRestartUnderLoad(t *testing.T) {
	clients, restarts := 10, *restartCount
	if testing.Short() {
		clients, restarts = 2, 1
	}

	for _, way := range []string{"handover", "activation"} {
		t.Run(way, func(t *testing.T) {
			if way == "activation" && testing.Short() {
				t.Skip("soak: no client may pause for a second")
			}

			r := newRestartRig(t, way == "activation")
			ctx, cancel := context.WithCancel(t.Context())
			requests, queries, begin := &steadyLoad{}, &steadyLoad{}, time.Now()
			stop := func() { cancel(); requests.clients.Wait(); queries.clients.Wait() }
			defer stop()
			http2 := r.client(true, true)
			for range clients {
				requests.start(ctx, r.http1Sender("GET", false, false))
				requests.start(ctx, r.http1Sender("GET", true, false))
				requests.start(ctx, r.http1Sender("POST", true, false))
				requests.start(ctx, r.http1Sender("GET", true, true))
				requests.start(ctx, func() error { return sendHTTP2(http2, "https://"+r.https+"/a") })
			}
			queries.start(ctx, r.resolve)
			if way == "handover" { // HTTP/3 clients repeat a request that crosses GOAWAY
				http3 := r.http3Client()
				requests.start(ctx, func() error { return expectHello(http3.Get("https://" + r.https + "/a")) })
				requests.start(ctx, func() error {
					once := r.http3Client()
					defer once.CloseIdleConnections()
					return expectHello(once.Get("https://" + r.https + "/a"))
				})
			}
			for i := 0; ; i++ {
				goal := requests.count() + 50*clients
				waitUntilTrue(t, "more responses", func() bool { return requests.count() >= goal })
				if i == restarts {
					break
				}
				r.waitForNetwork()
				r.check(r.resolve())
				r.restart()
			}
			stop()
			for name, l := range map[string]*steadyLoad{"HTTP": requests, "DNS": queries} {
				t.Logf("%s: %d restarts, %d requests (%.0f a second), %d failed, longest wait %s",
					name, restarts, l.sent, float64(l.sent)/time.Since(begin).Seconds(),
					len(l.failures), l.longest.Round(time.Millisecond))
				if len(l.failures) > 0 {
					t.Errorf("first failures: %v\n%s", l.failures[:min(10, len(l.failures))], tailOf(r.log.String()))
				}
			}
			if log := r.europe.log.String(); way == "handover" && strings.Contains(log, "node left") {
				t.Errorf("europe saw asia leave:\n%s", log)
			}
		})
	}
}

// A request that arrives while no process runs is served by the next one.
func TestRestartWithSocketActivation(t *testing.T) {
	parallel(t)
	r := newRestartRig(t, true)
	r.terminate()

	waiting, err := net.Dial("tcp", r.config.HTTP)
	r.check(err)
	defer waiting.Close()
	io.WriteString(waiting, "GET /a HTTP/1.1\r\nHost: asia.example.test\r\n\r\n")

	r.startProcess()
	r.check(expectHello(http.ReadResponse(bufio.NewReader(waiting), nil)))
	r.check(sendHTTP2(r.client(true, true), "https://"+r.https+"/a"))
	r.check(r.resolve())
}

type steadyLoad struct {
	clients sync.WaitGroup

	mu       sync.Mutex
	sent     int
	failures []error
	longest  time.Duration
}

// start calls send 20 times a second. After a delay it catches up.
func (l *steadyLoad) start(ctx context.Context, send func() error) {
	l.clients.Go(func() {
		for due := time.Now(); ctx.Err() == nil; due = due.Add(50 * time.Millisecond) {
			<-time.After(time.Until(due))
			begin := time.Now()
			err := send()
			l.mu.Lock()
			l.sent, l.longest = l.sent+1, max(l.longest, time.Since(begin))
			if err != nil {
				l.failures = append(l.failures, err)
			}
			l.mu.Unlock()
		}
	})
}

func (l *steadyLoad) count() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.sent
}

// http1Sender returns a client that reuses its connection until a response has "Connection: close". http.Client would
// hide a closed connection.
func (r *restartRig) http1Sender(method string, keepAlive, secure bool) func() error {
	request := method + " /a HTTP/1.1\r\nHost: asia.example.test\r\n\r\n"
	if method == "POST" {
		request = strings.TrimSuffix(request, "\r\n") + "Content-Length: 2\r\n\r\n{}"
	}
	var c net.Conn
	return func() (err error) {
		if c == nil && secure {
			c, err = (&tls.Dialer{Config: r.tls}).Dial("tcp", r.https)
		} else if c == nil {
			c, err = net.Dial("tcp", r.config.HTTP)
		}
		if err != nil {
			return err
		}
		c.SetDeadline(time.Now().Add(time.Minute))
		io.WriteString(c, request)
		response, err := http.ReadResponse(bufio.NewReader(c), nil)
		if err = expectHello(response, err); err != nil || response.Close || !keepAlive {
			c.Close()
			c = nil
		}
		return err
	}
}

// sendHTTP2 fails if the client had to send the request again.
func sendHTTP2(client *http.Client, url string) error {
	attempts := make(chan struct{}, 100)
	trace := &httptrace.ClientTrace{WroteHeaders: func() { attempts <- struct{}{} }}
	request, _ := http.NewRequestWithContext(httptrace.WithClientTrace(context.Background(), trace), "GET", url, nil)
	response, err := client.Do(request)
	if err = expectHello(response, err); err == nil && (len(attempts) > 1 || response.ProtoMajor != 2) {
		return fmt.Errorf("%d attempts over %s", len(attempts), response.Proto)
	}
	return err
}

func expectHello(response *http.Response, err error) error {
	if err != nil {
		return err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err == nil && (response.StatusCode != http.StatusOK || !strings.HasSuffix(string(body), "hello")) {
		return fmt.Errorf("%s %s: %.200q", response.Proto, response.Status, body)
	}
	return err
}

func (r *restartRig) resolve() error {
	client := dns.Client{Timeout: time.Minute}
	response, _, err := client.Exchange(new(dns.Msg).SetQuestion("asia.example.test.", dns.TypeA), r.config.DNS.Listen)
	if err != nil {
		return err
	}
	return contains(response.String(), "198.51.100.7")
}
