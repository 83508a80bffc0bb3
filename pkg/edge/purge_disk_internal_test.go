package edge

import (
	"testing"

	"mirrornet/pkg/cache/httpcache"
)

// These keys are on the disks of released versions.
func TestRequestOfAStoredKey(t *testing.T) {
	for _, c := range []struct {
		key, method, target string
		inBatch             httpcache.InBatch
	}{
		{key: "c1 0af3 GET /lookup/id/G1?expand=1  text/xml, */*", method: "GET", target: "/lookup/id/G1?expand=1"},
		{key: "c1 0af3 POST /vep/human/region 77b1 application/json", method: "POST", target: "/vep/human/region"},
		{key: "https p1 example.org:8443/a/b?c=/d", method: "GET", target: "/a/b?c=/d"},
		{key: "http file /a.bam", method: "GET", target: "/a.bam"},
		{key: "file /pub/a%20b", method: "GET", target: "/pub/a%20b"},
		{"c1 0af3 GET /lookup/id/G%2F1?expand=1  application/json;batch", "GET", "/lookup/id/G%2F1?expand=1",
			httpcache.InBatch{Target: "/lookup/id?expand=1", ID: "G/1", AnySpecies: true}},
	} {
		got := requestOf(c.key)
		if got.Method != c.method || got.Target != c.target || got.InBatch != c.inBatch {
			t.Errorf("%q: got %s %s in %+v", c.key, got.Method, got.Target, got.InBatch)
		}
	}
}
