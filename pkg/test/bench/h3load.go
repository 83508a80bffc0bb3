//go:build linux

package main

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"flag"
	"fmt"
	"net/http"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/quic-go/quic-go/http3"
)

// h3Streams is the number of concurrent requests on one connection.
const h3Streams = 4

// h3Loader is a load generator for HTTP/3, which most builds of h2load lack.
type h3Loader struct {
	base, target string
	size, conns  int
	config       *tls.Config
}

// h3loadMain runs an h3Loader.
func h3loadMain(args []string) (err error) {
	var h h3Loader
	f := flag.NewFlagSet("h3load", flag.ContinueOnError)
	f.StringVar(&h.base, "url", "", "server")
	f.StringVar(&h.target, "target", "/", "request target")
	f.IntVar(&h.size, "size", 1000, "expected bytes of the body")
	f.IntVar(&h.conns, "conns", 32, "concurrent connections")
	cert := f.String("cert", "", "PEM file with the server's certificate")
	length := f.Duration("d", time.Second, "length of the run")
	if err := f.Parse(args); err != nil {
		return err
	}

	h.config, err = clientTLS(*cert)
	if err != nil {
		return err
	}
	l, err := h.run(*length)
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(l)
}

func (h h3Loader) run(length time.Duration) (load, error) {
	times, errs := make([][]time.Duration, h.conns*h3Streams), make([]error, h.conns*h3Streams)
	start := time.Now()

	var wg sync.WaitGroup
	for conn := range h.conns {
		transport := &http3.Transport{TLSClientConfig: h.config, DisableCompression: true}
		defer transport.Close()
		for stream := range h3Streams {
			i := conn*h3Streams + stream
			wg.Go(func() { times[i], errs[i] = h.repeat(transport, start.Add(length)) })
		}
	}
	wg.Wait()

	if err := cmp.Or(errs...); err != nil {
		return load{}, err
	}
	all := slices.Concat(times...)
	slices.Sort(all)
	return load{int64(len(all)), time.Since(start), quantile(all, 0.5), quantile(all, 0.99)}, nil
}

// repeat sends at least one request, and further ones until end. It verifies each response and returns their latencies.
func (h h3Loader) repeat(transport http.RoundTripper, end time.Time) (times []time.Duration, err error) {
	req, err := http.NewRequest(http.MethodGet, h.base+h.target, nil)
	if err != nil {
		return nil, err
	}

	want := body(h.target, h.size)
	var got bytes.Buffer
	for len(times) == 0 || time.Now().Before(end) {
		began := time.Now()
		resp, err := transport.RoundTrip(req)
		if err != nil {
			return nil, err
		}

		got.Reset()
		_, err = got.ReadFrom(resp.Body)
		resp.Body.Close()
		if err != nil {
			return nil, err
		}
		if resp.StatusCode != http.StatusOK || !bytes.Equal(got.Bytes(), want) {
			return nil, fmt.Errorf("GET %s: %s with %d bytes that are not the origin's", h.target, resp.Status, got.Len())
		}
		times = append(times, time.Since(began))
	}
	return times, nil
}

func (r *rig) runH3load(ctx context.Context, s *server, row row, length time.Duration) (l load, err error) {
	// quic-go would otherwise mix a warning about the kernel's UDP buffers into the output.
	const quiet = "QUIC_GO_DISABLE_RECEIVE_BUFFER_WARNING=true"
	text, err := r.generate(ctx, length, "env", quiet, r.self, "h3load", "-url", s.url(), "-cert", s.Cert,
		"-target", row.target(0), "-size", fmt.Sprint(row.size), "-conns", fmt.Sprint(row.conns), "-d", length.String())
	if err != nil {
		return load{}, err
	}

	err = json.Unmarshal([]byte(text), &l)
	return l, err
}
