package settings

import (
	"strings"
	"testing"
)

func TestThousandsSeparators(t *testing.T) {
	for text, want := range map[string]string{
		"limits:\n  per_hour: 55,000":  "write 55000, without separators",
		"limits: {per_second: 2.000}":  "write 2000, without separators",
		"limits: {per_hour: 55,000}":   "write numbers without separators",
		"cache:\n  memory: 1,024MiB":   "write 1024MiB, without separators",
		"cache:\n  warm_time: 1,500ms": "write 1500ms, without separators",
	} {
		_, err := Read(edgeYAML(t, "timeouts:", text+"\ntimeouts:"), noEnv, nil)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q gives %v, want %q", text, err, want)
		}
	}
}
