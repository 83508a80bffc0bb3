package apispec

import (
	"testing"
	"time"
)

// A date that an edge accepts from an origin can be written again, as a field and as JSON.
func FuzzDateField(f *testing.F) {
	for _, field := range []string{"@1799300000", "1799300000", "@-1", "@99999999999999", ""} {
		f.Add(field)
	}

	if now := time.Unix(1799300000, 0); !ParseDateField(DateField(now)).Equal(now) {
		f.Errorf("%v comes back as %v", now, ParseDateField(DateField(now)))
	}

	f.Fuzz(func(t *testing.T, field string) {
		date := ParseDateField(field)
		if _, err := date.MarshalJSON(); err != nil || !ParseDateField(DateField(date)).Equal(date) {
			t.Errorf("%q gives %v, and the error %v", field, date, err)
		}
	})
}
