package purge_test

import (
	"testing"

	"mirrornet/pkg/cache/purge"
)

func TestWhichPurgesChangeLastHardAndLastUrgent(t *testing.T) {
	for _, c := range []struct {
		request          purge.Request
		isHard, isUrgent bool
	}{
		{purge.Request{All: true}, true, true},
		{purge.Request{All: true, Soft: true}, false, false},
		{purge.Request{Prefixes: []string{"/a"}, Tags: []string{"b"}}, true, true},
		{purge.Request{URLs: []string{"/a"}, Tags: []string{"b"}}, true, false},
		{purge.Request{URLs: []string{"/a"}, Dataset: "grch37"}, true, false},
		{purge.Request{URLs: []string{"/a"}, Dataset: "ftp"}, true, true},
		{purge.Request{Tags: []string{"b"}, Dataset: "ftp"}, true, true},
		{purge.Request{URLs: []string{"/a"}, Dataset: "ftp", Soft: true}, false, false},
	} {
		n := purge.New(purge.Config{Log: purge.NewLog(purge.LogConfig{Node: "a"})})
		n.Purge(t.Context(), c.request)

		hard, urgent := n.Log().LastHard(), n.Log().LastUrgent("ftp")
		if (hard != "") != c.isHard || (urgent != "") != c.isUrgent {
			t.Errorf("%+v: the last hard purge is %q, and the last urgent one %q", c.request, hard, urgent)
		}
	}
}
