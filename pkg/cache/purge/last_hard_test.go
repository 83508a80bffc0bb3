package purge_test

import (
	"testing"

	"mirrornet/pkg/cache/purge"
)

func TestWhichPurgesChangeLastHardAndLastBroad(t *testing.T) {
	for _, c := range []struct {
		request         purge.Request
		isHard, isBroad bool
	}{
		{purge.Request{All: true}, true, true},
		{purge.Request{All: true, Soft: true}, false, false},
		{purge.Request{Prefixes: []string{"/a"}, Tags: []string{"b"}}, true, true},
		{purge.Request{URLs: []string{"/a"}, Tags: []string{"b"}}, true, false},
	} {
		n := purge.New(purge.Config{Log: purge.NewLog(purge.LogConfig{Node: "a"})})
		n.Purge(t.Context(), c.request)

		hard, broad := n.Log().LastHard(), n.Log().LastBroad()
		if (hard != "") != c.isHard || (broad != "") != c.isBroad {
			t.Errorf("%+v: the last hard purge is %q, and the last broad one %q", c.request, hard, broad)
		}
	}
}
