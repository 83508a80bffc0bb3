package settings

import (
	"strings"
	"testing"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/kit/edgefiles"
)

func TestDetours(t *testing.T) {
	load := func(asia string) *region.Map {
		dir := t.TempDir()
		for name, text := range map[string]string{
			"network": "canonical: [https://rest.example.org]\nhome: europe\n",
			"europe":  "url: https://europe.example.org\nlocation: {lat: 52.08, lon: 0.18, country: GB}\n",
			"asia":    "url: https://asia.example.org\nlocation: {lat: 1.35, lon: 103.82, country: SG}\n" + asia,
		} {
			edgefiles.WriteFile(t, dir+"/"+name+".yaml", []byte(text))
		}
		m, err := region.Load(dir)
		if err != nil {
			t.Fatal(err)
		}
		return m
	}
	if list := detours(load("serves: {countries: [JP, AU]}\n")); list != nil {
		t.Errorf("rules that agree with round trips: %q", list)
	}
	list := detours(load("serves: {continents: [AS, OC]}\n"))
	if len(list) != 1 || !strings.HasPrefix(list[0], "region asia: its serves rules take clients of ") ||
		!strings.Contains(list[0], ", europe ") {
		t.Errorf("a rule for a continent: %q", list)
	}
	if list := detours(load("serves: {countries: [IL]}\n")); len(list) != 1 || !strings.Contains(list[0],
		"clients of 1 country for which another region is faster (Israel: 179 ms, europe 69)") {
		t.Errorf("a rule for a country: %q", list)
	}
}
