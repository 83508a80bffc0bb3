package settings

import (
	"fmt"
	"strings"
	"testing"
)

func TestGeoUpdate(t *testing.T) {
	for _, test := range []struct{ update, state, database, want string }{
		{"dbip", "/state", "", "/state/geoip.mmdb"},
		{"dbip", "/state", "/geo/city.mmdb", "/state/geoip.mmdb"},
		{"dbip", "", "", "EDGE_GEO_UPDATE: needs a place for the database"},
		{"ftp://u:secret@a.test", "/state", "", "EDGE_GEO_UPDATE: the value is not an http or https URL"},
		{`"https://u:secret@a.test"`, "/state", "", "is in quotes"},
	} {
		c, err := Read(minimal, fromMap(map[string]string{
			"EDGE_GEO_UPDATE": test.update, "EDGE_STATE": test.state, "EDGE_GEO_DATABASE": test.database,
		}), nil)

		got := c.GeoIP().Database
		if err != nil {
			got = fmt.Sprint(err)
		}
		if !strings.Contains(got, test.want) || strings.Contains(got, "secret") {
			t.Errorf("%+v: %s", test, got)
		}
	}
}
