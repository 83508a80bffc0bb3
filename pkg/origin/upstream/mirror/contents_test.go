package mirror

import (
	"testing"

	"mirrornet/pkg/origin/upstream"
)

// Generations order the releases of a folder, whatever their names. The last one is served when none is pinned.
func TestGenerationAtTheStart(t *testing.T) {
	held := contents{releases: releases{{Name: "115"}, {Name: "116", Generation: 1}}}

	for pinned, want := range map[string]upstream.Release{
		"":    {Name: "116", Generation: 1},
		"115": {Name: "115"},
		"114": {Name: "114", Generation: 2},
		"117": {Name: "117", Generation: 2},
	} {
		got, err := held.start(Config{Pinned: pinned})
		if err != nil || got.Name != want.Name || got.Generation != want.Generation {
			t.Errorf("pinned to %q: got %+v, %v, want %+v", pinned, got, err, want)
		}
	}
}
