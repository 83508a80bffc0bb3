//go:build linux

package main

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"time"
)

// client sends requests over one connection. They equal wrk's byte for byte, so they also warm a cache that is
// keyed by raw requests.
type client struct {
	addr string
	conn net.Conn
	r    *bufio.Reader
}

func dial(addr string) (*client, error) {
	conn, err := net.DialTimeout("tcp", addr, 5*time.Second)
	if err != nil {
		return nil, err
	}
	return &client{addr, conn, bufio.NewReader(conn)}, nil
}

// request returns the raw request for a target.
func request(addr, target, tag string) []byte {
	if tag != "" {
		tag = "If-None-Match: " + tag + "\r\n"
	}
	return []byte("GET " + target + " HTTP/1.1\r\nHost: " + addr + "\r\n" + tag + "\r\n")
}

// get requests a target, with If-None-Match if tag is set.
func (c *client) get(target, tag string) (*http.Response, []byte, error) {
	return c.exchange(request(c.addr, target, tag))
}

func (c *client) exchange(request []byte) (*http.Response, []byte, error) {
	c.conn.SetDeadline(time.Now().Add(10 * time.Second))
	if _, err := c.conn.Write(request); err != nil {
		return nil, nil, err
	}
	resp, err := http.ReadResponse(c.r, nil)
	if err != nil {
		return nil, nil, err
	}
	b, err := io.ReadAll(resp.Body)
	return resp, b, err
}

// verify requests a target and compares the response with the origin's.
func (c *client) verify(target, ifNoneMatch string, size int) error {
	resp, b, err := c.get(target, ifNoneMatch)
	switch {
	case err != nil:
		return fmt.Errorf("GET %s: %w", target, err)
	case ifNoneMatch != "":
		if resp.StatusCode != http.StatusNotModified || len(b) > 0 {
			return fmt.Errorf("GET %s with If-None-Match: %s and %d bytes instead of 304", target, resp.Status, len(b))
		}
	case resp.StatusCode != http.StatusOK:
		return fmt.Errorf("GET %s: %s", target, resp.Status)
	case !bytes.Equal(b, body(target, size)):
		return fmt.Errorf("GET %s: a body of %d bytes that is not the origin's", target, len(b))
	}
	return nil
}

// fetches returns the number of requests that have reached the origin.
func (r *rig) fetches() (int64, error) {
	c, err := dial(r.origin)
	if err != nil {
		return 0, err
	}
	defer c.conn.Close()
	_, b, err := c.get("/count", "")
	if err != nil {
		return 0, err
	}
	return strconv.ParseInt(string(b), 10, 64)
}

// fill requests the first n targets of a row over several connections, and verifies every body.
func fill(ctx context.Context, addr string, row row, n int) error {
	return fillRange(ctx, addr, row, 0, n)
}

// fillRange is like fill, but begins at the target from.
func fillRange(ctx context.Context, addr string, row row, from, n int) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var next atomic.Int64
	next.Store(int64(from))
	var wg sync.WaitGroup
	for range 16 {
		wg.Go(func() {
			c, err := dial(addr)
			if err != nil {
				cancel(err)
				return
			}
			defer c.conn.Close()
			for i := int(next.Add(1)) - 1; i < n && ctx.Err() == nil; i = int(next.Add(1)) - 1 {
				if err := c.verify(row.target(i), "", row.size); err != nil {
					cancel(err)
				}
			}
		})
	}
	wg.Wait()
	return context.Cause(ctx)
}
