//go:build linux

package world

import (
	"bytes"
	"context"
	"io"
	"log"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"sync"
	"syscall"
	"time"
)

// A phase tells how far a step of a command has come. Each POST to the admin listener is a step.
type phase string

const (
	beforeStep phase = "before" // the node has not got the request
	duringStep phase = "during" // the node has changed, and is asking the others
	afterStep  phase = "after"  // the node has responded, but the command does not know
)

// A moment is a point in the run of a command.
type moment struct {
	phase phase
	step  int // from 1
}

// A stepper is a proxy between one command and its node's admin listener. It acts at exact moments of the command.
type stepper struct {
	state  func() string // changes when the node takes a step; nil if duringStep does not matter
	at     func(moment)  // may be nil; the command waits for it
	killAt moment        // the zero value lets the command finish

	mu       sync.Mutex // held during a step; guards the fields below
	node     http.Handler
	command  *process
	requests [][]byte // the body of each step
	killed   bool
}

// stepThrough is like [World.command], and leads the command's requests through a stepper.
func (w *World) stepThrough(s *stepper, h *host, args ...string) (string, error) {
	var socket net.Listener
	err := h.ns.do(func() (err error) {
		socket, err = net.Listen("tcp", "127.0.0.1:0")
		return err
	})
	if err != nil {
		w.t.Fatal(err)
	}

	transport := &http.Transport{DialContext: h.ns.dial}
	defer transport.CloseIdleConnections()

	admin, _ := url.Parse(adminURL) // a constant
	s.node = &httputil.ReverseProxy{
		Transport: transport,
		ErrorLog:  log.New(io.Discard, "", 0), // a killed command abandons its request
		Rewrite:   func(r *httputil.ProxyRequest) { r.SetURL(admin) },
	}

	server := &http.Server{Handler: s}
	go server.Serve(socket)
	defer server.Shutdown(context.Background()) // waits for the last step

	s.mu.Lock()
	command, result := w.startCommand(h, append(args, "--admin", socket.Addr().String())...)
	s.command = command
	s.mu.Unlock()

	return result()
}

func (s *stepper) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Method != http.MethodPost {
		s.node.ServeHTTP(w, r)
		return
	}

	s.mu.Lock()
	defer s.mu.Unlock()

	body, _ := io.ReadAll(r.Body) // the node rejects a part of it
	r.Body = io.NopCloser(bytes.NewReader(body))
	s.requests = append(s.requests, body)

	s.reach(beforeStep)
	if s.killed {
		return
	}

	response := httptest.NewRecorder()
	s.forward(response, r)
	s.reach(afterStep)

	maps.Copy(w.Header(), response.Header())
	w.WriteHeader(response.Code)
	w.Write(response.Body.Bytes())
}

// forward passes a step to the node, and reaches duringStep as soon as the node changes or responds.
func (s *stepper) forward(w http.ResponseWriter, r *http.Request) {
	if s.state == nil {
		s.node.ServeHTTP(w, r)
		return
	}

	earlier := s.state()
	pending, responded := context.WithCancel(context.Background())

	var watching sync.WaitGroup
	defer watching.Wait()
	defer responded()

	watching.Go(func() {
		for s.state() == earlier && pending.Err() == nil {
			wait(10 * time.Millisecond)
		}
		s.reach(duringStep)
	})
	s.node.ServeHTTP(w, r)
}

func (s *stepper) reach(p phase) {
	now := moment{p, len(s.requests)}

	switch {
	case now == s.killAt:
		s.command.kill(syscall.SIGKILL)
		s.killed = true
	case s.at != nil && !s.killed:
		s.at(now)
	}
}
