package node

import (
	"testing"
)

// The limit leaves room for the garbage collector. GOMEMLIMIT and GOGC override it.
func TestMemoryLimit(t *testing.T) {
	for _, tc := range []struct {
		cache int64
		env   map[string]string
		want  int64
	}{
		{1 << 30, nil, 1<<30 + 1<<28 + 1<<27},
		{256 << 20, nil, 448 << 20},
		{0, nil, 0},
		{1 << 30, map[string]string{"GOMEMLIMIT": "3GiB"}, 0},
		{1 << 30, map[string]string{"GOGC": "100"}, 0},
	} {
		if got := MemoryLimit(tc.cache, func(name string) string { return tc.env[name] }); got != tc.want {
			t.Errorf("%d with %v: %d, want %d", tc.cache, tc.env, got, tc.want)
		}
	}
}
