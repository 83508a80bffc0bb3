package otlp

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/pem"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	tracepb "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/proto"

	"mirrornet/pkg/util/observe"
	"mirrornet/pkg/util/observe/tracing"
)

// setenv replaces the OTEL_ variables with a list of name=value. A leading _ stands for OTEL_EXPORTER_OTLP_.
func setenv(t *testing.T, list string) {
	for _, pair := range os.Environ() {
		if name, _, _ := strings.Cut(pair, "="); strings.HasPrefix(name, "OTEL_") {
			t.Setenv(name, "")
			os.Unsetenv(name)
		}
	}
	for pair := range strings.FieldsSeq(strings.ReplaceAll(" "+list, " _", " OTEL_EXPORTER_OTLP_")) {
		name, value, _ := strings.Cut(pair, "=")
		t.Setenv(name, value)
	}
}

func writeFile(t *testing.T, text string) string {
	path := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func start(s tracing.Settings) (*tracing.Tracer, func(), *bytes.Buffer) {
	log := new(bytes.Buffer)
	tracer, stop := Start(Config{Settings: s, Resource: map[string]string{"service.name": "default"},
		Logger: slog.New(slog.NewTextHandler(log, nil)), Metrics: observe.NewMetrics("test", "")})
	return tracer, stop, log
}

// record runs a tracer and returns its log. Simulated time stands still during a real upload, so no flush times out.
func record(t *testing.T, s tracing.Settings, trace func(*tracing.Tracer)) (text string) {
	t.Setenv("OTEL_EXPORTER_OTLP_TIMEOUT", "60000")

	synctest.Test(t, func(*testing.T) {
		tracer, stop, log := start(s)
		trace(tracer)
		stop()
		text = log.String()
	})
	return text
}

func TestEnvironment(t *testing.T) {
	const on = "_ENDPOINT=http://c.test/base/ "
	for _, c := range []struct{ variables, log string }{
		{"", ""},
		{on + "OTEL_SDK_DISABLED=TRUE", ""},
		{on + "OTEL_TRACES_EXPORTER=none", ""},
		{on, "endpoint=http://c.test/base/v1/traces sample_ratio=0.01"},
		{on + "_TRACES_ENDPOINT=http://d.test", "endpoint=http://d.test sample_ratio"},
		{on + "OTEL_TRACES_SAMPLER=parentbased_always_on", "sample_ratio=1"},
		{on + "OTEL_TRACES_SAMPLER=traceidratio OTEL_TRACES_SAMPLER_ARG=0", "sample_ratio=0\n"},
		{on + "OTEL_TRACES_SAMPLER_ARG=NaN", "not a number from 0 to 1"},
		{on + "_PROTOCOL=grpc", "write http/protobuf"},
		{on + "_HEADERS=a=b,SECRET", "HEADERS: item 2"},
		{on + "_TIMEOUT=5s", "write milliseconds"},
		{"_ENDPOINT=c.test:4318", "write one like http://"},
		{"_ENDPOINT=http://user:SECRET@c.test", "send credentials as a header"},
	} {
		setenv(t, c.variables)
		tracer, stop, log := start(tracing.Settings{})
		stop()
		if text := log.String(); !strings.Contains(text, c.log) || strings.Contains(text, "SECRET") ||
			(tracer != nil) != strings.Contains(c.log, "sample_ratio") {
			t.Errorf("%s: tracer %v, log %q, want %q", c.variables, tracer, text, c.log)
		}
	}
}

func TestStopFlushesOverHTTPS(t *testing.T) {
	uploads := make(chan string, 1)
	collector := httptest.NewTLSServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		var data tracepb.TracesData
		unzipped, err := gzip.NewReader(r.Body)
		if err == nil {
			body, _ := io.ReadAll(unzipped)
			err = proto.Unmarshal(body, &data)
		}
		uploads <- fmt.Sprint(r.URL, r.Header, data.String(), err)
	}))
	defer collector.Close()
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: collector.Certificate().Raw})
	setenv(t, "_ENDPOINT="+collector.URL+" _COMPRESSION=gzip _HEADERS=authorization=Basic%20a+b== "+
		"OTEL_SERVICE_NAME=renamed OTEL_TRACES_SAMPLER=always_off _CERTIFICATE="+writeFile(t, string(ca)))
	log := record(t, tracing.Settings{Ratio: new(1.0)}, func(tracer *tracing.Tracer) {
		r := httptest.NewRequest("GET", "/"+strings.Repeat("x", 100_000), nil)
		r.Header.Set("User-Agent", "caf\xe9")
		tracer.StartServer(r, tracing.Sender{}).EndServer(502, 0)
	})
	if len(uploads) == 0 {
		t.Fatalf("no upload: %s", log)
	}
	got := <-uploads
	for _, want := range []string{"/v1/traces", "Basic a+b==", "x-protobuf", "renamed", "caf?", "STATUS_CODE_ERROR"} {
		if !strings.Contains(got, want) || len(got) > 5000 {
			t.Errorf("want a short upload with %q: %.5000s", want, got)
		}
	}
}

