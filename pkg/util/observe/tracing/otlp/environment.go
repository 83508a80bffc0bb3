package otlp

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strconv"
	"strings"
	"time"

	sdk "go.opentelemetry.io/otel/sdk/trace"

	"mirrornet/pkg/util/observe/tracing"
	"mirrornet/pkg/util/textfile"
)

const defaultRatio = 0.01

// options are the settings, completed from the environment. An empty Endpoint means that tracing is off.
type options struct {
	tracing.Settings
	sampler sdk.Sampler
	timeout time.Duration
	gzip    bool
	tls     tls.Config
}

func resolve(s tracing.Settings) (*options, error) {
	if strings.EqualFold(getenv("OTEL_SDK_DISABLED"), "true") {
		return &options{}, nil
	}
	o := &options{Settings: s, timeout: 10 * time.Second}
	if err := o.readEndpoint(); err != nil || o.Endpoint == "" {
		return o, err
	}
	return o, errors.Join(o.readSampler(), o.readHeaders(), o.readTransfer(), o.readTLS())
}

func getenv(name string) string { return strings.TrimSpace(os.Getenv(name)) }

// exporterVariable returns the exporter's variable for traces if it is set, or else the one for all signals.
func exporterVariable(suffix string) (name, value string) {
	name = "OTEL_EXPORTER_OTLP_TRACES_" + suffix
	if getenv(name) == "" {
		name = "OTEL_EXPORTER_OTLP_" + suffix
	}
	return name, getenv(name)
}

func (o *options) readEndpoint() error {
	name, value := exporterVariable("ENDPOINT")
	exporters := strings.ToLower(cmp.Or(getenv("OTEL_TRACES_EXPORTER"), "otlp"))
	if o.Endpoint != "" || value == "" || !strings.Contains(exporters, "otlp") {
		return nil
	}
	if _, err := tracing.ParseEndpoint(value); err != nil {
		return fmt.Errorf("%s %w", name, err)
	}
	o.Endpoint = value
	if name == "OTEL_EXPORTER_OTLP_ENDPOINT" {
		o.Endpoint = strings.TrimSuffix(value, "/") + tracing.TracesPath
	}
	name, value = exporterVariable("PROTOCOL")
	if value != "" && !strings.EqualFold(value, "http/protobuf") {
		return fmt.Errorf("%s is %q; write http/protobuf, and use the collector's HTTP port, usually 4318", name, value)
	}
	return nil
}

func (o *options) readSampler() (err error) {
	name := strings.ToLower(getenv("OTEL_TRACES_SAMPLER"))
	root, parentBased := strings.CutPrefix(name, "parentbased_")
	switch {
	case o.Ratio != nil:
		parentBased = true
	case root == "always_on":
		o.Ratio = new(1.0)
	case root == "always_off":
		o.Ratio = new(0.0)
	case root == "traceidratio", name == "":
		if o.Ratio, err = tracing.ParseRatio(getenv("OTEL_TRACES_SAMPLER_ARG")); err != nil {
			return fmt.Errorf("OTEL_TRACES_SAMPLER_ARG: %w", err)
		}
		o.Ratio = cmp.Or(o.Ratio, new(defaultRatio))
	default:
		return fmt.Errorf("OTEL_TRACES_SAMPLER is %q; write parentbased_traceidratio", name)
	}
	o.sampler = sdk.TraceIDRatioBased(*o.Ratio)
	if parentBased || name == "" {
		o.sampler = sdk.ParentBased(o.sampler)
	}
	return nil
}

func (o *options) readHeaders() error {
	if o.Headers != nil {
		return nil
	}
	o.Headers = http.Header{}
	name, list := exporterVariable("HEADERS")
	for i, pair := range strings.FieldsFunc(list, func(r rune) bool { return r == ',' }) {
		key, escaped, found := strings.Cut(pair, "=")
		if value, err := url.PathUnescape(escaped); !found || err != nil || !tracing.AddHeader(o.Headers, key+":"+value) {
			return fmt.Errorf("%s: item %d is not a header; write name=value, with the value percent-encoded", name, i+1)
		}
	}
	return nil
}

func (o *options) readTransfer() error {
	if name, value := exporterVariable("TIMEOUT"); value != "" {
		ms, err := strconv.ParseUint(value, 10, 31)
		if err != nil {
			return fmt.Errorf("%s is %q; write milliseconds, like 10000", name, value)
		}
		o.timeout = time.Duration(ms) * time.Millisecond
	}
	name, value := exporterVariable("COMPRESSION")
	o.gzip = strings.EqualFold(value, "gzip")
	if !o.gzip && value != "" && !strings.EqualFold(value, "none") {
		return fmt.Errorf("%s is %q; write gzip or none", name, value)
	}
	return nil
}

func (o *options) readTLS() error {
	if name, path := exporterVariable("CERTIFICATE"); path != "" {
		text, err := textfile.Read(path)
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		o.tls.RootCAs = x509.NewCertPool()
		if !o.tls.RootCAs.AppendCertsFromPEM(text) {
			return fmt.Errorf("%s: %s holds no certificate; name a PEM file", name, path)
		}
	}
	certName, cert := exporterVariable("CLIENT_CERTIFICATE")
	if keyName, key := exporterVariable("CLIENT_KEY"); cert != "" || key != "" {
		pair, err := tls.LoadX509KeyPair(cert, key)
		if err != nil {
			return fmt.Errorf("%s and %s: %w", certName, keyName, err)
		}
		o.tls.Certificates = []tls.Certificate{pair}
	}
	return nil
}
