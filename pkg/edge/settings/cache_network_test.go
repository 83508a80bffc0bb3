package settings

import (
	"fmt"
	"strings"
	"testing"
)

func TestShieldAndWarmStartSettings(t *testing.T) {
	for _, c := range [][3]string{
		{"cache-warm-time", "", "400ms 10s 16777216 <nil>"},
		{"cache-shield", "false", "0s 10s 16777216 <nil>"},
		{"cache-warm-time", "0", "400ms 0s 16777216 <nil>"},
		{"cache-warm-time", "2m", `cache.warm_time: "2m" is not a duration between 0 and 45s`},
		{"cache-shield-detour", "50", `cache.shield_detour: "50" is not a duration`},
		{"cache-warm-bandwidth", "1MiB/s", "write the bytes per second, like 16MiB"},
	} {
		s, err := Read(minimal, noEnv, map[string]string{c[0]: c[1]})
		if got := fmt.Sprint(s.ShieldDetour, s.WarmTime, s.WarmBandwidth, err); !strings.Contains(got, c[2]) {
			t.Errorf("--%s=%s: %s, want %s", c[0], c[1], got, c[2])
		}
	}
}
