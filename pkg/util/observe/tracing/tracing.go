// Package tracing records OpenTelemetry spans for requests and propagates them as W3C Trace Context. It uses only the
// OpenTelemetry API; package otlp supplies the SDK. A nil [Tracer] or [Span] does nothing and does not allocate.
//
// # Decisions
//
// An untrusted client's traceparent becomes a link of a new trace. Ignoring only its sampled flag would not be enough,
// because ratio sampling depends on the trace ID.
//
// An edge without tracing forwards its client's traceparent, but it removes all Mirror-* headers. The header
// Mirror-Trace therefore shows that the sending edge wrote the traceparent itself.
//
// Spans hold no query, client address or error text, because these can contain secrets or personal data.
package tracing

import (
	"context"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/trace"
)

const (
	ownHeader  = "Mirror-Trace"
	probeAgent = "mirrornet-health"
	// maxValue limits the bytes of an attribute, and with it the memory of queued spans.
	maxValue = 512
)

// Tracer starts server spans. It is safe for concurrent use.
type Tracer struct {
	tracer  trace.Tracer
	trusted []netip.Prefix
}

// New returns a Tracer. Clients in the trusted networks may continue their own traces and decide about sampling.
func New(provider trace.TracerProvider, trusted []netip.Prefix) *Tracer {
	return &Tracer{provider.Tracer("mirrornet"), trusted}
}

// Sender identifies the sender of a request.
type Sender struct {
	Addr netip.Addr
	Edge bool // the request carries a verified signature of an edge
}

// StartServer starts the span of an incoming request. It returns nil for health probes and event streams.
func (t *Tracer) StartServer(r *http.Request, from Sender) *Span {
	if t == nil || r.UserAgent() == probeAgent || strings.HasPrefix(r.Header.Get("Accept"), "text/event-stream") {
		return nil
	}
	options := []trace.SpanStartOption{trace.WithSpanKind(trace.SpanKindServer)}
	ctx := propagation.TraceContext{}.Extract(context.Background(), propagation.HeaderCarrier(r.Header))
	if remote := trace.SpanContextFromContext(ctx); remote.IsValid() && !t.trusts(r, from) {
		ctx = context.Background()
		options = append(options, trace.WithLinks(trace.Link{SpanContext: remote.WithTraceState(trace.TraceState{})}))
	}
	name, method := methodNames(r.Method)
	s := t.start(ctx, name, options...)
	if s.Recording() {
		scheme := "http"
		if r.TLS != nil {
			scheme = "https"
		}
		s.Set("http.request.method", method)
		s.Set("url.scheme", scheme)
		s.Set("url.path", pathOf(r.URL))
		s.Set("network.protocol.version", protocolVersion(r.ProtoMajor, r.ProtoMinor))
		s.Set("user_agent.original", r.UserAgent())
		s.setServer(&url.URL{Scheme: scheme, Host: r.Host})
	}
	return s
}

func (t *Tracer) trusts(r *http.Request, from Sender) bool {
	forwarded := from.Edge || slices.ContainsFunc(r.Header["Cdn-Loop"], func(loop string) bool {
		return strings.Contains(loop, "mirrornet")
	})
	if forwarded && len(r.Header[ownHeader]) == 0 {
		return false
	}
	addr := from.Addr.Unmap().WithZone("")
	return from.Edge || slices.ContainsFunc(t.trusted, func(p netip.Prefix) bool { return p.Contains(addr) })
}

func (t *Tracer) start(ctx context.Context, name string, options ...trace.SpanStartOption) *Span {
	_, span := t.tracer.Start(ctx, name, options...)
	return &Span{tracer: t, span: span, name: name}
}

// methodNames returns a method's span name and attribute value. Unknown methods share one name.
func methodNames(method string) (span, value string) {
	switch method {
	case "GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS", "CONNECT", "TRACE", "QUERY":
		return method, method
	}
	return "HTTP", "_OTHER"
}

// pathOf returns the escaped path up to the first parameter, such as ;jsessionid.
func pathOf(u *url.URL) string {
	path := u.EscapedPath()
	if strings.HasPrefix(u.Opaque, "/") { // a verbatim target, including its query
		path = u.Opaque
	}
	if i := strings.IndexAny(path, "?;"); i >= 0 {
		return path[:i]
	}
	return path
}

func protocolVersion(major, minor int) string {
	if major > 1 {
		return strconv.Itoa(major)
	}
	return "1." + strconv.Itoa(minor)
}

func (s *Span) setServer(u *url.URL) {
	port, err := strconv.Atoi(u.Port())
	if err != nil {
		port = map[string]int{"http": 80, "https": 443}[u.Scheme]
	}
	s.Set("server.address", u.Hostname())
	s.span.SetAttributes(attribute.Int("server.port", port))
}
