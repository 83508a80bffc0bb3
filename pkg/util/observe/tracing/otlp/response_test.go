package otlp

import (
	"io"
	"log/slog"
	"net/http"
	"strings"
	"testing"

	tracepb "go.opentelemetry.io/proto/otlp/trace/v1"
)

// uploadTwice sends two batches of three spans to a collector that responds with status 200 and body.
func uploadTwice(t *testing.T, body string) (c *client, log string) {
	var written strings.Builder
	c = newClient(&options{Endpoint: "http://c.test", Headers: http.Header{}},
		slog.New(slog.NewTextHandler(&written, nil)))

	requests := 0
	c.http.Transport = roundTripper(func(*http.Request) (*http.Response, error) {
		requests++
		return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader(body))}, nil
	})

	batch := []*tracepb.ResourceSpans{{ScopeSpans: []*tracepb.ScopeSpans{{Spans: []*tracepb.Span{{}, {}, {}}}}}}
	c.UploadTraces(t.Context(), batch)
	c.UploadTraces(t.Context(), batch)

	if requests != 2 || c.sent.Load()+c.failed.Load() != 6 {
		t.Errorf("%q: %d requests, %d spans sent, %d failed", body, requests, c.sent.Load(), c.failed.Load())
	}
	return c, written.String()
}

func TestPartialSuccess(t *testing.T) {
	for name, test := range map[string]struct {
		body   string
		failed uint64
		log    string
	}{
		"no body":        {"", 0, ""},
		"empty report":   {"\x0a\x00", 0, ""},
		"not protobuf":   {`{"partialSuccess":{}}`, 0, ""},
		"some rejected":  {"\x0a\x09\x08\x02\x12\x05quota", 4, "2 spans rejected: quota"},
		"more than sent": {"\x0a\x02\x08\x7f", 6, "rejected spans"},
		"only a warning": {"\x0a\x05\x12\x03old", 0, "with a warning"},
		"unknown fields": {"\x10\x01\x0a\x04\x18\x09\x08\x01", 2, "1 span rejected"},
	} {
		c, log := uploadTwice(t, test.body)

		logged := strings.Contains(log, test.log) && strings.Count(log, "\n") == min(len(test.log), 1)
		if c.failed.Load() != test.failed || !logged {
			t.Errorf("%s: %d spans failed; log: %s", name, c.failed.Load(), log)
		}
	}
}

func FuzzResponse(f *testing.F) {
	f.Add("\x0a\x09\x08\x02\x12\x05quota")
	f.Fuzz(func(t *testing.T, body string) {
		if c, log := uploadTwice(t, body); c.failed.Load() > 0 && log == "" {
			t.Error("spans failed without a warning")
		}
	})
}
