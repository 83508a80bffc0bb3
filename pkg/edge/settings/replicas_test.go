package settings

import (
	"strings"
	"testing"

	"mirrornet/pkg/gossip/revision"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

func TestOriginsForNewcomer(t *testing.T) {
	m, err := revision.Files{
		"network.yaml": "canonical: [http://rest.test]\nhome: europe\n",
		"europe.yaml":  "url: http://europe.test\nlocation: {lat: 52, lon: 0}\n",
		"asia.yaml":    "url: http://asia.test\nlocation: {lat: 1, lon: 104}\nreplicas: [http://named]\n",
	}.Map()
	if err != nil {
		t.Fatal(err)
	}

	states := map[string]status.Origin{
		"leader":    {Near: true, Published: &status.Published{}},
		"near":      {Near: true, Published: &status.Published{}},
		"far":       {Published: &status.Published{}},
		"127.0.0.2": {FirstPull: true},
		"standby":   {Near: true},
	}

	for _, tt := range []struct {
		origins  string
		newcomer region.Name
		want     string
		omitted  int
	}{
		{"leader named", "europe", "leader", 1},
		{"leader named", "asia", "leader", 0},
		{"named leader", "europe", "leader", 1},
		{"named", "europe", "named", 0},
		{"leader near far standby", "europe", "leader far standby", 1},
		{"leader 127.0.0.1:8000", "asia", "leader", 1},
		{"leader localhost standby", "europe", "leader standby", 1},
		{"localhost 127.0.0.1:8000", "asia", "localhost 127.0.0.1:8000", 0},
		{"localhost 127.0.0.2", "asia", "localhost", 1},
		{"leader near", "asia", "leader near", 0},
	} {
		c := Config{Region: "asia"}
		var seen []status.Origin
		for host := range strings.FieldsSeq(tt.origins) {
			o, _ := region.ParseOrigin("http://" + host)
			c.addOrigin(o)
			seen = append(seen, states[host])
		}

		next, omitted := c.ForNewcomer(tt.newcomer, m, seen)
		got := strings.NewReplacer("http://", "", ",", " ").Replace(next.Shared()["origins"])
		if got != tt.want || len(omitted) != tt.omitted {
			t.Errorf("%s for %s: %s without %q, want %s", tt.origins, tt.newcomer, got, omitted, tt.want)
		}
	}
}
