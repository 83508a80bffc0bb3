package node

import (
	"log/slog"

	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/util/observe"
	"mirrornet/pkg/util/observe/tracing"
	"mirrornet/pkg/util/observe/tracing/otlp"
)

// startTracing returns a nil tracer if tracing is off.
func startTracing(c settings.Config, version string, logger *slog.Logger, metrics *observe.Metrics) (
	_ *tracing.Tracer, stop func()) {
	return otlp.Start(otlp.Config{Settings: c.Tracing, Logger: logger, Metrics: metrics,
		Resource: map[string]string{
			"service.name":        "mirrornet-edge",
			"service.version":     version,
			"service.instance.id": c.Node,
			"mirrornet.region":    string(c.Region),
		}})
}
