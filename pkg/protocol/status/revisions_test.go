package status

import (
	"testing"
	"time"
)

func TestDiffers(t *testing.T) {
	now := time.Date(2030, 6, 1, 12, 0, 0, 0, time.UTC)
	r := Report{Revision: "a", Time: now}
	long := now.Add(-time.Hour)
	for name, test := range map[string]struct {
		node Node
		want bool
	}{
		"the same":              {Node{Membership: "alive", Revision: "a", Since: long}, false},
		"another":               {Node{Membership: "alive", Revision: "b", Since: long}, true},
		"another, no join time": {Node{Membership: "alive", Revision: "b"}, true},
		"not known":             {Node{Membership: "alive", Since: long}, false},
		"just started":          {Node{Membership: "alive", Revision: "b", Since: now.Add(-time.Second)}, false},
		"left":                  {Node{Membership: "left", Revision: "b", Since: long}, false},
		"dead":                  {Node{Membership: "dead", Revision: "b", Since: long}, false},
		"suspect":               {Node{Membership: "suspect", Revision: "b", Since: long}, true},
		"itself":                {Node{Membership: "alive", Revision: "b", Since: long, Self: true}, false},
	} {
		if got := r.Differs(&test.node); got != test.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}
