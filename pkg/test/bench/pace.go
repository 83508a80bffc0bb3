//go:build linux

package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math"
	"net"
	"net/http"
	"os"
	"runtime"
	"slices"
	"strconv"
	"syscall"
	"time"
)

// pace is the result of a run at a fixed rate. Latency counts from the time a request was due, even if it had to
// wait for a connection. This avoids coordinated omission.
type pace struct {
	load
	Late time.Duration // p99 of the generator's own delay while a connection was free
}

// generator sends requests over keep-alive connections, at a fixed rate or as fast as possible. Timers are too
// coarse for it, so it busy-polls and needs its own core.
type generator struct {
	request []byte
	status  []byte // expected start of every response
	epoll   int
	conns   []*link
	free    []*link
	took    []time.Duration
	late    []time.Duration
}

// link is one connection, with at most one request under way.
type link struct {
	fd   int
	due  time.Duration // since the start
	in   []byte
	have int
	body int // bytes of the body, the same in all responses
}

// paceMain runs the generator.
func paceMain(args []string) error {
	f := flag.NewFlagSet("pace", flag.ContinueOnError)
	addr := f.String("addr", "", "server")
	target := f.String("target", "/", "request target")
	tag := f.String("tag", "", "value of If-None-Match; responses must be 304")
	rate := f.Float64("rate", 0, "requests per second; 0: as fast as possible")
	conns := f.Int("conns", 32, "connections")
	length := f.Duration("d", time.Second, "length of the run")
	if err := f.Parse(args); err != nil {
		return err
	}
	p, err := runGenerator(*addr, *target, *tag, *rate, *conns, *length)
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(p)
}

func runGenerator(addr, target, tag string, rate float64, conns int, length time.Duration) (pace, error) {
	n := int(rate * length.Seconds())
	if (rate > 0 && n < 10) || conns < 1 {
		return pace{}, fmt.Errorf("%d requests over %d connections are too few", n, conns)
	}

	c, err := dial(addr)
	if err != nil {
		return pace{}, err
	}
	defer c.conn.Close()

	resp, b, err := c.get(target, tag)
	if err != nil {
		return pace{}, err
	}

	want := http.StatusOK
	if tag != "" {
		want = http.StatusNotModified
	}
	if resp.StatusCode != want {
		return pace{}, errors.New(resp.Status)
	}

	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	g := &generator{request: request(addr, target, tag), status: fmt.Appendf(nil, "HTTP/1.1 %d ", want),
		took: make([]time.Duration, 0, max(n, 1<<20)), late: make([]time.Duration, 0, n)}
	if g.epoll, err = syscall.EpollCreate1(syscall.EPOLL_CLOEXEC); err != nil {
		return pace{}, err
	}
	defer syscall.Close(g.epoll)

	defer func() {
		for _, c := range g.conns {
			syscall.Close(c.fd)
		}
	}()
	for range conns {
		if err := g.connect(addr, len(b)); err != nil {
			return pace{}, err
		}
	}

	if rate > 0 {
		return g.run(n, func(i int) time.Duration { return time.Duration(float64(i) / rate * float64(time.Second)) }, length)
	}
	return g.run(math.MaxInt, nil, length)
}

func (g *generator) connect(addr string, body int) error {
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		return err
	}
	number, err := strconv.Atoi(port)
	ip := net.ParseIP(host).To4()
	if err != nil || ip == nil {
		return fmt.Errorf("%s is not an IPv4 address with a port", addr)
	}
	fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return err
	}
	c := &link{fd: fd, in: make([]byte, body+16<<10), body: body}
	g.conns = append(g.conns, c)
	if err := syscall.Connect(fd, &syscall.SockaddrInet4{Port: number, Addr: [4]byte(ip)}); err != nil {
		return err
	}
	if err := syscall.SetsockoptInt(fd, syscall.IPPROTO_TCP, syscall.TCP_NODELAY, 1); err != nil {
		return err
	}
	if err := syscall.SetNonblock(fd, true); err != nil {
		return err
	}
	g.free = append(g.free, c)
	return syscall.EpollCtl(g.epoll, syscall.EPOLL_CTL_ADD, fd,
		&syscall.EpollEvent{Events: syscall.EPOLLIN, Fd: int32(len(g.conns) - 1)})
}

// responseWait is how long a run waits for responses after its planned end. Tests on busy cores raise it.
var responseWait = 5 * time.Second

// run sends n requests, each when it is due. If due is nil, it sends as fast as possible for the given length.
// At a fixed rate, the first tenth warms up the connections and is not counted.
func (g *generator) run(n int, due func(i int) time.Duration, length time.Duration) (pace, error) {
	events := make([]syscall.EpollEvent, 256)
	start := time.Now()
	skip := n / 10
	if due == nil {
		skip = 0
	}

	sent, answered := 0, 0
	for answered < n {
		now := time.Since(start)
		if due == nil && now >= length {
			n = sent
			if answered == n {
				break
			}
		}
		if now > length+responseWait {
			return pace{}, fmt.Errorf("%d of %d requests got no response", n-answered, n)
		}

		waited := false // a wait for a connection is not the generator's delay
		for ; sent < n && (due == nil || due(sent) <= now); sent++ {
			if len(g.free) == 0 {
				waited = true
				break
			}

			c := g.free[len(g.free)-1]
			g.free = g.free[:len(g.free)-1]
			c.due = time.Since(start)
			if due != nil {
				if sent > skip && !waited {
					g.late = append(g.late, c.due-due(sent))
				}
				c.due = due(sent)
			}

			if k, err := syscall.Write(c.fd, g.request); err != nil || k != len(g.request) {
				return pace{}, fmt.Errorf("writing: %d bytes, %v", k, err)
			}
		}

		k, err := syscall.EpollWait(g.epoll, events, 0)
		if err != nil && err != syscall.EINTR {
			return pace{}, err
		}

		for _, e := range events[:max(0, k)] {
			c := g.conns[e.Fd]
			complete, err := c.read(g.status)
			if err != nil {
				return pace{}, err
			}
			if !complete {
				continue
			}

			answered++
			if answered > skip {
				g.took = append(g.took, time.Since(start)-c.due)
			}
			g.free = append(g.free, c)
		}
	}

	took := time.Since(start)
	slices.Sort(g.took)
	slices.Sort(g.late)
	return pace{load{Requests: int64(answered), Time: took, P50: quantile(g.took, 0.5), P99: quantile(g.took, 0.99)},
		quantile(g.late, 0.99)}, nil
}

var headEnd = []byte("\r\n\r\n")

// read consumes the available bytes and reports whether the response is complete.
func (l *link) read(status []byte) (bool, error) {
	k, err := syscall.Read(l.fd, l.in[l.have:])
	switch {
	case err == syscall.EAGAIN || err == syscall.EINTR:
		return false, nil
	case err != nil:
		return false, err
	case k == 0:
		return false, errors.New("the server closed a connection")
	}
	l.have += k
	if l.have >= len(status) && !bytes.HasPrefix(l.in, status) {
		return false, fmt.Errorf("the server answered %.40q", l.in[:l.have])
	}
	head := bytes.Index(l.in[:l.have], headEnd)
	if head < 0 || l.have < head+len(headEnd)+l.body {
		return false, nil
	}
	if l.have > head+len(headEnd)+l.body {
		return false, errors.New("unexpected bytes after the response")
	}
	l.have = 0
	return true, nil
}

// quantile of sorted times.
func quantile(sorted []time.Duration, q float64) time.Duration {
	if len(sorted) == 0 {
		return 0
	}
	return sorted[min(len(sorted)-1, int(q*float64(len(sorted))))]
}
