//go:build linux

package main

import (
	"bufio"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"flag"
	"fmt"
	"net"
	"os"
	"slices"
	"sync"
	"time"
)

// handshaker is a load generator that opens a TLS connection for each request.
type handshaker struct {
	addr, target string
	size, conns  int
	resume       bool
	config       *tls.Config
}

// handshakesMain runs a handshaker.
func handshakesMain(args []string) (err error) {
	var h handshaker
	f := flag.NewFlagSet("handshakes", flag.ContinueOnError)
	f.StringVar(&h.addr, "addr", "", "server")
	f.StringVar(&h.target, "target", "/", "request target")
	f.IntVar(&h.size, "size", 1000, "expected bytes of the body")
	f.IntVar(&h.conns, "conns", 32, "concurrent connections")
	f.BoolVar(&h.resume, "resume", false, "resume TLS sessions")
	cert := f.String("cert", "", "PEM file with the server's certificate")
	length := f.Duration("d", time.Second, "length of the run")
	if err := f.Parse(args); err != nil {
		return err
	}
	if h.config, err = clientTLS(*cert); err != nil {
		return err
	}
	l, err := h.run(*length)
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(l)
}

func (h handshaker) run(length time.Duration) (load, error) {
	sessions := tls.NewLRUClientSessionCache(1)
	if err := h.connect(sessions, false); err != nil { // gets the first ticket
		return load{}, err
	}
	times, errs := make([][]time.Duration, h.conns), make([]error, h.conns)
	start := time.Now()
	var wg sync.WaitGroup
	for i := range h.conns {
		wg.Go(func() {
			for more := true; more; more = errs[i] == nil && time.Since(start) < length {
				cache, began := sessions, time.Now()
				if !h.resume { // without a cache, only the edge would skip sending a ticket
					cache = tls.NewLRUClientSessionCache(1)
				}
				errs[i] = h.connect(cache, h.resume)
				times[i] = append(times[i], time.Since(began))
			}
		})
	}
	wg.Wait()
	all := slices.Concat(times...)
	slices.Sort(all)
	return load{int64(len(all)), time.Since(start), quantile(all, 0.5), quantile(all, 0.99)}, cmp.Or(errs...)
}

// connect opens a connection, and verifies the kind of handshake and one response.
func (h handshaker) connect(sessions tls.ClientSessionCache, resumed bool) error {
	config := h.config.Clone()
	config.ClientSessionCache = sessions
	conn, err := tls.DialWithDialer(&net.Dialer{Timeout: 10 * time.Second}, "tcp", h.addr, config)
	if err != nil {
		return err
	}
	defer conn.Close()
	if got := conn.ConnectionState().DidResume; got != resumed {
		return fmt.Errorf("TLS session resumed: %t, expected %t", got, resumed)
	}
	c := client{h.addr, conn, bufio.NewReader(conn)}
	return c.verify(h.target, "", h.size)
}

func (r *rig) runHandshakes(ctx context.Context, s *server, row row, length time.Duration) (l load, err error) {
	text, err := r.generate(ctx, length, r.self, "handshakes", "-addr", s.TLSAddr, "-cert", s.Cert,
		"-target", row.target(0), "-size", fmt.Sprint(row.size), "-conns", fmt.Sprint(row.conns),
		fmt.Sprintf("-resume=%t", row.resume), "-d", length.String())
	if err == nil {
		err = json.Unmarshal([]byte(text), &l)
	}
	return l, err
}
