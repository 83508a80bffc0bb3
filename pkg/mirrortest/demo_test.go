package mirrortest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/internal/testproc"
)

// TestDemo runs make run in a folder that holds a region from an earlier run. It then starts a second network on the
// same ports.
func TestDemo(t *testing.T) {
	dir := t.TempDir()
	added := filepath.Join(dir, "regions", "africa.yaml")
	if err := os.Mkdir(filepath.Dir(added), 0o755); err != nil {
		t.Fatal(err)
	}
	const region = "title: Africa\nurl: http://africa.localhost:8084\nlocation: {lat: -33.92, lon: 18.42, country: ZA}\n"
	if err := os.WriteFile(added, []byte(region), 0o644); err != nil {
		t.Fatal(err)
	}
	n := Start(t, "-dir", dir)
	said := n.output.String()
	for _, want := range []string{
		" asia-1; fwd=uri-miss",
		"Cache-Status: asia-1; hit",
		fmt.Sprintf("Location: http://asia.localhost:%d/\n", n.Port(asia)),
		"The data is a sample",
		"kill -9 $(cat " + filepath.Join(dir, "edge-asia.pid") + ")",
		"mv " + filepath.Join(dir, "earlier-regions", "africa.yaml") + " " + added,
	} {
		if !strings.Contains(said, want) {
			t.Errorf("make run does not show %q:\n%s", want, said)
		}
	}
	if r := n.Get(europe, "/.well-known/mirrors.json"); strings.Contains(r.Text, "africa") {
		t.Errorf("africa has no node, but is listed as a region: %s", r.Text)
	}
	_, out, err := testproc.Run(t.Context(), n.command())
	if err == nil || !strings.Contains(out, "make run OFFSET=") {
		t.Errorf("a second network on the same ports: %v\n%s", err, out)
	}
}
