package settings

import (
	"fmt"
	"strings"
	"testing"
)

func TestTracingErrorsNameTheSetting(t *testing.T) {
	_, err := Read("", func(string) (string, bool) { return "", false }, map[string]string{
		"tracing-endpoint": "collector:4318", "tracing-sample-ratio": "10%",
		"tracing-headers-file": t.TempDir() + "/missing", "tracing-trusted": "office",
	})
	for _, field := range []string{"endpoint", "sample_ratio", "headers_file", "trusted[0]"} {
		if !strings.Contains(fmt.Sprint(err), "tracing."+field+": ") {
			t.Errorf("no error for tracing.%s: %v", field, err)
		}
	}
}
