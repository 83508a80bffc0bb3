package purge_test

import (
	"testing"

	"mirrornet/pkg/cache/purge"
)

func TestOnlyAHardPurgeChangesLastHard(t *testing.T) {
	for _, soft := range []bool{false, true} {
		n := purge.New(purge.Config{Log: purge.NewLog(purge.LogConfig{Node: "a"})})
		n.Purge(t.Context(), purge.Request{All: true, Soft: soft})

		if last := n.Log().LastHard(); (last == "") != soft {
			t.Errorf("soft: %t; the last hard purge is %q", soft, last)
		}
	}
}
