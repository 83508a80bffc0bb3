package settings

import (
	"testing"

	"mirrornet/pkg/edge/admin/adminapi"
)

func TestStateOfBBR(t *testing.T) {
	const without, with = "reno cubic\n", "reno cubic bbr\n"

	for name, c := range map[string]struct {
		config          Config
		loaded, allowed string
		want            adminapi.BBR
	}{
		"loaded":         {Config{HTTP: ":80"}, with, with, adminapi.BBRInUse},
		"not loaded":     {Config{HTTP: ":80"}, without, without, adminapi.BBRMissing},
		"not allowed":    {Config{HTTP: ":80"}, with, without, adminapi.BBRForbidden},
		"public HTTPS":   {Config{HTTP: "127.0.0.1:80", HTTPS: ":443"}, without, without, adminapi.BBRMissing},
		"only loopback":  {Config{HTTP: "127.0.0.1:80"}, without, without, ""},
		"turned off":     {Config{HTTP: ":80", NoBBR: true}, without, without, ""},
		"another system": {Config{HTTP: ":80"}, "", "", ""},
	} {
		if got := c.config.bbrAmong(c.loaded, c.allowed); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
