package http_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/observe/tracing"
)

const clientTraceID = "0af7651916cd43dd0000000000000001" // any positive ratio samples it

// newTracedEdge returns an edge that trusts the traces of 10.0.0.0/8 and of other edges.
func newTracedEdge(n *rig.Network, ratio float64) (*rig.Edge, *tracetest.SpanRecorder) {
	spans := tracetest.NewSpanRecorder()
	provider := sdk.NewTracerProvider(sdk.WithSpanProcessor(spans),
		sdk.WithSampler(sdk.ParentBased(sdk.TraceIDRatioBased(ratio))))
	return n.Edge("europe-1", func(c *rig.Config) {
		c.Tracer = tracing.New(provider, []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8")})
	}), spans
}

func describeSpan(s sdk.ReadOnlySpan) string {
	text := fmt.Sprint(s.SpanKind(), " ", s.Name(), ":")
	for _, a := range s.Attributes() {
		text += fmt.Sprintf(" %s=%v", a.Key, a.Value.AsInterface())
	}
	return text
}

// findSpan returns the first ended span whose description contains all parts.
func findSpan(t *testing.T, spans *tracetest.SpanRecorder, parts ...string) sdk.ReadOnlySpan {
	t.Helper()
	var all []string
next:
	for _, s := range spans.Ended() {
		all = append(all, describeSpan(s))
		for _, part := range parts {
			if !strings.Contains(describeSpan(s), part) {
				continue next
			}
		}
		return s
	}
	t.Fatalf("no span with %q among\n%s", parts, strings.Join(all, "\n"))
	return nil
}

func respondAfterASecond(*http.Request) (int, string) {
	time.Sleep(time.Second)
	return 200, "one"
}

func TestTracingOfCollapsedAndBackgroundFetches(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Origin("a.test", edgetest.Tagged(respondAfterASecond))
		e, spans := newTracedEdge(n, 1)
		var clients sync.WaitGroup
		for range 2 {
			clients.Go(func() { edgetest.CacheStatus(e) })
		}
		clients.Wait()
		try := findSpan(t, spans, "client GET:", "url.full=http://a.test/thing/x", "source=origin", "status_code=200")
		waiter := findSpan(t, spans, "server GET /thing/{id}:", "cache.collapsed=true", "cache.result=uri-miss")
		if links := waiter.Links(); len(links) != 1 || !links[0].SpanContext.Equal(try.Parent()) {
			t.Errorf("the waiter links to %v, want the request that fetched", links)
		}

		spans.Reset()
		time.Sleep(70 * time.Second)
		edgetest.CacheStatus(e)
		time.Sleep(2 * time.Second)
		hit := findSpan(t, spans, "server", "cache.result=hit", "cache.tier=memory", "stale-while-revalidate")
		background, try := findSpan(t, spans, "internal revalidate:"), findSpan(t, spans, "client GET:")
		if !background.Parent().Equal(hit.SpanContext()) || !try.Parent().Equal(background.SpanContext()) {
			t.Error("the revalidation is not below the stale hit")
		}
		if count := len(spans.Started()); count != 3 {
			t.Errorf("%d spans, want 3; catalogue polls have no span", count)
		}
	})
}

func TestTracingOfFailover(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Origin("a.test", rig.Respond(503, ""))
		n.Origin("b.test", edgetest.Tagged(respondAfterASecond))
		e, spans := newTracedEdge(n, 1)
		edgetest.CacheStatus(e)
		findSpan(t, spans, "client GET:", "server.address=a.test", "error.type=503")
		findSpan(t, spans, "client GET:", "server.address=b.test", "status_code=200")
		if text := describeSpan(findSpan(t, spans, "server GET")); strings.Contains(text, "error.type") {
			t.Errorf("the request succeeded, but its span is %s", text)
		}
	})
}

