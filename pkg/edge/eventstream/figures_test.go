package eventstream

import (
	"strings"
	"testing"
)

func TestReadFigures(t *testing.T) {
	long := strings.Repeat("é", 200)
	text := `{"node":"asia-1","nodes":[{"name":"asia-1","figures":{"release":"` + long +
		`","decisions":[{"reason":"a\nb","n":1}]}}]}`
	f, err := ReadFigures(strings.NewReader(text), "asia-1")
	if err != nil || f.Release != strings.Repeat("é", maxWord) || f.Decisions[0].Reason != "ab" {
		t.Errorf("%+v %v", f, err)
	}
	for _, bad := range []string{`{"node":"asia-2","nodes":[{"name":"asia-1","figures":{}}]}`,
		`{"node":"asia-1","nodes":[]}`, "<html>", strings.Repeat(" ", maxReport) + text} {
		if f, err := ReadFigures(strings.NewReader(bad), "asia-1"); err == nil {
			t.Errorf("%.40q: %+v", bad, f)
		}
	}
}

func FuzzReadFigures(f *testing.F) {
	f.Add(`{"node":"asia-1","nodes":[{"name":"asia-1","self":true,"figures":{"at":"2026-11-25T22:32:08Z","window_s":60,"requests_per_s":1.5,"hits":{"lane":0.9},` +
		`"decisions":[{"reason":"nearest region","n":3}],"memory":{"bytes":1,"limit":2,"entries":3},"geoip":{"type":"GeoLite2-City","built":"2026-11-25T22:31:33Z"},` +
		`"origins":[{"order":1,"state":"serving","without":["lookup"]}]}}]}`)
	f.Add(`{"node":"asia-1","nodes":[{"name":"asia-1","figures":{"window_s":-1,"hits":{"a\u0000":2},"memory":{"bytes":-5}}}]}`)
	f.Add(`{"node":"asia-1","nodes":[{"name":"asia-1"}]}`)
	f.Add(`[]`)
	f.Fuzz(func(t *testing.T, text string) {
		figures, err := ReadFigures(strings.NewReader(text), "asia-1")
		if err != nil {
			return
		}
		if figures.Window < 0 || figures.Requests < 0 || figures.Refused < 0 || len(figures.Decisions) > maxDecisions ||
			len(figures.Origins) > maxOrigins || len(figures.Hits) > maxHits {
			t.Errorf("%+v", figures)
		}
		for tier, share := range figures.Hits {
			if share < 0 || share > 1 || printable(tier) != tier {
				t.Errorf("%q: %v", tier, share)
			}
		}
		if m := figures.Memory; m != nil && (m.Bytes < 0 || m.Limit < 0 || m.Entries < 0) {
			t.Errorf("%+v", m)
		}
	})
}
