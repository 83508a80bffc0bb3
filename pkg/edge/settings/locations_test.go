package settings

import (
	"strings"
	"testing"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/kit/edgefiles"
)

func TestLocationFarFromCountry(t *testing.T) {
	for _, c := range []struct{ location, want string }{
		{"{lat: 52.0797, lon: 0.1863, country: GB}", ""},
		{"{lat: 21.31, lon: -157.86, country: US}", ""}, // Honolulu
		{"{lat: 43.12, lon: 131.89, country: RU}", ""},  // Vladivostok
		{"{lat: 54.71, lon: 20.51, country: RU}", ""},   // Kaliningrad
		{"{lat: -31.95, lon: 115.86, country: AU}", ""},
		{"{lat: -18.14, lon: 178.44, country: FJ}", ""},
		{"{lat: -16.8, lon: -179.98, country: FJ}", ""}, // across the antimeridian
		{"{lat: 0.1863, lon: 52.0797}", ""},             // no country to compare with
		{"{lat: 0.1863, lon: 52.0797, country: GB}", "write {lat: 52.0797, lon: 0.1863}"},
		{"{lat: 39.0438, lon: 77.4874, country: US}", "write {lat: 39.0438, lon: -77.4874}"},
		{"{lat: -77.4874, lon: 39.0438, country: US}", "write {lat: 39.0438, lon: -77.4874}"},
		{"{lat: 23.55, lon: 46.63, country: BR}", "write {lat: -23.55, lon: -46.63}"},
		{"{lat: 47.61, lon: 122.33, country: US}", "write {lat: 47.61, lon: -122.33}"},
		{"{lat: -2.53, lon: 140.72, country: ID}", ""},
		{"{lat: 0, lon: 0, country: GB}", "correct the location or the country"},
		{"{lat: 1.35, lon: 103.82, country: GB}", "lies in Singapore (SG)"},
		{"{lat: -33.92, lon: 18.42, country: SA}", "; write country: ZA, or correct the location"},
		{"{lat: 48.21, lon: 16.37, country: AU}", "lies in Austria (AT)"},
		{"{lat: 59.44, lon: 24.75, country: ES}", "lies in Estonia (EE)"},
		{"{lat: 41.9, lon: 12.5, country: IN}", "lies in Italy (IT)"},
		{"{lat: 35.68, lon: 139.69, country: JM}", "lies in Japan (JP)"},
	} {
		dir := t.TempDir()
		edgefiles.WriteFile(t, dir+"/network.yaml", []byte("canonical: [https://rest.example.org]\nhome: here\n"))
		edgefiles.WriteFile(t, dir+"/here.yaml", []byte("url: https://here.example.org\nlocation: "+c.location+"\n"))
		m, err := region.Load(dir)
		if err != nil {
			t.Fatal(err)
		}
		list := RegionWarnings(m)
		if c.want == "" && len(list) > 0 || c.want != "" && (len(list) != 1 || !strings.Contains(list[0], c.want)) {
			t.Errorf("%s: %q, want %q", c.location, list, c.want)
		}
	}
}

func TestRegionsAtOnePoint(t *testing.T) {
	const kansas = "location: {lat: 39, lon: -98, country: US}\n"

	for west, want := range map[string]int{
		kansas:                    1,
		kansas + "state: retired": 0,
		"location: {lat: 37.4, lon: -122.2, country: US}": 0,
	} {
		dir := t.TempDir()
		edgefiles.WriteFile(t, dir+"/network.yaml", []byte("canonical: [https://rest.example.org]\nhome: east\n"))
		edgefiles.WriteFile(t, dir+"/east.yaml", []byte("url: https://east.example.org\n"+kansas))
		edgefiles.WriteFile(t, dir+"/west.yaml", []byte("url: https://west.example.org\n"+west))
		m, err := region.Load(dir)
		if err != nil {
			t.Fatal(err)
		}

		if got := RegionWarnings(m); len(got) != want {
			t.Errorf("%s: got %q, want %d warnings", west, got, want)
		}
	}
}
