package slowdown_test

import (
	"testing"

	"mirrornet/pkg/transport/slowdown"
)

func TestIsRefusal(t *testing.T) {
	for _, test := range []struct {
		earlier []int
		status  int
		want    bool
	}{
		{nil, 429, true},
		{nil, 503, true},
		{nil, 403, false},
		{[]int{301, 401, 403, 404, 503}, 403, false},
		{[]int{200}, 403, true},
		{[]int{206}, 403, true},
		{[]int{304}, 403, true},
		{[]int{200, 404}, 403, true},
		{[]int{200}, 401, false},
		{[]int{200}, 404, false},
		{[]int{200}, 500, false},
	} {
		var hosts slowdown.Hosts
		hosts.Note("other.example", 200)
		for _, status := range test.earlier {
			hosts.Note("site.example", status)
		}

		if got := hosts.IsRefusal("site.example", test.status); got != test.want {
			t.Errorf("%d after %v: IsRefusal is %t, want %t", test.status, test.earlier, got, test.want)
		}
	}
}
