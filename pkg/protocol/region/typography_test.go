package region

import (
	"strings"
	"testing"
)

// Typographic spaces, quotes and minus signs are accepted. A decimal comma gets advice.
func TestTypographicCharacters(t *testing.T) {
	const clean = "title: Africa\nurl: http://africa.localhost\nlocation:\n  lat: -33.92\n  lon: 18.42\n"
	want, err := ParseRegion("africa", "africa.yaml", []byte(clean))
	if err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct{ from, to, fault string }{
		{"title: Africa", "title:\u00a0Africa", ""},
		{"  lat", "\u00a0\u00a0lat", ""},
		{"  l", "\u00a0\u00a0l", ""},
		{"http://africa.localhost", "“http://africa.localhost”", ""},
		{"-33.92", "−33.92", ""},
		{"-33.92", "-33,92", "write a decimal number: -33.92"},
		{"\n  lat: -33.92\n  lon: 18.42", " {lat: -33,92, lon: 18,42}", "write decimal numbers with a point"},
	} {
		got, err := ParseRegion("africa", "africa.yaml", []byte(strings.ReplaceAll(clean, test.from, test.to)))
		switch {
		case test.fault != "" && (err == nil || !strings.Contains(err.Error(), test.fault)):
			t.Errorf("%q: %v; want %q", test.to, err, test.fault)
		case test.fault == "" && (err != nil || got.Text() != want.Text()):
			t.Errorf("%q: %s, %v; want %s", test.to, got.Text(), err, want.Text())
		}
	}
}
