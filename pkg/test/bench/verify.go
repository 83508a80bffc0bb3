//go:build linux

package main

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/klauspost/compress/zstd"
	"github.com/quic-go/quic-go/http3"
)

// rangeSize is the number of bytes in a range request.
const rangeSize = 100

// verifyTargets requests the first n targets with the row's protocol and headers, and checks each response. It
// requests each target repeatedly if there is only one, because a server may have a separate path for repeats.
func (s *server) verifyTargets(ctx context.Context, row row, n int) error {
	config, err := clientTLS(s.Cert)
	if err != nil {
		return err
	}

	var transport http.RoundTripper
	if s.HTTP3 {
		quic := &http3.Transport{TLSClientConfig: config, DisableCompression: true}
		defer quic.Close()
		transport = quic
	} else {
		tcp := &http.Transport{TLSClientConfig: config, ForceAttemptHTTP2: s.HTTP2, DisableCompression: true,
			ResponseHeaderTimeout: 10 * time.Second}
		defer tcp.CloseIdleConnections()
		transport = tcp
	}

	for i := range max(n, 4) {
		target := row.target(i % n)
		req, err := http.NewRequestWithContext(ctx, http.MethodGet, s.url()+target, nil)
		if err != nil {
			return err
		}
		for _, h := range row.headers {
			name, value, _ := strings.Cut(h, ": ")
			value = strings.ReplaceAll(value, clientAddress, locatedClient)
			req.Header.Set(name, strings.ReplaceAll(value, counter, strconv.Itoa(i)))
		}
		resp, err := transport.RoundTrip(req)
		if err == nil {
			err = errors.Join(row.checkResponse(resp, target), resp.Body.Close())
		}
		if err != nil {
			return fmt.Errorf("GET %s: %w", target, err)
		}

		if s.Limit && isEdge(s.name) && resp.Header.Get("X-RateLimit-Remaining") == "" {
			return fmt.Errorf("GET %s: the request has not counted against the rate limit", target)
		}
	}
	return nil
}

func (r row) checkResponse(resp *http.Response, target string) error {
	status, want := http.StatusOK, body(target, r.size)
	if r.setup.Range {
		status, want = http.StatusPartialContent, want[:rangeSize]
	}
	got, err := decodedBody(resp)
	switch {
	case err != nil:
		return err
	case r.setup.HTTP2 != (resp.ProtoMajor == 2), r.setup.HTTP3 != (resp.ProtoMajor == 3):
		return fmt.Errorf("unexpected protocol %s", resp.Proto)
	case resp.StatusCode != status:
		return fmt.Errorf("status %d instead of %d", resp.StatusCode, status)
	case !bytes.Equal(got, want):
		return fmt.Errorf("a body of %d bytes that is not the origin's", len(got))
	}
	return nil
}

func decodedBody(resp *http.Response) ([]byte, error) {
	switch resp.Header.Get("Content-Encoding") {
	case "gzip":
		r, err := gzip.NewReader(resp.Body)
		if err != nil {
			return nil, err
		}
		return io.ReadAll(r)
	case "zstd":
		r, err := zstd.NewReader(resp.Body)
		if err != nil {
			return nil, err
		}
		defer r.Close()
		return io.ReadAll(r)
	}
	return io.ReadAll(resp.Body)
}

// verify checks the response for a row's first target.
func (s *server) verify(ctx context.Context, row row) error {
	switch {
	case row.client:
		return s.verifyTargets(ctx, row, 1)
	case row.kind.allMiss() || row.kind == redirects:
		return nil
	}
	c, err := dial(s.Addr)
	if err != nil {
		return err
	}
	defer c.conn.Close()
	ifNoneMatch := ""
	if row.tagged {
		ifNoneMatch = tag(row.target(0))
	}
	return c.verify(row.target(0), ifNoneMatch, row.size)
}
