package serve

import (
	"github.com/spf13/pflag"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/observe/tracing"
	"mirrornet/pkg/util/observe/tracing/otlp"
)

// tracingFlags are the flags that configure OpenTelemetry traces.
type tracingFlags struct {
	endpoint, ratio, headersFile string
	trusted                      []string
}

func (t *tracingFlags) add(f *pflag.FlagSet) {
	f.StringVar(&t.endpoint, "tracing-endpoint", "",
		"`URL` of an OTLP/HTTP receiver for traces, such as http://127.0.0.1:4318 (default: disabled)")
	f.StringVar(&t.ratio, "tracing-sample-ratio", "", "`share` of requests to trace, from 0 to 1 (default 0.01)")
	f.StringVar(&t.headersFile, "tracing-headers-file", "", "`file` with headers for the receiver, one per line")
	f.StringSliceVar(&t.trusted, "tracing-trusted", nil,
		"`networks` of edges and clients whose traces are continued, in addition to any in --edges")
}

// start validates the flags and sets c.Tracer. stop sends the remaining spans.
func (t *tracingFlags) start(c *origin.Config, version string) (stop func(), err error) {
	var s tracing.Settings
	if s.Endpoint, err = tracing.ParseEndpoint(t.endpoint); err != nil {
		return nil, cli.Configf("--tracing-endpoint %w", err)
	}
	if s.Ratio, err = tracing.ParseRatio(t.ratio); err != nil {
		return nil, cli.Configf("--tracing-sample-ratio: %w", err)
	}
	if s.Headers, err = tracing.ReadHeaders(t.headersFile); err != nil {
		return nil, cli.Configf("--tracing-headers-file: %w", err)
	}
	if s.Trusted, err = parseNetworks("--tracing-trusted", t.trusted); err != nil {
		return nil, err
	}

	s.Trusted = append(s.Trusted, c.Rate.Edges...)
	c.Tracer, stop = otlp.Start(otlp.Config{Settings: s, Logger: c.Logger, Metrics: c.Metrics,
		Resource: map[string]string{"service.name": "mirrornet-origin", "service.version": version}})
	if c.Tracer != nil && len(s.Trusted) == 0 {
		c.Logger.Warn("this origin starts its own traces; to continue those of the edges, " +
			"name their networks with --tracing-trusted")
	}
	return stop, nil
}
