package mirror

import (
	"net/url"
	"reflect"
	"testing"

	"mirrornet/pkg/origin/upstream"
)

func TestNameOfAMarker(t *testing.T) {
	for name, release := range map[string]upstream.Release{
		"release,115,,0":         {Name: "115"},
		"release,a%2Fb,c%2Cd,12": {Name: "a/b", Data: "c,d", Generation: 12},
	} {
		got, ok := parseMarker(name)
		if !ok || !reflect.DeepEqual(got, release) || markerName(release) != name {
			t.Errorf("%s is read as %+v, and written as %s", name, got, markerName(release))
		}
	}
}

func TestHostAndPathIdentifyAServer(t *testing.T) {
	own := identity(&url.URL{Scheme: "https", Host: "a.test", Path: "/115"})
	for raw, same := range map[string]bool{
		"http://a.test/115/": true, "https://a.test/116": false,
		"https://a.test:8443/115": false, "https://b.test/115": false,
	} {
		if server, err := ParseURL(raw); err != nil || (identity(server) == own) != same {
			t.Errorf("%s: want %v, %v", raw, same, err)
		}
	}
}
