package settings

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/test/kit/edgefiles"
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

func TestTracingHeadersWithAnyLineEnd(t *testing.T) {
	file := filepath.Join(t.TempDir(), "headers")
	edgefiles.WriteFile(t, file, []byte("A: 1\rB: 2\r\nC: 3\n"))
	c, err := Read("", func(string) (string, bool) { return "", false },
		map[string]string{"origins": "http://127.0.0.1:8000", "tracing-headers-file": file})
	if got := fmt.Sprint(c.Tracing.Headers); got != "map[A:[1] B:[2] C:[3]]" {
		t.Errorf("got %s, %v", got, err)
	}
}
