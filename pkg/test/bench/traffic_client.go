//go:build linux

package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// outcome is how a cache answered.
type outcome string

const (
	hit   outcome = "hit"
	stale outcome = "stale hit"
	miss  outcome = "miss"
	mixed outcome = "partial or shared miss"
)

// answer is a response with the status 200.
type answer struct {
	header http.Header
	body   []byte
}

func (c *client) ask(call *call) (answer, error) {
	resp, body, err := c.exchange(call.raw)
	if err != nil {
		return answer{}, fmt.Errorf("%s: %w", call, err)
	}
	if resp.StatusCode != http.StatusOK {
		return answer{}, fmt.Errorf("%s: %s: %.200q", call, resp.Status, body)
	}
	return answer{resp.Header, body}, nil
}

func (a answer) gzipped() bool { return a.header.Get("Content-Encoding") == "gzip" }

func (a answer) decoded() ([]byte, error) {
	return decodedBody(&http.Response{Header: a.header, Body: io.NopCloser(bytes.NewReader(a.body))})
}

// check compares an answer with the origin's.
func (a answer) check(call *call) error {
	if a.gzipped() == call.gzipped && bytes.Equal(a.body, call.sent) {
		return nil
	}

	body, err := a.decoded()
	if err != nil {
		return fmt.Errorf("%s: %w", call, err)
	}
	if !bytes.Equal(body, call.want) {
		return fmt.Errorf("%s: a body of %d bytes that is not the origin's", call, len(body))
	}
	return nil
}

// outcome reads from the headers how a server got its answer.
func (a answer) outcome(server string) outcome {
	var stored bool
	switch server {
	case "nginx":
		stored = a.header.Get("X-Cache-Status") == "HIT"
	case "haproxy":
		stored = a.header.Get("Age") != "" // the origin sends none
	case "varnish":
		stored = strings.Contains(a.header.Get("X-Varnish"), " ") // the second number is the request that fetched
	default:
		status := a.header.Get("Cache-Status")
		if strings.Contains(status, "fwd=partial") || strings.Contains(status, "; collapsed") {
			return mixed
		}
		stored = strings.Contains(status, "; hit")
	}

	age, _ := strconv.Atoi(a.header.Get("Age"))
	switch {
	case !stored:
		return miss
	case age > lifetime:
		return stale
	}
	return hit
}

// caller sends calls to a server over connections that stay open.
type caller struct {
	*server
	clients []*client

	outcomes map[outcome]int
	wall     time.Duration
}

func (c *caller) connect(conns int) error {
	c.disconnect()
	c.outcomes = map[outcome]int{}

	for range conns {
		client, err := dial(c.Addr)
		if err != nil {
			return err
		}
		c.clients = append(c.clients, client)
	}
	return nil
}

func (c *caller) disconnect() {
	for _, client := range c.clients {
		client.conn.Close()
	}
	c.clients = nil
}

// send sends each call once. It checks the answers afterwards, so that the server waits little for the client.
func (c *caller) send(ctx context.Context, calls []*call) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)

	answers := make([]answer, len(calls))
	began := time.Now()

	var next atomic.Int64
	var wg sync.WaitGroup
	for _, client := range c.clients {
		wg.Go(func() {
			for ctx.Err() == nil {
				i := int(next.Add(1)) - 1
				if i >= len(calls) {
					return
				}

				var err error
				if answers[i], err = client.ask(calls[i]); err != nil {
					cancel(err)
				}
			}
		})
	}
	wg.Wait()
	c.wall += time.Since(began)

	if ctx.Err() != nil {
		return fmt.Errorf("%s: %w", c.name, context.Cause(ctx))
	}
	for i, a := range answers {
		if err := a.check(calls[i]); err != nil {
			return fmt.Errorf("%s: %w", c.name, err)
		}
		c.outcomes[a.outcome(c.name)]++
	}
	return nil
}

// verifyOutcomes fails unless the n counted answers were of the kind that a row measures.
func (c *caller) verifyOutcomes(want outcome, n int) error {
	excused := 0
	if c.Memcached {
		excused = n / 200 // a timeout of memcached counts as a miss
	}

	switch {
	case want == "" && (c.outcomes[hit] == 0 || c.outcomes[miss] == 0):
		return fmt.Errorf("%s: a replay needs hits and misses, and had %v", c.name, c.outcomes)
	case want != "" && c.outcomes[want] < n-excused:
		return fmt.Errorf("%s: each of %d answers should be a %s, but they were %v", c.name, n, want, c.outcomes)
	}
	return nil
}

// gzipFlag marks compressed values in memcached. nginx.conf has the same number.
const gzipFlag = 2

// preload fills memcached for nginx, which cannot write to it: the key is the target, and the value is the body.
func preload(socket string, calls []*call) error {
	conn, err := net.Dial("unix", socket)
	if err != nil {
		return err
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(time.Minute))

	responses := bufio.NewReader(conn)
	for _, c := range calls {
		flags := 0
		if c.gzipped {
			flags = gzipFlag
		}

		_, sendErr := fmt.Fprintf(conn, "set %s %d 0 %d\r\n%s\r\n", c.target, flags, len(c.sent), c.sent)
		line, readErr := responses.ReadString('\n')
		if line != "STORED\r\n" {
			return fmt.Errorf("memcached: set %s: %q, %v", c.target, line, errors.Join(sendErr, readErr))
		}
	}
	return nil
}
