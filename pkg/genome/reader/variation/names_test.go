package variation

import (
	"slices"
	"strings"
	"testing"
)

func TestNameSet(t *testing.T) {
	names := []string{"rs1", "RS1 ", "\ufeffrs1\r\n", "", " ", "c.92 6G>A", "é", strings.Repeat("x", 256), "rs2"}
	for owner, want := range map[string][]string{
		"homo_sapiens": {"rs1", "c.92+6g>a", "rs2"}, // web addresses turn + into a blank
		"bos_taurus":   {"rs1", "c.92 6g>a", "rs2"},
	} {
		a := newNameSet(names, owner)
		if !slices.Equal(a.keys, want) || len(a.by["rs1"]) != 3 {
			t.Errorf("%s: %q, %q", owner, a.keys, a.by)
		}
		if left := a.unresolved(map[string]int64{"rs1": 1}); !slices.Equal(left, want[1:]) {
			t.Errorf("%s: %q are left", owner, left)
		}
	}
}
