package geoip

import (
	"testing"
	"time"
)

func TestProblem(t *testing.T) {
	now := time.Date(2030, 6, 1, 12, 0, 0, 0, time.UTC)
	for _, test := range []struct {
		info Info
		want string
	}{
		{Info{}, "no GeoIP database is set, so clients cannot be placed and go to the home region, unless a region " +
			"rule matches; set a City or Country database"},
		{Info{Path: "a.mmdb", Built: now.Add(-OldAfter)}, ""},
		{Info{Path: "a.mmdb", Built: now.Add(-OldAfter - time.Second)},
			"the GeoIP database a.mmdb is 90 days old, so locations may be wrong; update the file"},
		{Info{Path: "a.mmdb", Built: now, Err: "a.mmdb: not a MaxMind database"},
			"the GeoIP database built on 2030-06-01 stays in use, because the new file was rejected (a.mmdb: not a " +
				"MaxMind database); replace the file"},
	} {
		if got, found := test.info.Problem(now); got.String() != test.want || found != (test.want != "") {
			t.Errorf("%+v: %q, want %q", test.info, got, test.want)
		}
	}
}
