package tracing

import (
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
	"regexp"
	"strconv"
	"strings"

	"mirrornet/pkg/util/textfile"
)

// Settings are a program's tracing settings. Package otlp fills unset fields from the OTEL_ environment variables.
type Settings struct {
	Endpoint string   // URL that receives the spans
	Ratio    *float64 // share of new traces that are sampled
	Headers  http.Header
	Trusted  []netip.Prefix // see [New]
}

// TracesPath is the default path of an OTLP/HTTP receiver.
const TracesPath = "/v1/traces"

// ParseEndpoint checks the URL of an OTLP/HTTP receiver. A URL without a path gets [TracesPath]. An empty text is
// valid.
func ParseEndpoint(text string) (string, error) {
	if text == "" {
		return "", nil
	}
	u, err := url.Parse(text)
	switch { // the errors omit the text, which may contain a password
	case err != nil || (u.Scheme != "http" && u.Scheme != "https") || u.Hostname() == "":
		return "", errors.New("is not the URL of an OTLP/HTTP receiver; write one like http://127.0.0.1:4318")
	case u.User != nil || strings.ContainsAny(text, "?#"):
		return "", errors.New("has a user name, query or fragment; remove it, and send credentials as a header")
	case u.Path == "" || u.Path == "/":
		u.Path = TracesPath
	}
	return u.String(), nil
}

// ParseRatio parses a sample ratio. It returns nil for an empty text.
func ParseRatio(text string) (*float64, error) {
	if text == "" {
		return nil, nil
	}
	ratio, err := strconv.ParseFloat(text, 64)
	if err != nil || !(ratio >= 0 && ratio <= 1) {
		return nil, fmt.Errorf("%q is not a number from 0 to 1; write 0.01 to trace one request in a hundred", text)
	}
	return &ratio, nil
}

// ReadHeaders reads a file with one "Name: value" on each line. It returns nil for an empty path.
func ReadHeaders(path string) (http.Header, error) {
	if path == "" {
		return nil, nil
	}
	text, err := textfile.Read(path)
	if err != nil {
		return nil, err
	}
	h := http.Header{}
	for i, line := range lineEnd.Split(string(text), -1) {
		line = strings.TrimSpace(line)
		if line != "" && line[0] != '#' && !AddHeader(h, line) {
			return nil, fmt.Errorf("%s:%d is not a header; write one like Authorization: Bearer TOKEN", path, i+1)
		}
	}
	return h, nil
}

var lineEnd = regexp.MustCompile(`\r*\n|\r`)

var headerLine = regexp.MustCompile(`^ *([\w.-]+) *:([\t -~]*)$`)

// AddHeader adds a line of the form "Name: value" to h. It reports whether the line is valid.
func AddHeader(h http.Header, line string) bool {
	m := headerLine.FindStringSubmatch(line)
	if m != nil {
		h.Add(m[1], strings.TrimSpace(m[2]))
	}
	return m != nil
}
