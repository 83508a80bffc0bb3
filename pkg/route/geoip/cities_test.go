package geoip

import "testing"

func TestCountriesOnlyJudgesTheRecords(t *testing.T) {
	for _, test := range []struct {
		name, dbType string
		content      records
		want         bool
	}{
		{"cities", "Some-Country", cities, false},
		{"countries", "Some-City", records{"8.0.0.0/16": {"country": code("iso_code", "US")}}, true},
		{"flat countries", "Some", records{"8.0.0.0/16": code("country_code", "US")}, true},
		{"centres of countries", "Some-City", records{"8.0.0.0/16": cityRecord("US", "NA", "", 38, -97, 0)}, true},
	} {
		if got := openDB(t, makeDB(t, test.dbType, test.content)).CountriesOnly(); got != test.want {
			t.Errorf("%s of type %s: CountriesOnly is %t, want %t", test.name, test.dbType, got, test.want)
		}
	}
}