func TestTracingFollowsOnlyTrustedSenders(t *testing.T) {
	for _, c := range []struct {
		name           string
		fields         []string
		hop, continued bool
	}{
		{"client behind a trusted proxy", []string{"X-Forwarded-For", "192.0.2.1"}, false, false},
		{"client that poses as an edge", []string{"Mirror-Trace", "1", "CDN-Loop", "mirrornet"}, false, false},
		{"trusted client", []string{"X-Forwarded-For", "10.0.0.1"}, false, true},
		{"edge without tracing", nil, true, false},
		{"edge with tracing", []string{"Mirror-Trace", "1"}, true, true},
	} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			e, spans := newTracedEdge(n, 1e-12)
			fields := append(c.fields, "Traceparent", "00-"+clientTraceID+"-b7ad6b7169203331-01", "Tracestate", "a=b")
			if c.hop {
				fields = append(fields, header.Hop, e.HopKeys().Sign(
					fetch.Hop{Node: "asia-1", Proto: "http", At: time.Now()}, fetch.Asked{Method: "GET", Target: "/thing/x",
						Authority: "europe.test"}))
			}
			edgetest.CacheStatus(e, fields...)
			sent := e.Origin.Requests()[0].Header
			parent := sent.Get("Traceparent")
			for _, got := range []bool{len(spans.Ended()) > 0, strings.Contains(parent, clientTraceID),
				!strings.HasSuffix(parent, "-00"), sent.Get("Tracestate") == "a=b"} {
				if got != c.continued {
					t.Errorf("%s: %d spans; the origin got %v", c.name, len(spans.Ended()), sent)
				}
			}
		})
	}
}

func TestTracingOmitsProbesAndSecrets(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Origin("a.test", edgetest.Tagged(respondAfterASecond))
		e, spans := newTracedEdge(n, 1)
		e.Get("/-/healthz")
		e.Get("/-/events")
		e.Get("/thing/a", "User-Agent", "mirrornet-health")
		e.Get("/feed", "Accept", "text/event-stream")
		if count := len(spans.Started()); count != 0 {
			t.Errorf("%d spans for probes and event streams", count)
		}
		for _, target := range []string{"/thing/x?key=SECRET", "/a|b?key=SECRET", "/a;jsessionid=SECRET"} {
			e.Get(target, "Authorization", "Bearer SECRET", "Cookie", "id=SECRET")
		}
		e.Do("SECRET", "/other", "SECRET")
		findSpan(t, spans, "server HTTP:", "method=_OTHER")
		for _, span := range spans.Started() {
			if text := describeSpan(span); strings.Contains(text, "SECRET") || span.EndTime().IsZero() {
				t.Errorf("the span holds a secret or has not ended: %s", text)
			}
		}
	})
}

func TestTracingOffAllocatesNothingOnAHit(t *testing.T) {
	if race.Enabled {
		t.Skip("the plain run counts the allocations")
	}

	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Origin("a.test", edgetest.Tagged(respondAfterASecond))
		e := n.Edge("europe-1")
		edgetest.CacheStatus(e)
		r := httptest.NewRequest("GET", "http://europe.test/thing/x", nil)
		r.Header.Set("Traceparent", "00-"+clientTraceID+"-b7ad6b7169203331-01")
		hit := func() { e.Send(r) }
		if count := tracingAllocations(hit); count != 0 {
			t.Errorf("%d allocations for tracing while it is off", count)
		}

		e = n.Edge("europe-1", func(c *rig.Config) {
			c.Tiers, c.Tracer = e.Tiers, tracing.New(sdk.NewTracerProvider(), nil)
		})
		if tracingAllocations(hit) == 0 {
			t.Error("the measurement misses the allocations of tracing while it is on")
		}
	})
}

// tracingAllocations counts the allocations that tracing code makes during f.
func tracingAllocations(f func()) int64 {
	defer func(rate int) { runtime.MemProfileRate = rate }(runtime.MemProfileRate)
	total := func() (objects int64) {
		runtime.GC() // publishes the profile
		n, _ := runtime.MemProfile(nil, true)
		records := make([]runtime.MemProfileRecord, n+1000)
		n, _ = runtime.MemProfile(records, true)
		for _, record := range records[:n] {
			for frames, more := runtime.CallersFrames(record.Stack()), true; more; {
				var frame runtime.Frame
				frame, more = frames.Next()
				if strings.Contains(frame.File, "/pkg/util/observe/tracing/") || strings.HasSuffix(frame.File, "/tracing.go") {
					objects += record.AllocObjects
					break
				}
			}
		}
		return objects
	}
	before := total()
	runtime.MemProfileRate = 1
	f()
	runtime.MemProfileRate = 0
	return total() - before
}
