package leader

import "testing"

func TestEqualCataloguesShareOneCopy(t *testing.T) {
	version := func(text string) *Version { return &Version{Text: []byte(text)} }
	current, next := version("115"), version("116")

	view := &View{Current: current}
	for _, v := range []*Version{nil, version("115"), next, version("116")} {
		view.event.origins = append(view.event.origins, observation{version: v})
	}

	for text, want := range map[string]*Version{"115": current, "116": next, "117": nil} {
		if got := view.known([]byte(text)); got != want {
			t.Errorf("catalogue %s: got %p, want %p", text, got, want)
		}
	}
}
