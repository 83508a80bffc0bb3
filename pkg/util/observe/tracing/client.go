package tracing

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"syscall"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/trace"
)

// RoundTrip sends r through base. If r's context has a span, RoundTrip replaces the trace headers of r and records a
// client span that ends with the response body. source is the kind of server, such as origin.
//
// If r's context is cancelled, errorType, which may be nil, names the failure for its cause. An empty name means that
// the response was no longer needed.
func RoundTrip(
	base http.RoundTripper, r *http.Request, source string, errorType func(cause error) string,
) (*http.Response, error) {
	parent := FromContext(r.Context())
	if parent == nil {
		return base.RoundTrip(r)
	}
	name, method := methodNames(r.Method)
	s := parent.tracer.start(r.Context(), name, trace.WithSpanKind(trace.SpanKindClient))
	s.inject(r) // also if unsampled, so that the next server does not sample a fragment
	if !s.Recording() {
		return base.RoundTrip(r)
	}
	s.Set("http.request.method", method)
	s.Set("url.full", r.URL.Scheme+"://"+r.URL.Host+pathOf(r.URL))
	s.Set("mirrornet.source", source)
	s.setServer(r.URL)
	call := &clientCall{span: s, ctx: r.Context(), errorType: errorType}
	resp, err := base.RoundTrip(r)
	if err != nil {
		call.end(err)
		return nil, err
	}
	s.span.AddEvent("response header")
	s.setStatus(resp.StatusCode, 400)
	s.Set("network.protocol.version", protocolVersion(resp.ProtoMajor, resp.ProtoMinor))
	call.body, resp.Body = resp.Body, call
	return resp, nil
}

func (s *Span) inject(r *http.Request) {
	if r.Header == nil {
		r.Header = http.Header{}
	}
	r.Header.Del("Traceparent")
	r.Header.Del("Tracestate")
	r.Header.Set(ownHeader, "1")
	propagation.TraceContext{}.Inject(trace.ContextWithSpan(r.Context(), s.span), propagation.HeaderCarrier(r.Header))
}

// clientCall is a response body that ends a client span.
type clientCall struct {
	body      io.ReadCloser
	span      *Span
	ctx       context.Context
	errorType func(error) string
}

func (c *clientCall) Read(p []byte) (int, error) {
	n, err := c.body.Read(p)
	if err == io.EOF {
		c.span.End()
	} else if err != nil {
		c.end(err)
	}
	return n, err
}

func (c *clientCall) Close() error {
	c.span.End()
	return c.body.Close()
}

func (c *clientCall) end(err error) {
	if name := c.classify(err); name != "" {
		c.span.Fail(name)
	} else {
		c.span.span.SetAttributes(attribute.Bool("mirrornet.cancelled", true))
	}
	c.span.End()
}

func (c *clientCall) classify(err error) string {
	cause := context.Cause(c.ctx)
	network, isNetwork := errors.AsType[net.Error](err)
	_, isLookup := errors.AsType[*net.DNSError](err)

	switch {
	case errors.Is(cause, context.DeadlineExceeded), isNetwork && network.Timeout():
		return "timeout"
	case cause != nil && c.errorType != nil:
		return c.errorType(cause)
	case cause != nil:
		return ""
	case isLookup:
		return "dns"
	case errors.Is(err, syscall.ECONNREFUSED):
		return "connection_refused"
	case errors.Is(err, syscall.ECONNRESET), errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return "connection_closed"
	}
	return "_OTHER"
}
