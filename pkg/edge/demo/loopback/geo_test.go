package loopback

import (
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/route/geoip"
)

func TestDatabaseClaimsNoPublisher(t *testing.T) {
	file := filepath.Join(t.TempDir(), geoFile)
	if err := writeGeo(file, true); err != nil {
		t.Fatal(err)
	}

	l, err := geoip.Open(geoip.Config{Database: file})
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(l.Info().Type, "Demo") || len(l.Credits()) > 0 {
		t.Errorf("the made-up database appears as %+v", l.Info())
	}
}
