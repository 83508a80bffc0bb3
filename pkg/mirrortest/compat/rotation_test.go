package compat_test

import (
	"fmt"
	"strings"
	"time"

	"mirrornet/pkg/mirrortest"
	"mirrornet/pkg/purge"
)

// rotate replaces a key on all nodes. A busy machine can miss the receipt's time limit, so it may repeat the command.
func (m *member) rotate(v version, key string) {
	m.t.Helper()
	mirrortest.Within(m.t, time.Minute, "all nodes have a new "+key+" key", func() error {
		_, err := m.command(v, "keys", "rotate", key, "--yes")
		return err
	})
}

// wantRotationHeldBack waits until a rotation fails in the name of two nodes that cannot take part.
func (m *member) wantRotationHeldBack(v version) {
	m.t.Helper()
	mirrortest.Within(m.t, time.Minute, "the receipt names both released nodes", func() error {
		out, err := m.command(v, "keys", "rotate", "operator", "--yes")
		if err == nil || strings.Count(out, string(purge.Unsupported)) != 2 {
			return fmt.Errorf("the command ended with %v:\n%s", err, out)
		}
		return nil
	})
}
