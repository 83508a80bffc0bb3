package catalogue_test

import (
	"bytes"
	"testing"
	"testing/synctest"
	"time"
)

func TestOriginsWithDifferentData(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNode(t)
		for i, step := range []struct {
			seconds            time.Duration
			origin, data, want string
		}{
			{0, "a", "old", "old"}, {0, "a", "new", "new"},
			{1, "a", "old", "new"}, {1, "a", "new", "new"}, {1, "a", "old", "new"}, {1, "a", "new", "new"}, // a balancer
			{1, "b", "old", "new"}, {59, "b", "old", "new"}, {1, "b", "old", "old"}, {0, "a", "new", "new"}, // a failover
			{1, "a", "old", "new"}, {2, "a", "old", "old"}, // a rollback
		} {
			time.Sleep(step.seconds * time.Second)
			err := n.Install(bytes.Replace(text(t, "1"), []byte("{"), []byte(`{"fingerprints":{"all":"`+step.data+`"},`), 1),
				"", step.origin)
			if got := n.Current().Index.Catalogue().Fingerprints["all"]; got != step.want {
				t.Errorf("step %d: got %s, %v; want %s", i, got, err, step.want)
			}
		}
	})
}
