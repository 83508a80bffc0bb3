package node

import (
	"runtime/debug"
	"testing"
)

func TestMemoryLimitHasRoomForDatabases(t *testing.T) {
	t.Setenv("GOMEMLIMIT", "")
	t.Setenv("GOGC", "")
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(-1))
	defer debug.SetGCPercent(debug.SetGCPercent(100))

	var budget memoryBudget
	budget.setCache(256 << 20)
	without := debug.SetMemoryLimit(-1)

	budget.setDatabases(130 << 20)
	budget.setCache(256 << 20) // a reload
	if added := debug.SetMemoryLimit(-1) - without; added != 130<<20 {
		t.Errorf("the limit grew by %d bytes, want the size of the databases", added)
	}
}
