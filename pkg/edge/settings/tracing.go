package settings

import "mirrornet/pkg/util/observe/tracing"

// tracingSettings is the tracing section as written.
type tracingSettings struct {
	Endpoint    string   `yaml:"endpoint"`
	SampleRatio string   `yaml:"sample_ratio"`
	HeadersFile string   `yaml:"headers_file"`
	Trusted     []string `yaml:"trusted"`
}

func (t *tracingSettings) parse(report reportFunc) (s tracing.Settings) {
	var err error
	if s.Endpoint, err = tracing.ParseEndpoint(t.Endpoint); err != nil {
		report("tracing.endpoint", "%v", err)
	}
	if s.Ratio, err = tracing.ParseRatio(t.SampleRatio); err != nil {
		report("tracing.sample_ratio", "%v", err)
	}
	if s.Headers, err = tracing.ReadHeaders(t.HeadersFile); err != nil {
		report("tracing.headers_file", "%v", err)
	}
	s.Trusted = parsePrefixes("tracing.trusted", t.Trusted, report)
	return s
}
