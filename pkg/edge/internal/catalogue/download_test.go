package catalogue

import "testing"

func TestFirstCopy(t *testing.T) {
	version := func(text string) *Version { return &Version{Text: []byte(text)} }
	current, next, unknown := version("115"), version("116"), version("117")
	origins := []*origin{{}}
	for _, v := range []*Version{version("115"), next, version("116")} {
		origins = append(origins, &origin{sighting: sighting{version: v}})
	}

	for _, want := range []*Version{current, next} {
		if firstCopy(version(string(want.Text)), current, origins) != want {
			t.Errorf("catalogue %s is kept twice", want.Text)
		}
	}
	if firstCopy(unknown, nil, origins) != unknown {
		t.Error("a new catalogue is replaced")
	}
}
