package memlimit

import (
	"testing"
)

func TestMemoryLimit(t *testing.T) {
	for _, tc := range []struct{ flag, environment, want int64 }{
		{0, 0, 1 << 30},
		{4 << 30, 0, 4 << 30},
		{0, 400 << 20, 400 << 20},
		{0, 8 << 30, 8 << 30},
		{4 << 30, 2 << 30, 2 << 30},
		{1 << 30, 2 << 30, 1 << 30},
	} {
		if got := memoryLimit(tc.flag, tc.environment); got != tc.want {
			t.Errorf("--memory %d and GOMEMLIMIT %d give %d, want %d", tc.flag, tc.environment, got, tc.want)
		}
	}
}
