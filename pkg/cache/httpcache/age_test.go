package httpcache

import (
	"net/http"
	"testing"
	"time"
)

// No Age field makes a response look younger than its time in transit.
func FuzzCachedFor(f *testing.F) {
	for _, seed := range []string{"0", "60", "-1", "4294967295", "99999999999999999999", "1, 2"} {
		f.Add(seed)
	}

	f.Fuzz(func(t *testing.T, field string) {
		age, cached := cachedFor(http.Header{"Age": {field}}, time.Minute)
		if cached && age < time.Minute {
			t.Errorf("Age %q gives %v", field, age)
		}
	})
}
