package settings

import (
	"strings"
	"testing"
)

func TestSpill(t *testing.T) {
	for text, want := range map[string]int64{"": 16 << 30, "0": -1, "2GiB": 2 << 30} {
		c, err := Read(minimal, fromMap(map[string]string{"EDGE_CACHE_SPILL": text}), nil)
		if err != nil || c.Spill != want {
			t.Errorf("%q: %d, %v; want %d", text, c.Spill, err, want)
		}
	}

	_, err := Read(minimal, noEnv, map[string]string{"cache-spill": "much"})
	if err == nil || !strings.Contains(err.Error(), `cache.spill: "much" is not a size`) {
		t.Errorf("got %v", err)
	}
}
