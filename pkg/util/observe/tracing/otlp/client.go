package otlp

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"strconv"
	"sync/atomic"
	"time"

	tracepb "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/proto"

	"mirrornet/pkg/util/observe"
)

const (
	maxTries    = 3
	warnEvery   = 10 * time.Minute
	maxResponse = 64 << 10
)

// client implements otlptrace.Client. The SDK uploads one batch at a time.
type client struct {
	*options
	http         *http.Client
	logger       *slog.Logger
	warned       map[string]time.Time // by message
	sent, failed atomic.Uint64        // spans

	running, retrying  context.Context
	abort, stopRetries context.CancelFunc
}

func newClient(o *options, logger *slog.Logger) *client {
	c := &client{options: o, logger: logger, warned: map[string]time.Time{}, http: &http.Client{
		Timeout: o.timeout,
		Transport: &http.Transport{Proxy: http.ProxyFromEnvironment, TLSClientConfig: &o.tls,
			TLSHandshakeTimeout: o.timeout, IdleConnTimeout: time.Minute},
		// A redirect could take the credentials to another host.
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}
	c.running, c.abort = context.WithCancel(context.Background())
	c.retrying, c.stopRetries = context.WithCancel(c.running)
	return c
}

func (c *client) publish(m *observe.Metrics) {
	for result, count := range map[string]*atomic.Uint64{"sent": &c.sent, "failed": &c.failed} {
		m.Counter("mirrornet_trace_spans_total", "Spans in uploads to the collector, by result: sent or failed.",
			map[string]string{"result": result}, func() float64 { return float64(count.Load()) })
	}
}

func (c *client) Start(context.Context) error { return nil }

func (c *client) Stop(context.Context) error {
	c.abort()
	c.http.CloseIdleConnections()
	return nil
}

// UploadTraces sends a batch. It returns no error, because the SDK would log each one.
func (c *client) UploadTraces(ctx context.Context, batch []*tracepb.ResourceSpans) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(c.running, cancel)()

	var spans uint64
	for _, resource := range batch {
		for _, scope := range resource.ScopeSpans {
			spans += uint64(len(scope.Spans))
		}
	}

	var failed uint64
	err := c.upload(ctx, batch)
	partial, isPartial := errors.AsType[partialSuccess](err)

	switch {
	case isPartial && partial.rejected > 0:
		failed = min(uint64(partial.rejected), spans)
		c.warn("the collector rejected spans", err)
	case isPartial:
		c.warn("the collector accepted spans with a warning", err)
	case err != nil:
		failed = spans
		c.warn("dropped spans; check that the collector accepts OTLP over HTTP, usually on port 4318", err)
	}

	c.sent.Add(spans - failed)
	c.failed.Add(failed)
	return nil
}

// warn logs each message at most once in warnEvery.
func (c *client) warn(message string, err error) {
	if time.Since(c.warned[message]) >= warnEvery {
		c.warned[message] = time.Now()
		c.logger.Warn(message, "endpoint", c.Endpoint, "error", err)
	}
}

func (c *client) upload(ctx context.Context, batch []*tracepb.ResourceSpans) error {
	// TracesData has the encoding of ExportTraceServiceRequest, whose package imports gRPC.
	body, err := proto.Marshal(&tracepb.TracesData{ResourceSpans: batch})
	if err != nil {
		return err
	}
	if c.gzip {
		var compressed bytes.Buffer
		w := gzip.NewWriter(&compressed)
		w.Write(body)
		w.Close()
		body = compressed.Bytes()
	}
	for try, backoff := 1, 500*time.Millisecond; ; try, backoff = try+1, 2*backoff {
		retry, after, err := c.post(ctx, body)
		if !retry || try == maxTries || c.retrying.Err() != nil {
			return err
		}
		select {
		case <-time.After(max(after, backoff+rand.N(backoff))):
		case <-c.retrying.Done(): // one last try
		case <-ctx.Done():
			return err
		}
	}
}

// post makes one try. It reports whether OTLP allows a retry, and the delay that the collector requested.
func (c *client) post(ctx context.Context, body []byte) (retry bool, after time.Duration, err error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, c.Endpoint, bytes.NewReader(body))
	if err != nil {
		return false, 0, err
	}
	req.Header, req.Host = c.Headers.Clone(), c.Headers.Get("Host")
	req.Header.Set("Content-Type", "application/x-protobuf")
	req.Header.Add("User-Agent", "mirrornet")
	if c.gzip {
		req.Header.Set("Content-Encoding", "gzip")
	}
	resp, err := c.http.Do(req)
	if err != nil {
		return true, 0, err
	}
	defer resp.Body.Close()

	response, _ := io.ReadAll(io.LimitReader(resp.Body, maxResponse)) // the status counts even if the body breaks off
	if resp.StatusCode/100 == 2 {
		return false, 0, responseError(response)
	}

	switch resp.StatusCode {
	case http.StatusTooManyRequests, http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout:
		seconds, _ := strconv.ParseUint(resp.Header.Get("Retry-After"), 10, 16)
		retry, after = true, time.Duration(seconds)*time.Second
	}
	return retry, after, fmt.Errorf("the collector responded with status %d", resp.StatusCode)
}
