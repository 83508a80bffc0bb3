package loopback

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestEdgeCommandFitsTheStart(t *testing.T) {
	here := t.TempDir()
	t.Chdir(here)

	for _, c := range []struct {
		config Config
		want   string
	}{
		{Config{Make: true, Edge: "bin/edge", Dir: "run"}, "make edge REGION=asia"},
		{Config{Make: true, Edge: "bin/edge", Dir: "run", Offset: 100}, "bin/demo -offset 100 edge asia"},
		{Config{Make: true, Edge: "edge", Dir: "my run"}, "./demo -bin . -dir 'my run' edge asia"},
		{Config{Edge: filepath.Join(here, "edge"), Dir: DefaultDir}, "./edge demo --region asia"},
		{Config{Edge: "/my tools/edge", Dir: "$x", Offset: 100},
			"'/my tools/edge' demo --dir '$x' --region asia --offset 100"},
	} {
		if got := (&demo{Config: c.config}).edgeCommand("asia"); got != c.want {
			t.Errorf("%+v gives %s, want %s", c.config, got, c.want)
		}
	}
}

// The refusal spells the offset as the caller's command takes it.
func TestEdgeWithoutADemoNamesTheOffset(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, geoFile), nil, 0o644); err != nil {
		t.Fatal(err)
	}

	for want, isMake := range map[string]bool{"OFFSET=": true, "--offset ": false} {
		d := &demo{Make: isMake, Edge: "edge", Dir: dir, Offset: MaxOffset}

		err := d.oneEdge(t.Context(), "asia")
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want a refusal with %q", err, want)
		}
	}
}
