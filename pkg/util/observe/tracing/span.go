package tracing

import (
	"context"
	"strconv"
	"strings"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/trace"
)

// Span is one timed operation of a trace. It is safe for concurrent use.
type Span struct {
	tracer *Tracer
	span   trace.Span
	name   string
}

type spanKey struct{}

// FromContext returns the current span, or nil.
func FromContext(ctx context.Context) *Span {
	s, _ := ctx.Value(spanKey{}).(*Span)
	return s
}

// Context returns a context in which s is the current span, also for code that uses the OpenTelemetry API.
func (s *Span) Context(ctx context.Context) context.Context {
	if s == nil {
		return ctx
	}
	return context.WithValue(trace.ContextWithSpan(ctx, s.span), spanKey{}, s)
}

// Child starts an internal span below s, which may have ended.
func (s *Span) Child(name string) *Span {
	if s == nil {
		return nil
	}
	return s.tracer.start(trace.ContextWithSpan(context.Background(), s.span), name)
}

// Recording reports whether the span is sampled and has not ended.
func (s *Span) Recording() bool { return s != nil && s.span.IsRecording() }

// Set adds an attribute, unless the value is empty.
func (s *Span) Set(key, value string) {
	if value == "" || !s.Recording() {
		return
	}
	// The copy releases a long request line. Invalid UTF-8 would make Protocol Buffers reject the whole batch.
	value = strings.ToValidUTF8(strings.Clone(value[:min(len(value), maxValue)]), "?")
	s.span.SetAttributes(attribute.String(key, value))
}

// SetRoute names a server span after a route template, such as /lookup/id/{id}.
func (s *Span) SetRoute(template string) {
	if s.Recording() {
		s.span.SetName(s.name + " " + template)
		s.Set("http.route", template)
	}
}

// Collapsed notes that the request shared the fetch of leader. If leader is sampled, s links to it.
func (s *Span) Collapsed(leader *Span) {
	if !s.Recording() {
		return
	}
	s.span.SetAttributes(attribute.Bool("mirrornet.cache.collapsed", true))
	if leader != nil && leader.span.SpanContext().IsSampled() {
		s.span.AddLink(trace.Link{SpanContext: leader.span.SpanContext()})
	}
}

// Fail marks the span as failed. errorType comes from a small fixed set.
func (s *Span) Fail(errorType string) {
	if s.Recording() {
		s.Set("error.type", errorType)
		s.span.SetStatus(codes.Error, "")
	}
}

// End ends the span. Later calls do nothing.
func (s *Span) End() {
	if s != nil {
		s.span.End()
	}
}

// EndServer ends a server span. status is 0 if no response was sent.
func (s *Span) EndServer(status int, bodyBytes int64) {
	if status != 0 && s.Recording() {
		s.setStatus(status, 500)
		s.span.SetAttributes(attribute.Int64("http.response.body.size", bodyBytes))
	}
	s.End()
}

func (s *Span) setStatus(status, firstError int) {
	s.span.SetAttributes(attribute.Int("http.response.status_code", status))
	if status >= firstError {
		s.Fail(strconv.Itoa(status))
	}
}