func TestHangingCollectorBlocksNeitherRequestsNorShutdown(t *testing.T) {
	release := make(chan struct{})
	collector := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { <-release }))
	defer collector.Close()
	defer close(release)
	setenv(t, "_TIMEOUT=0 OTEL_BSP_EXPORT_TIMEOUT=86400000") // any wait for the collector hangs the test
	tracer, stop, log := start(tracing.Settings{Endpoint: collector.URL, Ratio: new(1.0)})
	r := httptest.NewRequest("GET", "/", nil)
	for range 5000 { // more than the queue holds
		tracer.StartServer(r, tracing.Sender{}).End()
	}
	stop()
	if strings.Count(log.String(), "dropped spans") != 1 {
		t.Errorf("want one warning: %s", log)
	}
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func TestRetries(t *testing.T) {
	batch := []*tracepb.ResourceSpans{{ScopeSpans: []*tracepb.ScopeSpans{{Spans: []*tracepb.Span{{}}}}}}
	for _, want := range []struct {
		statuses []int
		sent     uint64
	}{{[]int{200}, 1}, {[]int{503, 429, 200}, 1}, {[]int{503, 503, 503}, 0}, {[]int{401}, 0}, {[]int{307}, 0}} {
		synctest.Test(t, func(t *testing.T) {
			c := newClient(&options{Endpoint: "http://c.test", Headers: http.Header{}},
				slog.New(slog.DiscardHandler))
			tries, began := 0, time.Now()
			c.http.Transport = roundTripper(func(*http.Request) (*http.Response, error) {
				tries++
				return &http.Response{StatusCode: want.statuses[tries-1], Body: http.NoBody,
					Header: http.Header{"Retry-After": {"5"}, "Location": {"/other"}}}, nil
			})
			c.UploadTraces(t.Context(), batch)
			if tries != len(want.statuses) || c.sent.Load() != want.sent || c.failed.Load() != 1-want.sent ||
				time.Since(began) != time.Duration(tries-1)*5*time.Second {
				t.Errorf("%v: %d attempts in %v, %d spans sent", want, tries, time.Since(began), c.sent.Load())
			}
		})
	}
}

func TestClientSpansNameErrorsWithoutTheirText(t *testing.T) {
	uploads := make(chan []byte, 1)
	collector := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		uploads <- body
	}))
	defer collector.Close()
	setenv(t, "")
	for want, cause := range map[string]error{"connection_refused": syscall.ECONNREFUSED,
		"timeout": os.ErrDeadlineExceeded, "connection_closed": io.EOF, "mirrornet.cancelled": context.Canceled} {
		record(t, tracing.Settings{Endpoint: collector.URL, Ratio: new(1.0)}, func(tracer *tracing.Tracer) {
			r := httptest.NewRequest("GET", "http://user:SECRET@origin.test/", nil)
			ctx, cancel := context.WithCancel(tracer.StartServer(r, tracing.Sender{}).Context(r.Context()))
			tracing.RoundTrip(roundTripper(func(*http.Request) (*http.Response, error) {
				if cause == context.Canceled {
					cancel()
				}
				return nil, fmt.Errorf("SECRET: %w", cause)
			}), r.WithContext(ctx), "origin", nil)
			cancel()
		})
		if got := string(<-uploads); !strings.Contains(got, want) || strings.Contains(got, "SECRET") {
			t.Errorf("want %s and no secret: %q", want, got)
		}
	}
}

func TestHeadersFile(t *testing.T) {
	h, err := tracing.ReadHeaders(writeFile(t, "\ufeff# comment\r\n\r\nauthorization: Bearer a:b\r\n"))
	if err != nil || len(h) != 1 || h.Get("Authorization") != "Bearer a:b" {
		t.Errorf("%v, %v", h, err)
	}
	_, err = tracing.ReadHeaders(writeFile(t, "A: b\nSECRET\n"))
	if text := fmt.Sprint(err); !strings.Contains(text, "file:2 ") || strings.Contains(text, "SECRET") {
		t.Errorf("want the line number without the line: %v", err)
	}
}

func FuzzHeaderLine(f *testing.F) {
	f.Add("Authorization: Bearer a")
	f.Add("A: b\r\nC: d")
	f.Fuzz(func(t *testing.T, line string) {
		h, wire := http.Header{}, new(strings.Builder)
		if tracing.AddHeader(h, line) {
			h.Write(wire)
			if strings.ContainsAny(line, "\r\n\x00") || strings.Count(wire.String(), "\n") != 1 {
				t.Errorf("%q is sent as %q", line, wire)
			}
		}
	})
}
