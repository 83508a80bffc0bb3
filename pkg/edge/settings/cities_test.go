package settings

import (
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/kit/edgefiles"
)

// loadRegions returns the regions east, which lies in the United States, and west, whose file ends in the text.
func loadRegions(t *testing.T, west string) *region.Map {
	t.Helper()
	dir := t.TempDir()
	for name, text := range map[string]string{
		"network": "canonical: [https://rest.example.org]\nhome: east\n",
		"east":    "url: https://east.example.org\nlocation: {lat: 39, lon: -77.5, country: US}\n",
		"west":    "url: https://west.example.org\n" + west,
	} {
		edgefiles.WriteFile(t, dir+"/"+name+".yaml", []byte(text))
	}

	m, err := region.Load(dir)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

const (
	inCalifornia = "location: {lat: 37.4, lon: -122, country: US}\n"
	inCanada     = "location: {lat: 49.3, lon: -123.1, country: CA}\n"
)

func TestRegionsInOneCountryNeedCities(t *testing.T) {
	for _, test := range []struct {
		update, west string
		want         bool
	}{
		{"dbip-country", inCalifornia, true},
		{"dbip-country", inCalifornia + "serves: {countries: [US]}", true},
		{"dbip-country", inCalifornia + "serves: {networks: [171.64.0.0/14]}", false},
		{"dbip-country", inCalifornia + "state: retired", false},
		{"dbip-country", inCanada, false},
		{"dbip", inCalifornia, false},
	} {
		c, err := Read(minimal, noEnv, map[string]string{"geo-update": test.update, "state": t.TempDir()})
		if err != nil {
			t.Fatal(err)
		}

		warnings := strings.Join(c.GeoWarnings(loadRegions(t, test.west), time.Now()), "\n")
		if got := strings.Contains(warnings, "east and west are in one country"); got != test.want {
			t.Errorf("%s, west with %q: warnings %q, want one about cities: %t", test.update, test.west, warnings, test.want)
		}
	}
}
