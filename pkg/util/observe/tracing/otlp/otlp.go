// Package otlp samples spans with the OpenTelemetry SDK and sends them to a collector by OTLP/HTTP. Only commands
// import it.
//
// It reads OTEL_EXPORTER_OTLP_ENDPOINT, _HEADERS, _TIMEOUT, _COMPRESSION, _PROTOCOL, _CERTIFICATE, _CLIENT_CERTIFICATE
// and _CLIENT_KEY, each also with _TRACES. Of OTEL_TRACES_SAMPLER it knows always_on, always_off and traceidratio, each
// also with parentbased_. OTEL_SDK_DISABLED=true turns tracing off, even if a setting names an endpoint.
//
// # Decisions
//
// The package has its own HTTP client, because otlptracehttp links gRPC.
//
// An invalid OTEL_ variable turns tracing off with a warning and does not stop the program. Platforms set these
// variables for all processes.
package otlp

import (
	"context"
	"log/slog"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace"
	"go.opentelemetry.io/otel/sdk/resource"
	sdk "go.opentelemetry.io/otel/sdk/trace"

	"mirrornet/pkg/util/observe"
	"mirrornet/pkg/util/observe/tracing"
)

// flushTimeout limits how long a collector can delay shutdown.
const flushTimeout = 2 * time.Second

// Config configures [Start].
type Config struct {
	tracing.Settings
	// Resource describes the process, with keys such as service.name. OTEL_SERVICE_NAME and OTEL_RESOURCE_ATTRIBUTES
	// override it.
	Resource map[string]string
	Logger   *slog.Logger
	Metrics  *observe.Metrics
}

// Start returns a tracer, which is nil if tracing is off. stop sends the queued spans; call it after the last request.
func Start(c Config) (tracer *tracing.Tracer, stop func()) {
	o, err := resolve(c.Settings)
	if err != nil {
		c.Logger.Warn("tracing is off because of an invalid environment variable", "error", err)
	}
	if err != nil || o.Endpoint == "" {
		return nil, func() {}
	}
	client := newClient(o, c.Logger)
	client.publish(c.Metrics)
	exporter, _ := otlptrace.New(context.Background(), client) // client.Start cannot fail
	provider := sdk.NewTracerProvider(sdk.WithBatcher(exporter), sdk.WithResource(c.resource()),
		sdk.WithSampler(o.sampler), sdk.WithoutPanicRecording())
	c.Logger.Info("tracing", "endpoint", o.Endpoint, "sample_ratio", *o.Ratio)
	return tracing.New(provider, c.Trusted), func() {
		client.stopRetries()
		// Aborted uploads fail at once, so Shutdown returns and leaves no goroutine.
		defer time.AfterFunc(flushTimeout, client.abort).Stop()
		provider.Shutdown(context.Background())
	}
}

func (c Config) resource() *resource.Resource {
	var own []attribute.KeyValue
	for key, value := range c.Resource {
		own = append(own, attribute.String(key, value))
	}
	r, err := resource.New(context.Background(), resource.WithTelemetrySDK(), resource.WithHost(),
		resource.WithAttributes(own...), resource.WithFromEnv())
	if err != nil {
		c.Logger.Warn("spans lack some resource attributes; check OTEL_RESOURCE_ATTRIBUTES", "error", err)
	}
	return r
}
