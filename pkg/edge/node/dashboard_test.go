package node

import (
	"errors"
	"reflect"
	"testing"

	"mirrornet/pkg/cache/store/memcached"
	"mirrornet/pkg/protocol/status"
)

// One failed query does not mark memcached as down.
func TestMemcachedUsage(t *testing.T) {
	var u memcachedUsage
	failed := errors.New("too late")
	for i, c := range []struct {
		err  error
		want *status.CacheSize
	}{
		{failed, nil}, {nil, &status.CacheSize{Bytes: 1, Limit: 2, Entries: 3}},
		{failed, &status.CacheSize{Bytes: 1, Limit: 2, Entries: 3}},
		{failed, &status.CacheSize{Down: true}}, {failed, &status.CacheSize{Down: true}},
		{nil, &status.CacheSize{Bytes: 1, Limit: 2, Entries: 3}},
		{failed, &status.CacheSize{Bytes: 1, Limit: 2, Entries: 3}},
	} {
		if got := u.next(memcached.Usage{Bytes: 1, Limit: 2, Items: 3}, c.err); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%d: %+v, want %+v", i, got, c.want)
		}
	}
}
