//go:build linux

package soak

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// A process is the program of a host, across its restarts.
type process struct {
	host
	command []string

	faulty  sync.Mutex // held during a fault, except a full disk
	filling sync.Mutex // held while its disk is full
	life    atomic.Pointer[life]
	starts  atomic.Int64 // includes handovers
}

// A life lasts from a start to the exit of the last process of its group. A handover continues it.
type life struct {
	group  int
	doomed atomic.Bool // the soak has asked it to exit
	ended  chan struct{}
}

// launch starts a process and waits until it responds.
func (s *soak) launch(p *process) error {
	log, err := os.OpenFile(s.path("logs", p.name+".log"), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err != nil {
		return err
	}
	defer log.Close()

	cmd := exec.Command(p.command[0], p.command[1:]...)
	cmd.Env = append(os.Environ(), "GODEBUG=memprofilerate=32768") // heap profiles then show a leak of 100 kB
	cmd.Stdout, cmd.Stderr = log, log
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := cmd.Start(); err != nil {
		return err
	}

	l := &life{group: cmd.Process.Pid, ended: make(chan struct{})}
	cmd.Process.Release()
	p.life.Store(l)
	p.starts.Add(1)
	go s.reap(p.name, l)

	if err := eventually(s.ctx, func() error { return s.probe(p) }); err != nil {
		return fmt.Errorf("%s did not start: %w", p.name, err)
	}
	return nil
}

// reap waits for all processes of a life. The soak is the first process of its namespace, so it inherits the new
// process of a handover.
func (s *soak) reap(name string, l *life) {
	defer close(l.ended)

	for {
		var status syscall.WaitStatus
		_, err := syscall.Wait4(-l.group, &status, 0, nil)
		if errors.Is(err, syscall.EINTR) {
			continue
		}
		if err != nil {
			break
		}

		killed := l.doomed.Load() && status.Signaled()
		if !killed && status.ExitStatus() != 0 {
			s.failf("%s exited with status %d, signal %d; see its log", name, status.ExitStatus(), status.Signal())
		}
	}

	if !l.doomed.Load() {
		s.failf("%s has ended unasked; see its log", name)
	}
}

func (s *soak) probe(p *process) error {
	if p.role == edge {
		_, err := s.get("http://" + p.admin() + "/livez")
		return err
	}

	if slices.Contains(p.command, "--follow") { // it listens before it has data
		_, err := s.get("http://" + p.admin() + "/readyz")
		return err
	}

	connection, err := net.DialTimeout("tcp", p.address(), time.Second)
	if err != nil {
		return err
	}
	return connection.Close()
}

func (p *process) signal(signal syscall.Signal) error {
	return syscall.Kill(-p.life.Load().group, signal)
}

// end sends a signal, and waits for the exit.
func (p *process) end(signal syscall.Signal) error {
	l := p.life.Load()
	l.doomed.Store(true)
	if err := p.signal(signal); err != nil {
		return err
	}

	select {
	case <-l.ended:
		return nil
	case <-time.After(patience):
		p.signal(syscall.SIGQUIT) // writes the goroutines to the log
		<-l.ended
		return fmt.Errorf("%s did not exit within %s", p.name, patience)
	}
}

// execute runs a command to its end, and returns its standard output.
func (s *soak) execute(program string, args ...string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(s.ctx, patience)
	defer cancel()

	var messages bytes.Buffer
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Stderr = &messages

	out, err := cmd.Output()
	if err != nil {
		return out, fmt.Errorf("%s %s: %w: %s%s", program, strings.Join(args, " "), err, out, &messages)
	}
	return out, nil
}

// operate runs an edge command against a node.
func (s *soak) operate(node host, args ...string) ([]byte, error) {
	return s.execute(s.path("bin", "edge"), append(args, "--config", s.path("hosts", node.name, "edge.yaml"))...)
}

// get returns the body of a response with status 200.
func (s *soak) get(url string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(s.ctx, 20*time.Second)
	defer cancel()

	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}

	response, err := s.local.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()

	body, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s: %.200s", url, response.Status, body)
	}
	return body, err
}
